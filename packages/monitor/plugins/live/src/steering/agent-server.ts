// A client for the server of an agent: JSON-RPC over a WebSocket on a Unix socket.
import { once } from 'node:events';
import { connect } from 'node:net';

import type { CallServer } from '@aepkit/adapter-kit';
import { own, tryParseJson } from '@aepkit/utils';
import { WebSocket } from 'ws';

/** Longest life of a connection, in milliseconds. */
const MAX_CONNECTION_MS = 5000;
const MAX_MESSAGE_BYTES = 1_048_576;

/** Connects to a server for the time of `use`. Rejects if that fails, or takes too long. */
export async function withServer<T>(
  path: string,
  use: (call: CallServer) => Promise<T>,
): Promise<T> {
  const socket = new WebSocket('ws://localhost/', {
    // An address with `ws+unix:` cannot have every path.
    createConnection: () => connect(path),
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
  });
  const timer = setTimeout(() => socket.terminate(), MAX_CONNECTION_MS);
  const responses = new Map<unknown, (message: unknown) => void>();
  const ended = new Promise<never>((_, reject) => {
    socket.on('error', reject).on('close', () => reject(new Error('the connection has ended')));
  });
  socket.on('message', (data: Buffer) => {
    const message = tryParseJson(data.toString());
    // The requests of the server have ids, too.
    if (own(message, 'method') === undefined) responses.get(own(message, 'id'))?.(message);
  });

  const call: CallServer = async (method, params) => {
    const id = responses.size;
    const response = new Promise((resolve) => responses.set(id, resolve));
    socket.send(JSON.stringify({ id, method, params }));
    const message = await response;
    if (own(message, 'error') !== undefined) throw new Error(`the server has rejected ${method}`);
    return own(message, 'result');
  };

  try {
    return await Promise.race([ended, once(socket, 'open').then(() => use(call))]);
  } finally {
    clearTimeout(timer);
    socket.terminate();
  }
}
