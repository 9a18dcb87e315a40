import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';

import { json } from '@aepkit/plugin';
import { errorCode } from '@aepkit/utils/files';
import { rejectUpgrade } from '@aepkit/utils/upgrade';
import { getRequestListener, RequestError } from '@hono/node-server';
import type { Hono } from 'hono';

import { wrapErrors } from './errors.js';
import { httpError, parserError, toRouteError } from './http-statuses.js';
import type { Upgrade } from './router.js';
import type { TlsPair } from './tls.js';

/**
 * Maximum size of request line and headers, in bytes. It is above the limits of the bindings, so
 * that a client gets their more exact error messages.
 */
const MAX_HEAD_BYTES = 98_304;
/** Time between two looks for idle connections during a shutdown, in milliseconds. */
const IDLE_CHECK_MS = 20;

/** Options of {@link listen}. */
export interface ListenOptions {
  readonly app: Hono;
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsPair | undefined;
  /**
   * Whether the server may replace the global `Request` and `Response` by the lighter ones of Hono.
   * That saves a fifth of the time of a small request, but a program that embeds us may not want
   * it.
   */
  readonly ownsProcess: boolean;
  /** Handlers for upgrades, by path. */
  readonly upgrades: ReadonlyMap<string, Upgrade>;
  /** Called with unexpected errors. The server continues. */
  readonly onError: (error: unknown) => void;
  /** Called with the status of each error response of the app. */
  readonly onRejected: (status: number, request: IncomingMessage) => void;
  /** Called for each connection that starts in HTTP/2, which the server does not speak. */
  readonly onHttp2: (socket: Socket) => void;
  /** Returns whether the app responds to this request for the script of a service worker. */
  readonly isOwnWorker: (request: IncomingMessage) => boolean;
  /**
   * Called when a browser asks for the script of any other service worker. If the promise resolves,
   * the worker is removed. Otherwise the request gets 403.
   */
  readonly onForeignWorker: (request: IncomingMessage) => Promise<void>;
}

/** A server that listens. */
export interface Listening {
  readonly port: number;
  readonly url: string;
  /** Returns the requests whose response or WebSocket has not ended. */
  requests(): readonly IncomingMessage[];
  /** Uses another certificate for new connections. */
  setTls(pair: TlsPair): void;
  /** Accepts no more connections. Settles when the last one has ended, WebSockets included. */
  drain(): Promise<void>;
  /** Ends all connections. */
  destroy(): void;
}

/** Starts a server. @throws {@link EndpointError} `address-unusable` */
export async function listen({
  app,
  host,
  port,
  tls,
  ownsProcess,
  upgrades,
  onError,
  onRejected,
  onHttp2,
  isOwnWorker,
  onForeignWorker,
}: ListenOptions): Promise<Listening> {
  const respond = getRequestListener(app.fetch, {
    overrideGlobalObjects: ownsProcess,
    errorHandler: (error) => {
      if (error instanceof RequestError) {
        return json(
          {
            error: 'invalid-request',
            detail: 'target and Host header of the request are not a valid URL',
          },
          400,
        );
      }
      onError(error);
      return new Response(null, { status: 500 });
    },
  });
  const options: ServerOptions = {
    maxHeaderSize: MAX_HEAD_BYTES,
    // The app rejects a missing Host header like a wrong one.
    requireHostHeader: false,
    // Node ignores this option before 24.9. `handleUpgrades` covers those versions.
    shouldUpgradeCallback: (request) => findUpgrade(upgrades, request) !== undefined,
  };
  const secure = tls && createTlsServer({ ...options, ...tls });
  const server = secure ?? createServer(options);
  const pending = trackResponses(server, onRejected);
  server.on('request', (request, response) => {
    const isWorker = request.headers['service-worker'] === 'script';
    if (!isWorker || isOwnWorker(request)) void respond(request, response);
    else {
      onForeignWorker(request).then(
        () => removeWorker(response),
        () => response.writeHead(403).end(),
      );
    }
  });
  rejectBrokenRequests(server, pending, onHttp2);
  const upgraded = handleUpgrades(server, upgrades, onError);
  const describe = (error: Error): string =>
    errorCode(error) === 'EADDRINUSE'
      ? 'the port is in use; choose another with --port'
      : error.message;
  await wrapErrors(
    'address-unusable',
    `cannot listen on ${host} port ${port}`,
    () => once(server.listen(port, host), 'listening'),
    describe,
  );
  // The process must survive a connection that fails, for example if no file descriptor is left.
  server.on('error', onError);
  const address = server.address() as AddressInfo;
  const hostname = address.family === 'IPv6' ? `[${address.address}]` : address.address;
  return {
    port: address.port,
    url: `${tls === undefined ? 'http' : 'https'}://${hostname}:${address.port}`,
    requests: () => [
      ...upgraded,
      ...[...pending.values()].flatMap((responses) => [...responses].map(({ req }) => req)),
    ],
    setTls: (pair) => secure?.setSecureContext(pair),
    async drain() {
      // A response that ends now leaves its connection idle, and Node would keep it for seconds.
      const timer = setInterval(() => server.closeIdleConnections(), IDLE_CHECK_MS);
      await new Promise((resolve) => server.close(resolve));
      clearInterval(timer);
    },
    destroy: () => {
      server.closeAllConnections();
      for (const { socket } of upgraded) socket.destroy();
    },
  };
}

