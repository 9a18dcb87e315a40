// A client for an agent's server, which speaks JSON-RPC over a WebSocket on a Unix socket.
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';

import type { CallServer, ServerConnection } from '@aepkit/adapters/kit';
import { type Agent, agentFolder } from '@aepkit/agents';
import { own, tryParseJson } from '@aepkit/utils';
import { WebSocket } from 'ws';

/** Applies to the handshake and to each response. */
const TIMEOUT_MS = 5000;
/** A response can contain a whole turn, including command output. */
const MAX_MESSAGE_BYTES = 16_777_216;
/** The connection is closed if this many messages pile up. */
const MAX_UNREAD = 10_000;

export interface OpenConnection extends ServerConnection {
  readonly close: () => void;
}

/** Each account has its own server. `account` is its settings folder, if that's known. */
export function serverPath(agent: Agent, socket: string, account: string | undefined): string {
  return join(account ?? agentFolder(agent.hookSettings), socket);
}

/** Rejects if the connection fails or times out. */
export async function connectToServer(path: string): Promise<OpenConnection> {
  const socket = new WebSocket('ws://localhost/', {
    // A `ws+unix:` URL can't express every path.
    createConnection: () => connect(path),
    handshakeTimeout: TIMEOUT_MS,
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
  });
  const close = (): void => socket.terminate();
  const calls = new Map<unknown, PromiseWithResolvers<unknown>>();
  const messages = new Readable({ objectMode: true, read: () => undefined });
  const closedError = new Error('the connection is closed');
  // Errors still reach whoever is awaiting the socket or reading the messages.
  for (const emitter of [socket, messages]) emitter.on('error', () => undefined);
  socket.on('close', () => {
    messages.destroy(closedError);
    for (const { reject } of calls.values()) reject(closedError);
  });
  socket.on('message', (data: Buffer) => {
    const message = tryParseJson(data.toString());
    // The server's own requests have ids too, so a response is recognized by having no method.
    if (own(message, 'method') === undefined) calls.get(own(message, 'id'))?.resolve(message);
    else if (messages.readableLength < MAX_UNREAD) messages.push(message);
    else close();
  });

  let lastId = 0;
  const call: CallServer = async (method, params) => {
    if (socket.readyState !== WebSocket.OPEN) throw closedError;
    lastId += 1;
    const id = lastId;
    const response = Promise.withResolvers<unknown>();
    calls.set(id, response);
    const timer = setTimeout(() => {
      response.reject(new Error(`${method} timed out`));
      close();
    }, TIMEOUT_MS);
    socket.send(JSON.stringify({ id, method, params }));
    const message = await response.promise.finally(() => {
      clearTimeout(timer);
      calls.delete(id);
    });
    const cause = own(message, 'error');
    if (cause !== undefined) throw new Error(`the server rejected ${method}`, { cause });
    return own(message, 'result');
  };

  await once(socket, 'open');
  const respond: OpenConnection['respond'] = (id, result) =>
    socket.send(JSON.stringify({ id, result }));
  return { call, respond, messages, close };
}

/** Connects and runs `use`, or resolves to false if the server no longer runs the session. */
type UseServer = (use: (call: CallServer) => Promise<unknown>) => Promise<boolean>;

/** Returns undefined unless the agent's server is running this session. Never rejects. */
export async function findServer(
  agent: Agent,
  session: string,
  account: string | undefined,
): Promise<UseServer | undefined> {
  const server = agent.steering?.server;
  if (server === undefined) return undefined;
  const path = serverPath(agent, server.socket, account);
  const useServer: UseServer = async (use) => {
    const { call, close } = await connectToServer(path);
    try {
      const hasSession = await server.runs(call, session);
      if (hasSession) await use(call);
      return hasSession;
    } finally {
      close();
    }
  };
  const runsSession = await useServer(() => Promise.resolve()).catch(() => false);
  return runsSession ? useServer : undefined;
}
