import { checkInteger, Wakeup } from '@aepkit/utils';

import { QuicError } from './errors.js';
import { BUFFER_BYTES, type ExportName, type Quinn, type QuinnEvent } from './quinn.js';

/** On a `uni` stream, only the side that has opened it sends. On a `bidi` stream, both do. */
export type StreamKind = 'uni' | 'bidi';

/** What a stream needs from its connection. */
export interface StreamHost {
  readonly quinn: Quinn;
  call(name: ExportName, id: number, a?: number, b?: number): number;
  /** Schedules a flush. */
  wake(): void;
  /** Called once both directions have ended. */
  onEnded(id: number): void;
}

/**
 * An ordered byte stream whose directions end separately (RFC 9000 §2). Use `write`, `end` and
 * `for await`, or avoid a promise per chunk by calling `tryRead` and `tryWrite` from `onChange`.
 */
export class QuicStream implements AsyncIterable<Uint8Array> {
  readonly kind: StreamKind;
  /** Set when nothing more can be read. It is `fin` if the sender finished normally. */
  readEnd: 'fin' | QuicError | undefined;
  /** Set when our direction has ended. It is `fin` if the peer has acknowledged all of it. */
  writeEnd: 'fin' | QuicError | undefined;
  /**
   * Called when `tryRead` or `tryWrite` may be able to make progress, or the peer has ended our
   * direction.
   */
  onChange: (() => void) | undefined;
  readonly #host: StreamHost;
  readonly #id: number;
  readonly #changed = new Wakeup();
  /** The bytes that were unread when the connection closed. */
  #detachedData: { bytes: Uint8Array; readonly end: 'fin' | QuicError } | undefined;
  #hasWrittenLast = false;

  /** @internal */
  constructor(host: StreamHost, id: number, kind: StreamKind, opener: 'local' | 'peer') {
    this.kind = kind;
    this.#host = host;
    this.#id = id;
    if (kind === 'bidi') return;
    // The missing direction counts as ended.
    if (opener === 'local') this.readEnd = 'fin';
    else this.writeEnd = 'fin';
  }

  /**
   * Returns the available bytes, or `undefined`. Either way, check `readEnd` afterwards. Leaving a
   * full receive window unread blocks the sender.
   *
   * @param maxBytes at most 65,536, which is also the default
   */
  tryRead(maxBytes: number = BUFFER_BYTES): Uint8Array | undefined {
    checkInteger('maxBytes', maxBytes, 1, BUFFER_BYTES);
    if (this.readEnd !== undefined) return undefined;
    if (this.#detachedData !== undefined) {
      const bytes = this.#detachedData.bytes.subarray(0, maxBytes);
      this.#detachedData.bytes = this.#detachedData.bytes.subarray(maxBytes);
      if (this.#detachedData.bytes.length === 0) this.readEnd = this.#detachedData.end;
      return bytes;
    }

    const { quinn } = this.#host;
    const length = this.#host.call('read_stream', this.#id, maxBytes);
    const end = quinn.takeEvents()[0];
    if (end?.kind === 'ended') this.#endReading('fin');
    else if (end !== undefined) this.#endReading(streamError('reset', end.code));
    // Reading gives the sender new credit.
    if (length > 0 || end !== undefined) this.#host.wake();
    return length > 0 ? quinn.take(length) : undefined;
  }

  /**
   * Writes as many bytes as flow control allows, and returns that count.
   *
   * @param isLast finishes the stream if all of these bytes are written
   * @throws TypeError if the stream is already finished, or is receive-only
   */
  tryWrite(bytes: Uint8Array, isLast = false): number {
    if (this.#hasWrittenLast || this.writeEnd === 'fin') {
      throw new TypeError('cannot write to a stream that is finished, or only receives');
    }
    if (this.writeEnd !== undefined) return 0;
    this.#host.wake();
    for (let offset = 0; ; offset += BUFFER_BYTES) {
      const chunk =
        bytes.length <= BUFFER_BYTES ? bytes : bytes.subarray(offset, offset + BUFFER_BYTES);
      const length = this.#host.quinn.put(chunk);
      const isFinalChunk = offset + length === bytes.length;
      const written = this.#host.call(
        'write_stream',
        this.#id,
        length,
        Number(isLast && isFinalChunk),
      );
      if (written < length) return offset + Math.max(written, 0);
      if (!isFinalChunk) continue;
      this.#hasWrittenLast = isLast;
      return bytes.length;
    }
  }

