import { tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { ClientError, discover, type DiscoverOptions } from '../../src/http/index.js';

const DOCUMENT = { aep: ['0.1'], endpoints: { events: '/events' } };

async function read(
  document: unknown,
  url = 'http://h:1/events',
  options: DiscoverOptions = {},
): ReturnType<typeof discover> {
  const body = typeof document === 'string' ? document : JSON.stringify(document);
  return discover(url, { fetch: () => Promise.resolve(new Response(body)), ...options });
}

async function failure(promise: Promise<unknown>): Promise<ClientError> {
  const error: unknown = await promise.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(ClientError);
  return error as ClientError;
}

describe('discover', () => {
  it('discover adds the prefix of a proxy that the endpoint does not know about', async () => {
    const behindProxy = async (endpoints: object) =>
      (await read({ aep: ['0.1'], endpoints, role: null }, 'http://h/p')).endpoints;
    const expected = { events: 'http://h/p/events', socket: 'ws://h/p/socket' };
    expect(await behindProxy({ events: '/events', socket: '/socket', stream: null })).toEqual(
      expected,
    );
    expect(await behindProxy({ events: '/p/events', socket: '/p/socket' })).toEqual(expected);
  });

  it('discover reads a whole document', async () => {
    const document = {
      aep: ['0.1', '0.2'],
      role: 'collector',
      endpoints: { events: '/events', stream: '/stream', socket: '/socket' },
      capabilities: { filters: ['attr-match'], replay: { buffer: 10, all: true } },
    };
    expect(await read(document)).toEqual({
      url: 'http://h:1/events',
      versions: ['0.1', '0.2'],
      role: 'collector',
      endpoints: {
        events: 'http://h:1/events',
        stream: 'http://h:1/stream',
        socket: 'ws://h:1/socket',
      },
      capabilities: document.capabilities,
      document,
    });
  });

  it('discover resolves references against the URL after redirects', async () => {
    const endpoints = { events: 'events', stream: '../stream?x=1', socket: 'wss://other/socket' };
    expect((await read({ aep: [], endpoints }, 'https://h/a/b/events')).endpoints).toEqual({
      events: 'https://h/a/b/events',
      stream: 'https://h/a/stream?x=1',
      socket: 'wss://other/socket',
    });
    const moved = Object.defineProperty(new Response(JSON.stringify(DOCUMENT)), 'url', {
      value: 'https://elsewhere/x/events',
    });
    expect(
      await discover('http://h/events', { fetch: () => Promise.resolve(moved) }),
    ).toMatchObject({
      url: 'https://elsewhere/x/events',
      endpoints: { events: 'https://elsewhere/x/events' },
    });
    expect((await read({ aep: [], endpoints: { socket: 'https://h/socket' } })).endpoints).toEqual({
      socket: 'wss://h/socket',
    });
  });

  it('discover ignores unknown members at any place, and requires only two [B-052, B-053]', async () => {
    const plain = await read(DOCUMENT);
    const odd = await read({
      ...DOCUMENT,
      future: { x: 1 },
      endpoints: { ...DOCUMENT.endpoints, quic: 7 },
      capabilities: { future: [] },
    });
    expect(plain).toMatchObject({ versions: ['0.1'], endpoints: { events: 'http://h:1/events' } });
    expect('role' in plain || 'capabilities' in plain).toBe(false);
    expect(odd.endpoints).toEqual(plain.endpoints);
    expect(odd.document.future).toEqual({ x: 1 });
  });

  it.each<[string, unknown]>([
    ['no JSON', '<html>'],
    ['an array', []],
    ['a duplicate member', '{"aep":["0.1"],"aep":[],"endpoints":{}}'],
    ['no aep', { endpoints: {} }],
    ['an aep that is a string', { aep: '0.1', endpoints: {} }],
    ['numbers in aep', { aep: [0.1], endpoints: {} }],
    ['no endpoints', { aep: ['0.1'] }],
    ['endpoints that are a list', { aep: ['0.1'], endpoints: [] }],
    ['an endpoint that is a number', { aep: ['0.1'], endpoints: { events: 1 } }],
    [
      'an endpoint with another scheme',
      { aep: ['0.1'], endpoints: { events: 'javascript:alert(1)' } },
    ],
    ['a stream over WebSocket', { aep: ['0.1'], endpoints: { stream: 'ws://h/stream' } }],
    ['an endpoint that is not a URL', { aep: ['0.1'], endpoints: { events: 'http://[' } }],
    ['a role that is a number', { ...DOCUMENT, role: 1 }],
    ['capabilities that are a string', { ...DOCUMENT, capabilities: 'x' }],
  ])('discover rejects a document with %s', async (_name, document) => {
    expect(await failure(read(document))).toMatchObject({ code: 'invalid-document', status: 200 });
  });

  it.each([
    [401, 'unauthorized'],
    [403, 'unauthorized'],
    [404, 'not-found'],
    [204, 'not-found'],
    [429, 'unavailable'],
    [500, 'unavailable'],
    [503, 'unavailable'],
  ])('discover reports %i as %s', async (status, code) => {
    const fetch = (): Promise<Response> => Promise.resolve(new Response(null, { status }));
    expect(await failure(discover('http://h/events', { fetch }))).toMatchObject({ code, status });
  });

  it("discover reports the endpoint's refusal, without the token or control characters", async () => {
    const body = { error: 'forbidden', detail: 'SECRET\u001b[2J is not allowed' };
    const fetch = (): Promise<Response> => Promise.resolve(Response.json(body, { status: 403 }));
    expect(await failure(discover('http://h/events', { token: 'SECRET', fetch }))).toMatchObject({
      code: 'unauthorized',
      reason: 'forbidden',
      detail: '[token] [2J is not allowed',
      message: 'the endpoint responded with 403, forbidden: [token] [2J is not allowed',
    });
  });

  it('discover limits the size of the document', async () => {
    const size = JSON.stringify(DOCUMENT).length;
    await read(DOCUMENT, undefined, { maxMessageBytes: size + 1 });
    await read(DOCUMENT, undefined, { maxMessageBytes: size });
    expect((await failure(read(DOCUMENT, undefined, { maxMessageBytes: size - 1 }))).code).toBe(
      'invalid-document',
    );
  });

  it('discover sends the token as a header and never puts it into an error', async () => {
    let headers: unknown;
    const fetch = (_url: string, init: RequestInit): Promise<Response> => {
      headers = init.headers;
      return Promise.reject(new Error('rejected'));
    };
    const error = await failure(discover('http://h/events', { token: 'SECRET', fetch }));
    expect(headers).toEqual({ accept: 'application/json', authorization: 'Bearer SECRET' });
    expect(error.code).toBe('network');
    expect(JSON.stringify([error, error.message, error.stack])).not.toContain('SECRET');
    await expect(discover('http://h/events', { token: 'a b', fetch })).rejects.toThrow(TypeError);
  });

  it('discover stops when its time has passed or the caller aborts', async () => {
    const fetch = (_url: string, init: RequestInit): Promise<Response> =>
      new Promise((_resolve, reject) => {
        init.signal?.addEventListener('abort', () => {
          reject(new Error('aborted'));
        });
      });
    const clock = fakeClock();
    const late = failure(discover('http://h/events', { fetch, requestTimeoutMs: 50 }));
    await clock.advance(50);
    expect((await late).code).toBe('network');
    const caller = new AbortController();
    const left = failure(discover('http://h/events', { fetch, signal: caller.signal }));
    await tick();
    caller.abort('enough');
    expect(await left).toMatchObject({ code: 'aborted', cause: 'enough' });
    expect(clock.pending()).toBe(0);
  });
});
