import { onTestFinished } from 'vitest';

import {
  type ClientOptions,
  createIdentity,
  listen,
  type ListenOptions,
  QuicClient,
  type QuicConnection,
  type QuicError,
  type QuicStream,
} from '../src/index.js';

export const SERVER_KEY = createIdentity();
export const CLIENT_KEY = createIdentity();

export const codeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(() => 'ok').catch((error: unknown) => (error as QuicError).code);

export async function readAll(stream: QuicStream | undefined): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(stream!));
}

/** Sends bytes on a new two-way stream, and returns the response. */
export async function exchange(connection: QuicConnection, bytes: Buffer): Promise<Buffer> {
  const stream = await connection.open('bidi');
  const [reply] = await Promise.all([readAll(stream), stream.end(bytes)]);
  return reply;
}

async function echo(stream: QuicStream): Promise<void> {
  for await (const chunk of stream) await stream.write(chunk);
  await stream.end();
}

/** Sends the bytes of each two-way stream back. */
async function echoAll(connection: QuicConnection): Promise<void> {
  for (;;) {
    const stream = await connection.accept('bidi');
    if (stream === undefined) return;
    echo(stream).catch(() => stream.reset(1));
  }
}

/** Resolves to the error with which a connection closes. */
export async function closeOf(connection: QuicConnection): Promise<QuicError> {
  await connection.accept('uni');
  return connection.closeReason!;
}

/** Starts a server until the test ends. By default it echoes. */
export async function startServer(
  options: Partial<ListenOptions> = {},
  handle: (connection: QuicConnection) => unknown = echoAll,
) {
  const connections: QuicConnection[] = [];
  const server = await listen({
    alpn: 'test',
    identity: SERVER_KEY,
    onConnection(connection) {
      connections.push(connection);
      handle(connection);
    },
    ...options,
  });
  const stop = (): void => {
    server.close();
    for (const connection of connections) connection.close();
  };
  onTestFinished(stop);
  return { ...server, connections, stop };
}

/** Connects to a port on loopback until the test ends. */
export async function dial(port: number, options: Partial<ClientOptions> = {}) {
  const client = new QuicClient({
    alpn: 'test',
    identity: CLIENT_KEY,
    isTrusted: (fingerprint) => fingerprint === SERVER_KEY.fingerprint,
    ...options,
  });
  const connection = await client.connect('127.0.0.1', port);
  onTestFinished(() => connection.close());
  return connection;
}
