import { checkInteger, Wakeup } from '@aepkit/utils';

import { QuicError } from './errors.js';
import { BUFFER_BYTES, type ExportName, type Quinn, type QuinnEvent } from './quinn.js';

/** On a `uni` stream, only the side that has opened it sends. On a `bidi` stream, both do. */
export type StreamKind = 'uni' | 'bidi';

/** What a stream needs from its connection. */
export interface StreamHost {
  readonly quinn: Quinn;
  call(name: ExportName, id: number, a?: number, b?: number): number;
  /** There may be something to send. */
  wake(): void;
  /** Both directions have ended. */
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
  #rest: { bytes: Uint8Array; readonly end: 'fin' | QuicError } | undefined;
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
    if (this.#rest !== undefined) {
      const bytes = this.#rest.bytes.subarray(0, maxBytes);
      this.#rest.bytes = this.#rest.bytes.subarray(maxBytes);
      if (this.#rest.bytes.length === 0) this.readEnd = this.#rest.end;
      return bytes;
    }

    const { quinn } = this.#host;
    const length = this.#host.call('read_stream', this.#id, maxBytes);
    const [end] = quinn.takeEvents();
    if (end?.kind === 'ended') this.#endReading('fin');
    else if (end !== undefined) this.#endReading(withCode('reset', end.code));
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
    for (let at = 0; ; at += BUFFER_BYTES) {
      const length = this.#host.quinn.put(bytes.subarray(at, at + BUFFER_BYTES));
      const isRest = at + length === bytes.length;
      const taken = this.#host.call('write_stream', this.#id, length, Number(isLast && isRest));
      if (taken < length) return at + Math.max(taken, 0);
      if (!isRest) continue;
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
    if (this.#rest === undefined) this.#host.call('stop_stream', this.#id, applicationCode);
    this.#host.wake();
    this.#endReading(withCode('stopped', applicationCode));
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
    this.#rest = { bytes: Buffer.concat(chunks), end: this.readEnd ?? reason };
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
    let rest = bytes;
    for (;;) {
      rest = rest.subarray(this.tryWrite(rest, isLast));
      if (this.writeEnd instanceof QuicError) throw this.writeEnd;
      if (rest.length === 0) return;
      await this.#changed.wait();
    }
  }

  #abortWriting(code: 'reset' | 'stopped', applicationCode: number): void {
    this.#host.call('reset_stream', this.#id, applicationCode);
    this.#host.wake();
    this.#endWriting(withCode(code, applicationCode));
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

const withCode = (code: 'reset' | 'stopped', applicationCode: number): QuicError =>
  new QuicError(code, undefined, { applicationCode });
