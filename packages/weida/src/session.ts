import { after, systemTimers } from '@aepkit/envelope/internal';
import { type Agreed, type CreditFrame, type CursorRecord, type DataFrame, encodeFrame, type ErrorFrame, type Frame, type FrameEvent, FrameReader, hello, type HelloFrame, HelloGate, type HelloOptions, ORDERING, type Released, ReorderBuffer, type ReportOrder, Reports, SequenceCounter, sequenceScope, SequenceTracker, type SubscriptionFrame, type Uint } from '@aepkit/weida-codec';

import { asIndeterminate, errorOf, fromWire, ignoreError, toWeidaError, WeidaError } from './errors.js';
import { type CommonOptions, type Limits } from './options.js';
import { encodeHead } from './payload.js';
import { type Link } from './transport/link.js';
import { type Stream } from './transport/stream.js';
import { Semaphore } from './waiting.js';

/** A message waits this long for missing earlier ones, in milliseconds. A dropped publication never arrives. */
const REORDER_WAIT_MS = 1000;

/** A DATA stream whose header was read. */
export interface Transfer {
  readonly session: Session;
  readonly stream: Stream;
  readonly header: DataFrame;
  /** Payload that came with the header. */
  readonly first: Uint8Array | undefined;
  /** Number of skipped sequence numbers before this one. */
  missed?: number;
}

/** Events of a {@link Session}. */
export interface SessionHandler {
  onTransfer(transfer: Transfer): void;
  onSubscription?(session: Session, frame: SubscriptionFrame | CreditFrame): void;
  onCapacity?(session: Session): void;
  onEnd?(session: Session, reason: WeidaError): void;
  readonly onError: CommonOptions['onError'];
}

/** Events of a report that this side has requested. */
export interface ReportHandler {
  onRecord(record: CursorRecord): void;
  /** No more records will come. */
  onEnd(error?: WeidaError): void;
}

interface Head {
  readonly frame: Frame;
  readonly reader: FrameReader;
  /** Events after the header. */
  readonly events: readonly FrameEvent[];
}

/** The protocol on one link, the same for both sides: HELLO, headers, ordering and reports. */
export class Session {
  readonly link: Link;
  readonly limits: Limits;
  /** Resolves when the negotiation has succeeded. */
  readonly ready: Promise<unknown>;
  /** Resolves when the link has ended. */
  readonly ended: Promise<WeidaError>;
  agreed: Agreed | undefined;
  readonly #handler: SessionHandler;
  readonly #gate: HelloGate;
  readonly #negotiated = Promise.withResolvers<Agreed>();
  readonly #headerSlots: Semaphore;
  readonly #reports = new Reports();
  readonly #reportHandlers = new Map<Uint, ReportHandler>();
  readonly #counter = new SequenceCounter();
  readonly #reorder = new ReorderBuffer<Transfer>();
  readonly #cancelHelloTimer: () => void;
  #cancelReorderTimer: (() => void) | undefined;
  #tracker: SequenceTracker | undefined;

