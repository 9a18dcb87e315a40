import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  backoffMs,
  bearer,
  endpointUrl,
  isLoopback,
  isWebPage,
  parseRetryAfter,
  responseObject,
  responseText,
} from '../src/http.js';

describe('endpointUrl', () => {
  it("with React Native's read-only URL, endpointUrl names the import that it needs", () => {
    class ReadOnlyUrl extends URL {}
    Object.defineProperty(ReadOnlyUrl.prototype, 'hash', { get: () => '' });
    vi.stubGlobal('URL', ReadOnlyUrl);
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(() => endpointUrl('http://h')).toThrow("import 'react-native-url-polyfill/auto'");
  });

  it.each([
    ['http://h/events', 'http://h/events'],
    ['https://h:1/p/events?x=1#y', 'https://h:1/p/events?x=1'],
  ])('endpointUrl accepts %s', (url, target) => {
    expect(endpointUrl(url).href).toBe(target);
    expect(endpointUrl(new URL(url)).href).toBe(target);
  });

  it.each([
    ['/events'],
    [''],
    ['ftp://h/SECRET'],
    ['ws://h/SECRET'],
    ['http://user:SECRET@h/'],
    ['http://SECRET@h/'],
    ['javascript:SECRET'],
  ])('endpointUrl rejects %s without repeating it', (url) => {
    expect(() => endpointUrl(url)).toThrow(TypeError);
    expect(() => endpointUrl(url)).not.toThrow(/SECRET/);
  });
});

describe('bearer', () => {
  it('bearer returns the header, or none', () => {
    expect(bearer('abc.DEF-1~+/=')).toEqual({ authorization: 'Bearer abc.DEF-1~+/=' });
    expect(bearer(undefined)).toEqual({});
  });

  it.each([[''], ['SECRET x'], ['SECRET\r\nx: y'], ['SECRET\u00e9'], ['SECRET\u0000']])(
    'bearer rejects %j without repeating it',
    (token) => {
      expect(() => bearer(token)).toThrow(TypeError);
      expect(() => bearer(token)).not.toThrow(/SECRET/);
    },
  );
});

describe('responses', () => {
  /** A response that arrives byte by byte. */
  function slowly(text: string): Response {
    const bytes = new TextEncoder().encode(text);
    let at = 0;
    return new Response(
      new ReadableStream({
        pull(controller) {
          if (at === bytes.length) controller.close();
          else controller.enqueue(bytes.subarray(at, ++at));
        },
      }),
    );
  }

  it('responseText joins characters that were split', async () => {
    expect(await responseText(slowly('zwölf 漢 👍'), 100)).toBe('zwölf 漢 👍');
    expect(await responseText(new Response(null), 0)).toBe('');
  });

  it('responseText returns nothing for a body above the limit', async () => {
    expect(await responseText(slowly('12345'), 5)).toBe('12345');
    expect(await responseText(slowly('12345'), 4)).toBeUndefined();
  });

  it('responseObject reads a JSON object, and returns an empty one for anything else', async () => {
    expect(await responseObject(slowly('{"error":"x"}'))).toEqual({ error: 'x' });
    for (const text of ['', 'hello', 'null', '"x"', `{"a":"${'x'.repeat(70_000)}"}`]) {
      expect(await responseObject(new Response(text))).toEqual({});
    }
    expect(
      await responseObject(
        new Response(
          new ReadableStream({ start: (controller) => controller.error(new Error('cut')) }),
        ),
      ),
    ).toEqual({});
  });
});

it.each<[string, boolean, string, Record<string, string>]>([
  ['a login page', true, '<!DOCTYPE html><form>', { 'content-type': 'text/html' }],
  ['a page with the wrong type', true, '\n<html lang="en">', {}],
  ['a huge page', true, ' '.repeat(100_000), { 'content-type': 'text/html; charset=utf-8' }],
  ['a bot check without a body', true, '', { 'x-amzn-waf-action': 'challenge' }],
  ['a word that is labelled as HTML', false, 'Accepted', { 'content-type': 'text/html' }],
  ['JSON that quotes a tag', false, '{"text":"<p>"}', { 'content-type': 'application/json' }],
  ['XML', false, '<?xml version="1.0"?><Response/>', { 'content-type': 'text/xml' }],
])('isWebPage of %s is %s', async (_what, expected, body, headers) => {
  expect(await isWebPage(new Response(body, { headers }))).toBe(expected);
});

describe('retries', () => {
  it('backoffMs doubles the delay up to the maximum, and randomises its upper half', () => {
    const range = (failures: number): number[] =>
      [0, 1].map((random) => {
        using _random = vi.spyOn(Math, 'random').mockReturnValue(random);
        return backoffMs(failures, { minMs: 500, maxMs: 30_000 });
      });
    expect([0, 1, 2, 5, 6, 7, 5_000].map(range)).toEqual([
      [250, 500],
      [500, 1_000],
      [1_000, 2_000],
      [8_000, 16_000],
      [15_000, 30_000],
      [15_000, 30_000],
      [15_000, 30_000],
    ]);
  });

  const NOW = Date.parse('2026-01-01T00:00:00Z');
  it.each([
    ['0', 0],
    ['7', 7_000],
    [' 120 ', 120_000],
    ['Thu, 01 Jan 2026 00:00:30 GMT', 30_000],
    ['Thu, 01 Jan 2025 00:00:00 GMT', 0],
  ])('parseRetryAfter reads %s as %i ms', (header, ms) => {
    using _now = vi.spyOn(Date, 'now').mockReturnValue(NOW);
    expect(parseRetryAfter(header)).toBe(ms);
  });

  it.each([
    [null],
    [''],
    ['-1'],
    ['1.5'],
    ['1e3'],
    ['soon'],
    ['Soon, 99'],
    ['2026-01-01'],
    ['9'.repeat(13)],
  ])('parseRetryAfter ignores %s', (header) => {
    expect(parseRetryAfter(header)).toBeUndefined();
  });
});

it('isLoopback accepts the names of this machine, and none that only resemble them', () => {
  const local = ['localhost', '[::1]', '127.0.0.1', '127.8.9.10'];
  const others = ['localhost.example', '127.0.0.1.example', 'a127.0.0.1', '[::]', '10.0.0.1'];
  expect([...local, ...others].filter(isLoopback)).toEqual(local);
});
