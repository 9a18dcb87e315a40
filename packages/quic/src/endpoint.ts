import type { Socket } from 'node:dgram';

import { checkInteger } from '@aepkit/utils';

import { type ConnectionHost, QuicConnection } from './connection.js';
import { QuicError } from './errors.js';
import { type Address, Quinn, type QuinnOptions } from './quinn.js';

/** A flood can cause responses faster than the network takes them. Further ones are dropped. */
const MAX_QUEUED_BYTES = 4_194_304;

/** Options of {@link Endpoint}. */
export interface EndpointOptions extends QuinnOptions {
  /** Called after each handshake that a client has started with this server. */
  readonly onConnection?: (connection: QuicConnection) => void;
  /** Called after a panic of the module. */
  readonly onError?: ((error: QuicError) => void) | undefined;
  /** Called when the socket has closed. */
  readonly onClose?: () => void;
}

/** Throws `RangeError` unless TLS can carry this name of a protocol (RFC 7301 §3.1). */
export function checkAlpn(alpn: string): void {
  checkInteger('the length of alpn', Buffer.byteLength(alpn), 1, 255);
}

/** A UDP socket with its connections. It decides when each of them works. */
export class Endpoint implements ConnectionHost {
  readonly #socket: Socket;
  readonly #options: EndpointOptions;
  /** By handle. A closed connection stays for a moment, to answer late packets (RFC 9000 §10.2). */
  readonly #connections = new Map<number, QuicConnection>();
  /** The connections that are not closed. */
  readonly #open = new Set<QuicConnection>();
  readonly #dialing = new Set<QuicConnection>();
  #due = new Set<QuicConnection>();
  #quinn: Quinn;
  #state: 'open' | 'closing' | 'closed' = 'open';

  /** Takes over the socket, and closes it if it throws. */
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

  /** Connects a client to the address of its socket. */
  async dial(remote: Address, signal: AbortSignal | undefined): Promise<QuicConnection> {
    const canDial = this.#state === 'open' && this.#quinn.setRemote(remote);
    const handle = canDial ? this.#quinn.call('connect') : -1;
    if (handle < 0) {
      this.#closeIfUnused();
      throw new QuicError('unreachable', `cannot connect to ${remote.address}. Check the address`);
    }

    const handshake = Promise.withResolvers<QuicError | undefined>();
    const connection = this.#add(handle, remote, handshake.resolve);
    const giveUp = (): void => connection.abort(new QuicError('unreachable'));
    this.#socket.ref();
    this.#dialing.add(connection);
    signal?.addEventListener('abort', giveUp);
    if (signal?.aborted === true) giveUp();
    const error = await handshake.promise;
    signal?.removeEventListener('abort', giveUp);
    this.#dialing.delete(connection);
    if (error !== undefined) throw error;
    return connection;
  }

  /** Lets a server refuse new clients, and close its socket after the last connection. */
  stopListening(): void {
    if (this.#state !== 'open') return;
    this.#state = 'closing';
    this.#quinn.setAccepting(false);
    for (const connection of this.#open) if (!connection.isEstablished) connection.close();
    this.#closeIfUnused();
  }

  /**
   * Lets a connection work after this tick, in two steps. Between them, the application reacts to
   * what has arrived. So its response and our acknowledgement share a datagram.
   */
  wake(connection: QuicConnection): void {
    if (this.#due.size === 0) {
      setImmediate(() => this.#dispatch());
      setImmediate(() => this.#flush());
    }
    this.#due.add(connection);
  }

  onClosed(connection: QuicConnection): void {
    this.#open.delete(connection);
    this.#closeIfUnused();
  }

  onForgotten(handle: number): void {
    this.#connections.delete(handle);
    this.#closeIfUnused();
  }

  #dispatch(): void {
    for (const connection of this.#due) connection.dispatch();
  }

  #flush(): void {
    const due = this.#due;
    this.#due = new Set();
    for (const connection of due) connection.flush();
  }

  #startQuinn(): Quinn {
    const quinn = new Quinn(this.#options, {
      send: (datagram, to) => this.#send(datagram, to),
      // The panic may have come from a call of the application, which must return first.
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
    const connection = this.#add(handle, from, (error) => {
      if (error === undefined) this.#options.onConnection?.(connection);
    });
    return connection;
  }

  #add(handle: number, remote: Address, onHandshake: (error?: QuicError) => void): QuicConnection {
    const connection = new QuicConnection(this, this.#quinn, handle, {
      remoteAddress: remote.address,
      handshakeTimeoutMs: this.#options.limits.handshakeTimeoutMs,
      onHandshake,
    });
    this.#connections.set(handle, connection);
    this.#open.add(connection);
    this.wake(connection);
    return connection;
  }

  /** A datagram that cannot be sent counts as lost, and QUIC sends its content again. */
  #send(datagram: Uint8Array, { address, port }: Address): void {
    if (this.#state === 'closed' || this.#socket.getSendQueueSize() > MAX_QUEUED_BYTES) return;
    if (this.#options.isServer) this.#socket.send(datagram, port, address);
    else if (this.#dialing.size === 0) this.#socket.send(datagram);
    // The system reports a closed port to the next use of the socket, which may be this one.
    else this.#socket.send(datagram, (error) => error && this.#failDialing(error));
  }

  /** An attacker can forge the ICMP message of an error, so it ends no established connection. */
  #failDialing(cause: Error): void {
    for (const connection of this.#dialing) {
      if (!connection.isEstablished) {
        connection.abort(new QuicError('unreachable', undefined, { cause }));
      }
    }
  }

  #closeIfUnused(): void {
    if (this.#state === 'closed' || this.#open.size > 0) return;
    const { isServer, onClose } = this.#options;
    if (isServer && this.#state === 'open') return;
    // A client answers late packets as long as its process runs. A server must free its port now.
    if (!isServer && this.#connections.size > 0) {
      this.#socket.unref();
      return;
    }
    this.#state = 'closed';
    this.#socket.close();
    onClose?.();
  }
}
