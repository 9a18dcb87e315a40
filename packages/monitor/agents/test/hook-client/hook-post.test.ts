import { mkdir, writeFile } from 'node:fs/promises';

import { createIdFactory } from '@aepkit/envelope/internal';
import { tempDir } from '@aepkit/testkit';
import { fakeClock, fakeRandom } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { findHookTarget } from '../../src/hook-client/hook-target.js';
import { createIdempotencyKey } from '../../src/hook-client/idempotency-key.js';
import { ResponseReader } from '../../src/hook-client/response-reader.js';

describe('a response', () => {
  const inPieces = (text: string, cut = text.length): AsyncIterable<Buffer> =>
    ReadableStream.from([Buffer.from(text.slice(0, cut)), Buffer.from(text.slice(cut))]);

  it.each([
    '',
    'HTTP/1.1 202',
    'HTTP/1.1 202 OK\r\nx: y\r\n',
    'HTTP/2 202 OK\r\n\r\n',
    'HTTP/1.1 999 What\r\n\r\n',
    'HTTP/1.1 2020\r\n\r\n',
    'HTTP/1.1  202 OK\r\n\r\n',
    ' HTTP/1.1 202 OK\r\n\r\n',
    'x'.repeat(70_000),
  ])('a response that starts with %j is not HTTP', async (text) => {
    await expect(new ResponseReader(inPieces(text)).head()).rejects.toThrow('not HTTP');
  });

  it('an HTTP response is read correctly if it is split at any byte', async () => {
    const text =
      'HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 503 Away\r\nContent-Length: 4\r\nRetry-After: 1\r\n\r\nlater';
    for (let cut = 0; cut <= text.length; cut += 1) {
      const responses = new ResponseReader(inPieces(text, cut));
      const [{ status: first }, { status, headers }] = [
        await responses.head(),
        await responses.head(),
      ];
      expect([
        first,
        status,
        headers.get('retry-after'),
        await responses.body(3),
        await responses.body(500),
      ]).toEqual([102, 503, '1', 'lat', 'late']);
    }
  });
});

it('createIdempotencyKey returns a ULID', () => {
  expect(createIdempotencyKey()).toMatch(/^[0-7][0-9A-HJKMNP-TV-Z]{25}$/);
  fakeClock();
  const time = createIdFactory()(Date.now()).slice(0, 10);
  fakeRandom(0);
  expect(createIdempotencyKey()).toBe(time + '0'.repeat(16));
  fakeRandom(0.999999);
  expect(createIdempotencyKey()).toBe(time + 'Z'.repeat(16));
});

describe('the target', () => {
  it.each([
    [
      {},
      {
        url: 'http://127.0.0.1:8787/hooks/claude-code',
        timeoutMs: 250,
        isOwn: false,
        monitor: undefined,
        capture: {
          capture: 'default',
          'capture-category': [],
          'redact-env': [],
          'redact-file': undefined,
          'redact-prefix': [],
          'redact-pii': true,
        },
        mustReduce: false,
        spoolBytes: 268_435_456,
      },
    ],
    [
      { AEP_URL: 'https://events.example/aep', AEP_TOKEN: 't' },
      {
        url: 'https://events.example/aep/hooks/claude-code',
        timeoutMs: 2000,
        isOwn: false,
        token: 't',
      },
    ],
    [
      { AEP_URL: 'http://[::1]:1/', AEP_HOOK_TIMEOUT_MS: '7', AEP_SPOOL_BYTES: '8192' },
      { timeoutMs: 7, spoolBytes: 8192 },
    ],
    [
      { AEP_HOOK_TIMEOUT_MS: '99999999', AEP_SPOOL_BYTES: '1', AEP_CAPTURE: 'full' },
      { timeoutMs: 250, spoolBytes: 268_435_456, capture: { capture: 'full' }, mustReduce: false },
    ],
    [
      { AEP_CAPTURE: 'redacted', AEP_REDACT_PII: 'off' },
      { capture: { capture: 'redacted', 'redact-pii': false }, mustReduce: false },
    ],
    [{ AEP_REDACT_PII: 'true' }, { mustReduce: true }],
    [{ AEP_CAPTURE: 'everything' }, { capture: { capture: 'everything' }, mustReduce: true }],
    [
      { AEP_CAPTURE_CATEGORY: 'tool=none, run=full' },
      {
        capture: { capture: 'default', 'capture-category': ['tool=none', 'run=full'] },
        mustReduce: true,
      },
    ],
    [
      { AEP_REDACT_ENV: 'DB_PASSWORD,' },
      { capture: { 'redact-env': ['DB_PASSWORD'] }, mustReduce: true },
    ],
    [
      { AEP_REDACT_FILE: '/s', AEP_REDACT_PREFIX: 'acme_', AEP_REDACT_HOME: '/srv/me' },
      { capture: { 'redact-file': '/s', 'redact-prefix': ['acme_'] }, mustReduce: true },
    ],
    [
      { AEP_REDACT_PATTERN: 'a{2,3}\n b' },
      { capture: { 'redact-pattern': ['a{2,3}', ' b'] }, mustReduce: true },
    ],
    [{ AEP_SPOOL: '/s', AEP_URL: 'http://127.0.0.1:9000' }, { spool: '/s/hooks/local-9000' }],
    [{ AEP_SPOOL: 'off' }, { spool: undefined }],
    [{ AEP_URL: 'http://127.0.0.1.example' }, { timeoutMs: 2000 }],
    [
      { AEP_TOKEN: 'a-token' },
      { isOwn: false, monitor: { url: 'http://127.0.0.1:8787/', token: 'a-token' } },
    ],
  ])('the hook command finds its monitor from %j', async (env, expected) => {
    await using home = await tempDir();
    const { url, ...rest } = await findHookTarget('claude-code', {
      XDG_STATE_HOME: home.path,
      AEP_DATA: home.path,
      ...env,
    });
    expect({ url: url.href, ...rest }).toMatchObject(expected);
  });

  it.each([
    [{}, 'full', 'redacted'],
    [{ AEP_CAPTURE: 'none' }, 'none', 'redacted'],
    [{ AEP_URL: 'http://127.0.0.1:9', AEP_TOKEN: 't' }, 'default', undefined],
  ])(
    'the saved capture settings stay apart from those of the agent, and count only for its own monitor: %j',
    async (env, ofAgent, ofMonitor) => {
      await using data = await tempDir();
      await mkdir(data.file('hook'));
      await writeFile(
        data.file('hook/settings.json'),
        JSON.stringify({ env: { AEP_CAPTURE: 'redacted', AEP_CAPTURE_CATEGORY: 'tool=full' } }),
      );
      const { capture, monitorCapture } = await findHookTarget('claude-code', {
        XDG_STATE_HOME: data.path,
        AEP_DATA: data.path,
        ...env,
      });
      expect([capture.capture, capture['capture-category'], monitorCapture?.capture]).toEqual([
        ofAgent,
        [],
        ofMonitor,
      ]);
    },
  );
});
