import { createRequire } from 'node:module';

import {
  type Access,
  AccessError,
  honoRequestInfo,
  type Principal,
  type Scope,
} from '@aepkit/access';
import type { Context, Hono } from 'hono';

import { createApp, type ErrorReader, httpError, json } from './http-statuses.js';

/** Version of aepkit: its packages are released together. */
export const VERSION: string = (
  createRequire(import.meta.url)('../package.json') as { version: string }
).version;

/** Path of the WebSocket. */
export const SOCKET_PATH = '/socket';

/** Options of {@link endpointRoutes}. */
export interface EndpointRoutesOptions {
  readonly access: Access;
  /** Called by `GET /healthz` and `GET /readyz`. Rejects if the endpoint cannot work. */
  readonly check?: (() => Promise<unknown>) | undefined;
  /** Called by `GET /readyz`. Returns why the endpoint accepts no Events now. */
  readonly problem?: () => string | undefined;
  /** Turns errors of the plug-ins into responses. */
  readonly readError?: ErrorReader | undefined;
  /** Called with errors that no route expected. */
  readonly onError: (error: unknown) => void;
}

/**
 * Adds a route. `scope` is the right that callers need, or `open` for anyone whose Host and Origin
 * are accepted. Errors that `handle` throws become responses; other methods get 405. Call it again
 * to serve other methods of the same path with another scope.
 *
 * A token that is restricted to some agents or sessions can only use routes with the scope `emit`,
 * where the hub checks each Event.
 *
 * @example
 * route('/sessions', ['GET'], 'observe', async () => json({ sessions: await history.sessions() }, 200));
 */
export type Route = (
  path: string,
  methods: readonly string[],
  scope: Scope | 'open',
  handle: RouteHandler,
) => void;

/** Returns the response to a request with the necessary scope. */
export type RouteHandler = (c: Context, principal: Principal) => Response | Promise<Response>;

/** Checks the caller, and answers. */
type Handler = (c: Context) => Response | Promise<Response>;

/**
 * Creates the app of an endpoint with the routes that every endpoint has, and a function that adds
 * more.
 */
export function endpointRoutes({
  access,
  check,
  problem,
  readError,
  onError,
}: EndpointRoutesOptions): { app: Hono; route: Route } {
  const started = performance.now();
  const app = createApp(readError, onError);
  const admit = (c: Context, scope: Scope | 'open'): Principal => {
    if (scope === 'open') {
      access.checkOrigin(honoRequestInfo(c));
      return NOBODY;
    }
    const principal = access.admit(honoRequestInfo(c), scope);
    if (principal.only === undefined || scope === 'emit') return principal;
    throw new AccessError(
      'insufficient-scope',
      'this token is restricted to some agents or sessions. Read them with aep tail, /stream or /socket',
    );
  };
  const paths = new Map<string, Map<string, Handler>>();
  const route: Route = (path, methods, scope, handle) => {
    const known = paths.get(path);
    const handlers = known ?? new Map<string, Handler>();
    for (const method of methods) handlers.set(method, (c) => handle(c, admit(c, scope)));
    if (known !== undefined) return;
    paths.set(path, handlers);
    app.all(path, async (c) => {
      const handler = handlers.get(c.req.method);
      if (handler !== undefined) return await handler(c);
      access.checkOrigin(honoRequestInfo(c));
      const allowed = [...handlers.keys()].join(', ');
      throw httpError('method-not-allowed', `the methods here are ${allowed}`, { allow: allowed });
    });
  };
  app.notFound(() =>
    json({ error: 'not-found', detail: 'nothing is served under this path' }, 404),
  );
  route('/healthz', ['GET', 'HEAD'], 'open', async () => {
    await check?.();
    return json(
      { status: 'ok', version: VERSION, uptime_ms: Math.round(performance.now() - started) },
      200,
    );
  });
  route('/livez', ['GET', 'HEAD'], 'open', () => json({ status: 'ok' }, 200));
  route('/readyz', ['GET', 'HEAD'], 'open', async () => {
    const detail =
      problem?.() ??
      (await check?.().then(
        () => undefined,
        () => 'Events cannot be read. Check the disk and the log',
      ));
    if (detail !== undefined) throw httpError('not-ready', detail, { 'retry-after': '1' });
    return json({ status: 'ok' }, 200);
  });
  // Real upgrades do not get here: `listen.ts` passes them to the WebSocket binding.
  route(SOCKET_PATH, ['GET'], 'open', () => {
    // The response has no Upgrade header. HTTP/2 forbids it, and a client behind a proxy would lose
    // the response.
    throw httpError('upgrade-required', 'a WebSocket is served here');
  });
  return { app, route };
}

/** Callers of open routes have no rights. */
const NOBODY: Principal = { name: 'anonymous', scopes: new Set(), authenticated: false };