  constructor(link: Link, limits: Limits, guarantees: Pick<HelloOptions, 'offered' | 'required'>, handler: SessionHandler) {
    const ours = hello({ ...guarantees, maxHeaderBytes: limits.maxHeaderBytes });
    const ended = Promise.withResolvers<WeidaError>();
    this.link = link;
    this.limits = limits;
    this.ended = ended.promise;
    this.ready = this.#negotiated.promise;
    this.ready.catch(ignoreError);
    this.#handler = handler;
    this.#gate = new HelloGate(ours);
    this.#headerSlots = new Semaphore(limits.maxHeaderStreams);
    this.#cancelHelloTimer = after(systemTimers, limits.helloTimeoutMs, () => {
      link.close(new WeidaError('negotiation-failed', 'the other side sent no HELLO within helloTimeoutMs. Check that it speaks weida and is not full', { cause: 'timeout' }));
    });
    const onEnd = (reason: WeidaError): void => {
      this.#end(reason);
      ended.resolve(reason);
    };
    link.start({ onStream: (stream) => void this.#accept(stream), onCapacity: () => handler.onCapacity?.(this), onEnd }, encodeFrame(ours));
  }

  /** Whether one-way transfers carry sequence numbers. */
  get isNumbered(): boolean {
    return (this.agreed?.guarantees.ordering ?? ORDERING.none) !== ORDERING.none;
  }

  /** Encodes the header of a one-way transfer that starts now, with the next number if that was negotiated. */
  encodeNumbered(header: DataFrame): Uint8Array {
    if (!this.isNumbered) return encodeHead(header, this.agreed);
    return this.#counter.use(sequenceScope(header), (sequence) => encodeHead({ ...header, sequence }, this.agreed));
  }

  /** Sends a frame without payload. Resolves when the other side has closed the stream, so it has read the frame. */
  async send(frame: SubscriptionFrame | CreditFrame): Promise<void> {
    const head = encodeHead(frame, this.agreed);
    await this.finish(await this.link.open('uni'), [head]);
  }

  /** Writes the end of a one-way stream, and waits until the other side has taken it. */
  async finish(stream: Stream, parts: readonly Uint8Array[]): Promise<void> {
    stream.abortAfter(this.limits.idleTimeoutMs);
    await stream.write(parts, true).catch(() => stream.reset());
    await this.taken(stream);
  }

  /** Waits until the other side closes a one-way stream. Throws if it is known to have rejected or lost the transfer. */
  async taken(stream: Stream): Promise<void> {
    try {
      if (await stream.hasAnswer()) await this.readReply(stream);
      else if (stream.failure !== undefined) throw errorOf(stream.failure);
    } finally {
      stream.cancel();
    }
  }

  /** Reads the header of a reply. Throws for an ERROR frame. */
  async readReply(stream: Stream): Promise<Transfer> {
    const head = await this.#readHead(stream).catch((error: unknown) => {
      throw asIndeterminate(this.check(error));
    });
    if (head.frame.kind === 'ERROR') throw fromWire('frame', head.frame.code, head.frame.message);
    return this.#transferOf(stream, head);
  }

  /** Requests a report. Returns the fields for the DATA header. */
  orderReport(levels: readonly Uint[], handler: ReportHandler): Pick<ReportOrder, 'reportId' | 'report'> {
    const { reportId, report } = this.#reports.order(levels);
    this.#reportHandlers.set(reportId, handler);
    return { reportId, report };
  }

  /** Ends a requested report, unless it has already ended. */
  endReport(reportId: Uint, error?: WeidaError): void {
    const handler = this.#reportHandlers.get(reportId);
    this.#reportHandlers.delete(reportId);
    this.#reports.close(reportId);
    handler?.onEnd(error);
  }

  /** Converts an error from reading a stream. Closes the link if the other side broke the protocol (weida §3.2). */
  check(cause: unknown): WeidaError {
    const error = toWeidaError(cause);
    if (error.code === 'protocol-violation') this.link.close(error);
    return error;
  }

  /** Reports an error that no call can throw. */
  warn(error: WeidaError): void {
    if (error !== this.link.endReason) this.#handler.onError?.(error);
  }

  async #accept(stream: Stream): Promise<void> {
    try {
      const head = await (stream.role === 'control' ? this.#readHead(stream) : this.#readHeadInTurn(stream));
      const { frame } = head;
      if (frame.kind === 'DATA') {
        this.#order(this.#transferOf(stream, head));
        return;
      }
      if (frame.kind === 'HELLO') this.#negotiate(frame);
      else if (frame.kind === 'CURSOR') await this.#readReport(stream, frame.reportId, head);
      else if (frame.kind !== 'ERROR' && this.link.endReason === undefined) this.#handler.onSubscription?.(this, frame);
      stream.stop();
      stream.endWriting();
    } catch (cause) {
      const error = this.check(cause);
      stream.abort(error);
      if (error.code !== 'canceled' && stream.role !== 'control') this.warn(error);
    }
  }

  /** Parks a stream until HELLO has arrived (weida §2.2), and while `maxHeaderStreams` other headers are being read. */
  async #readHeadInTurn(stream: Stream): Promise<Head> {
    if (this.agreed === undefined) await this.ready;
    if (!this.#headerSlots.tryAcquire()) await new Promise<void>((resolve) => this.#headerSlots.acquire(resolve));
    try {
      const head = await this.#readHead(stream);
      // The link may have closed with a violation while this stream waited.
      if (stream.isClosed) throw errorOf(stream.failure ?? 'canceled');
      return head;
    } finally {
      this.#headerSlots.release();
    }
  }

  async #readHead(stream: Stream): Promise<Head> {
    const reader = new FrameReader({ stream: stream.role, maxHeaderBytes: this.limits.maxHeaderBytes });
    const tooSlow = (): WeidaError => new WeidaError('timeout', 'the other side did not complete a header within headerTimeoutMs');
    const cancelTimer = stream.isReadEnded || stream.role === 'control' ? undefined : stream.abortAfter(this.limits.headerTimeoutMs, tooSlow);
    for (;;) {
      const chunk = await stream.read(Infinity);
      // Without a complete header, `end` throws.
      if (chunk === undefined) reader.end();
      const [first, ...events] = chunk === undefined ? [] : reader.push(chunk);
      if (first?.type !== 'frame') continue;
      cancelTimer?.();
      return { frame: first.frame, reader, events };
    }
  }

  #transferOf(stream: Stream, { frame, events: [event] }: Head): Transfer {
    return { session: this, stream, header: frame as DataFrame, first: event?.type === 'payload' ? event.bytes : undefined };
  }

  #negotiate(theirs: HelloFrame): void {
    const outcome = this.#gate.hello(theirs);
    this.#cancelHelloTimer();
    if (outcome.ok) {
      this.agreed = outcome;
      this.#tracker = new SequenceTracker(outcome);
      this.#negotiated.resolve(outcome);
    } else {
      const reason = `${outcome.reason} ${outcome.dimension ?? ''}`.trim();
      this.link.close(new WeidaError('negotiation-failed', `the two sides did not agree (${reason}). Check their versions and guarantees`));
    }
  }

  async #readReport(stream: Stream, reportId: Uint, { reader, events }: Head): Promise<void> {
    const cursor = this.#reports.find(reportId);
    if (typeof cursor === 'number') {
      stream.stop(cursor);
      return;
    }
    try {
      for (;;) {
        for (const event of events) {
          if (event.type === 'record' && cursor.record(event.record)) this.#reportHandlers.get(reportId)?.onRecord(event.record);
        }
        // The work that is reported can take any time.
        const chunk = await stream.read(Infinity);
        if (chunk === undefined) break;
        events = reader.push(chunk);
      }
      reader.end();
      this.endReport(reportId);
    } catch (error) {
      this.endReport(reportId, this.check(error));
    }
  }

  #order(transfer: Transfer): void {
    const { header } = transfer;
    if (header.sequence === undefined || !this.isNumbered) this.#handler.onTransfer(transfer);
    else if (this.agreed?.guarantees.ordering === ORDERING.perProducerDetect || this.link.endReason !== undefined) this.#deliver(transfer);
    else this.#release(this.#reorder.push(sequenceScope(header), header.sequence, transfer));
  }

  #release(released: readonly Released<Transfer>[]): void {
    for (const { value } of released) this.#deliver(value);
    if (this.#reorder.size > 0) this.#cancelReorderTimer ??= after(systemTimers, REORDER_WAIT_MS, () => this.#release(this.#reorder.flush()));
    else {
      this.#cancelReorderTimer?.();
      this.#cancelReorderTimer = undefined;
    }
  }

  #deliver(transfer: Transfer): void {
    const verdict = this.#tracker?.observe(sequenceScope(transfer.header), transfer.header.sequence);
    if (verdict?.type === 'gap') transfer.missed = Number(verdict.missing);
    this.#handler.onTransfer(transfer);
  }

  #end(reason: WeidaError): void {
    this.#cancelHelloTimer();
    this.#negotiated.reject(reason);
    this.#release(this.#reorder.flush());
    this.#handler.onEnd?.(this, reason);
    for (const reportId of this.#reportHandlers.keys()) this.endReport(reportId, reason);
  }
}

/** Ends our side of an incoming transfer, with a frame if one is given. Discards any unread payload. */
export function answer({ session, stream }: Transfer, frame?: DataFrame | ErrorFrame, stopCode?: number): void {
  stream.stop(stopCode);
  const write = async (): Promise<void> => {
    if (frame === undefined) stream.endWriting();
    else await stream.write([encodeHead(frame, session.agreed)], true);
  };
  write().catch(() => stream.cancel());
}
