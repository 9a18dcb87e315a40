// The server and each of its bindings, as a guest in Hono, Express and Fastify.
import { once } from 'node:events';
import { get, IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { gzipSync } from 'node:zlib';

import type { Caller } from '@aepkit/binding';
import { receiveEvents } from '@aepkit/binding-http';
import { postEvents } from '@aepkit/binding-http/client';
import { type SourceQuery, streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { acceptSocket, attachWebSocket, webSocketBinding } from '@aepkit/binding-ws';
import { openSocket } from '@aepkit/binding-ws/client';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import express from 'express';
import Fastify from 'fastify';
import { Hono } from 'hono';
import { WSContext } from 'hono/ws';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';

import { type AepServer, createServer, type ServerOptions } from '../../src/index.js';
import { authorization, FRAMEWORKS, run, snippet, token } from '../frameworks.js';

const NAMES = Object.keys(FRAMEWORKS) as (keyof typeof FRAMEWORKS)[];
const modules = {
  '@aepkit/binding-http': { receiveEvents },
  '@aepkit/binding-sse': { streamEvents },
  '@aepkit/binding-ws': { acceptSocket, attachWebSocket },
  '@aepkit/server': { createServer: create },
};

function create(options: ServerOptions = { basePath: '/aep', token }): AepServer {
  const aep = createServer(options);
  onTestFinished(aep.close);
  return aep;
}

const hello = { role: 'emitter', identity: { agent: 'demo' } } as const;

const ENCODINGS = ['application/json', 'application/x-ndjson'].flatMap((type) =>
  [false, true].flatMap((gzip) => [false, true].map((chunked) => ({ type, gzip, chunked }))),
);

async function post(url: string, json: string, { type, gzip, chunked } = ENCODINGS[0]!) {
  const blob = new Blob([gzip ? new Uint8Array(gzipSync(json)) : json]);
  const headers = { authorization, 'aep-version': '0.1', 'content-type': type };
  const response = await fetch(url, {
    method: 'POST',
    headers: { ...headers, ...(gzip && { 'content-encoding': 'gzip' }) },
    body: chunked ? blob.stream() : blob,
    duplex: 'half',
  } as RequestInit);
  return { status: response.status, ...((await response.json()) as object) };
}

/** Posts an Event in each encoding, and returns them. */
async function postAll(url: string): Promise<string[]> {
  const sent = ENCODINGS.map((_, seq) => buildWire({ seq }).json);
  for (const [index, json] of sent.entries()) {
    expect(await post(url, json, ENCODINGS[index])).toEqual({ status: 202, accepted: 1 });
  }
  return sent;
}

/** Reads Events from a stream, and leaves it open. */
async function read(url: string, count: number): Promise<string[]> {
  const items = readStream(url, { from: 'all', token })[Symbol.asyncIterator]();
  const events: string[] = [];
  while (events.length < count) {
    const { value } = await items.next();
    if (value === undefined) break;
    if (value.type === 'event') events.push(value.json);
  }
  return events;
}

/** Sends an Event over a socket, and leaves it open. */
async function sendOverSocket(url: string): Promise<string> {
  const peer = await openSocket(new WebSocket(url, { headers: { authorization } }), hello);
  onTestFinished(() => peer.close());
  const { json } = buildWire({ session: 'socket' });
  await peer.send([json]);
  return json;
}

async function expectTokenRequired(base: string): Promise<void> {
  expect((await fetch(`${base}/events`, { method: 'POST' })).status).toBe(401);
  expect((await fetch(`${base}/stream`)).status).toBe(401);
  const opening = openSocket(new WebSocket(`${base}/socket`), hello);
  await expect(opening).rejects.toMatchObject({ status: 401 });
}

async function expectOwnRoutes(origin: string): Promise<void> {
  expect(await post(`${origin}/own`, '{"parsed":true}')).toEqual({ status: 200, parsed: true });
  const socket = new WebSocket(`${origin}/own`, 'vite-hmr');
  await once(socket, 'open');
  socket.ping();
  await once(socket, 'pong');
  socket.close();
  await once(socket, 'close');
}

describe.each(NAMES)('the snippet for %s', (name) => {
  it('of the server serves POST, SSE and the WebSocket beside the app, and shuts down', async () => {
    const app = await run(name, snippet('packages/server/README.md', name), { modules });
    const sent = await postAll(`${app.origin}/aep/events`);
    sent.push(await sendOverSocket(`${app.origin}/aep/socket`));
    expect((await read(`${app.origin}/aep/stream`, sent.length)).sort()).toEqual(sent.sort());
    expect((await fetch(`${app.origin}/aep/socket`)).status).toBe(426);
    await expectTokenRequired(`${app.origin}/aep`);
    await expectOwnRoutes(app.origin);
    await app.terminate();
  });

  async function runBinding(binding: string) {
    const saved: string[] = [];
    async function* follow(_from: unknown, { signal }: SourceQuery) {
      yield* saved;
      await once(signal, 'abort');
    }
    const app = await run(name, snippet(`packages/${binding}/README.md`, name), {
      modules: { ...modules, './events.mjs': { buffer: { follow } } },
      console: { log: (json: string) => saved.push(json) },
    });
    await expectOwnRoutes(app.origin);
    return { ...app, saved };
  }

  it('of binding-http receives Events in every encoding', async () => {
    const { origin, saved } = await runBinding('binding-http');
    expect(await postAll(`${origin}/events`)).toEqual(saved);
  });

  it('of binding-sse streams Events, and shuts down', async () => {
    const { origin, saved, terminate } = await runBinding('binding-sse');
    saved.push(buildWire().json);
    expect(await read(`${origin}/stream`, 1)).toEqual(saved);
    await terminate();
  });

  it('of binding-ws receives Events, and shuts down', async () => {
    const { origin, saved, terminate } = await runBinding('binding-ws');
    expect([await sendOverSocket(`${origin}/socket`)]).toEqual(saved);
    await terminate();
  });
});

it.each([
  ['Hono', `import { serve } from '@hono/node-server';\nconst server = serve(app);`, '404'],
  [
    'Express',
    `const server = app.listen();\nnew WebSocketServer({ server, path: '/own' });`,
    '400',
  ],
] as const)(
  'in %s, a WebSocket that expects to be alone still works',
  async (name, setup, status) => {
    const code = setup + snippet('packages/server/README.md', 'Beside your own WebSocket');
    const { origin } = await run(name, code, { aep: create(), WebSocketServer });
    await sendOverSocket(`${origin}/aep/socket`);
    await expect(once(new WebSocket(`${origin}/other`), 'open')).rejects.toThrow(status);
  },
);

// Hono's `cors` happens to preserve them, so the tests in Chromium wouldn't notice.
it.each([
  ['binding-http', 'POST', '/events'],
  ['binding-sse', 'GET', '/stream?live=0'],
  ['server', 'GET', '/aep/events'],
])('in Hono, %s keeps a header from c.header', async (name, method, path) => {
  const code = snippet(`packages/${name}/README.md`, 'Hono').replace(
    'new Hono()',
    "$&.use((c, next) => { c.header('set-cookie', 'a=1'); return next(); })",
  );
  const { origin } = await run('Hono', code, {
    modules: { ...modules, './events.mjs': { buffer: new ReplayBuffer() } },
  });
  expect((await fetch(origin + path, { method })).headers.getSetCookie()).toEqual(['a=1']);
});

describe('in Fastify', () => {
  it.each([
    ['server', '/aep/stream'],
    ['binding-sse', '/stream'],
  ])("a stream of %s outlives the app's handlerTimeout", async (name, path) => {
    const code = snippet(`packages/${name}/README.md`, 'Fastify');
    const [aep, buffer, wire] = [create(), new ReplayBuffer(), buildWire()];
    const { origin } = await run(
      'Fastify',
      code.replace(/Fastify\(.*\)/, 'Fastify({ handlerTimeout: 1000 })'),
      {
        modules: {
          ...modules,
          '@aepkit/server': { createServer: () => aep },
          './events.mjs': { buffer },
        },
      },
    );
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const [response] = await once(get(origin + path, { headers: { authorization } }), 'response');
    vi.advanceTimersByTime(1000).useRealTimers();

    buffer.admit(wire);
    await postEvents(`${await aep.listen(0)}/events`, [wire], { token });
    let text = '';
    for await (const chunk of response) {
      text += String(chunk);
      if (text.includes(wire.json)) break;
    }
    expect(text).toContain(wire.json);
  });

  it.each([
    ['with', 'request'],
    ['without', "Object.defineProperty(request, 'signal', {})"],
  ])('%s request.signal, a source learns that its reader has left', async (_, argument) => {
    const called = Promise.withResolvers<SourceQuery>();
    const follow = (_from: unknown, query: SourceQuery) => {
      called.resolve(query);
      return once(query.signal, 'abort').then(() => []);
    };
    const code = snippet('packages/binding-sse/README.md', 'Fastify');
    const { origin } = await run('Fastify', code.replace('(request,', `(${argument},`), {
      modules: { ...modules, './events.mjs': { buffer: { follow } } },
    });
    const request = get(`${origin}/stream`).on('error', () => undefined);
    const { signal } = await called.promise;
    request.destroy();
    await once(signal, 'abort');
    expect((await fetch(`${origin}/stream`, { method: 'HEAD' })).status).toBe(404);
  });

  it('a stream whose login outlasts handlerTimeout is unsubscribed', async () => {
    const aep = create();
    const admitted = Promise.withResolvers<Caller>();
    vi.spyOn(aep.backend, 'admit').mockReturnValue(admitted.promise);
    const app = Fastify({ handlerTimeout: 1 }).addHook('onRequest', aep.handle);
    onTestFinished(() => app.close());
    expect((await fetch(`${await app.listen()}/aep/stream`)).status).toBe(503);

    const subscribe = vi.fn<Caller['subscribe']>();
    admitted.resolve({ subscribe } as never);
    await expect.poll(() => subscribe.mock.lastCall?.[2].aborted).toBe(true);
  });

  it('a refused upload that never ends is cut off', async () => {
    const code = snippet('packages/server/README.md', 'Fastify');
    const { origin } = await run('Fastify', code, { modules });
    const socket = new Socket().connect(Number(new URL(origin).port), '127.0.0.1');
    const response = once(socket, 'data');
    function* upload() {
      yield `POST /aep/events HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${2 ** 50}\r\n\r\n`;
      const chunk = Buffer.alloc(2 ** 20);
      for (;;) yield chunk;
    }
    await expect(pipeline(upload, socket)).rejects.toThrow();
    expect(String(await response)).toContain('401');
  });

  it('an Event that is too large gets its 413', async () => {
    const code = snippet('packages/binding-http/README.md', 'Fastify');
    const { origin } = await run('Fastify', code, { modules });
    for (const encoding of ENCODINGS) {
      const outcome = await post(`${origin}/events`, `"${'x'.repeat(2 ** 21)}"`, encoding);
      expect(outcome.status).toBe(413);
    }
  });
});

describe('a body that a parser has consumed', () => {
  const LISTENER = `import { getRequestListener } from '@hono/node-server';
    const receive = getRequestListener((request) => receiveEvents(request, () => {}), {
      overrideGlobalObjects: false,
    });`;
  const inExpress = (parser: string) => `${LISTENER}
    app.use(${parser}, aep.handle).post('/events', receive);`;
  const MISTAKES = {
    Hono: `app.use((c, next) => c.req.arrayBuffer().then(next));
      app.post('/aep/events', aep.fetch);
      app.post('/events', (c) => receiveEvents(c, () => {}));`,
    Express: inExpress(`express.json({ type: '*/*' })`),
    Fastify: `app.removeAllContentTypeParsers();
      app.addContentTypeParser('*', { parseAs: 'buffer' }, async (request, body) => body);
      app.post('/aep/events', aep.handle);
      app.post('/events', (request) => receiveEvents(request, () => {}));`,
  };

  async function expectConsumed(name: (typeof NAMES)[number], code: string, encodings = ENCODINGS) {
    using logged = vi.spyOn(console, 'error').mockReturnValue();
    const { origin } = await run(name, code, { aep: create(), express, receiveEvents });
    for (const path of ['/events', '/aep/events']) {
      for (const encoding of encodings) {
        const outcome = await post(origin + path, buildWire().json, encoding);
        expect(outcome, JSON.stringify(encoding)).toMatchObject({
          status: 500,
          error: 'body-consumed',
        });
        const [reported] = logged.mock.calls.pop() ?? [];
        expect(String(reported.err ?? reported)).toContain('before body parsers');
      }
    }
  }

  it.each(NAMES)('in %s gets body-consumed, and the console says why', (name) =>
    expectConsumed(name, MISTAKES[name]),
  );

  it('and kept inflated as rawBody gets body-consumed too', () => {
    const parser = `express.json({ verify: (request, _, body) => { request.rawBody = body; } })`;
    const gzipped = { type: 'application/json', gzip: true, chunked: false };
    return expectConsumed('Express', inExpress(parser), [gzipped]);
  });
});

describe('the wrong kind of request', () => {
  /** Returns each framework's arguments of a route handler. */
  async function collectArguments() {
    const kinds: Record<string, unknown[]> = { web: [new Request('http://localhost/')] };
    const request = Object.assign(new IncomingMessage(new Socket()), { httpVersion: '1.1' });
    const response = new ServerResponse(request);
    kinds.express = [
      Object.setPrototypeOf(request, express.request),
      Object.setPrototypeOf(response, express.response),
    ];
    await new Hono()
      .get('/', (c, next) => {
        Object.assign(kinds, { hono: [c, next], 'c.req': [c.req] });
        return c.body(null);
      })
      .request('/');
    await Fastify()
      .get('/', async (own, reply) => {
        Object.assign(kinds, { fastify: [own, reply], reply: [own.raw, reply] });
        return '';
      })
      .inject('/');
    return { ...kinds, nothing: [] };
  }

  const noop = () => [];
  type Call = (aep: AepServer, ...given: [never, never, never]) => unknown;
  const ROUTES = ['web', 'hono', 'fastify'];
  it.each<[string, Call, string[], RegExp]>([
    ['receiveEvents', (_, first) => receiveEvents(first, noop), ROUTES, /pass c\..*getRequestL/],
    ['streamEvents', (_, first) => streamEvents(first, noop), ROUTES, /pass c\..*getRequestL/],
    ['aep.fetch', (aep, first) => aep.fetch(first), ROUTES, /pass c\..*aep\.handle/],
    [
      'aep.handle',
      (aep, ...all) => aep.handle(...all),
      ['express', 'fastify'],
      /request and reply.*aep\.fetch/,
    ],
    ['aep.upgrade', (aep, ...all) => aep.upgrade(...all), [], /server\.on\('upgrade'/],
    [
      'handleUpgrade',
      (aep, ...all) => webSocketBinding(aep.backend).handleUpgrade(...all),
      [],
      /server\.on\('upgrade'/,
    ],
    ['acceptSocket', (_, first) => acceptSocket(first, {}), [], /ws\.raw/],
  ])('makes %s say what to pass', async (_name, call, rightKinds, advice) => {
    const aep = create();
    const ws = [new WSContext({ send: noop, close: noop, readyState: 1 })];
    for (const [kind, given] of Object.entries({ ...(await collectArguments()), ws })) {
      if (rightKinds.includes(kind)) continue;
      const calling = (async () => call(aep, ...(given as [never, never, never])))();
      await expect(calling, kind).rejects.toThrow(advice);
      await expect(calling, kind).rejects.toBeInstanceOf(TypeError);
    }
  });
});
