import type { Socket } from 'node:dgram';

import { checkInteger, withResolvers } from '@aepkit/utils';

import { type ConnectionHost, QuicConnection } from './connection.js';
import { QuicError } from './errors.js';
import { type Address, Quinn, type QuinnOptions } from './quinn.js';

/** A flood can trigger responses faster than we can send them, so drop any beyond this. */
const MAX_QUEUED_BYTES = 4_194_304;

export interface EndpointOptions extends QuinnOptions {
  /** Server only: called after each successful handshake. */
  readonly onConnection?: (connection: QuicConnection) => void;
  /** Called if the module panics. */
  readonly onError?: ((error: QuicError) => void) | undefined;
  /** Called when the socket has closed. */
  readonly onClose?: () => void;
}

/** An ALPN token is 1 to 255 bytes long (RFC 7301 §3.1). */
export function checkAlpn(alpn: string): void {
  checkInteger('the length of alpn', Buffer.byteLength(alpn), 1, 255);
}

/** Owns a UDP socket, and schedules the connections that share it. */
export class Endpoint implements ConnectionHost {
  readonly #socket: Socket;
  readonly #options: EndpointOptions;
  /** Keyed by handle. Closed connections linger briefly to answer late packets (RFC 9000 §10.2). */
  readonly #connections = new Map<number, QuicConnection>();
  readonly #openConnections = new Set<QuicConnection>();
  readonly #dialing = new Set<QuicConnection>();
  #scheduled = new Set<QuicConnection>();
  #quinn: Quinn;
  #state: 'open' | 'closing' | 'closed' = 'open';

  /** Takes ownership of the socket, closing it if construction fails. */
  constructor(socket: Socket, options: EndpointOptions) {
    this.#socket = socket;
    this.#options = options;
    try {
      this.#quinn = this.#startQuinn();
    } catch (error) {
      socket.close();
      throw error;
    }
    socket.on('message', (datagram, from) => this.#receive(datagram, from));
    socket.on('error', (error) => this.#failDialing(error));
  }

  /** Client only: `remote` must be the address that the socket is connected to. */
  async dial(remote: Address, signal: AbortSignal | undefined): Promise<QuicConnection> {
    const canDial = this.#state === 'open' && this.#quinn.setRemote(remote);
    const handle = canDial ? this.#quinn.call('connect') : -1;
    if (handle < 0) {
      this.#closeIfUnused();
      throw new QuicError('unreachable', `cannot connect to ${remote.address}. Check the address`);
    }

    const handshake = withResolvers<QuicError | undefined>();
    const connection = this.#addConnection(handle, remote, handshake.resolve);
    const onAbort = (): void => connection.abort(new QuicError('unreachable'));
    this.#socket.ref();
    this.#dialing.add(connection);
    signal?.addEventListener('abort', onAbort);
    if (signal?.aborted === true) onAbort();
    const error = await handshake.promise;
    signal?.removeEventListener('abort', onAbort);
    this.#dialing.delete(connection);
    if (error !== undefined) throw error;
    return connection;
  }

  /** Server only: refuses new clients, and closes the socket after the last connection. */
  stopListening(): void {
    if (this.#state !== 'open') return;
    this.#state = 'closing';
    this.#quinn.setAccepting(false);
    for (const connection of this.#openConnections) {
      if (!connection.isEstablished) connection.close();
    }
    this.#closeIfUnused();
  }

  /**
   * Schedules dispatch and flush separately, so that the application can react in between and its
   * response shares a datagram with our acknowledgement.
   */
  wake(connection: QuicConnection): void {
    if (this.#scheduled.size === 0) {
      setImmediate(() => this.#dispatch());
      setImmediate(() => this.#flush());
    }
    this.#scheduled.add(connection);
  }

  onClosed(connection: QuicConnection): void {
    this.#openConnections.delete(connection);
    this.#closeIfUnused();
  }

  onForgotten(handle: number): void {
    this.#connections.delete(handle);
    this.#closeIfUnused();
  }

  #dispatch(): void {
    for (const connection of this.#scheduled) connection.dispatch();
  }

  #flush(): void {
    const connections = this.#scheduled;
    this.#scheduled = new Set();
    for (const connection of connections) connection.flush();
  }

  #startQuinn(): Quinn {
    const quinn = new Quinn(this.#options, {
      send: (datagram, to) => this.#send(datagram, to),
      // Deferred, because the application call that panicked may still be on the stack.
      onPanic: (cause) => queueMicrotask(() => this.#restart(cause)),
    });
    quinn.setAccepting(this.#state === 'open');
    return quinn;
  }

  /** Replaces a module that has panicked. Its connections are lost, but the socket stays. */
  #restart(cause: unknown): void {
    const error = new QuicError('internal', undefined, { cause });
    this.#quinn = this.#startQuinn();
    for (const connection of [...this.#connections.values()]) connection.abandon(error);
    this.#options.onError?.(error);
  }

  #receive(datagram: Uint8Array, from: Address): void {
    if (!this.#quinn.setRemote(from)) return;
    const handle = this.#quinn.call('receive', this.#quinn.put(datagram));
    if (handle < 0) return;
    this.wake(this.#connections.get(handle) ?? this.#accept(handle, from));
  }

  #accept(handle: number, from: Address): QuicConnection {
    const connection = this.#addConnection(handle, from, (error) => {
      if (error === undefined) this.#options.onConnection?.(connection);
    });
    return connection;
  }

  #addConnection(
    handle: number,
    remote: Address,
    onHandshake: (error?: QuicError) => void,
  ): QuicConnection {
    const connection = new QuicConnection(this, this.#quinn, handle, {
      remoteAddress: remote.address,
      handshakeTimeoutMs: this.#options.limits.handshakeTimeoutMs,
      onHandshake,
    });
    this.#connections.set(handle, connection);
    this.#openConnections.add(connection);
    this.wake(connection);
    return connection;
  }

  /** Send failures are treated as packet loss, which QUIC recovers from. */
  #send(datagram: Uint8Array, { address, port }: Address): void {
    if (this.#state === 'closed' || this.#socket.getSendQueueSize() > MAX_QUEUED_BYTES) return;
    if (this.#options.isServer) this.#socket.send(datagram, port, address);
    else if (this.#dialing.size === 0) this.#socket.send(datagram);
    // The OS reports a closed port on the socket's next operation, which may be this send.
    else this.#socket.send(datagram, (error) => error && this.#failDialing(error));
  }

  /** ICMP errors can be forged, so they never end an established connection. */
  #failDialing(cause: Error): void {
    for (const connection of this.#dialing) {
      if (!connection.isEstablished) {
        connection.abort(new QuicError('unreachable', undefined, { cause }));
      }
    }
  }

  #closeIfUnused(): void {
    if (this.#state === 'closed' || this.#openConnections.size > 0) return;
    const { isServer, onClose } = this.#options;
    if (isServer && this.#state === 'open') return;
    // Clients linger to answer late packets, but a server must free its port now.
    if (!isServer && this.#connections.size > 0) {
      this.#socket.unref();
      return;
    }
    this.#state = 'closed';
    this.#socket.close();
    onClose?.();
  }
}
