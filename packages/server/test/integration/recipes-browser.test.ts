// The recipes as printed, behind real middleware, and called from a page on another origin.
import { once } from 'node:events';

import * as http from '@aepkit/binding-http';
import * as sse from '@aepkit/binding-sse';
import * as ws from '@aepkit/binding-ws';
import { createEmitter } from '@aepkit/emitter';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM, openBlankPage } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import fastifyCompress from '@fastify/compress';
import fastifyCookie from '@fastify/cookie';
import fastifyCors from '@fastify/cors';
import expressCompress from 'compression';
import expressCors from 'cors';
import { build } from 'esbuild';
import type { Express } from 'express';
import type { FastifyInstance } from 'fastify';
import type { Hono } from 'hono';
import { compress } from 'hono/compress';
import { setCookie } from 'hono/cookie';
import { cors } from 'hono/cors';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { createServer, type ServerOptions } from '../../src/index.js';
import { authorization, run, snippet, token } from '../frameworks.js';

const exposedHeaders = ['x-app', 'vary', 'content-encoding'];
const HEADERS = { 'x-app': 'kept', vary: 'cookie' };

const MIDDLEWARE = {
  Hono(app: Hono, origin: string) {
    app.use(cors({ origin, credentials: true, exposeHeaders: exposedHeaders }));
    app.use(compress({ threshold: 0 }), (c, next) => {
      for (const [name, value] of Object.entries(HEADERS)) c.header(name, value);
      for (const name of ['a', 'b']) setCookie(c, name, c.req.method);
      return next();
    });
  },
  Express(app: Express, origin: string) {
    app.use(expressCors({ origin, credentials: true, exposedHeaders }));
    app.use(expressCompress({ threshold: 0 }), ({ method }, response, next) => {
      response.set(HEADERS).cookie('a', method).cookie('b', method);
      next();
    });
  },
  async Fastify(app: FastifyInstance, origin: string) {
    await app.register(fastifyCors, { origin, credentials: true, exposedHeaders });
    await app.register(fastifyCompress, { threshold: 0 });
    await app.register(fastifyCookie, { parseOptions: { path: '/' } });
    app.addHook('onRequest', ({ method }, reply, done) => {
      void reply.headers(HEADERS).setCookie('a', method).setCookie('b', method);
      done();
    });
  },
};
type Name = keyof typeof MIDDLEWARE;

/** What a test can call in its page. */
const PAGE = `
  async function request(path, init = {}) {
    const headers = { authorization: '${authorization}', ...init.headers };
    window.response = await fetch(origin + path, { ...init, headers, credentials: 'include' });
    const cookies = document.cookie.split('; ').sort();
    return { status: response.status, ...Object.fromEntries(response.headers), cookies };
  }

  async function post(path, json) {
    const gzip = new Blob([json]).stream().pipeThrough(new CompressionStream('gzip'));
    return request(path, {
      method: 'POST',
      headers: { 'aep-version': '0.1', 'content-type': 'application/json', 'content-encoding': 'gzip' },
      body: await new Response(gzip).blob(),
    });
  }

  const next = (target, type) =>
    new Promise((resolve, reject) => {
      target.addEventListener(type, ({ data }) => resolve(data));
      target.onerror = () => reject(new Error('no ' + type));
    });

  async function listen(path, type) {
    const stream = new EventSource(origin + path, { withCredentials: true });
    await next(stream, 'open');
    window.received = next(stream, type);
  }

  async function greet(path) {
    const socket = new WebSocket(origin + path);
    await next(socket, 'open');
    socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' }));
    return JSON.parse(await next(socket, 'message').finally(() => socket.close())).type;
  }
`;

const kept = (method: string, status: number) => ({
  status,
  'x-app': 'kept',
  vary: expect.stringContaining('cookie'),
  cookies: [`a=${method}`, `b=${method}`],
});

