import { once } from 'node:events';
import { createServer as createHttpServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { Access, AccessConfigError } from '@aepkit/access';
import { singleToken } from '@aepkit/access/internal';
import { attachWebSocket, webSocketBinding } from '@aepkit/binding-ws';
import { connect } from '@aepkit/client';
import { connect as connectHttp, discover } from '@aepkit/client/http';
import { type AepEvent, wireEvent } from '@aepkit/envelope';
import { createBackend, createHub, memoryLog } from '@aepkit/hub';
import { buildEvent, buildWire, FROM_LOOPBACK } from '@aepkit/testkit';
import { serve, type ServerType } from '@hono/node-server';
import express from 'express';
import { Hono } from 'hono';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { type AepServer, createServer, type ServerOptions } from '../src/index.js';

const GLOBALS = [Request, Response, fetch];
const token = 'a-token-of-the-tests';
const POST = { 'aep-version': '0.1', 'content-type': 'application/json' };
const LOOPBACK = { hostname: '127.0.0.1', port: 0, overrideGlobalObjects: false };

function create(options?: ServerOptions): AepServer {
  const aep = createServer(options);
  onTestFinished(aep.close);
  return aep;
}

async function originOf(server: ServerType): Promise<string> {
  onTestFinished(() => void (server.close() as Server).closeAllConnections());
  if (!server.listening) await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function first(events: AsyncIterable<AepEvent>): Promise<AepEvent | undefined> {
  for await (const event of events) return event;
  return undefined;
}

const post = (aep: AepServer, body: string, headers = {}, env: unknown = FROM_LOOPBACK) =>
  aep.fetch(
    new Request('http://localhost/events', {
      method: 'POST',
      headers: { ...POST, ...headers },
      body,
    }),
    env,
  );

/** Each app has a route `/own` that comes after ours. */
const APPS: Record<string, (aep: AepServer) => ServerType> = {
  'Hono, with mount': (aep) => {
    const app = new Hono().mount('/v1/aep', aep.fetch).get('/own', (c) => c.text('own'));
    return serve({ fetch: app.fetch, ...LOOPBACK });
  },
  'Hono, with a wildcard': (aep) => {
    const app = new Hono();
    app.all('/v1/aep/*', (c) => aep.fetch(c.req.raw, c.env)).get('/own', (c) => c.text('own'));
    return serve({ fetch: app.fetch, ...LOOPBACK });
  },
  'Express, at the root': (aep) =>
    express()
      .use(aep.handle, express.json())
      .get('/own', (_request, response) => void response.send('own'))
      .listen(0, '127.0.0.1'),
  'Express, in a nested router': (aep) =>
    express()
      .use('/v1', express.Router().use('/aep', aep.handle))
      .get('/own', (_request, response) => void response.send('own'))
      .listen(0, '127.0.0.1'),
  'node:http': (aep) =>
    createHttpServer((incoming, response) => {
      aep.handle(incoming, response, () => response.end('own'));
    }).listen(0, '127.0.0.1'),
};

describe.each(Object.entries(APPS))('under a prefix in %s', (_name, startApp) => {
  async function start() {
    const aep = create({ basePath: '/v1/aep/', token });
    const server = startApp(aep);
    server.on('upgrade', aep.upgrade);
    const origin = await originOf(server);
    return { origin, url: `${origin}/v1/aep` };
  }

  it('carries Events between HTTP and WebSocket, at the addresses in discovery', async () => {
    const { origin, url } = await start();
    const { endpoints } = await discover(`${url}/.well-known/aep`);
    await using http = connectHttp(origin, { token, endpoints });
    await using socket = connect(origin, { token, endpoints });
    const [one, two] = [buildEvent({ session: 'one' }), buildEvent({ session: 'two' })];
    await http.send(one);
    await socket.send(two);

    expect(await first(socket.subscribe({ filter: { session: 'one' }, from: 'all' }))).toEqual(one);
    expect(await first(http.subscribe({ filter: { session: 'two' }, from: 'all' }))).toEqual(two);
    expect(await (await fetch(`${origin}/own`)).text()).toBe('own');
  });

  it('refuses callers without the token, and upgrades outside the prefix', async () => {
    const { origin, url } = await start();
    for (const client of [connectHttp(url), connect(url)]) {
      await expect(client.send(buildEvent())).rejects.toMatchObject({ code: 'unauthorized' });
      await expect(first(client.subscribe())).rejects.toMatchObject({ code: 'unauthorized' });
    }
    await expect(first(connect(origin, { token }).subscribe())).rejects.toThrow('404');
  });
});

describe('commands', () => {
  const cancel = wireEvent({
    aep: '0.1',
    id: 'c1',
    type: 'control.cancel',
    time: '2026-01-01T00:00:00Z',
    source: 'aep://test/ops',
    agent: 'ops',
    session: 's1',
  });

  async function sendCommand(options: { readonly token?: string }) {
    const url = await create(options).listen(0);
    const received = Promise.withResolvers<unknown>();
    await using agent = connect(url, {
      ...options,
      role: 'emitter',
      identity: { agent: 'a' },
      capabilities: { control: { accepts: ['control.cancel'] } },
      onCommand: ({ event }) => received.resolve(event.id),
    });
    await using operator = connect(url, options);
    await agent.send(buildEvent({ session: 's1', agent: 'a' }));
    const receipt = await operator.command(cancel);
    return receipt.type === 'sent' ? await received.promise : receipt;
  }

  it('routes a command to the agent that owns the session', async () => {
    expect(await sendCommand({ token })).toBe('c1');
  });

  it('refuses a command if the server has no token', async () => {
    expect(await sendCommand({})).toMatchObject({ type: 'rejected', code: 'unauthorized' });
  });
});

describe('without options', () => {
  it.each([
    ['another machine', {}, { remoteAddr: { hostname: '192.0.2.1' } }, 403],
    ['an unknown address', {}, null, 403],
    ['a proxy', { 'x-forwarded-for': '192.0.2.1' }, undefined, 403],
    ['another website', { origin: 'https://evil.example' }, undefined, 403],
    ['a rebound name', { host: 'evil.example' }, undefined, 421],
    ['this machine', {}, undefined, 202],
  ])('a POST from %s gets the right status', async (_from, headers, env, status) => {
    expect((await post(create(), buildWire().json, headers, env)).status).toBe(status);
  });

  it.each([
    ['SSE', connectHttp],
    ['WebSocket', connect],
  ])('callers can send, and a reader by %s is told what to set', async (_, open) => {
    await using client = open(await create().listen(0));
    await client.send(buildEvent());
    await expect(first(client.subscribe({ from: 'all' }))).rejects.toThrow(
      /set anonymous: \['emit', 'observe'\].* a first token also closes anonymous sending/,
    );
  });

  it('anonymous lets readers in, but gives them no text', async () => {
    await using client = connectHttp(await create({ anonymous: ['emit', 'observe'] }).listen(0));
    const data = { message: 'private' };
    await client.send(buildEvent({ type: 'progress.status', capture: 'redacted', data }));
    expect((await first(client.subscribe({ from: 'all' })))?.data).toEqual({});
  });
});

it.each<[ServerOptions, string]>([
  [{ host: '0.0.0.0' }, 'needs a token'],
  [{ host: '0.0.0.0', token }, 'needs TLS'],
  [{ token: '' }, 'a token must be 16'],
  [{ basePath: 'aep' }, 'basePath'],
  [{ basePath: '/:tenant' }, 'basePath'],
  [{ basePath: '/a/..' }, 'basePath'],
  [{ maxEventBytes: -1 }, 'maxEventBytes'],
  [{ events: { ...memoryLog(), shared: {} as never } }, 'lacks shared.sync, shared.createRouter'],
])('createServer refuses %j', (options, message) => {
  expect(() => createServer(options)).toThrow(message);
});

it('listen refuses to serve plain HTTP where TLS was promised', async () => {
  await expect(create({ token, tls: true }).listen(0)).rejects.toThrow('support TLS');
});

it('a mount without basePath says what to set', async () => {
  const app = new Hono().mount('/aep', create().fetch);
  const origin = await originOf(serve({ fetch: app.fetch, ...LOOPBACK }));
  expect(await (await fetch(`${origin}/aep/events`)).text()).toContain('set basePath');
});

it('discovery stays correct behind a proxy that strips the prefix', async () => {
  const aep = create({ token, publicUrls: ['https://example.com/aep'] });
  for (const path of ['/events', '/.well-known/aep']) {
    const response = await aep.fetch(new Request(`https://example.com${path}`));
    const { endpoints } = (await response.json()) as { endpoints: { stream: string } };
    expect(new URL(endpoints.stream, `https://example.com/aep${path}`).pathname).toBe(
      '/aep/stream',
    );
  }
});

it('takes a single origin or URL in place of a list', async () => {
  const origin = 'http://localhost:5173';
  const aep = create({ token, allowedOrigins: origin, publicUrls: 'https://aep.example' } as never);
  const discover = (headers: Record<string, string>) =>
    aep.fetch(new Request('https://aep.example/events', { headers }), FROM_LOOPBACK);
  expect((await discover({ origin })).headers.get('access-control-allow-origin')).toBe(origin);
  expect((await discover({ origin: 'http://localhost:5174' })).status).toBe(403);
});

it("leaves upgrades at other paths to the app's own listener", async () => {
  const aep = create();
  const server = createHttpServer(aep.handle).on('upgrade', aep.upgrade).listen(0, '127.0.0.1');
  server.on('upgrade', (_request, socket) => socket.end('HTTP/1.1 418 Own\r\n\r\n'));
  const headers = { connection: 'upgrade', upgrade: 'websocket' };
  const outgoing = request(`${await originOf(server)}/chat`, { headers }).end();
  expect(await once(outgoing, 'response')).toMatchObject([{ statusCode: 418 }]);
});

it('a client that keeps sending a bad message causes one warning a minute', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const logger = { warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  const aep = create({ logger });
  for (const elapsedMs of [0, 1, 1, 60_000]) {
    vi.advanceTimersByTime(elapsedMs);
    await post(aep, '{"secret":');
  }
  expect(logger.warn.mock.calls).toMatchObject([
    [{ binding: 'http', status: 400, error: 'invalid-event' }, 'a request was rejected'],
    [{ repeats: 2 }, 'a request was rejected'],
  ]);
});

it('a log that keeps failing is reported once a minute, with its error', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const logger = { warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  const events = memoryLog();
  const aep = create({ events, logger });
  await events.close();
  for (const elapsedMs of [0, 1, 1, 60_000]) {
    vi.advanceTimersByTime(elapsedMs);
    await post(aep, buildWire().json);
  }
  const report = [{ err: { code: 'closed' } }, 'cannot store Events'];
  expect(logger.error.mock.calls).toMatchObject([report, report]);
});

it('a stream ends when its token is replaced', async () => {
  const aep = create({ token });
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${await aep.listen(0)}/stream`, { headers });
  aep.access?.setTokens([singleToken(`another-${token}`)]);
  expect(await response.text()).toContain('revoked');
});

it('close ends open streams and frees the port', async () => {
  const aep = create({ anonymous: ['observe'] });
  const url = await aep.listen(0);
  const body = (await fetch(`${url}/stream`)).text();
  await aep.close();
  expect(await body).toContain('shutting-down');
  await expect(fetch(`${url}/events`)).rejects.toThrow();
});

it("a single binding takes the result of Hono's serve, and a single token", async () => {
  const server = serve({ fetch: new Hono().fetch, ...LOOPBACK });
  const access = new Access({ host: '127.0.0.1', tokens: singleToken(token) });
  attachWebSocket(server, webSocketBinding(createBackend({ hub: createHub(), access })));
  const url = await originOf(server);
  await using client = connect(url, { token });
  await client.send(buildEvent());
  await expect(connect(url).send(buildEvent())).rejects.toMatchObject({ code: 'unauthorized' });
});

it.each<ServerOptions>([
  { token: undefined },
  { token: '' },
  { tokens: undefined },
  { tokens: [] },
])('a missing token throws instead of leaving the server open: %o', (options) => {
  expect(() => createServer(options)).toThrow(expect.objectContaining({ code: 'invalid-token' }));
});

it('the socket and its commands are advertised only once upgrades are wired', async () => {
  const aep = create({ token });
  const server = createHttpServer(aep.handle).on('upgrade', () => undefined);
  const url = await originOf(server.listen(0, '127.0.0.1'));
  async function offered() {
    const { endpoints, capabilities } = await discover(url);
    return [endpoints.socket, capabilities?.control, capabilities?.roster].filter(Boolean);
  }
  expect(await offered()).toEqual([]);
  expect(await (await fetch(`${url}/socket`)).text()).toContain('aep.upgrade');
  server.on('upgrade', aep.upgrade);
  expect(await offered()).toHaveLength(3);
});

it("an agent can neither add to another's session nor get its commands", async () => {
  const tokens = ['ada', 'kim'].map((name) => ({
    name,
    token: token + name,
    scopes: ['emit'] as const,
  }));
  const url = await create({ token, tokens }).listen(0);
  const received: string[] = [];
  const connectAgent = (agent: string) =>
    connect(url, {
      token: token + agent,
      identity: { agent },
      capabilities: { control: { accepts: ['control.pause'] } },
      onCommand: () => received.push(agent),
    });
  await using ada = connectAgent('ada');
  await using kim = connectAgent('kim');
  await ada.send(buildWire());
  await expect(kim.send(buildWire())).rejects.toThrow('another sender');
  await expect(connectHttp(url, { token: `${token}kim` }).send(buildWire())).rejects.toThrow(
    'another sender',
  );

  await using person = connect(url, { token });
  await person.send(buildWire({ id: 'r1', type: 'attention.routed', seq: undefined }));
  await person.command(buildWire({ id: 'c1', type: 'control.pause', seq: undefined }));
  await expect.poll(() => received).toEqual(['ada']);
});

it('a server leaves the globals of its app alone', async () => {
  await discover(await create().listen(0));
  expect([Request, Response, fetch]).toEqual(GLOBALS);
});

it('a body that a parser has already consumed gets an error that names the parser', async () => {
  const app = express().use(express.json()).use(create().handle);
  const client = connectHttp(await originOf(app.listen(0, '127.0.0.1')), { maxAttempts: 1 });
  await expect(client.send(buildWire())).rejects.toThrow('express.json()');
});

it('a service name gets in only once it is a public URL, even with the token', async () => {
  const headers = { host: 'aep:3000', authorization: `Bearer ${token}` };
  const send = async (options: ServerOptions) =>
    (await post(create({ token, ...options }), buildWire().json, headers)).status;
  expect([await send({}), await send({ publicUrls: ['https://aep:3000'] })]).toEqual([421, 202]);
});

it.for([
  { toekn: token },
  { tokens: { name: 'a', token, scopes: ['emit'], only: { agents: ['a'] } } },
])('rejects a misspelled rule about access: %j', (options) => {
  expect(() => createServer(options as never)).toThrow(AccessConfigError);
});

it('rejects options that it would have to inherit', () => {
  expect(() => createServer(Object.create({ token }) as never)).toThrow(/plain object/);
});

it("listen keeps idle connections for longer than a load balancer's minute", async () => {
  const response = await fetch(`${await create().listen(0)}/events`);
  expect(response.headers.get('keep-alive')).toBe('timeout=75');
});
