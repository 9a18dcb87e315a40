import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';

import { startRelay } from '@aepkit/relay';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { checkEndpoint, type Target } from '../../src/endpoint.js';
import { TOKEN, toyEndpoint } from '../toy/endpoint.js';
import { BUGS, type Quirk, QUIRKS, type Trait } from '../toy/traits.js';

function check(url: string, options: Partial<Target> = {}) {
  const target = { url, token: TOKEN, exhaust: true, timeoutMs: 30_000, ...options };
  return Array.fromAsync(checkEndpoint(target));
}

/** Returns the checks that did not pass, with their result. */
async function findings(url: string, options?: Partial<Target>) {
  const others = (await check(url, options)).filter(({ result }) => result !== 'passed');
  return Object.fromEntries(
    others.map(({ name, result, detail }) => [name, result === 'failed' ? detail : result]),
  );
}

const skipped = (...names: string[]) => Object.fromEntries(names.map((name) => [name, 'skipped']));

it('our relay passes every check, and every check has a bug to catch', async () => {
  const relay = await startRelay({ port: 0, buffer: 20, token: TOKEN, 'shutdown-ms': 0 });
  const results = await check(relay.url).finally(() => relay.close());
  expect(results.map(({ name, result, detail }) => [name, detail ?? result])).toEqual(
    Object.keys(BUGS).map((name) => [name, 'passed']),
  );
});

it.each([
  ['emit,observe', 'control', 'no right to send commands'],
  ['emit', 'fan-out', 'no right to read Events'],
  ['all session=other', 'fan-out', 'no right to'],
])('with the rights "%s", %s is skipped and nothing fails', async (rights, name, reason) => {
  await using dir = await tempDir();
  const [scopes, limit = ''] = rights.split(' ');
  await writeFile(dir.file('tokens'), `kim ${scopes} ${TOKEN} ${limit}`, { mode: 0o600 });
  const relay = await startRelay({ port: 0, 'token-file': dir.file('tokens'), 'shutdown-ms': 0 });
  const results = await check(relay.url, { exhaust: false }).finally(() => relay.close());
  expect(results.filter(({ result }) => result === 'failed')).toEqual([]);
  expect(results.find((each) => each.name === name)).toMatchObject({
    result: 'skipped',
    detail: expect.stringContaining(reason),
  });
});

it('the toy endpoint passes every check if it has no bug', async () => {
  using toy = await toyEndpoint();
  expect(await findings(toy.url)).toEqual({});
});

/** These bugs show only in something that never happens, so the check has to time out. */
const SILENT: readonly Trait[] = [
  'serves only the first subscriber',
  'ignores the defaults of attributes',
  'has one subscription per connection',
  'keeps claims after a disconnect',
  'swallows a retried command',
];

const PLANTED = Object.entries(BUGS).flatMap(([name, bugs]) => bugs.map((bug) => ({ name, bug })));

it.each(PLANTED.filter(({ bug }) => !SILENT.includes(bug)))(
  'the check $name fails a server that $bug, and says what it expected',
  async ({ name, bug }) => {
    using toy = await toyEndpoint(bug);
    expect(await check(toy.url, { only: [name] })).toMatchObject([
      { result: 'failed', detail: expect.not.stringMatching(/^waited/) },
    ]);
  },
);

it('the checks fail servers whose bug is that something never happens', async () => {
  const runs = PLANTED.filter(({ bug }) => SILENT.includes(bug)).map(async ({ name, bug }) => {
    using toy = await toyEndpoint(bug);
    const [first] = await check(toy.url, { only: [name], timeoutMs: 3000 });
    return [bug, first?.result];
  });
  expect(await Promise.all(runs)).toEqual(SILENT.map((bug) => [bug, 'failed']));
});

const REPLAY_CHECKS = ['resume', 'epochs', 'last-event-id', 'admission', 'replay-limits'];
const SOCKET_CHECKS = ['hello', 'frames', 'subscriptions', 'roster', 'control-auth', 'control'];

