import { after, checkLimit, parseBoundedJson, systemTimers } from '@aepkit/utils';
import { APPLICATION_CODE, type DataFrame, encodeRecord, type Uint } from '@aepkit/weida-codec';

import { asIndeterminate, toWeidaError, WeidaError } from './errors.js';
import { Reporter } from './reporter.js';
import type { Transfer } from './session.js';
import { type TraceContext, traceContext } from './trace-context.js';
import type { PeerIdentity } from './transport/link.js';
import type { Stream } from './transport/stream.js';

const DEFAULT_MAX_BYTES = 1_048_576;

/** Options for reading a whole payload. */
export interface ReadOptions {
  /**
   * Maximum payload size in bytes.
   *
   * @defaultValue 1 MiB
   */
  readonly maxBytes?: number | undefined;
}

/**
 * An incoming message. Its payload can be read once, either whole or in chunks with `for await`.
 * Reading throws a {@link WeidaError} if the sender aborts or dies midway.
 *
 * The exception is a peer that doesn't split its streams into chunks on a Unix socket (weida §2.1).
 * Its truncated payload looks complete unless it announced a length, which streamed ones don't.
 */
export class Message implements AsyncIterable<Uint8Array> {
  /** All header fields, such as `contentType`. The sender sets them, so don't trust them. */
  readonly header: DataFrame;
  /** The topic, or an empty string. */
  readonly topic: string;
  /** The sender's user and process, or its key over QUIC. `undefined` for `weida+inproc://`. */
  readonly peer: PeerIdentity | undefined;
  /**
   * How many messages on this topic were skipped just before this one. Always 0 without `ordering`.
   */
  readonly missed: number;
  /** @internal Whether reading the payload has failed. */
  isCutShort = false;
  protected readonly transfer: Transfer;
  protected bytesRead = 0;
  #hasReader = false;
  #reporter: Reporter | undefined;

