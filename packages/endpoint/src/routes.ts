import { createRequire } from 'node:module';

import { type Access, AccessError, type Principal, type RequestInfo, requestInfo, type Scope } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { RouteError } from '@aepkit/envelope/internal';
import { HubError } from '@aepkit/hub';
import type { HttpBindings } from '@hono/node-server';
import { type Context, Hono } from 'hono';

/** Version of aepkit: its packages are released together. */
export const VERSION: string = (createRequire(import.meta.url)('../package.json') as { version: string }).version;

/** Options of {@link endpointRoutes}. */
export interface EndpointRoutesOptions {
  readonly access: Access;
  /** Path of the WebSocket. Ordinary requests there get 426. */
  readonly socket: string;
  /** Called by `GET /healthz`; rejects if the endpoint cannot work. */
  readonly check?: (() => Promise<unknown>) | undefined;
  /** Called by `GET /readyz`. Returns why the endpoint accepts no Events now. */
  readonly problem?: () => string | undefined;
  /** Turns errors of the plug-ins into responses. */
  readonly readError?: ErrorReader | undefined;
  /** Called with errors that no route expected. */
  readonly onError: (error: unknown) => void;
}

/**
 * Adds a route. `scope` is the right that callers need, or `open` for anyone whose Host and Origin are accepted. Errors that `handle` throws
 * become responses; other methods get 405. Call it again to serve other methods of the same path with another scope.
 *
 * A token that is restricted to some agents or sessions can only use routes with the scope `emit`, where the hub checks each Event.
 *
 * @example
 * route('/sessions', ['GET'], 'observe', async () => json({ sessions: await history.sessions() }, 200));
 */
export type Route = (path: string, methods: readonly string[], scope: Scope | 'open', handle: RouteHandler) => void;

/** Returns the response to a request with the necessary scope. */
export type RouteHandler = (c: Context, principal: Principal) => Response | Promise<Response>;

/** The app of an endpoint, and a way to add routes to it. */
export interface EndpointRoutes {
  /** Has the health checks, a response for unknown paths, and one for errors. */
  readonly app: Hono;
  readonly route: Route;
}

interface Handler {
  readonly scope: Scope | 'open';
  readonly handle: RouteHandler;
}

/** Creates the app of an endpoint with the routes that every endpoint has. */
export function endpointRoutes({ access, socket, check, problem, readError, onError }: EndpointRoutesOptions): EndpointRoutes {
  const started = performance.now();
  const app = new Hono();
  const failed = (c: Context, error: unknown): Response => {
    const response = errorResponse(c, error, readError);
    if (response.status === 500) onError(error);
    return response;
  };
  const admit = (c: Context, scope: Scope | 'open'): Principal => {
    if (scope === 'open') {
      access.checkOrigin(infoOf(c));
      return NOBODY;
    }
    const principal = access.admit(infoOf(c), scope);
    if (principal.only === undefined || scope === 'emit') return principal;
    throw new AccessError('insufficient-scope', 'this token is restricted to some agents or sessions. Read them with aep tail, /stream or /socket');
  };
  const paths = new Map<string, Map<string, Handler>>();
  const route: Route = (path, methods, scope, handle) => {
    const known = paths.get(path);
    const handlers = known ?? new Map<string, Handler>();
    for (const method of methods) handlers.set(method, { scope, handle });
    if (known !== undefined) return;
    paths.set(path, handlers);
    app.all(path, async (c) => {
      try {
        const found = handlers.get(c.req.method);
        if (found !== undefined) return await found.handle(c, admit(c, found.scope));
        access.checkOrigin(infoOf(c));
        const allowed = [...handlers.keys()].join(', ');
        throw new RouteError(405, 'method-not-allowed', `the methods here are ${allowed}`, { allow: allowed });
      } catch (error) {
        return failed(c, error);
      }
    });
  };
  app.onError((error, c) => failed(c, error));
  app.notFound((c) => errorResponse(c, new RouteError(404, 'not-found', 'nothing is served under this path')));
  route('/healthz', ['GET', 'HEAD'], 'open', async () => {
    await check?.();
    return json({ status: 'ok', version: VERSION, uptime_ms: Math.round(performance.now() - started) }, 200);
  });
  route('/livez', ['GET', 'HEAD'], 'open', () => json({ status: 'ok' }, 200));
  route('/readyz', ['GET', 'HEAD'], 'open', async () => {
    const detail = problem?.() ?? (await check?.().then(() => undefined, () => 'Events cannot be read. Check the disk and the log'));
    if (detail !== undefined) throw new RouteError(503, 'not-ready', detail, { 'retry-after': '1' });
    return json({ status: 'ok' }, 200);
  });
  route(socket, ['GET'], 'open', () => {
    // Without an Upgrade header (O-11). HTTP/2 forbids it, and a client behind a proxy would lose the response.
    throw new RouteError(426, 'upgrade-required', 'a WebSocket is served here');
  });
  return { app, route };
}

function infoOf(c: Context): RequestInfo {
  return requestInfo((c.env as HttpBindings | undefined)?.incoming ?? c.req.raw);
}

/** Callers of open routes have no rights. */
const NOBODY: Principal = { name: 'anonymous', scopes: new Set(), authenticated: false };

/** Returns a JSON response that is not cached. */
export function json(body: object, status: number): Response {
  return new Response(JSON.stringify(body), { status, headers: { 'content-type': 'application/json', 'cache-control': 'no-store' } });
}

/** Returns the response to an error of a plug-in, or `undefined` if it does not know the error. */
export type ErrorReader = (error: unknown) => RouteError | undefined;

/** Returns the response to an error. An unknown error becomes a 500 without details. */
export function errorResponse(c: Context, error: unknown, read?: ErrorReader): Response {
  const { status, code, message, headers, members } = routeError(error) ?? read?.(error) ?? new RouteError(500, 'internal-error', 'the endpoint failed; its log says why');
  const text = c.req.method === 'HEAD' ? null : JSON.stringify({ error: code, detail: message, ...members });
  return new Response(text, { status, headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers } });
}

const routeError: ErrorReader = (error) => {
  if (error instanceof RouteError) return error;
  if (error instanceof AccessError) {
    const headers: Record<string, string> = error.wwwAuthenticate === undefined ? {} : { 'www-authenticate': error.wwwAuthenticate };
    return new RouteError(error.status, error.status === 401 ? 'unauthorized' : error.code, error.message, headers, { code: error.code });
  }
  if (error instanceof EnvelopeError) return new RouteError(error.status, error.code, error.message, {}, { path: error.path });
  if (error instanceof HubError) return new RouteError(error.status, error.code, error.message, error.status === 503 ? { 'retry-after': '1' } : {});
  return undefined;
};
