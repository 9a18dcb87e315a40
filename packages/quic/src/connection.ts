import { after, backgroundTimers, checkInteger, Wakeup } from '@aepkit/utils';

import { fromTransportCode, QuicError } from './errors.js';
import { toFingerprint } from './identity.js';
import type { ExportName, Quinn, QuinnEvent } from './quinn.js';
import { QuicStream, type StreamHost, type StreamKind } from './stream.js';

/** Datagrams sent before yielding to other connections, matching libuv's read batch. */
const BURST_DATAGRAMS = 32;
/** Timers take at least a millisecond, so shorter pacing delays use the next tick instead. */
const MIN_TIMER_MS = 0.25;
const KINDS = ['uni', 'bidi'] as const;

/** What a connection needs from its endpoint. */
export interface ConnectionHost {
  /** Schedules `dispatch`, followed by `flush`. */
  wake(connection: QuicConnection): void;
  onClosed(connection: QuicConnection): void;
  /** Called once the module has freed the handle for reuse. */
  onForgotten(handle: number): void;
}

interface ConnectionOptions {
  readonly remoteAddress: string;
  readonly handshakeTimeoutMs: number;
  /** Called once, when the handshake has succeeded or failed. */
  readonly onHandshake: (error?: QuicError) => void;
}

/**
 * A connection to one peer. Use `open` and `accept`, or avoid a promise per stream by calling
 * `tryOpen` and `tryAccept` from `onChange`.
 *
 * There is no session resumption, 0-RTT or unreliable datagram. Throughput is limited by datagrams
 * of 1,200 bytes, and because WebAssembly has no cipher instructions.
 */
export class QuicConnection {
  /** The IP address that the peer had during the handshake. */
  readonly remoteAddress: string;
  /** The peer's authenticated key, or `undefined` for a client without one. */
  peerFingerprint: string | undefined;
  /** Why the connection has closed. Streams that arrived earlier can still be accepted and read. */
  closeReason: QuicError | undefined;
  /** Called when `tryOpen` or `tryAccept` may succeed again, and when the connection has closed. */
  onChange: (() => void) | undefined;
  /** @internal Whether the handshake has succeeded. */
  isEstablished = false;
  readonly #endpoint: ConnectionHost;
  readonly #quinn: Quinn;
  readonly #handle: number;
  readonly #onHandshake: (error?: QuicError) => void;
  readonly #cancelHandshakeTimer: () => void;
  readonly #streamHost: StreamHost;
  /**
   * An ended stream is taken out of its box. V8 links each table that a `Map` replaces to the next
   * one, so whatever was in them stays alive until a full garbage collection.
   */
  readonly #streams = new Map<number, { stream: QuicStream | undefined }>();
  readonly #changed = new Wakeup();
  /**
   * Stream ids reserved by `canOpen`, because quinn can only check capacity by opening a stream.
   */
  readonly #reserved = { uni: -1, bidi: -1 };
  /** Streams that were not accepted when the connection closed. */
  readonly #unaccepted: Record<StreamKind, QuicStream[]> = { uni: [], bidi: [] };
  #timer: { readonly at: number; readonly cancel: () => void } | undefined;
  #isForgotten = false;

