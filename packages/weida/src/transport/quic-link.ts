import { setImmediate } from 'node:timers/promises';

import type { QuicConnection, QuicError, QuicErrorCode, QuicStream } from '@aepkit/quic';
import { APPLICATION_CODE } from '@aepkit/weida-codec';

import {
  fromWire,
  ignoreError,
  toApplicationCode,
  WeidaError,
  type WeidaErrorCode,
} from '../errors.js';
import type { Settings } from '../options.js';
import type { Cancellation } from '../waiting.js';
import { CONTROL_FRAME, Link, type LinkHandler, type StreamKind, type StreamUse } from './link.js';
import { OpenQueue } from './open-queue.js';
import { QuicLinkStream, type StreamContext } from './quic-stream.js';
import { SendQueue } from './send-queue.js';
import type { Stream } from './stream.js';

/** Errors of QUIC that have a code of their own here. All others are `connection-lost`. */
const CODES: Partial<Record<QuicErrorCode, WeidaErrorCode>> = {
  unavailable: 'unavailable',
  'invalid-identity': 'invalid-argument',
  unreachable: 'unreachable',
  untrusted: 'untrusted',
  'wrong-alpn': 'negotiation-failed',
};

/** Converts an error of QUIC. */
export function fromQuic(cause: QuicError): WeidaError {
  const { code, applicationCode, message } = cause;
  if (applicationCode === undefined) {
    return new WeidaError(CODES[code] ?? 'connection-lost', message, { cause });
  }
  // NO_ERROR is an orderly close (weida §7).
  if (code === 'closed' && applicationCode === 0) return new WeidaError('shutdown');
  return fromWire('application', applicationCode);
}

/** A QUIC connection. Each message has a stream of QUIC, so both sides are alike. */
export class QuicLink extends Link {
  readonly wrapsReports = false;
  /** If true, new requests are refused, because the server is draining. */
  isRefusingRequests = false;
  /** Pushes that QUIC has acknowledged wait for their puller, however slow it is. */
  protected override readonly graceMs: number = Infinity;
  readonly #connection: QuicConnection;
  readonly #context: StreamContext;
  readonly #line = new SendQueue(this.settings, () => this.#updateSoon());
  readonly #waiting = { uni: new OpenQueue(), bidi: new OpenQueue() };
  readonly #maxStreams = {
    uni: this.settings.maxConcurrentUniStreams,
    bidi: this.settings.maxConcurrentBidiStreams,
  };
  /**
   * Open streams of the other side. QUIC allows it another one as soon as we have read a stream,
   * which can be long before the application has.
   */
  readonly #accepted = { uni: 0, bidi: 0 };
  /** Our open streams. The other side could allow any number, and acknowledge none. */
  readonly #opened = { uni: 0, bidi: 0 };
  #closeError: WeidaError | undefined;
  #isUpdateDue = false;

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
    return this.#canOpenStream('uni') && this.#line.hasRoom();
  }

  start(handler: LinkHandler, hello: Uint8Array): void {
    this.handler = handler;
    if (this.endReason !== undefined) {
      handler.onEnd(this.endReason);
      return;
    }
    this.#sendHello(hello).catch(ignoreError);
    this.#connection.onChange = () => this.#update();
    this.#update();
  }

  open(cancellation?: Cancellation, use: StreamUse = CONTROL_FRAME): Promise<Stream> {
    return this.#waiting[use.kind].open(() => this.#tryOpen(use), cancellation);
  }

  override tryOpen(payloadBytes: number): Stream | undefined {
    return this.#tryOpen({ kind: 'uni', payloadBytes });
  }

  /** The close of QUIC acknowledges the last pushes, so they still reach their endpoints. */
  override async drain(timeoutMs: number): Promise<boolean> {
    const isDone = await this.untilIdle(timeoutMs);
    this.#connection.close(APPLICATION_CODE.shutdown);
    await setImmediate();
    return (await super.drain(0)) && isDone;
  }

  protected disconnect(reason: WeidaError): void {
    this.#connection.close(toApplicationCode(reason));
    this.#waiting.uni.fail(reason);
    this.#waiting.bidi.fail(reason);
  }

  /** A failure shows as the end of the link, or as the HELLO timeout of the other side. */
  async #sendHello(hello: Uint8Array): Promise<void> {
    const stream = await this.open();
    await stream.write([hello], 'fin');
  }

  #toFailure(error: QuicError): WeidaError {
    if (error !== this.#connection.closeReason) return fromQuic(error);
    // All streams of a closed link fail with one object, so that it is reported only once.
    this.#closeError ??= this.endReason ?? fromQuic(error);
    return this.#closeError;
  }

  #canOpenStream(kind: StreamKind): boolean {
    return this.#opened[kind] < this.#maxStreams[kind] && this.#connection.canOpen(kind);
  }

  #tryOpen({ kind, payloadBytes }: StreamUse): Stream | undefined {
    const joinsLine = kind === 'uni' && payloadBytes > 0;
    const canOpen = this.#canOpenStream(kind) && (!joinsLine || this.#line.hasRoom());
    const quic = canOpen ? this.#connection.tryOpen(kind) : undefined;
    if (quic === undefined) return undefined;
    const place = joinsLine ? this.#line.add(payloadBytes) : undefined;
    return this.#count(new QuicLinkStream(quic, 'reply', this.#context, place), this.#opened, kind);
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
      this.#waiting[kind].retry();
    }
    this.handler?.onCapacity();
  }

  /** Many streams close in one tick, and their listeners must not run inside each other. */
  #updateSoon(): void {
    if (this.#isUpdateDue) return;
    this.#isUpdateDue = true;
    queueMicrotask(() => {
      this.#isUpdateDue = false;
      this.#update();
    });
  }

  #accept(kind: StreamKind, maxStreams: number): void {
    while (this.#accepted[kind] < maxStreams) {
      const quic = this.#connection.tryAccept(kind);
      if (quic === undefined) return;
      if (kind === 'bidi' && this.isRefusingRequests) {
        refuse(quic);
        continue;
      }
      const stream = new QuicLinkStream(quic, kind === 'uni' ? 'uni' : 'initiating', this.#context);
      this.handler?.onStream(this.#count(stream, this.#accepted, kind));
    }
  }

  #count(stream: Stream, counts: Record<StreamKind, number>, kind: StreamKind): Stream {
    counts[kind]++;
    stream.onClose(() => {
      counts[kind]--;
      this.#updateSoon();
    });
    return this.track(stream);
  }
}

function refuse(request: QuicStream): void {
  request.stop(APPLICATION_CODE.shutdown);
  request.reset(APPLICATION_CODE.shutdown);
}