/** Other upgrades are ordinary requests: `curl --http2` asks for one each time. */
function findUpgrade(
  upgrades: ListenOptions['upgrades'],
  { url = '', headers }: IncomingMessage,
): Upgrade | undefined {
  const [path = ''] = url.split(/[?#]/, 1);
  const upgrade = upgrades.get(path);
  const protocols = (headers.upgrade ?? '').split(',').map((name) => name.trim().toLowerCase());
  return upgrade !== undefined && protocols.includes(upgrade.protocol) ? upgrade : undefined;
}

/**
 * Passes upgrades to their handlers. Returns those that are open, because the server no longer
 * knows them.
 */
function handleUpgrades(
  server: Server,
  upgrades: ListenOptions['upgrades'],
  onError: ListenOptions['onError'],
): ReadonlySet<IncomingMessage> {
  const open = new Set<IncomingMessage>();
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    // Node has removed its `error` listener from this socket. Without one, an error would end the
    // process.
    socket.on('error', () => socket.destroy());
    const upgrade = findUpgrade(upgrades, request);
    if (upgrade === undefined) {
      // Before Node 24.9, such a request cannot be answered like an ordinary one.
      rejectUpgrade(
        socket,
        httpError(
          'invalid-request',
          'there is nothing to upgrade to here; send the request without Upgrade',
        ),
      );
      return;
    }
    const bytesBefore = request.socket.bytesWritten;
    open.add(request);
    socket.once('close', () => open.delete(request));
    const handle = async (): Promise<void> => upgrade.handle(request, socket, head);
    handle().catch((error: unknown) => {
      const response = toRouteError(error);
      if (response.status === 500) onError(error);
      // After the handler has begun to respond, an HTTP response would be garbage to the client.
      if (request.socket.bytesWritten > bytesBefore) socket.destroy();
      else rejectUpgrade(socket, response);
    });
  });
  return open;
}

type PendingResponses = ReadonlyMap<Duplex, ReadonlySet<ServerResponse>>;

/**
 * Returns the responses of each connection that have not ended. A client can send requests without
 * waiting, so there can be several.
 */
function trackResponses(server: Server, onRejected: ListenOptions['onRejected']): PendingResponses {
  const pending = new Map<Duplex, Set<ServerResponse>>();
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    if (!pending.has(socket)) socket.once('close', () => pending.delete(socket));
    const responses = pending.get(socket) ?? new Set();
    pending.set(socket, responses.add(response));
    response.on('close', () => {
      responses.delete(response);
      if (response.statusCode >= 400) onRejected(response.statusCode, response.req);
    });
  });
  return pending;
}

/** Rejects requests that Node does not pass to the app, in the same form as the app does. */
function rejectBrokenRequests(
  server: Server,
  pending: PendingResponses,
  onHttp2: ListenOptions['onHttp2'],
): void {
  server.on('clientError', (error: NodeJS.ErrnoException, socket: Duplex) => {
    if (error.code === 'HPE_PAUSED_H2_UPGRADE' && socket instanceof Socket) onHttp2(socket);
    // If a response has begun, the bytes of another one would become part of it.
    const hasBegun = [...(pending.get(socket) ?? [])].some(({ headersSent }) => headersSent);
    if (hasBegun || !socket.writable || error.code === 'ECONNRESET') socket.destroy();
    // `rejectUpgrade` writes an error response to any bare socket.
    else rejectUpgrade(socket, parserError(error));
  });
  server.on('connect', (_request: IncomingMessage, socket: Duplex) => {
    // As for an upgrade, Node has removed its `error` listener.
    socket.on('error', () => socket.destroy());
    rejectUpgrade(
      socket,
      httpError('method-not-allowed', 'this is not a proxy', { Allow: 'GET, HEAD, POST' }),
    );
  });
  server.on('checkExpectation', (_request: IncomingMessage, response: ServerResponse) => {
    response.writeHead(417, {
      'content-type': 'application/json',
      'cache-control': 'no-store',
      connection: 'close',
    });
    response.end(
      JSON.stringify({
        error: 'expectation-failed',
        detail: 'the only supported value of Expect is 100-continue',
      }),
    );
  });
}

/**
 * Script that removes a service worker and loads its pages again. If a browser asks for a worker
 * that is not ours, another program has served this address before, and its worker would still
 * answer in our place.
 */
const WORKER_SCRIPT = `self.addEventListener('install', () => self.skipWaiting());
self.addEventListener('activate', (event) => event.waitUntil((async () => {
  await self.registration.unregister();
  for (const client of await self.clients.matchAll({ type: 'window' })) await client.navigate(client.url).catch(() => undefined);
})()));
`;

/** Replaces a service worker of another program, whatever the path of its script is. */
function removeWorker(response: ServerResponse): void {
  response.writeHead(200, {
    'content-type': 'text/javascript',
    'cache-control': 'no-store',
    'service-worker-allowed': '/',
  });
  response.end(WORKER_SCRIPT);
}
