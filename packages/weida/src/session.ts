// Each stream starts with one frame:
//
// - HELLO opens the connection and negotiates limits and guarantees.
// - DATA carries a message.
// - SUBSCRIBE, UNSUBSCRIBE and CREDIT say which messages a client wants, and how many.
// - CURSOR carries a progress report.
import { after, systemTimers, withResolvers } from '@aepkit/utils';
import {
  type Agreed,
  APPLICATION_CODE,
  type CreditFrame,
  type DataFrame,
  encodeFrame,
  type ErrorFrame,
  type Frame,
  FRAME_KINDS,
  type GuaranteeSet,
  hello,
  type HelloFrame,
  negotiate,
  ORDERING,
  type SubscriptionFrame,
} from '@aepkit/weida-codec';

import { asIndeterminate, fromWire, noop, toError, toWeidaError, WeidaError } from './errors.js';
import { type Head, HeadReader } from './head-reader.js';
import { type ReleasedMessage, ReorderBuffer, SequenceCounter, sequenceScope } from './ordering.js';
import { encodeHead } from './payload.js';
import { Reports } from './reports.js';
import type { Link } from './transport/link.js';
import type { Stream } from './transport/stream.js';
import { NEXT_MICROTASK, peerTimeout, Semaphore } from './waiting.js';

/** How long a message waits for its predecessors, which never arrive if they were dropped. */
const REORDER_WAIT_MS = 1000;

/** An incoming message whose header was read. Its payload follows on the stream. */
export interface Transfer {
  readonly session: Session;
  readonly stream: Stream;
  readonly header: DataFrame;
  /** Number of skipped sequence numbers before this one. */
  readonly missed?: number;
}

export interface SessionHandler {
  /** The acknowledgement level to offer in HELLO, if it's more than the transport's receipt. */
  readonly acknowledgement?: GuaranteeSet['acknowledgement'];
  onTransfer(transfer: Transfer): void;
  onSubscription?(session: Session, frame: SubscriptionFrame | CreditFrame): void;
  /** The link may have a free stream again. */
  onCapacity?(session: Session): void;
  onEnd?(session: Session, reason: WeidaError): void;
}

/** Speaks the protocol over one link, for clients and servers alike. */
export class Session {
  readonly link: Link;
  readonly reports: Reports = new Reports(this);
  readonly #negotiated = withResolvers<Agreed>();
  /** Resolves when the negotiation has succeeded. */
  readonly ready: Promise<unknown> = this.#negotiated.promise;
  readonly #ended = withResolvers<WeidaError>();
  /** Resolves when the link has ended. */
  readonly ended: Promise<WeidaError> = this.#ended.promise;
  /** The result of the negotiation, after it has succeeded. */
  agreed: Agreed | undefined;
  readonly #handler: SessionHandler;
  readonly #ourHello: HelloFrame;
  readonly #headerSlots: Semaphore;
  readonly #counter = new SequenceCounter();
  readonly #cancelHelloTimer: () => void;
  #cancelReorderTimer: (() => void) | undefined;
  #reorder = new ReorderBuffer<Transfer>();
  #hasHello = false;
  /** Incoming streams that wait for HELLO, for a slot or for their header. */
  #waitingCount = 0;