  /** @internal */
  constructor(endpoint: ConnectionHost, quinn: Quinn, handle: number, options: ConnectionOptions) {
    this.remoteAddress = options.remoteAddress;
    this.#endpoint = endpoint;
    this.#quinn = quinn;
    this.#handle = handle;
    this.#onHandshake = options.onHandshake;
    this.#cancelHandshakeTimer = after(backgroundTimers, options.handshakeTimeoutMs, () =>
      this.abort(new QuicError('unreachable')),
    );
    this.#streamHost = {
      quinn,
      call: (name, id, a, b) => this.#call(name, id, a, b),
      wake: () => endpoint.wake(this),
      onEnded: (id) => this.#removeStream(id),
    };
  }

  /** Returns whether `tryOpen` would succeed. */
  canOpen(kind: StreamKind): boolean {
    if (this.closeReason !== undefined) return false;
    if (this.#reserved[kind] < 0) {
      this.#reserved[kind] = this.#call('open_stream', Number(kind === 'bidi'));
    }
    return this.#reserved[kind] >= 0;
  }

  /** Opens a stream if the peer allows another one. The peer sees it after the first write. */
  tryOpen(kind: StreamKind): QuicStream | undefined {
    if (!this.canOpen(kind)) return undefined;
    const stream = this.#addStream(this.#reserved[kind], kind, 'local');
    this.#reserved[kind] = -1;
    return stream;
  }

  /**
   * Opens a stream as soon as the peer allows it.
   *
   * @throws {@link QuicError} if the connection closes first
   */
  async open(kind: StreamKind): Promise<QuicStream> {
    for (;;) {
      const stream = this.tryOpen(kind);
      if (stream !== undefined) return stream;
      if (this.closeReason !== undefined) throw this.closeReason;
      await this.#changed.wait();
    }
  }

  /** Returns the next stream that the peer has opened, if there is one. */
  tryAccept(kind: StreamKind): QuicStream | undefined {
    if (this.closeReason !== undefined) return this.#unaccepted[kind].shift();
    const id = this.#call('accept_stream', Number(kind === 'bidi'));
    if (id < 0) return undefined;
    const stream = this.#addStream(id, kind, 'peer');
    for (const event of this.#quinn.takeEvents()) stream.handle(event);
    this.#endpoint.wake(this);
    return stream;
  }

  /** Waits for the peer's next stream. Resolves to `undefined` if no more can come. */
  async accept(kind: StreamKind): Promise<QuicStream | undefined> {
    for (;;) {
      const stream = this.tryAccept(kind);
      if (stream !== undefined || this.closeReason !== undefined) return stream;
      await this.#changed.wait();
    }
  }

  /**
   * Closes immediately. Unacknowledged bytes may be lost (RFC 9000 §10.2).
   *
   * @param applicationCode the reason sent to the peer, 0 if omitted
   */
  close(applicationCode = 0): void {
    checkInteger('applicationCode', applicationCode);
    this.abort(new QuicError('closed', undefined, { applicationCode }));
  }

  /** @internal Closes with a specific local `closeReason`. */
  abort(reason: QuicError): void {
    if (this.closeReason !== undefined) return;
    // A closed connection sends no more data, so send what is due first.
    this.flush();
    this.#call('close_connection', reason.applicationCode ?? 0);
    this.#end(reason);
  }

  /** @internal Ends a connection whose module has panicked. */
  abandon(reason: QuicError): void {
    this.#end(reason);
    this.#forget();
  }

  /** @internal Runs QUIC's timers and delivers pending events. */
  dispatch(): void {
    this.#call('poll');
    for (const event of this.#quinn.takeEvents()) {
      if (event.kind === 'drained') this.#forget();
      else if (this.closeReason === undefined) this.#handleEvent(event);
    }
  }

  /** @internal Sends the datagrams that are due, and sets the timer. */
  flush(): void {
    const ms = this.#call('flush', BURST_DATAGRAMS);
    if (ms >= MIN_TIMER_MS) this.#wakeAfter(ms);
    else if (ms >= 0) this.#endpoint.wake(this);
  }

  #call(name: ExportName, a = 0, b = 0, c = 0): number {
    return this.#isForgotten ? -1 : this.#quinn.call(name, this.#handle, a, b, c);
  }

  #wakeAfter(ms: number): void {
    const at = performance.now() + ms;
    // Keep an earlier timer: firing early is harmless, and resetting it per packet is costly.
    if (this.#timer !== undefined && this.#timer.at <= at) return;
    this.#timer?.cancel();
    const cancel = after(backgroundTimers, ms, () => {
      this.#timer = undefined;
      this.#endpoint.wake(this);
    });
    this.#timer = { at, cancel };
  }

  #addStream(id: number, kind: StreamKind, opener: 'local' | 'peer'): QuicStream {
    const stream = new QuicStream(this.#streamHost, id, kind, opener);
    this.#streams.set(id, { stream });
    return stream;
  }

  #removeStream(id: number): void {
    const box = this.#streams.get(id);
    if (box !== undefined) box.stream = undefined;
    this.#streams.delete(id);
  }

  #handleEvent(event: QuinnEvent): void {
    if (event.stream >= 0) this.#streams.get(event.stream)?.stream?.handle(event);
    else if (event.kind === 'capacity') this.#notify();
    else if (event.kind === 'connected') this.#establish();
    else this.#end(toCloseReason(event, this.isEstablished));
  }

  #establish(): void {
    const length = this.#call('peer_key');
    // The module panicked, which must not be mistaken for an anonymous client.
    if (length < 0) return;
    if (length > 0) this.peerFingerprint = toFingerprint(this.#quinn.take(length));
    this.isEstablished = true;
    this.#cancelHandshakeTimer();
    this.#onHandshake();
  }

  /**
   * The peer considers acknowledged bytes delivered, so copy them out before the module drops the
   * connection. The receive windows bound their size.
   */
  #end(reason: QuicError): void {
    if (this.closeReason !== undefined) return;
    for (const kind of KINDS) {
      for (let next = this.tryAccept(kind); next !== undefined; next = this.tryAccept(kind)) {
        this.#unaccepted[kind].push(next);
      }
    }
    this.closeReason = reason;
    const streams = [...this.#streams.values()].flatMap(({ stream }) => stream ?? []);
    for (const stream of streams) stream.detach(reason);

    // Send the close frame before `onClosed` closes the socket.
    this.flush();
    this.#cancelHandshakeTimer();
    this.#endpoint.onClosed(this);
    if (!this.isEstablished) this.#onHandshake(reason);
    this.#notify();
    for (const stream of streams) stream.notify();
  }

  #forget(): void {
    this.#call('forget');
    this.#isForgotten = true;
    this.#timer?.cancel();
    this.#endpoint.onForgotten(this.#handle);
  }

  #notify(): void {
    this.#changed.wake();
    this.onChange?.();
  }
}

function toCloseReason({ kind, code }: QuinnEvent, isEstablished: boolean): QuicError {
  if (kind === 'closed') return new QuicError('closed', undefined, { applicationCode: code });
  if (kind === 'timed-out') return new QuicError(isEstablished ? 'lost' : 'unreachable');
  if (kind === 'forgotten') {
    return new QuicError('lost', 'the peer no longer knows this connection. Connect again');
  }
  return fromTransportCode(code, kind === 'peer-error' ? 'peer' : 'local');
}
