import type { QuicConnection, QuicError, QuicStream } from '@aepkit/quic';
import { APPLICATION_CODE, type StreamRole } from '@aepkit/weida-codec';

import { type Failure, WeidaError } from '../errors.js';
import type { Reservation } from './send-window.js';
import { type Next, Stream, WINDOW_BYTES } from './stream.js';

/** Size of the first read from an incoming stream, which is enough for most headers. */
const FIRST_READ_BYTES = 2048;

const STALLED_MESSAGE =
  'the transfer made no progress. Check the other side, or raise idleTimeoutMs. If many large payloads are unread, raise connectionReceiveWindowBytes or lower streamReceiveWindowBytes';

/** The state that the streams of one link share. */
export interface StreamContext {
  readonly connection: QuicConnection;
  readonly idleTimeoutMs: number;
  toFailure(error: QuicError): WeidaError;
}

/**
 * Adapts a QUIC stream, emulating the missing direction if it's one-way. The sender treats QUIC's
 * acknowledgement or a stop as the response. For the receiver, `endWriting` sends nothing and just
 * frees the stream's slot.
 */
export class QuicLinkStream extends Stream {
  readonly #quic: QuicStream;
  readonly #context: StreamContext;
  readonly #reservation: Reservation | undefined;
  readonly #sendsOnly: boolean;
  /** Reads start small, so that an unread payload stays subject to QUIC's flow control. */
  #readBytes: number;
  #isPaused = false;
  #unsent: { bytes: Uint8Array; readonly next: Next } | undefined;

  constructor(
    quic: QuicStream,
    role: StreamRole,
    context: StreamContext,
    reservation?: Reservation,
  ) {
    super(role, context.idleTimeoutMs);
    this.#quic = quic;
    this.#context = context;
    this.#reservation = reservation;
    this.#sendsOnly = role === 'reply' && quic.kind === 'uni';
    this.#readBytes = role === 'reply' ? WINDOW_BYTES : FIRST_READ_BYTES;
    quic.onChange = () => this.#update();
    if (role !== 'reply') this.#update();
  }

  override endWriting(): void {
    super.endWriting();
    if (this.role !== 'uni' || this.#readBytes === WINDOW_BYTES) return;
    // An endpoint has accepted the message, so it may now buffer as much as it would on a socket.
    this.#readBytes = WINDOW_BYTES;
    this.resume();
  }

  override abort(failure: Failure): void {
    super.abort(failure === 'timeout' ? new WeidaError('timeout', STALLED_MESSAGE) : failure);
  }

  protected send(parts: readonly Uint8Array[], next: Next): boolean {
    // Copy, because the sender may reuse its buffers while we wait for the window.
    this.#unsent = { bytes: Buffer.concat(parts), next };
    return this.#writeUnsent();
  }

  protected sendReset(code: number): void {
    this.#unsent = undefined;
    this.#quic.reset(code);
    this.#reservation?.onWritten();
  }

  protected override sendStop(code: number): void {
    if (this.#quic.readEnd !== undefined) return;
    this.#quic.stop(code);
    this.receiveEnd(this.failure ?? 'canceled');
  }

  protected resume(): void {
    this.#isPaused = false;
    this.#read();
  }

  protected release(): void {
    this.#quic.stop(APPLICATION_CODE.canceled);
    this.sendReset(APPLICATION_CODE.canceled);
  }

  #update(): void {
    this.#read();
    if (this.role === 'uni') return;
    const { writeEnd } = this.#quic;
    if (writeEnd === undefined) {
      if (this.#writeUnsent()) this.flushed();
    } else if (writeEnd === 'fin') {
      this.flushed();
      if (this.#sendsOnly) this.receiveEnd('fin');
    } else {
      this.#failWriting(writeEnd);
    }
  }

  #failWriting(error: QuicError): void {
    const failure = this.#context.toFailure(error);
    const isStopped = error.code === 'stopped';
    if (isStopped) this.mayHaveArrived = false;
    // After a stop, the reply to a request can still arrive.
    if (isStopped && !this.#sendsOnly) this.fail(failure);
    else if (error.code !== 'reset') this.abort(failure);
  }

  #read(): void {
    if (this.#sendsOnly) return;
    // Flow control ends with the connection, so drain whatever has already arrived.
    const isClosed = this.#context.connection.closeReason !== undefined;
    while (isClosed || !this.#isPaused) {
      const bytes = this.#quic.tryRead(this.#readBytes);
      if (bytes === undefined) break;
      if (bytes.length === this.#readBytes) {
        this.#readBytes = Math.min(2 * this.#readBytes, WINDOW_BYTES);
      }
      // Each chunk counts as a full window, so the next one waits until this one is read.
      this.#isPaused = !this.receive(bytes, WINDOW_BYTES);
    }
    const { readEnd } = this.#quic;
    if (readEnd === undefined || this.isReadEnded) return;
    this.receiveEnd(readEnd === 'fin' ? readEnd : this.#context.toFailure(readEnd));
  }

  /** Returns whether the write is complete. The final one only completes when it's acknowledged. */
  #writeUnsent(): boolean {
    const unsent = this.#unsent;
    if (unsent === undefined) return false;
    const written = this.#quic.tryWrite(unsent.bytes, unsent.next === 'fin');
    const isBlocked = written < unsent.bytes.length;
    this.#reservation?.onWrite(written, isBlocked);
    if (isBlocked) {
      unsent.bytes = unsent.bytes.subarray(written);
      return false;
    }

    this.#unsent = undefined;
    if (unsent.next === 'more') return true;
    this.mayHaveArrived = true;
    this.#reservation?.onWritten();
    return false;
  }
}