describe('in Chromium', () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  let browser: Awaited<ReturnType<typeof launchBrowser>>;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  const wire = buildWire({ type: 'session.started' });

  async function start(name: Name, file: string, code = snippet(file, name)) {
    const page = await openBlankPage(browser);
    const buffer = new ReplayBuffer();
    function create(options: ServerOptions) {
      const aep = createServer({ ...options, allowedOrigins: [page.origin] });
      onTestFinished(aep.close);
      return aep;
    }
    const app = await run(name, code.replace(/^const app = .*/m, '$& await use(app);'), {
      use: (own: never) => MIDDLEWARE[name](own, page.origin),
      modules: {
        '@aepkit/binding-http': http,
        '@aepkit/binding-sse': sse,
        '@aepkit/binding-ws': ws,
        '@aepkit/server': { createServer: create },
        './events.mjs': { buffer },
      },
    });
    onTestFinished(async () => page[Symbol.asyncDispose]());
    const inPage = (body: string) =>
      page.run(`export const main = async ({ origin, json }) => { ${PAGE} return ${body} }`, {
        origin: app.origin,
        json: wire.json,
      });
    return { ...app, buffer, inPage };
  }

  describe.each(Object.keys(MIDDLEWARE) as Name[])('the recipe for %s', (name) => {
    it("of binding-http keeps the app's headers, cookies and compression", async () => {
      const { inPage } = await start(name, 'packages/binding-http/README.md');
      const response = await inPage(`post('/events', json)`);
      expect(response).toMatchObject(kept('POST', 202));
      expect(response).toHaveProperty('content-encoding');
      expect(await inPage('response.json()')).toEqual({ accepted: 1 });
      expect(await inPage(`post('/events', '{}')`)).toMatchObject(kept('POST', 400));
    });

    it("of binding-sse keeps the app's headers and cookies, and stays live", async () => {
      const { inPage, buffer } = await start(name, 'packages/binding-sse/README.md');
      expect(await inPage(`request('/stream')`)).toMatchObject(kept('GET', 200));
      expect(await inPage(`request('/stream?from=x')`)).toMatchObject(kept('GET', 400));
      await inPage(`listen('/stream', 'session.started')`);
      buffer.admit(wire);
      expect(await inPage('received')).toBe(wire.json);
    });

    it("of binding-ws connects behind the app's middleware", async () => {
      const { inPage } = await start(name, 'packages/binding-ws/README.md');
      expect(await inPage(`greet('/socket')`)).toBe('hello');
    });

    it("of the server keeps the app's headers and cookies, and stays live", async () => {
      const { inPage } = await start(name, 'packages/server/README.md');
      const response = await inPage(`request('/aep/stream')`);
      expect(response).toMatchObject(kept('GET', 200));
      expect(response).toHaveProperty('vary', expect.stringMatching(/origin/i));
      await inPage(`listen('/aep/stream?access_token=${token}', 'session.started')`);
      expect(await inPage(`post('/aep/events', json)`)).toMatchObject(kept('POST', 202));
      expect(await inPage('received')).toBe(wire.json);
      expect(await inPage(`greet('/aep/socket?access_token=${token}')`)).toBe('hello');
    });
  });

  it("the README's EventSource gets each Event once across a reconnect", async () => {
    const [file, heading] = ['packages/binding-sse/README.md', "Use a browser's EventSource"];
    const { inPage, buffer, server } = await start('Hono', file, snippet(file, heading, 1));
    buffer.admit(buildWire({ session: 's1', seq: 0, type: 'session.started' }));
    buffer.admit(buildWire({ session: 'other', seq: 0, type: 'session.started' }));
    await inPage(`new Promise((started) => {
      const lines = [];
      const console = { log: (...words) => started(lines.push(words.join(' '))) };
      ${snippet(file, heading).replace("'/sessions", "origin + '/sessions")}
      window.lines = new Promise((ended) => stream.addEventListener('session.ended', () => ended(lines)));
    })`);

    server.closeAllConnections();
    buffer.admit(buildWire({ session: 's1', seq: 1, type: 'session.ended' }));
    expect(await inPage('lines')).toEqual(['0 session.started', '1 session.ended']);
  });

  it("the buttons in the client's README allow, deny and stop", async () => {
    const aep = createServer({
      basePath: '/aep',
      login: () => ({ name: 'kim', scopes: ['observe', 'control'], sessions: 'all' }),
    });
    onTestFinished(aep.close);
    const { transport } = aep;
    const session = await createEmitter({
      agent: 'a',
      transport,
    }).session();

    const contents = snippet('packages/client/README.md', 'Show buttons in a page');
    const stdin = { contents, resolveDir: import.meta.dirname };
    const { outputFiles } = await build({ stdin, bundle: true, format: 'esm', write: false });
    await using page = await browser.newPage();
    // Any document from the server's origin will do.
    await page.goto(`${await aep.listen(0)}/.well-known/aep`);
    await page.addScriptTag({ type: 'module', content: outputFiles[0]!.text });

    for (const name of ['Allow', 'Deny']) {
      const answer = session.ask(`${name} this?`).catch((error: unknown) => (error as Error).cause);
      await page.getByText(`${name} this?`).getByRole('button', { name }).click();
      expect(await answer).toMatchObject({ option: name.toLowerCase() });
    }
    const stopped = once(session.startRun('Clean up').signal, 'abort');
    await page.getByRole('button', { name: 'Stop' }).click();
    await stopped;
  });
});
