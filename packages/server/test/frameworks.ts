// Runs a snippet of the docs as printed, in a real app that has a route with a JSON body, and a
// WebSocket of its own at `/own`.
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import websocket from '@fastify/websocket';
import * as nodeServer from '@hono/node-server';
import express from 'express';
import Fastify, { type FastifyInstance, type FastifyServerOptions } from 'fastify';
import { Hono } from 'hono';
import { createServer as createVite } from 'vite';
import { onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';

export const token = 'a-token-of-the-tests';
export const authorization = `Bearer ${token}`;
const LOOPBACK = { hostname: '127.0.0.1', host: '127.0.0.1', port: 0 };

interface Framework {
  /** What a snippet's imports resolve to. These add the app's own routes, and pick a free port. */
  readonly modules: Readonly<Record<string, object>>;
  /** Creates the `app` of a snippet that doesn't have one. */
  createApp(): unknown;
  /** Returns the app's server, and starts it if the snippet hasn't. */
  listen(): Promise<Server>;
}

function withHono(): Framework {
  // `serve` replaces these.
  const { Request, Response } = globalThis;
  onTestFinished(() => void Object.assign(globalThis, { Request, Response }));
  let app: Hono;
  let server: Server | undefined;
  function createApp(): Hono {
    app = new Hono()
      .post('/own', async (c) => c.json(await c.req.json()))
      .get(
        '/own',
        nodeServer.upgradeWebSocket(() => ({})),
      );
    return app;
  }
  function serve(options: Parameters<typeof nodeServer.serve>[0]): Server {
    const own = { server: new WebSocketServer({ noServer: true }) };
    server = nodeServer.serve({ websocket: own, ...options, ...LOOPBACK } as never) as Server;
    return server;
  }
  return {
    modules: { hono: { Hono: createApp }, '@hono/node-server': { ...nodeServer, serve } },
    createApp,
    listen: async () => server ?? serve(app),
  };
}

function withExpress(): Framework {
  const server = createServer();
  let app: express.Express;
  let isStarted = false;
  function listen(): Server {
    isStarted = true;
    return server.on('request', app).listen(LOOPBACK);
  }
  function createApp(): express.Express {
    app = Object.assign(express(), { listen });
    return app;
  }
  return {
    modules: { express: { default: Object.assign(createApp, { json: express.json }) } },
    createApp,
    async listen() {
      app.post('/own', express.json(), ({ body }, response) => void response.json(body));
      const vite = await createVite({
        configFile: false,
        logLevel: 'silent',
        optimizeDeps: { noDiscovery: true },
        server: { middlewareMode: true, watch: null, ws: { server, path: '/own' } },
      });
      onTestFinished(() => vite.close());
      app.use(vite.middlewares);
      return isStarted ? server : listen();
    },
  };
}

function withFastify(code: string): Framework {
  let app: FastifyInstance;
  function createApp(options?: FastifyServerOptions): FastifyInstance {
    const created = Fastify(options);
    const listen = created.listen.bind(created);
    if (!code.includes('@fastify/websocket')) void created.register(websocket);
    // Awaiting the app loads its plugins. So in a snippet that's given its `app`, the plugin's
    // upgrade listener comes before ours, and otherwise after it.
    Object.assign(created, {
      async listen() {
        await created.register(async (scope) => {
          scope.post('/own', async ({ body }) => body);
          scope.get('/own', { websocket: true }, () => undefined);
        });
        return listen(LOOPBACK);
      },
    });
    app = created;
    return created;
  }
  return {
    modules: { fastify: { default: createApp } },
    createApp,
    async listen() {
      if (!app.server.listening) await app.listen();
      return app.server;
    },
  };
}

export const FRAMEWORKS = { Hono: withHono, Express: withExpress, Fastify: withFastify };

/** Returns a program from the section of a page. */
export function snippet(page: string, heading: string, index = 0): string {
  const text = readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8');
  return text.split(`## ${heading}\n`)[1]!.match(/(?<=```(?:js|javascript)\n)[^]*?(?=```)/g)![
    index
  ]!;
}

export interface RunningApp {
  readonly server: Server;
  readonly origin: string;
  /** Sends SIGTERM, and resolves once the server has closed. */
  terminate(): Promise<unknown>;
}

/** Runs a snippet with `app` and the given names in scope. */
export async function run(
  name: keyof typeof FRAMEWORKS,
  code: string,
  { modules = {}, ...given }: { modules?: Record<string, object>; [name: string]: unknown },
): Promise<RunningApp> {
  const framework = FRAMEWORKS[name](code);
  const process = Object.assign(new EventEmitter(), { env: { AEP_TOKEN: token } });
  const scope = {
    console: { log: () => undefined },
    ...given,
    modules: {
      '@fastify/websocket': { default: websocket },
      '@hono/node-server': nodeServer,
      ws: { WebSocketServer },
      ...modules,
      ...framework.modules,
    },
    process,
    app: code.includes('const app') ? undefined : await framework.createApp(),
  };
  const body = code
    .replaceAll(/^import (\w+) from/gm, 'import { default: $1 } from')
    .replaceAll(/^import (.+) from (.+);$/gm, 'const $1 = modules[$2];');
  await new Function(...Object.keys(scope), `return (async () => { ${body} })()`)(
    ...Object.values(scope),
  );

  const server = await framework.listen();
  onTestFinished(() => server.close().closeAllConnections());
  if (!server.listening) await once(server, 'listening');
  return {
    server,
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    terminate: () => Promise.all([once(server, 'close'), process.emit('SIGTERM')]),
  };
}
