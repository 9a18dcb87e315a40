import { Fifo } from '@aepkit/envelope/internal';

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

/** Callbacks of a {@link ResponseWriter}. */
interface WriterEvents {
  /** Bytes were sent. */
  readonly onSent: () => void;
  /** Called once: the peer has disconnected, or everything was sent after `end`. */
  readonly onClose: () => void;
}

/**
 * Writes the body of one response as a web stream. On Node, it writes to the raw response whenever the server has sent all earlier bytes, which is
 * faster. The server still sends the head and the end. So middlewares can add headers.
 */
export class ResponseWriter {
  readonly body: ReadableStream<Uint8Array>;
  readonly #events: WriterEvents;
  readonly #outgoing: NodeResponse | undefined;
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  /** The stream itself has no queue, so that we notice each chunk that is read. */
  readonly #queue = new Fifo<Uint8Array>();
  #queuedBytes = 0;
  #isReaderWaiting = false;
  #state: 'open' | 'ending' | 'closed' = 'open';

  constructor(events: WriterEvents, outgoing?: NodeResponse) {
    this.#events = events;
    this.#outgoing = outgoing;
    const pull = (): void => {
      this.#isReaderWaiting = true;
      this.#passChunk();
      events.onSent();
    };
    this.body = new ReadableStream<Uint8Array>({ start: (controller) => (this.#controller = controller), pull, cancel: () => this.#close() }, { highWaterMark: 0 });
    outgoing?.on('close', () => this.#close());
    outgoing?.on('error', () => this.#close());
    outgoing?.on('drain', events.onSent);
  }

  /** Number of bytes that were written, but not sent. */
  get buffered(): number {
    return this.#queuedBytes + (this.#outgoing?.writableLength ?? 0);
  }

  /** Whether bytes can still be written. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  write(bytes: Uint8Array): void {
    const outgoing = this.#outgoing;
    if (outgoing?.destroyed === true) this.#close();
    if (!this.isOpen) return;
    if (this.#isReaderWaiting && outgoing?.headersSent === true) {
      // `drain` fires only above the limit of Node. The callback also works for a lower one.
      outgoing.write(bytes, this.#events.onSent);
      return;
    }
    // Close the connection with the stream, so that a shutdown does not wait for an idle one.
    if (outgoing?.shouldKeepAlive === true) outgoing.shouldKeepAlive = false;
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    this.#passChunk();
  }

  /** Writes the last bytes, then ends the response normally. */
  end(bytes: Uint8Array): void {
    this.write(bytes);
    if (this.isOpen) this.#state = 'ending';
    this.#passChunk();
  }

  /** Ends the response immediately, without the bytes that wait. */
  destroy(): void {
    if (this.#outgoing === undefined) this.#controller?.error(new Error('The stream was closed.'));
    this.#outgoing?.destroy();
    this.#close();
  }

  #passChunk(): void {
    const chunk = this.#isReaderWaiting ? this.#queue.shift() : undefined;
    if (chunk !== undefined) {
      this.#isReaderWaiting = false;
      this.#queuedBytes -= chunk.length;
      this.#controller?.enqueue(chunk);
    }
    if (this.#state !== 'ending' || this.#queue.length > 0) return;
    this.#controller?.close();
    // A raw response reports its end later, after it has sent everything.
    if (this.#outgoing === undefined) this.#close();
  }

  #close(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#events.onClose();
  }
}
