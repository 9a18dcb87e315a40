import { setImmediate } from 'node:timers/promises';

import type { QuicConnection, QuicError, QuicErrorCode, QuicStream } from '@aepkit/quic';
import { APPLICATION_CODE } from '@aepkit/weida-codec';

import { fromWire, noop, toApplicationCode, WeidaError, type WeidaErrorCode } from '../errors.js';
import type { Settings } from '../options.js';
import type { Cancellation } from '../waiting.js';
import { CONTROL_FRAME, Link, type LinkHandler, type StreamKind, type StreamUse } from './link.js';
import { OpenQueue } from './open-queue.js';
import { QuicLinkStream, type StreamContext } from './quic-stream.js';
import { SendWindow } from './send-window.js';
import type { Stream } from './stream.js';

/** Any other QUIC error becomes `connection-lost`. */
const CODES: Partial<Record<QuicErrorCode, WeidaErrorCode>> = {
  unavailable: 'unavailable',
  'invalid-identity': 'invalid-argument',
  unreachable: 'unreachable',
  untrusted: 'untrusted',
  'wrong-alpn': 'negotiation-failed',
};

export function fromQuic(cause: QuicError): WeidaError {
  const { code, applicationCode, message } = cause;
  if (applicationCode === undefined) {
    return new WeidaError(CODES[code] ?? 'connection-lost', message, { cause });
  }
  // NO_ERROR is an orderly close (weida §7).
  if (code === 'closed' && applicationCode === 0) return new WeidaError('shutdown');
  return fromWire('application', applicationCode);
}

/** A link over a QUIC connection. Clients and servers use the same class. */
export class QuicLink extends Link {
  /** Set while the server is draining. */
  isRefusingRequests = false;
  /** Pushes that QUIC has acknowledged wait for their puller, however slow it is. */
  protected override readonly graceMs: number = Infinity;
  readonly #connection: QuicConnection;
  readonly #context: StreamContext;
  readonly #window = new SendWindow(this.settings, () => this.#scheduleUpdate());
  readonly #openQueues = { uni: new OpenQueue(), bidi: new OpenQueue() };
  readonly #maxStreams = {
    uni: this.settings.maxConcurrentUniStreams,
    bidi: this.settings.maxConcurrentBidiStreams,
  };
  /**
   * Open incoming streams. QUIC's own limit isn't enough: it frees a slot as soon as we've read a
   * stream, which can be long before the application has.
   */
  readonly #incomingCounts = { uni: 0, bidi: 0 };
  /** Open outgoing streams, bounded because a peer could allow any number and acknowledge none. */
  readonly #outgoingCounts = { uni: 0, bidi: 0 };
  #closeError: WeidaError | undefined;
  #isUpdateScheduled = false;

  constructor(settings: Settings, connection: QuicConnection) {
    super(settings, { fingerprint: connection.peerFingerprint, address: connection.remoteAddress });
    this.#connection = connection;
    this.#context = {
      connection,
      idleTimeoutMs: settings.idleTimeoutMs,
      toFailure: (error) => this.#toFailure(error),
    };
  }

  get canOpen(): boolean {
    return this.#canOpenStream('uni') && this.#window.hasRoom();
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    this.handler = handler;
    if (this.endReason !== undefined) {
      handler.onEnd(this.endReason);
      return;
    }
    this.#sendHello(hello).catch(noop);
    this.#connection.onChange = () => this.#update();
    this.#update();
  }

  open(cancellation?: Cancellation, use: StreamUse = CONTROL_FRAME): Promise<Stream> {
    return this.#openQueues[use.kind].open(() => this.#tryOpen(use), cancellation);
  }

  override openNow(use: StreamUse): Stream | undefined {
    return this.#openQueues[use.kind].isEmpty ? this.#tryOpen(use) : undefined;
  }

  override tryOpen(payloadBytes: number): Stream | undefined {
    return this.#tryOpen({ kind: 'uni', payloadBytes });
  }

  /**
   * Closing the connection acknowledges the last pushes, so let them reach their endpoints first.
   */
  override async drain(timeoutMs: number): Promise<boolean> {
    const isDone = await this.untilIdle(timeoutMs);
    this.#connection.close(APPLICATION_CODE.shutdown);
    await setImmediate();
    return (await super.drain(0)) && isDone;
  }

  protected disconnect(reason: WeidaError): void {
    this.#connection.close(toApplicationCode(reason));
    this.#openQueues.uni.fail(reason);
    this.#openQueues.bidi.fail(reason);
  }

  /** A failure surfaces as the link ending, or as the peer's HELLO timeout. */
  async #sendHello(hello: Uint8Array): Promise<void> {
    const stream = await this.open();
    await stream.write([hello], 'fin');
  }

  #toFailure(error: QuicError): WeidaError {
    if (error !== this.#connection.closeReason) return fromQuic(error);
    // Fail every stream with the same object, so that the error is only reported once.
    this.#closeError ??= this.endReason ?? fromQuic(error);
    return this.#closeError;
  }

  #canOpenStream(kind: StreamKind): boolean {
    return this.#outgoingCounts[kind] < this.#maxStreams[kind] && this.#connection.canOpen(kind);
  }

  #tryOpen({ kind, payloadBytes }: StreamUse): Stream | undefined {
    const needsWindow = kind === 'uni' && payloadBytes > 0;
    const canOpen = this.#canOpenStream(kind) && (!needsWindow || this.#window.hasRoom());
    const quic = canOpen ? this.#connection.tryOpen(kind) : undefined;
    if (quic === undefined) return undefined;
    const reservation = needsWindow ? this.#window.add(payloadBytes) : undefined;
    return this.#trackCounted(
      new QuicLinkStream(quic, 'reply', this.#context, reservation),
      this.#outgoingCounts,
      kind,
    );
  }

  #update(): void {
    if (this.endReason !== undefined) return;
    const { closeReason } = this.#connection;
    if (closeReason !== undefined) {
      // The other side may close as soon as QUIC has acknowledged its messages.
      this.#accept('uni', Infinity);
      this.end(this.#toFailure(closeReason));
      return;
    }
    for (const kind of ['uni', 'bidi'] as const) {
      this.#accept(kind, this.#maxStreams[kind]);
      this.#openQueues[kind].retry();
    }
    this.handler?.onCapacity();
  }

  /** Batches updates, which also keeps close listeners from running reentrantly. */
  #scheduleUpdate(): void {
    if (this.#isUpdateScheduled) return;
    this.#isUpdateScheduled = true;
    queueMicrotask(() => {
      this.#isUpdateScheduled = false;
      this.#update();
    });
  }

  #accept(kind: StreamKind, maxStreams: number): void {
    while (this.#incomingCounts[kind] < maxStreams) {
      const quic = this.#connection.tryAccept(kind);
      if (quic === undefined) return;
      if (kind === 'bidi' && this.isRefusingRequests) {
        refuse(quic);
        continue;
      }
      const stream = new QuicLinkStream(quic, kind === 'uni' ? 'uni' : 'initiating', this.#context);
      this.handler?.onStream(this.#trackCounted(stream, this.#incomingCounts, kind));
    }
  }

  #trackCounted(stream: Stream, counts: Record<StreamKind, number>, kind: StreamKind): Stream {
    counts[kind]++;
    stream.onClose(() => {
      counts[kind]--;
      this.#scheduleUpdate();
    });
    return this.track(stream);
  }
}

function refuse(request: QuicStream): void {
  request.stop(APPLICATION_CODE.shutdown);
  request.reset(APPLICATION_CODE.shutdown);
}