  /** @internal */
  constructor(transfer: Transfer) {
    this.transfer = transfer;
    this.header = transfer.header;
    this.topic = transfer.header.topic ?? '';
    this.peer = transfer.session.link.identity;
    this.missed = transfer.missed ?? 0;
    // Otherwise, a large payload that nobody reads would hold its stream forever.
    if (!transfer.stream.isReadEnded) {
      const discardIfUnused = (): void => {
        if (!this.#hasReader) this.discard();
      };
      const { idleTimeoutMs } = transfer.session.link.settings;
      const cancelTimer = after(systemTimers, idleTimeoutMs, discardIfUnused);
      transfer.stream.onClose(cancelTimer);
    }
  }

  /**
   * The W3C trace context, if the sender gave a valid one. Spread it into a call's options to
   * propagate it.
   */
  get trace(): TraceContext | undefined {
    return traceContext(this.header);
  }

  /** @internal Lets `writeTransfer` see how much has arrived, if this is passed on as a payload. */
  get incomingStream(): Stream {
    return this.transfer.stream;
  }

  /**
   * Reads the whole payload.
   *
   * @throws {@link WeidaError} `too-large` if it exceeds `maxBytes`, or `timeout` if it doesn't
   * arrive within `idleTimeoutMs`
   */
  async bytes(options: ReadOptions = {}): Promise<Uint8Array> {
    const maxBytes = checkLimit('maxBytes', options.maxBytes ?? DEFAULT_MAX_BYTES, 0);
    return await this.collect((length) => {
      if (length > maxBytes) {
        throw new WeidaError(
          'too-large',
          `the payload has more than ${maxBytes} bytes. Send less, or read it with a larger maxBytes`,
        );
      }
    });
  }

  /** Returns the whole payload, decoded as UTF-8. */
  async text(options?: ReadOptions): Promise<string> {
    return Buffer.from(await this.bytes(options)).toString();
  }

  /**
   * Reads the whole payload and parses it as JSON.
   *
   * @throws {@link WeidaError} `invalid-payload` if it isn't JSON
   */
  async json(options?: ReadOptions): Promise<unknown> {
    const text = await this.text(options);
    try {
      return parseBoundedJson(text);
    } catch (cause) {
      throw new WeidaError('invalid-payload', undefined, { cause });
    }
  }

  /**
   * Drops the rest of the payload. This happens automatically if you do not start to read a large
   * payload within `idleTimeoutMs`.
   */
  discard(): void {
    const { stream } = this.transfer;
    // Discarding a reply cancels the whole call, including its upload (weida §9.3).
    if (stream.role === 'reply') stream.cancel();
    // If the whole payload has arrived, the sender has nothing to stop.
    else stream.stop(stream.isReadEnded ? undefined : APPLICATION_CODE.rejected);
  }

  /**
   * Tells the sender that the payload has reached a level. Does nothing unless the sender requested
   * that level in `header.report` (weida §6.7).
   *
   * @param offset how many bytes have reached the level, if not the number read so far
   * @throws {@link WeidaError} `invalid-argument` if the level is reserved or the offset is invalid
   */
  report(level: Uint, offset: Uint = this.bytesRead): void {
    try {
      // Validate now, because the record is written later, when the caller can't catch the error.
      encodeRecord({ level, offset });
    } catch (error) {
      throw toWeidaError(error);
    }
    this.#reporter ??= new Reporter(this.transfer);
    this.#reporter.record({ level, offset });
  }

  /**
   * Ends the progress report, which happens automatically after replying to a request. Resolves to
   * false if no report was requested, or if it couldn't be sent.
   */
  endReport(): Promise<boolean> {
    this.#reporter ??= new Reporter(this.transfer);
    return this.#reporter.end();
  }

  /** Yields the payload in chunks. It is complete only if the loop ends without an error. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void, undefined> {
    this.#startReading();
    let isUnfinished = false;
    try {
      while (!this.transfer.stream.isFullyRead) {
        const chunk = this.#nextNow() ?? (await this.#next());
        if (chunk === undefined) break;
        isUnfinished = true;
        yield chunk;
      }
      isUnfinished = false;
    } finally {
      // The consumer stopped early, or reading failed midway.
      if (isUnfinished) this.discard();
    }
  }

  /** @internal Reads the whole payload. `checkLength` throws if it has grown too large. */
  async collect(checkLength: (length: number) => void): Promise<Uint8Array> {
    const { stream, session } = this.transfer;
    this.#startReading();
    let payload = this.#nextNow() ?? Buffer.alloc(0);
    const cancelTimer = stream.isReadEnded
      ? undefined
      : stream.abortAfter(session.link.settings.idleTimeoutMs);
    try {
      checkLength(this.bytesRead);
      if (stream.isFullyRead) return payload;
      for (let chunk = await this.#next(); chunk !== undefined; chunk = await this.#next()) {
        checkLength(this.bytesRead);
        // Grow a single buffer, because a list of tiny chunks has far more overhead than data.
        if (this.bytesRead > payload.length) {
          payload = Buffer.concat([payload], Math.max(this.bytesRead, 2 * payload.length));
        }
        payload.set(chunk, this.bytesRead - chunk.length);
      }
      return payload.subarray(0, this.bytesRead);
    } catch (error) {
      this.discard();
      throw error;
    } finally {
      cancelTimer?.();
    }
  }

  #startReading(): void {
    if (this.#hasReader) {
      throw new WeidaError(
        'invalid-argument',
        'a payload can be read only once. Keep the first result',
      );
    }
    this.#hasReader = true;
  }

  #nextNow(): Uint8Array | undefined {
    const chunk = this.transfer.stream.readNow();
    this.bytesRead += chunk?.length ?? 0;
    return chunk;
  }

  async #next(): Promise<Uint8Array | undefined> {
    const { stream, session } = this.transfer;
    try {
      const chunk = await stream.read();
      this.bytesRead += chunk?.length ?? 0;
      // The announced length is only a hint (weida §6.2). But `plain` framing has no end marker, so
      // missing bytes are its only sign of a dead sender.
      if (
        chunk === undefined &&
        stream.isEndUncertain &&
        this.bytesRead < (this.header.contentLen ?? 0)
      ) {
        throw new WeidaError('connection-lost');
      }
      return chunk;
    } catch (cause) {
      this.isCutShort = true;
      const error = session.handleReadError(cause);
      // Even if the reply is cut short, the server may have processed the request.
      throw stream.role === 'reply' ? asIndeterminate(error) : error;
    }
  }
}
