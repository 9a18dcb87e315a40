import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { startRelay } from '@aepkit/relay';
import { afterAll, expect, it } from 'vitest';

import { checkEndpoint, type Target } from '../src/endpoint.js';
import { brokenServer, type Mistake } from './broken-server.js';

const token = 'conformance-token-0123456789';
const relay = await startRelay({ port: 0, buffer: 20, token, 'shutdown-ms': 0 });
afterAll(() => relay.close());

/** Returns the names of the checks, by their result. */
async function check(url: string, options: Partial<Target> = {}) {
  const names = { passed: [] as string[], failed: [] as string[], skipped: [] as string[] };
  for await (const { name, result } of checkEndpoint({
    url,
    token,
    exhaust: true,
    timeoutMs: 30_000,
    ...options,
  })) {
    names[result].push(name);
  }
  return names;
}

const seen = new Set<string>();

const MISTAKES: readonly (readonly [mistake: string, check: string, Mistake])[] = [
  [
    'states its version as a string',
    'discovery',
    { line: (line) => line.replace('"aep":["0.1"]', '"aep":"0.1"') },
  ],
  [
    'ignores the version header',
    'versions',
    { request: ({ headers }) => (headers['aep-version'] = '0.1') },
  ],
  [
    'answers 400 to a wrong content type',
    'refusals',
    { response: (response) => response.statusCode === 415 && (response.statusCode = 400) },
  ],
  [
    'accepts any token',
    'authentication',
    { request: ({ headers }) => (headers.authorization = `Bearer ${token}`) },
  ],
  [
    'leaves the epoch out of SSE ids',
    'fan-out',
    { line: (line) => line.replace(/^(id: .*):0:/, '$1:') },
  ],
  [
    'parses Events and writes them again',
    'byte-identity',
    { write: (text) => JSON.stringify(JSON.parse(text)) },
  ],
  ['removes duplicates from a live subscription', 'redelivery', { write: dropDuplicate }],
  [
    'ignores the upper bound of a severity',
    'filters',
    {
      request: ({ query }) =>
        query.set('filter', (query.get('filter') ?? '{}').replace(/,"lte":"\w+"/, '')),
    },
  ],
  ['ignores the ceiling', 'ceilings', { request: ({ query }) => query.delete('capture') }],
  [
    'ignores Last-Event-ID',
    'resume',
    { request: ({ headers }) => delete headers['last-event-id'] },
  ],
  [
    'ignores from: all on its WebSocket',
    'replay-all',
    { read: (text) => text.replace(',"from":"all"', '') },
  ],
  [
    'evicts Events silently',
    'exhaustion',
    { line: (line) => line.replace(/^: replay-exhausted.*/, ':') },
  ],
  [
    'accepts any version in hello',
    'hello',
    { read: (text) => text.replace(/"versions":\[.*?\]/, '"versions":["0.1"]') },
  ],
  [
    'confirms unsubscribe and goes on sending',
    'subscriptions',
    {
      read: (text) => text.replace('"unsubscribe","id"', '"ping","t"'),
      write: (text) => text.replace('"pong","t":"', '"unsubscribed","id":"'),
    },
  ],
  [
    'has an empty roster',
    'roster',
    { write: (text) => text.replace(/"entries":\[.*\]/, '"entries":[]') },
  ],
  [
    'gives commands a new id',
    'control',
    {
      write: (text) =>
        text.includes('"type":"control.cancel"') ? text.replace('"id":"', '"id":"new-') : text,
    },
  ],
];

function dropDuplicate(text: string): string {
  const isDuplicate = text.includes('"type":"x.') && seen.has(text);
  seen.add(text);
  return isDuplicate ? '{"type":"ping"}' : text;
}

it('the relay passes all checks, and each check has a broken server', async () => {
  expect(await check(relay.url)).toEqual({
    passed: MISTAKES.map(([, name]) => name),
    failed: [],
    skipped: [],
  });
});

it.each(MISTAKES)('a server that %s fails only the check %s', async (_, name, mistake) => {
  using server = await brokenServer(relay.url, mistake);
  expect(await check(server.url)).toMatchObject({ failed: [name], skipped: [] });
});

it('checks of features that a server does not offer are skipped', async () => {
  using server = await brokenServer(relay.url, {
    line: (line) =>
      line.includes('"endpoints"')
        ? '{"aep":["0.1"],"endpoints":{"events":"/events","stream":"/stream"}}'
        : line,
  });
  expect(await check(server.url)).toMatchObject({
    failed: [],
    skipped: ['resume', 'replay-all', 'exhaustion', 'hello', 'subscriptions', 'roster', 'control'],
  });
});

it('the checks follow no server to another address', async () => {
  using server = await brokenServer(relay.url, {
    line: (line) => line.replace('"/events"', `"${relay.url}/events"`),
  });
  expect((await check(server.url)).failed).toContain('versions');
});

it('a missing token and a silent server are errors, not results', async () => {
  await expect(check(relay.url, { token: undefined })).rejects.toMatchObject({
    code: 'not-admitted',
  });

  await using silent = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/`;
  await expect(check(url, { timeoutMs: 10 })).rejects.toMatchObject({
    code: 'unreachable',
    message: expect.stringContaining('waited 0.01 s'),
  });
});
