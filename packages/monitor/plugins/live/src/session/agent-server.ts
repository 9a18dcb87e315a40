// A client for the server of an agent: JSON-RPC over a WebSocket on a Unix socket.
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';

import type { CallServer, ServerConnection } from '@aepkit/adapter-kit';
import { type Agent, agentFolder } from '@aepkit/agents';
import { own, tryParseJson } from '@aepkit/utils';
import { WebSocket } from 'ws';

/** Timeout for the handshake and for each response, in milliseconds. */
const TIMEOUT_MS = 5000;
/** A response can have a whole turn, with the output of its commands. */
const MAX_MESSAGE_BYTES = 16_777_216;
/** Maximum number of the server's messages that wait for their reader. */
const MAX_UNREAD = 10_000;

export interface OpenConnection extends ServerConnection {
  readonly close: () => void;
}

/** Connects to a server. Rejects if that fails, or takes too long. */
export async function connectToServer(path: string): Promise<OpenConnection> {
  const socket = new WebSocket('ws://localhost/', {
    // An address with `ws+unix:` cannot have every path.
    createConnection: () => connect(path),
    handshakeTimeout: TIMEOUT_MS,
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
  });
  const close = (): void => socket.terminate();
  const waiting = new Map<unknown, PromiseWithResolvers<unknown>>();
  const messages = new Readable({ objectMode: true, read: () => undefined });
  const ended = new Error('the connection has ended');
  // Both report an error again to whoever waits on them.
  for (const emitter of [socket, messages]) emitter.on('error', () => undefined);
  socket.on('close', () => {
    messages.destroy(ended);
    for (const { reject } of waiting.values()) reject(ended);
  });
  socket.on('message', (data: Buffer) => {
    const message = tryParseJson(data.toString());
    // The requests of the server have ids, too.
    if (own(message, 'method') === undefined) waiting.get(own(message, 'id'))?.resolve(message);
    else if (messages.readableLength < MAX_UNREAD) messages.push(message);
    else close();
  });

  let calls = 0;
  const call: CallServer = async (method, params) => {
    if (socket.readyState !== WebSocket.OPEN) throw ended;
    calls += 1;
    const id = calls;
    const response = Promise.withResolvers<unknown>();
    waiting.set(id, response);
    const timer = setTimeout(close, TIMEOUT_MS);
    socket.send(JSON.stringify({ id, method, params }));
    const message = await response.promise.finally(() => {
      clearTimeout(timer);
      waiting.delete(id);
    });
    if (own(message, 'error') !== undefined) throw new Error(`the server has rejected ${method}`);
    return own(message, 'result');
  };

  await once(socket, 'open');
  return {
    call,
    respond: (id, result) => socket.send(JSON.stringify({ id, result })),
    messages,
    close,
  };
}

/** Connects to a server for the time of `use`. */
async function withServer<T>(path: string, use: (call: CallServer) => Promise<T>): Promise<T> {
  const { call, close } = await connectToServer(path);
  return await use(call).finally(close);
}

/** Calls a server. Resolves with false, and calls nothing, if it no longer runs the session. */
type UseServer = (use: (call: CallServer) => Promise<unknown>) => Promise<boolean>;

/** Returns undefined unless the agent's server runs a session now. Never rejects. */
export async function findServer(agent: Agent, session: string): Promise<UseServer | undefined> {
  const server = agent.steering?.server;
  if (server === undefined) return undefined;
  const path = join(agentFolder(agent.hookSettings), server.socket);
  const useServer: UseServer = (use) =>
    withServer(path, async (call) => {
      const runs = await server.runs(call, session);
      if (runs) await use(call);
      return runs;
    });
  return (await useServer(() => Promise.resolve()).catch(() => false)) ? useServer : undefined;
}
