import { checkBytes, checkSource } from './bytes.js';
import { WeidaDecodeError } from './errors.js';
import { type FrameEvent, FrameReader, type FrameReaderOptions } from './frame-reader.js';
import { type Frame, MAGIC } from './frames.js';
import type { CursorRecord } from './reports.js';

/** Trailing bytes that are only counted: a payload, or `ignored` data after a finished stream. */
interface TrailingBytes {
  readonly type: 'payload' | 'ignored';
  readonly at: number;
}

/** A part of the input of {@link inspectStreams}. `at` is its offset in the input, in bytes. */
export type InspectedPart =
  | {
      readonly type: 'frame';
      readonly at: number;
      readonly headerAt: number;
      readonly headerLength: number;
      readonly frame: Frame;
    }
  | ({ readonly type: 'record'; readonly at: number } & CursorRecord)
  | (TrailingBytes & { readonly length: number })
  | { readonly type: 'error'; readonly at: number; readonly error: WeidaDecodeError };

/**
 * Yields the parts of recorded streams with their offsets, stopping at the first error. A new
 * stream may follow any frame except DATA and CURSOR. Meant for debugging, not for speed.
 *
 * @throws TypeError if a chunk is not a `Uint8Array`
 */
export async function* inspectStreams(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options: FrameReaderOptions = {},
): AsyncGenerator<InspectedPart> {
  checkSource(source);
  const inspector = new Inspector(options);
  try {
    for await (const chunk of source) yield* inspector.push(chunk);
    yield* inspector.end();
  } catch (error) {
    if (!(error instanceof WeidaDecodeError)) throw error;
    yield inspector.locate(error);
  }
}

/** Runs a {@link FrameReader} for each stream of the input, and makes their offsets absolute. */
class Inspector {
  readonly #options: FrameReaderOptions;
  #reader: FrameReader;
  /** Offset of the current stream in the input. */
  #streamAt = 0;
  #bytesRead = 0;
  #trailing: TrailingBytes | undefined;

  constructor(options: FrameReaderOptions) {
    this.#options = options;
    this.#reader = new FrameReader(options);
  }

  *push(chunk: Uint8Array): Generator<InspectedPart> {
    checkBytes(chunk);
    // Feed one byte at a time, because an error would discard earlier events from the same chunk.
    for (let index = 0; index < chunk.length && this.#trailing === undefined; index += 1) {
      yield* this.#pushByte(chunk.subarray(index, index + 1), this.#bytesRead + index);
    }
    this.#bytesRead += chunk.length;
  }

  *end(): Generator<InspectedPart> {
    if (this.#trailing !== undefined) {
      yield { ...this.#trailing, length: this.#bytesRead - this.#trailing.at };
    }
    this.#reader.end();
  }

  locate(error: WeidaDecodeError): InspectedPart {
    return { type: 'error', at: this.#streamAt + error.offset, error };
  }

  *#pushByte(byte: Uint8Array, at: number): Generator<InspectedPart> {
    if (this.#reader.finished) {
      if (byte[0] !== MAGIC) {
        this.#trailing = { type: 'ignored', at };
        return;
      }
      this.#streamAt = at;
      this.#reader = new FrameReader(this.#options);
    }
    for (const event of this.#reader.push(byte)) {
      if (event.type === 'payload') {
        this.#trailing = { type: 'payload', at: this.#streamAt + event.at };
      } else {
        yield this.#toPart(event);
      }
    }
  }

  #toPart(event: Exclude<FrameEvent, { readonly type: 'payload' }>): InspectedPart {
    const at = this.#streamAt + event.at;
    if (event.type === 'record') return { type: 'record', at, ...event.record };
    const { frame, length } = event;
    return { type: 'frame', at: this.#streamAt, headerAt: at, headerLength: length, frame };
  }
}