  constructor(link: Link, handler: SessionHandler) {
    const { settings } = link;
    const { offered, required } = settings.guarantees;
    this.#ourHello = hello({
      offered: { ...offered, acknowledgement: handler.acknowledgement },
      required,
      maxHeaderBytes: settings.maxHeaderBytes,
    });
    this.link = link;
    this.ready.catch(noop);
    this.#handler = handler;
    this.#headerSlots = new Semaphore(settings.maxHeaderStreams);
    this.#cancelHelloTimer = peerTimeout(settings.helloTimeoutMs, () => {
      link.close(
        new WeidaError(
          'negotiation-failed',
          'the other side sent no HELLO within helloTimeoutMs. Check that it speaks weida and is not full',
          { cause: 'timeout' },
        ),
      );
    });
    link.start(
      {
        onStream: (stream) => void this.#accept(stream),
        onCapacity: () => handler.onCapacity?.(this),
        onEnd: (reason) => this.#end(reason),
      },
      encodeFrame(this.#ourHello),
    );
  }

  /** Whether one-way transfers carry sequence numbers. */
  get isNumbered(): boolean {
    return (this.agreed?.guarantees.ordering ?? ORDERING.none) !== ORDERING.none;
  }

  /** Encodes a one-way header, consuming the next sequence number if ordering was negotiated. */
  encodeNumbered(header: DataFrame): Uint8Array {
    if (!this.isNumbered) return encodeHead(header, this.agreed);
    return this.#counter.use(sequenceScope(header), (sequence) =>
      encodeHead({ ...header, sequence }, this.agreed),
    );
  }

  /** Sends a header-only frame, and resolves once the peer has received it. */
  async send(frame: SubscriptionFrame | CreditFrame): Promise<void> {
    const head = encodeHead(frame, this.agreed);
    const stream = await this.link.open();
    await this.finish(stream, [head]);
  }

  /** Writes the end of a one-way stream, and waits until the other side has taken it. */
  async finish(stream: Stream, parts: readonly Uint8Array[]): Promise<void> {
    stream.abortAfter(this.link.settings.idleTimeoutMs);
    // If the write fails, `untilReceived` throws the reason.
    await stream.write(parts, 'fin').catch(() => stream.reset());
    await this.untilReceived(stream);
  }

  /**
   * Waits until the other side closes a one-way stream. Throws if it is known to have rejected or
   * lost the transfer.
   */
  async untilReceived(stream: Stream): Promise<void> {
    try {
      if (!stream.isReadEnded) await stream.untilReadable();
      if (stream.hasResponse && !stream.isReplyDeclined) await this.readReply(stream);
      else if (stream.failure !== undefined) throw toError(stream.failure);
    } finally {
      // Discard any unread reply. This is a no-op on a closed stream.
      stream.cancel();
    }
  }

  /** Reads the header of a reply. Throws for an ERROR frame. */
  async readReply(stream: Stream): Promise<Transfer> {
    let head: Head;
    try {
      const reader = new HeadReader(stream, this.link.settings);
      head = reader.readNow() ?? (await reader.read());
    } catch (error) {
      throw asIndeterminate(this.handleReadError(error));
    }
    if (head.frame.kind === 'ERROR') throw fromWire('frame', head.frame.code, head.frame.message);
    // The reader allows only DATA and ERROR in a reply.
    return { session: this, stream, header: head.frame as DataFrame };
  }

  /**
   * Converts an error from reading a stream. Closes the link if the other side broke the protocol
   * (weida §3.2).
   */
  handleReadError(cause: unknown): WeidaError {
    const error = toWeidaError(cause);
    if (error.code === 'protocol-violation') this.link.close(error);
    return error;
  }

  /** Reports a background error, except the one that ended the link, which every stream repeats. */
  warn(error: WeidaError): void {
    if (error !== this.link.endReason) this.link.settings.options.onError?.(error);
  }

  /** Handles a stream that the other side has opened. */
  async #accept(stream: Stream): Promise<void> {
    try {
      const reader = new HeadReader(stream, this.link.settings);
      let head: Head;
      if (this.#canSkipWaiting(stream)) {
        // Neither a handler nor closing the link may run inside the transport.
        await NEXT_MICROTASK;
        head = reader.readNow() ?? (await reader.read());
        checkOpen(stream);
      } else {
        head = await this.#readHeadWhenAllowed(stream, reader);
      }
      const { frame } = head;
      if (frame.kind === 'DATA') {
        this.#deliverInOrder({ session: this, stream, header: frame });
        return;
      }
      if (frame.kind === 'HELLO') this.#negotiate(frame);
      else if (frame.kind === 'CURSOR') await this.reports.read(stream, frame.reportId, head);
      // Only narrows the type: the reader rejects ERROR outside a reply.
      else if (frame.kind !== 'ERROR') this.#handleSubscription(frame);
      stream.stop();
      stream.endWriting();
    } catch (cause) {
      const error = this.handleReadError(cause);
      stream.abort(error);
      // Senders are free to cancel, and a failed HELLO is reported when it ends the link.
      if (error.code !== 'canceled' && stream.role !== 'control') this.warn(error);
    }
  }

  #handleSubscription(frame: SubscriptionFrame | CreditFrame): void {
    if (this.link.endReason === undefined) this.#handler.onSubscription?.(this, frame);
  }

  /** A stream that has ended can't stall, so it needs no slot. But it mustn't overtake others. */
  #canSkipWaiting(stream: Stream): boolean {
    return stream.isReadEnded && this.agreed !== undefined && this.#waitingCount === 0;
  }

  /** Reads a header once HELLO has arrived (weida §2.2) and a `maxHeaderStreams` slot is free. */
  async #readHeadWhenAllowed(stream: Stream, reader: HeadReader): Promise<Head> {
    this.#waitingCount++;
    try {
      if (this.agreed === undefined) {
        if (await this.#carriesHello(stream)) return await this.#readHello(reader);
        await this.ready;
      }
      if (!this.#headerSlots.tryAcquire()) await this.#headerSlots.wait();
      try {
        const head = await reader.read();
        checkOpen(stream);
        return head;
      } finally {
        this.#headerSlots.release();
      }
    } finally {
      this.#waitingCount--;
    }
  }

  /** Local transports send HELLO on the `control` stream. Over QUIC, peek at the frame kind. */
  async #carriesHello(stream: Stream): Promise<boolean> {
    if (stream.role !== 'uni') return stream.role === 'control';
    let start: Uint8Array = new Uint8Array();
    while (start.length < 2) {
      const chunk = await stream.read(this.link.settings.helloTimeoutMs);
      if (chunk === undefined) break;
      start = Buffer.concat([start, chunk]);
    }
    if (start.length > 0) stream.unread(start);
    return start[1] === FRAME_KINDS.indexOf('HELLO');
  }

  /** HELLO bypasses `maxHeaderStreams`, so allow only one. */
  #readHello(reader: HeadReader): Promise<Head> {
    if (this.#hasHello) throw duplicateHelloError();
    this.#hasHello = true;
    return reader.read();
  }

  #negotiate(peerHello: HelloFrame): void {
    if (this.agreed !== undefined) throw duplicateHelloError();
    const outcome = negotiate(this.#ourHello, peerHello);
    this.#cancelHelloTimer();
    if (outcome.ok) {
      this.agreed = outcome;
      // With no capacity, the buffer only detects gaps. No message waits for an earlier one.
      if (outcome.guarantees.ordering === ORDERING.perProducerDetect) {
        this.#reorder = new ReorderBuffer(0);
      }
      this.#negotiated.resolve(outcome);
    } else {
      const reason = `${outcome.reason} ${outcome.dimension ?? ''}`.trim();
      this.link.close(
        new WeidaError(
          'negotiation-failed',
          `negotiation failed (${reason}). Check the versions and the coalesce and ordering options on both sides`,
        ),
      );
    }
  }

  /** Passes a transfer on, in the order of its sequence number if that was negotiated. */
  #deliverInOrder(transfer: Transfer): void {
    const { header } = transfer;
    if (header.sequence === undefined || !this.isNumbered) this.#handler.onTransfer(transfer);
    else this.#release(this.#reorder.push(sequenceScope(header), header.sequence, transfer));
    if (this.link.endReason !== undefined) this.#release(this.#reorder.flush());
  }

  #release(released: readonly ReleasedMessage<Transfer>[]): void {
    for (const { value, missed } of released) {
      this.#handler.onTransfer({ ...value, missed });
    }
    if (this.#reorder.size > 0) {
      this.#cancelReorderTimer ??= after(systemTimers, REORDER_WAIT_MS, () =>
        this.#release(this.#reorder.flush()),
      );
    } else {
      this.#cancelReorderTimer?.();
      this.#cancelReorderTimer = undefined;
    }
  }

  #end(reason: WeidaError): void {
    this.#cancelHelloTimer();
    this.#negotiated.reject(reason);
    this.#ended.resolve(reason);
    this.#release(this.#reorder.flush());
    this.#handler.onEnd?.(this, reason);
    this.reports.endAll(reason);
  }
}

/** The link may have closed with a violation while a stream waited. */
function checkOpen(stream: Stream): void {
  if (stream.isClosed) throw toError(stream.failure ?? 'canceled');
}

const duplicateHelloError = (): WeidaError =>
  new WeidaError('protocol-violation', 'the other side sent a second HELLO');

/**
 * Ends our side of an incoming transfer, with a frame if one is given. Discards any unread payload,
 * with `stopCode` as the reason.
 */
export function respond(
  { session, stream }: Transfer,
  frame?: DataFrame | ErrorFrame,
  stopCode?: number,
): void {
  // A one-way QUIC stream can't carry a response, so send a stop instead of an ERROR.
  if (stream.role === 'uni') {
    stream.stop(stopCode ?? (frame?.kind === 'ERROR' ? APPLICATION_CODE.rejected : undefined));
    stream.endWriting();
    return;
  }
  stream.stop(stopCode);
  // `async` turns encoding errors into rejections, as the frame may exceed the peer's limit.
  const write = async (reply: Frame): Promise<void> =>
    stream.write([encodeHead(reply, session.agreed)], 'fin');
  if (frame === undefined) stream.endWriting();
  else write(frame).catch(() => stream.cancel());
}