  /**
   * Writes bytes, waiting for flow control. Writes must not overlap.
   *
   * @throws {@link QuicError} if the stream is stopped or reset, or the connection closes
   */
  async write(bytes: Uint8Array): Promise<void> {
    await this.#writeAll(bytes, false);
  }

  /**
   * Writes the last bytes. Resolves when the peer's QUIC stack has acknowledged the whole stream.
   * Its program can still read those bytes after the connection closes.
   */
  async end(bytes: Uint8Array = new Uint8Array()): Promise<void> {
    await this.#writeAll(bytes, true);
    while (this.writeEnd === undefined) await this.#changed.wait();
    if (this.writeEnd !== 'fin') throw this.writeEnd;
  }

  /** Yields the bytes as they arrive. They are complete only if the loop ends without an error. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      while (this.readEnd === undefined) {
        const bytes = this.tryRead();
        if (bytes !== undefined) yield bytes;
        else if (!this.#isReadEnded()) await this.#changed.wait();
      }
      if (this.readEnd !== 'fin') throw this.readEnd;
    } finally {
      // In case the consumer stopped early.
      this.stop(0);
    }
  }

  /** Aborts our direction, unless it has ended. The peer gets `reset` with this code. */
  reset(applicationCode: number): void {
    checkInteger('applicationCode', applicationCode);
    if (this.writeEnd !== undefined) return;
    this.#abortWriting('reset', applicationCode);
    this.#changed.wake();
  }

  /** Asks the peer to stop sending. It gets `stopped` with this code. */
  stop(applicationCode: number): void {
    checkInteger('applicationCode', applicationCode);
    if (this.readEnd !== undefined) return;
    if (this.#detachedData === undefined) this.#host.call('stop_stream', this.#id, applicationCode);
    this.#host.wake();
    this.#endReading(streamError('stopped', applicationCode));
    this.#changed.wake();
  }

  /** @internal */
  handle({ kind, code }: QuinnEvent): void {
    if (this.writeEnd === undefined) {
      if (kind === 'acknowledged') this.#endWriting('fin');
      // A stop must be answered with a reset (RFC 9000 §3.5).
      else if (kind === 'stopped') this.#abortWriting('stopped', code);
    }
    this.notify();
  }

  /** @internal Takes the unread bytes out of a connection that has closed. */
  detach(reason: QuicError): void {
    const chunks: Uint8Array[] = [];
    for (let bytes = this.tryRead(); bytes !== undefined; bytes = this.tryRead()) {
      chunks.push(bytes);
    }
    this.writeEnd ??= reason;
    this.#endReading(this.readEnd ?? reason);
    if (chunks.length === 0) return;
    this.#detachedData = { bytes: Buffer.concat(chunks), end: this.readEnd ?? reason };
    this.readEnd = undefined;
  }

  /** @internal */
  notify(): void {
    this.#changed.wake();
    this.onChange?.();
  }

  #isReadEnded(): boolean {
    return this.readEnd !== undefined;
  }

  async #writeAll(bytes: Uint8Array, isLast: boolean): Promise<void> {
    let remaining = bytes;
    for (;;) {
      remaining = remaining.subarray(this.tryWrite(remaining, isLast));
      if (this.writeEnd instanceof QuicError) throw this.writeEnd;
      if (remaining.length === 0) return;
      await this.#changed.wait();
    }
  }

  #abortWriting(code: 'reset' | 'stopped', applicationCode: number): void {
    this.#host.call('reset_stream', this.#id, applicationCode);
    this.#host.wake();
    this.#endWriting(streamError(code, applicationCode));
  }

  #endReading(end: 'fin' | QuicError): void {
    this.readEnd = end;
    if (this.writeEnd !== undefined) this.#host.onEnded(this.#id);
  }

  #endWriting(end: 'fin' | QuicError): void {
    this.writeEnd = end;
    if (this.readEnd !== undefined) this.#host.onEnded(this.#id);
  }
}

const streamError = (code: 'reset' | 'stopped', applicationCode: number): QuicError =>
  new QuicError(code, undefined, { applicationCode });
