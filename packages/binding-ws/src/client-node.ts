import { WebSocket } from 'ws';

import { resolveClientOptions, type SocketClientOptions } from './client-options.js';
import { SocketClient } from './socket-client.js';

// The Node version of client.ts, which contains the types of both.
export { SubscriptionError } from '@aepkit/resume';
export { CLOSE_CODES } from './frame.js';
export { SocketClientError } from './errors.js';

/**
 * Node version of `connectSocket`. Unlike a browser, `ws` can send the token in a header. That
 * keeps it out of the URL, which proxies may log.
 */
export function connectSocket(options: SocketClientOptions): SocketClient {
  return new SocketClient(
    resolveClientOptions({
      ...options,
      webSocket: options.webSocket ?? WebSocket,
      tokenIn: options.tokenIn ?? 'header',
    }),
  );
}
