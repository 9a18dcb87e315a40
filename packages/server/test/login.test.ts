import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { createEmitter } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import type { AepEvent } from '@aepkit/envelope';
import { buildSession, buildWire, rawClient, upgradeRequest } from '@aepkit/testkit';
import express from 'express';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer, type Login, type ServerOptions, type User } from '../src/index.js';

const POST = { 'aep-version': '0.1', 'content-type': 'application/json' };
const WORKER = { 'x-api-key': 'key-of-the-worker' };

const byCookie: Login = ({ headers }) => {
  if (headers.get('x-api-key') === WORKER['x-api-key']) {
    return { name: 'worker', scopes: ['emit'], sessions: 'all' };
  }
  const name = headers.get('cookie');
  return name === null ? undefined : { name, scopes: ['observe', 'control'], sessions: [name] };
};

async function start(options: ServerOptions = {}) {
  const login = vi.fn(byCookie);
  const aep = createServer({ login, ...options });
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  const post = (seq: number) =>
    fetch(`${url}/events`, {
      method: 'POST',
      headers: { ...POST, ...WORKER },
      body: buildWire({ session: 'kim/1', seq }).json,
    });
  return { aep, url, login, post };
}

it("a worker signs in with a header, and only its session's user can command it", async () => {
  const { url } = await start();
  const onCommand = vi.fn();
  const transport = webSocketTransport({ url, headers: WORKER });
  const emitter = createEmitter({ agent: 'a', transport, accepts: ['control.cancel'], onCommand });
  onTestFinished(async () => void (await emitter.close()));
  const session = await emitter.session({ prefix: 'march' });
  session.emit('session.started', { data: {} });
  await emitter.flush();

  const outcomes = [];
  for (const cookie of ['april', 'marc', 'march']) {
    await using client = connect(url, { headers: { cookie } });
    const command = { type: 'control.cancel', session: session.name, seq: undefined, data: {} };
    outcomes.push((await client.command(buildWire(command))).type);
  }
  expect(outcomes).toEqual(['rejected', 'rejected', 'sent']);
});

it('a worker can also post with a header', async () => {
  const { aep, url } = await start();
  const emitter = createEmitter({ agent: 'a', transport: httpTransport({ url, headers: WORKER }) });
  (await emitter.session()).emit('session.started', { data: {} });
  await emitter.close();
  expect(aep.hub.stats().admitted).toBeGreaterThan(0);
});

