import { Wakeup } from '@aepkit/utils';

/** Unsent bytes of one response that make the hub wait. */
const HIGH_WATER_MARK_BYTES = 65_536;
/** The hub continues when only this many are left, so that the client does not run out of data. */
const LOW_WATER_MARK_BYTES = HIGH_WATER_MARK_BYTES / 2;

/** The part of `http.ServerResponse` and `http2.Http2ServerResponse` that a stream needs. */
export interface NodeResponse {
  readonly writableLength: number;
  readonly destroyed: boolean;
  readonly headersSent: boolean;
  shouldKeepAlive?: boolean;
  write(bytes: Uint8Array, written: () => void): boolean;
  destroy(): unknown;
  on(event: 'close' | 'drain' | 'error', listener: () => void): unknown;
}

/**
 * Writes the body of one response as a web stream, `body`. `@hono/node-server` copies that stream
 * to the raw response of Node, `outgoing`. If all earlier bytes are copied, this class writes
 * directly to `outgoing`, which is faster. Hono still sends the head and the end, so middlewares
 * can add headers.
 */
export class ResponseWriter {
  readonly body: ReadableStream<Uint8Array>;
  readonly #onClose: () => void;
  readonly #outgoing: NodeResponse | undefined;
  /**
   * `body` calls `pull` while it has fewer bytes than this. With 0, it does so only if its reader
   * waits, which allows a raw write.
   */
  readonly #pullBelowBytes: number;
  readonly #drain = new Wakeup();
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  /** Whether `body` has asked for more since its last chunk. */
  #hasPulled = false;
  #state: 'open' | 'ending' | 'closed' = 'open';

  /** Calls `onClose` once: when the peer has disconnected, or everything was sent after `end`. */
  constructor(onClose: () => void, outgoing?: NodeResponse) {
    this.#onClose = onClose;
    this.#outgoing = outgoing;
    this.#pullBelowBytes = outgoing === undefined ? LOW_WATER_MARK_BYTES : 0;
    this.body = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => this.#pull(),
        cancel: () => this.#close(),
      },
      new ByteLengthQueuingStrategy({ highWaterMark: this.#pullBelowBytes }),
    );
    outgoing?.on('close', () => this.#close());
    outgoing?.on('error', () => this.#close());
    outgoing?.on('drain', this.#onSent);
  }

  /** Number of bytes that were written, but not sent. */
  get buffered(): number {
    const queuedBytes =
      this.#state === 'closed' ? 0 : this.#pullBelowBytes - (this.#controller?.desiredSize ?? 0);
    return queuedBytes + (this.#outgoing?.writableLength ?? 0);
  }

  get isFull(): boolean {
    return this.buffered >= HIGH_WATER_MARK_BYTES;
  }

  /** Resolves when there is room again, or the response ends. */
  drained(): Promise<void> {
    return this.isOpen && this.isFull ? this.#drain.wait() : Promise.resolve();
  }

  /** Whether bytes can still be written. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  write(bytes: Uint8Array): void {
    const outgoing = this.#outgoing;
    if (outgoing?.destroyed === true) this.#close();
    if (!this.isOpen) return;
    if (this.#hasPulled && outgoing?.headersSent === true) {
      // Node emits `drain` only after its own high-water mark was reached. The callback also wakes
      // the hub if our mark is lower.
      outgoing.write(bytes, this.#onSent);
      return;
    }
    // Close the connection when the stream ends, so that a shutdown does not wait for an idle
    // connection.
    if (outgoing?.shouldKeepAlive === true) outgoing.shouldKeepAlive = false;
    this.#hasPulled = false;
    this.#controller?.enqueue(bytes);
  }

  /** Writes the last bytes, then ends the response normally. */
  end(bytes: Uint8Array): void {
    this.write(bytes);
    if (this.isOpen) this.#state = 'ending';
    this.#drain.wake();
    if (this.#hasPulled) this.#pull();
  }

  /** Ends the response immediately, without the bytes that wait. */
  destroy(): void {
    if (this.#outgoing === undefined) {
      this.#controller?.error(new Error('the client did not read the end of the stream in time'));
    }
    this.#outgoing?.destroy();
    this.#close();
  }

  readonly #onSent = (): void => {
    if (this.buffered <= LOW_WATER_MARK_BYTES) this.#drain.wake();
  };

  #pull(): void {
    this.#hasPulled = true;
    this.#onSent();
    const isBodyEmpty = this.#controller?.desiredSize === this.#pullBelowBytes;
    if (this.#state !== 'ending' || !isBodyEmpty) return;
    this.#controller?.close();
    // A raw response reports its end later, after it has sent everything.
    if (this.#outgoing === undefined) this.#close();
  }

  #close(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#drain.wake();
    this.#onClose();
  }
}
