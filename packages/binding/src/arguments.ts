// Every framework has its own kind of request, and JavaScript lets you pass any of them. These
// checks go by shape, since frameworks and test tools replace the classes.
import { checkOptionsObject } from '@aepkit/utils';

export function member(value: unknown, name: string): unknown {
  return (value as Readonly<Record<string, unknown>> | null | undefined)?.[name];
}

const hasMethod = (value: unknown, name: string): boolean =>
  typeof member(value, name) === 'function';

export const isNodeRequest = (value: unknown): boolean =>
  typeof member(value, 'httpVersion') === 'string';

export const isWebRequest = (value: unknown): value is Request =>
  hasMethod(member(value, 'headers'), 'get');

/**
 * Checks that the function `name` was given the arguments of a Node server's `request` event.
 *
 * @param onWeb what to do with a web-standard `Request` instead
 * @throws TypeError that says what to pass
 */
export function assertNodeRequest(
  name: string,
  [request, response]: readonly unknown[],
  onWeb: string,
): void {
  if (isNodeRequest(request) && hasMethod(response, 'writeHead')) return;
  throw new TypeError(
    `${name} takes Node's request and response. In Express, pass req and res. In Fastify, pass request and reply. In Hono, or with a web-standard Request, ${onWeb}`,
  );
}

/**
 * Checks that a listener was given the arguments of a Node server's `upgrade` event.
 *
 * @throws TypeError that says what to pass
 */
export function assertUpgrade(request: unknown, socket: unknown): void {
  if (isNodeRequest(request) && hasMethod(socket, 'read')) return;
  throw new TypeError(
    "an upgrade takes Node's request, socket and head, so it can't be a route. Pass this function to server.on('upgrade', …). The server is what serve() returns in Hono, what app.listen() returns in Express, and app.server in Fastify",
  );
}

/**
 * Checks that the function `name` was given a WebSocket.
 *
 * @throws TypeError that says what to pass
 */
export function assertWebSocket(name: string, socket: unknown): void {
  if (hasMethod(socket, 'send') && hasMethod(socket, 'addEventListener')) return;
  throw new TypeError(
    `${name} takes a WebSocket that you have accepted. In Hono, pass ws.raw in onOpen. In Express or node:http, pass the socket from handleUpgrade in ws. In Fastify, pass the first argument of a route with { websocket: true }`,
  );
}

/** @throws TypeError unless the function `name` was given a backend */
export function assertBackend(name: string, backend: unknown): void {
  if (hasMethod(backend, 'admit')) return;
  throw new TypeError(`${name} takes a backend, such as createServer().backend`);
}

/** @throws TypeError unless the argument or option `name` is a function */
export function assertFunction(name: string, value: unknown, example?: string): void {
  if (typeof value === 'function') return;
  throw new TypeError(`${name} must be a function${example ? `, such as ${example}` : ''}`);
}

/**
 * Checks that options are an object, along with their `signal` and any of their `callbacks`.
 *
 * @param example a correct call, such as `connect(url, { token })`
 * @throws TypeError that says what to pass
 */
export function assertOptions<Options extends object>(
  example: string,
  options: Options,
  callbacks: readonly (keyof Options & string)[] = [],
): void {
  checkOptionsObject(options, example);
  if (hasMethod(member(options, 'signal'), 'abort')) {
    throw new TypeError('signal must be an AbortSignal. Pass controller.signal');
  }
  for (const name of callbacks) {
    const callback = member(options, name);
    if (callback !== undefined) assertFunction(name, callback);
  }
}