/** Every quirk is in one of these servers, with the results that are not `passed`. */
const ODD_SERVERS: readonly (readonly [readonly Quirk[], Record<string, string>])[] = [
  [
    [
      'sends headers with the first message',
      'ends SSE lines with CRLF',
      'delivers everything twice',
      'answers a mixed batch with 207',
      'sends unknown frames and pings',
      'refuses tokens after the upgrade',
      'sits behind a path prefix',
    ],
    {},
  ],
  [
    [
      'answers 202 before it stores',
      'takes only small batches',
      'adds an extension attribute',
      'answers pings late',
      'stays open after a binary message',
      'counts its buffer globally',
      'leaves accepts to the emitter',
      'lets anyone read and send',
      'has no replay-all',
      'has no well-known document',
    ],
    { discovery: 'warning', anonymous: 'warning', 'byte-identity': 'warning', accepts: 'warning' },
  ],
  [
    ['lowers every Event to none', 'has no WebSocket'],
    { 'byte-identity': 'warning', ...skipped(...SOCKET_CHECKS, 'accepts', 'survival') },
  ],
  [
    ['has no buffer', 'has no SSE', 'rounds large numbers'],
    {
      'byte-identity': 'warning',
      ...skipped('sse-fields', ...REPLAY_CHECKS, 'replay-all', 'exhaustion'),
    },
  ],
];

it.each(ODD_SERVERS)('no check fails a server with the quirks %j', async (quirks, expected) => {
  expect(ODD_SERVERS.flatMap(([each]) => each).sort()).toEqual(QUIRKS.toSorted());
  using toy = await toyEndpoint(...quirks);
  expect(await findings(toy.url)).toEqual(expected);
});

it('without a token, commands are still checked for being refused', async () => {
  const options = { token: undefined, only: ['authentication', 'control-auth', 'control'] };
  using open = await toyEndpoint('lets anyone read and send');
  expect(await findings(open.url, options)).toEqual(skipped('authentication', 'control'));
  using broken = await toyEndpoint('routes commands without a token');
  expect(await findings(broken.url, options)).toMatchObject({
    'control-auth': 'deliveries of a command without a token: expected 0, got 1',
  });
});

it('the base URL needs no slash at its end, and the timeout has a default', async () => {
  using toy = await toyEndpoint('sits behind a path prefix');
  const target = { url: toy.url.replace(/\/$/, ''), token: TOKEN, only: ['fan-out'] };
  expect(await Array.fromAsync(checkEndpoint(target))).toMatchObject([{ result: 'passed' }]);
  await expect(check('localhost:3000')).rejects.toThrow(TypeError);
  await expect(check(toy.url, { timeoutMs: NaN })).rejects.toThrow(RangeError);
});

it('no check passes a server that speaks no AEP', async () => {
  const server = createHttpServer((_, response) => response.end('<html>Sign in</html>'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const results = await check(url).finally(() => server.close());
  expect(results.filter(({ result }) => result !== 'skipped')).toMatchObject([
    { name: 'discovery', result: 'failed' },
  ]);
});

it('the checks follow no server to another address', async () => {
  const document = JSON.stringify({ aep: ['0.1'], endpoints: { events: 'http://127.0.0.1:1/e' } });
  const server = createHttpServer((_, response) => response.end(document));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const result = await findings(url, { only: ['versions'] }).finally(() => server.close());
  expect(result.versions).toContain('is at another address');
});

it('a missing token, an unknown check and a silent server are errors, not results', async () => {
  using toy = await toyEndpoint();
  await expect(check(toy.url, { token: undefined })).rejects.toMatchObject({
    code: 'not-admitted',
    message: expect.stringMatching(/answered 401: who are you\?$/) as string,
  });
  await expect(check(toy.url, { only: ['helo'] })).rejects.toMatchObject({ code: 'unknown-check' });

  await using silent = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/`;
  await expect(check(url, { timeoutMs: 10 })).rejects.toMatchObject({
    code: 'unreachable',
    message: expect.stringContaining('waited 0.01 s'),
  });
});
