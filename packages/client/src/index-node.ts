// The Node version of index.ts, which contains the types of both.
import { WebSocket } from 'ws';

import {
  type AddressLookup,
  resolveClientOptions,
  type SocketClientOptions,
} from './socket/client-options.js';
import { SocketClient } from './socket/socket-client.js';

export { ClientError } from './errors.js';

/**
 * Node version of `connect`. Unlike a browser, `ws` can send the token in a header. That keeps it
 * out of the URL, which proxies may log.
 */
export function connect(
  url: string | URL | AddressLookup,
  options: SocketClientOptions = {},
): SocketClient {
  const { webSocket = WebSocket, tokenIn = 'header' } = options;
  return new SocketClient(resolveClientOptions(url, { ...options, webSocket, tokenIn }));
}
