import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';

import { type Backend, FairBudget } from '@aepkit/binding';
import { checkOptionNames, type OptionNames } from '@aepkit/utils';

import { serveSocket } from './connection.js';

/** The registered port of MQTT. */
export const DEFAULT_PORT = 1883;
const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;
/** Allows `maxConnections` sockets each for the owner, other callers and unauthenticated ones. */
const SOCKETS_PER_CONNECTION = 3;

export interface MqttOptions {
  /**
   * 0 picks a free port.
   * @defaultValue 1883
   */
  readonly port?: number | undefined;
  /**
   * The address to listen on, with its certificate and key as PEM. Tokens and Events must not leave
   * this machine unencrypted (AEP-0003 §8.1), so without this, the server listens on loopback.
   */
  readonly tls?:
    | { readonly host: string; readonly cert: string | Buffer; readonly key: string | Buffer }
    | undefined;
}

const OPTIONS: OptionNames<MqttOptions> = { port: true, tls: true };

/** A listening server. */
export interface MqttServer {
  /** Such as `mqtt://127.0.0.1:1883`, with the port that was actually bound. */
  readonly url: string;
  /** Drops all connections. Close the backend's hub first, so that consumers learn why. */
  close(): void;
}

/**
 * Accepts and delivers Events over MQTT 3.1.1.
 *
 * It isn't a general-purpose broker, so clients can't reach each other, and nothing is retained.
 * When a client disconnects, the server handles all that it has received, and then publishes the
 * client's last will, unless it sent DISCONNECT.
 *
 * A connection is closed without a reason if it has over 1,024 QoS 2 messages in flight, or its
 * caller exceeds its share of `maxPendingBytes`. A caller's share of that, and of `maxConnections`,
 * is three quarters of what the others leave.
 *
 * @throws the system's error if the port can't be bound
 * @example
 * ```ts
 * const { url } = await serveMqtt(createServer({ token }).backend, { port: 1883 });
 * ```
 */
export async function serveMqtt(backend: Backend, options: MqttOptions = {}): Promise<MqttServer> {
  checkOptionNames('serveMqtt', options, OPTIONS);
  const { port = DEFAULT_PORT, tls } = options;
  const callers = new FairBudget(backend.limits.maxConnections);
  const sockets = new Set<Socket>();

  function accept(socket: Socket): void {
    socket.on('error', () => socket.destroy());
    serveSocket(socket, { backend, callers }).catch((error: unknown) => {
      backend.reject('mqtt', error);
      socket.destroy();
    });
  }

  const server =
    tls === undefined
      ? createServer(accept)
      : createTlsServer({ ...tls, handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS }, accept);
  server.maxConnections = SOCKETS_PER_CONNECTION * backend.limits.maxConnections;
  server.on('connection', (socket: Socket) => {
    sockets.add(socket.setNoDelay().on('close', () => sockets.delete(socket)));
  });
  await once(server.listen(port, tls?.host ?? '127.0.0.1'), 'listening');
  server.on('error', (error) => backend.reject('mqtt', error));

  const { address, family, port: boundPort } = server.address() as AddressInfo;
  const host = family === 'IPv6' ? `[${address}]` : address;
  return {
    url: `${tls === undefined ? 'mqtt' : 'mqtts'}://${host}:${boundPort}`,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
