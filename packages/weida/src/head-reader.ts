import { type Frame, type FrameEvent, FrameReader } from '@aepkit/weida-codec';

import { WeidaError } from './errors.js';
import type { Settings } from './options.js';
import type { Stream } from './transport/stream.js';

/** The start of a stream. `reader` can continue with the bytes after `events`. */
export interface Head {
  readonly frame: Frame;
  readonly reader: FrameReader;
  /** The events so far, starting with the header. */
  readonly events: readonly FrameEvent[];
}

/** Reads a stream's head, and leaves its payload on the stream. */
export class HeadReader {
  readonly #stream: Stream;
  readonly #reader: FrameReader;
  readonly #timeoutMs: number;

  constructor(stream: Stream, { maxHeaderBytes, headerTimeoutMs }: Settings) {
    this.#stream = stream;
    this.#reader = new FrameReader({ stream: stream.role, maxHeaderBytes });
    this.#timeoutMs = headerTimeoutMs;
  }

  /** Returns the head if it has already arrived. Otherwise, continue with `read`. */
  readNow(): Head | undefined {
    for (let chunk = this.#stream.readNow(); chunk !== undefined; chunk = this.#stream.readNow()) {
      const head = this.#push(chunk);
      if (head !== undefined) return head;
    }
    return undefined;
  }

  /** Waits for the head, and aborts the stream after `headerTimeoutMs`. */
  async read(): Promise<Head> {
    const stream = this.#stream;
    let head = this.readNow();
    if (head !== undefined) return head;
    // An ended stream cannot make us wait, and HELLO has its own timer.
    const cancelTimer =
      stream.isReadEnded || stream.role === 'control'
        ? undefined
        : stream.abortAfter(this.#timeoutMs, timeoutError);
    while (head === undefined) {
      const chunk = stream.readNow() ?? (await stream.read(Infinity));
      // Without a complete header, `end` throws.
      if (chunk === undefined) this.#reader.end();
      else head = this.#push(chunk);
    }
    cancelTimer?.();
    return head;
  }

  #push(chunk: Uint8Array): Head | undefined {
    const events = this.#reader.push(chunk);
    const first = events[0];
    if (first?.type !== 'frame') return undefined;
    if (events[1]?.type === 'payload') this.#stream.unread(events[1].bytes);
    return { frame: first.frame, reader: this.#reader, events };
  }
}

const timeoutError = (): WeidaError =>
  new WeidaError(
    'timeout',
    'the other side did not complete a header in time. Check its load, or raise headerTimeoutMs',
  );
