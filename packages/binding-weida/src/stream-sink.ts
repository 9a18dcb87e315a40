// `/stream` replies with JSON lines, where objects are Events and arrays are notices.
import {
  type CloseReason,
  type DeliveryBatch,
  type Encoder,
  NO_CURSOR,
  type Sink,
  type Subscribed,
} from '@aepkit/binding';
import type { Position, WireEvent } from '@aepkit/envelope';
import { after, backgroundTimers, Wakeup, within } from '@aepkit/utils';

const HIGH_WATER_BYTES = 65_536;
/** How long a stream that we've cut short waits for its client to read the rest. */
const CLOSE_GRACE_MS = 30_000;

function encodeNotice(
  name: 'withheld' | 'exhausted' | 'cursor' | 'ping' | 'closing',
  ...value: [unknown?]
): Uint8Array {
  return Buffer.from(`${JSON.stringify([name, ...value])}\n`);
}

/** An Event that was built by hand may have line breaks between its tokens. */
function toLine({ json }: WireEvent): string {
  return `${json.includes('\n') ? json.replaceAll('\n', '') : json}\n`;
}

const encoder: Encoder = Object.assign((wire: WireEvent) => Buffer.from(toLine(wire)), {
  text: toLine,
});

/** Exposes the backend's output as an async iterable, which weida pulls at the client's pace. */
export class StreamSink implements Sink, AsyncIterable<Uint8Array> {
  readonly #pingIntervalMs: number;
  readonly #written = new Wakeup();
  readonly #drained = new Wakeup();
  readonly #timeout = new AbortController();
  #cancelTimeout: (() => void) | undefined;
  #chunks: Uint8Array[] = [];
  /** Size of `#chunks`, and of the chunk that weida is writing. */
  #bytes = 0;
  #isClosed = false;
  #onEnd: (() => void) | undefined;

  constructor(pingIntervalMs: number) {
    this.#pingIntervalMs = pingIntervalMs;
  }

  /** Aborts if a closed stream isn't read in time. An open one waits for its client. */
  get timeout(): AbortSignal {
    return this.#timeout.signal;
  }

  /**
   * @param signal aborts when the client disconnects
   * @param onEnd called once, on disconnect or after the last byte is written
   */
  start(signal: AbortSignal, onEnd: () => void): void {
    this.#onEnd = onEnd;
    if (signal.aborted) this.#end();
    else signal.addEventListener('abort', () => this.#end());
  }

  subscribed({ withheld }: Subscribed): void {
    if (withheld) this.#push(encodeNotice('withheld'));
  }

  write(batch: DeliveryBatch): boolean {
    this.#push(batch.encoded(encoder));
    return this.#bytes < HIGH_WATER_BYTES;
  }

  async drained(): Promise<void> {
    while (this.#bytes >= HIGH_WATER_BYTES && !this.#isClosed) await this.#drained.wait();
  }

  exhausted({ session, epoch, seq }: Position): void {
    this.#push(encodeNotice('exhausted', { session, epoch, seq }));
  }

  cursor(cursor: string): void {
    if (this.#bytes < HIGH_WATER_BYTES) this.#push(encodeNotice('cursor', cursor));
  }

  gap(): void {
    this.#push(encodeNotice('cursor', NO_CURSOR));
  }

  close(reason: CloseReason): void {
    if (this.#isClosed) return;
    if (reason !== 'replay-complete') {
      this.#cancelTimeout = after(backgroundTimers, CLOSE_GRACE_MS, () => this.#timeout.abort());
    }
    this.#push(encodeNotice('closing', reason));
    this.#isClosed = true;
    this.#drained.wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    try {
      while (this.#chunks.length > 0 || !this.#isClosed) {
        if (this.#chunks.length === 0) {
          await this.#waitOrPing();
          continue;
        }
        const bytes = Buffer.concat(this.#chunks.splice(0));
        yield bytes;
        this.#bytes -= bytes.length;
        this.#drained.wake();
      }
    } finally {
      this.#end();
    }
  }

  async #waitOrPing(): Promise<void> {
    await within(backgroundTimers, this.#pingIntervalMs, this.#written.wait());
    if (this.#chunks.length === 0) this.#push(encodeNotice('ping'));
  }

  #push(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    this.#chunks.push(bytes);
    this.#bytes += bytes.length;
    this.#written.wake();
  }

  #end(): void {
    this.#isClosed = true;
    this.#cancelTimeout?.();
    this.#chunks = [];
    this.#written.wake();
    this.#drained.wake();
    this.#onEnd?.();
    this.#onEnd = undefined;
  }
}