it("login gets the URL, the headers and Node's request of each binding in Express", async () => {
  const login = vi.fn(byCookie);
  const aep = createServer({ basePath: '/aep', login });
  const server = express().use('/aep', aep.handle).listen(0, '127.0.0.1');
  onTestFinished(() => aep.close().then(() => server.close().closeAllConnections()));
  await once(server.on('upgrade', aep.upgrade), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/aep`;

  const headers = { cookie: 'kim' };
  await fetch(`${url}/events?chat=1`, { method: 'POST', headers });
  await (await fetch(`${url}/stream?chat=1&live=0`, { headers })).text();
  await using client = connect(`${url}?chat=1`, { headers });
  await client.roster();

  const seen = login.mock.calls.map(([request, incoming]) => [
    `${request.method} ${request.url}`,
    request.headers.get('cookie'),
    incoming?.headers.cookie,
  ]);
  expect(seen).toEqual([
    [`POST ${url}/events?chat=1`, 'kim', 'kim'],
    [`GET ${url}/stream?chat=1&live=0`, 'kim', 'kim'],
    [`GET ${url}/socket?chat=1`, 'kim', 'kim'],
  ]);
});

it('a stranger gets a 401, and a failed login a 503 whose cause only the log gets', async () => {
  const logger = { warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  const { url, login, post } = await start({ logger });
  expect((await fetch(`${url}/stream`)).status).toBe(401);

  const err = new Error('secret');
  login.mockRejectedValue(err);
  for (const response of [await fetch(`${url}/stream`), await post(0)]) {
    expect(response.status).toBe(503);
    expect(await response.text()).not.toContain('secret');
  }
  expect(logger.error).toHaveBeenCalledWith({ err }, 'login failed');
});

it("only an allowed origin can use a user's cookie", async () => {
  const { url } = await start({ allowedOrigins: ['http://localhost:5173'] });
  async function tryFrom(origin: string) {
    const headers = { origin, cookie: 'kim', ...WORKER };
    const stream = await fetch(`${url}/stream?live=0`, { headers: { origin, cookie: 'kim' } });
    const body = buildWire().json;
    const post = await fetch(`${url}/events`, {
      method: 'POST',
      headers: { ...POST, ...headers },
      body,
    });
    const socket = await rawClient(Number(new URL(url).port));
    socket.write(upgradeRequest('/socket', [`Origin: ${origin}`, 'Cookie: kim']));
    const [, upgrade] = await socket.until(/^HTTP\/1\.1 (\d+) /);
    socket.destroy();
    return {
      statuses: [stream.status, post.status, Number(upgrade)],
      credentials: [stream, post].map((each) =>
        each.headers.get('access-control-allow-credentials'),
      ),
    };
  }
  expect(await tryFrom('http://localhost:5173')).toEqual({
    statuses: [200, 202, 101],
    credentials: ['true', 'true'],
  });
  expect(await tryFrom('http://127.0.0.1:5173')).toEqual({
    statuses: [403, 403, 403],
    credentials: [null, null],
  });
});

it.each([
  ['a socket', connect],
  ['a stream', connectHttp],
])('after a logout, %s logs in again and loses nothing, or is refused', async (_, open) => {
  const { aep, url, login, post } = await start();
  await using client = open(url, { headers: { cookie: 'kim' } });
  const events = client.subscribe({ from: 'all' })[Symbol.asyncIterator]();
  const nextSeq = async () => ((await events.next()).value as AepEvent).seq;
  await post(0);
  expect(await nextSeq()).toBe(0);

  aep.logout('kim');
  expect(aep.hub.stats().connections).toBe(0);
  await post(1);
  expect(await nextSeq()).toBe(1);

  login.mockReturnValue(undefined);
  aep.logout('kim');
  await expect(nextSeq()).rejects.toMatchObject({ code: 'unauthorized' });
});

it.each([
  ['a socket', connect],
  ['a stream', connectHttp],
])('%s of a removed user ends without a logout', async (_, open) => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { aep, url, login, post } = await start();
  await using client = open(url, { headers: { cookie: 'kim' } });
  const events = client.subscribe({ from: 'all' })[Symbol.asyncIterator]();
  await post(0);
  await events.next();

  login.mockReturnValue(undefined);
  vi.advanceTimersByTime(60_000);
  aep.hub.closeRevoked();
  await new Promise(setImmediate);
  aep.hub.closeRevoked();
  await expect(events.next()).rejects.toMatchObject({ code: 'unauthorized' });
});

it('a login that expires ends its stream, and what it still tries is retried', async () => {
  const now = Date.now();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(now);
  onTestFinished(() => clock.mockRestore());
  const expires = new Date(now + 60_000);
  const user: User = { name: 'kim', scopes: ['emit', 'observe'], sessions: ['kim'], expires };
  const { aep, url } = await start({ login: () => user });
  const stream = await fetch(`${url}/stream`);
  const caller = await aep.backend.admit({
    header: (name) => ({ host: 'a' })[name],
    encrypted: true,
  });

  clock.mockReturnValue(expires.getTime());
  const body = Buffer.from(buildSession(1, { session: 'kim' })[0]!.json);
  await expect(caller.ingest(body)).rejects.toMatchObject({ status: 503 });
  expect(await stream.text()).toContain('revoked');
});

it.each<ServerOptions>([
  { login: undefined },
  { login: byCookie, token: 'a-token-of-the-tests' },
  { login: byCookie, anonymous: ['observe'] },
  { login: byCookie, host: '0.0.0.0' },
])('createServer refuses the options %o', (options) => {
  expect(() => createServer(options)).toThrow(
    expect.objectContaining({ name: 'AccessConfigError' }),
  );
});

it("logout throws without a login, rather than leave a token's streams open", async () => {
  await using aep = createServer();
  expect(() => aep.logout('kim')).toThrow('login');
});
