import type { EventEmitter } from 'node:events';

import { RouteError } from '@aepkit/binding';
import { assertFunction, assertUpgrade } from '@aepkit/binding/internal';
import { rejectUpgrade } from '@aepkit/utils/upgrade';

import type { WebSocketBinding } from './web-socket-binding.js';

/** The part of a Node server that upgrades need. HTTP, HTTPS and HTTP/2 servers all have it. */
type UpgradeSource = Pick<EventEmitter, 'on' | 'off'>;

/** The path that each of our listeners serves. */
const servedPaths = new WeakMap<object, string>();

/**
 * Returns an `upgrade` listener that serves the binding at `path` (AEP-0003 §3.5). Other paths are
 * left to the server's other listeners, or get a 404 if none of them could take it.
 */
export function upgradeListener(
  binding: Pick<WebSocketBinding, 'handleUpgrade'>,
  path = '/socket',
): WebSocketBinding['handleUpgrade'] {
  const listener: WebSocketBinding['handleUpgrade'] = function (
    this: Partial<EventEmitter> | undefined,
    request,
    socket,
    head,
  ) {
    assertUpgrade(request, socket);
    const [pathname] = (request.url ?? '').split(/[?#]/, 1);
    if (pathname === path) {
      binding.handleUpgrade(request, socket, head);
      return;
    }
    // If no other listener takes the socket either, a connection reset would crash the process.
    socket.on('error', () => socket.destroy());
    const listeners = this?.listeners?.('upgrade') ?? [];
    const mayBeTaken = listeners.some((other) => (servedPaths.get(other) ?? pathname) === pathname);
    // A single listener is this one, even if the caller has wrapped it.
    if (listeners.length === 1 || (!mayBeTaken && listeners.at(-1) === listener)) {
      rejectUpgrade(
        socket,
        new RouteError(404, 'invalid-request', 'There is no WebSocket at this path.'),
      );
    }
  };
  servedPaths.set(listener, path);
  return listener;
}

/**
 * Serves the binding at `path` on a Node server, and returns a function that detaches it. Other
 * paths are left to the server's other `upgrade` listeners, or get a 404 if it has none.
 *
 * @throws TypeError if an argument is invalid
 * @example
 * ```ts
 * const detach = attachWebSocket(server, binding, { path: '/aep/socket' });
 * ```
 */
export function attachWebSocket(
  server: UpgradeSource,
  binding: Pick<WebSocketBinding, 'handleUpgrade'>,
  { path }: { readonly path?: string | undefined } = {},
): () => void {
  // An Express app has `on` too, but never emits an upgrade.
  if (typeof server !== 'object' || !('on' in server)) {
    throw new TypeError(
      'attachWebSocket takes a Node server: what serve() returns in Hono, what app.listen() returns in Express, or app.server in Fastify',
    );
  }
  assertFunction('binding.handleUpgrade', binding.handleUpgrade);
  if (path?.startsWith('/') === false) throw new TypeError('path must start with a slash');
  const listener = upgradeListener(binding, path);
  server.on('upgrade', listener);
  return () => {
    server.off('upgrade', listener);
  };
}
