import { checkBytes } from './bytes.js';
import { isLevel } from './codes.js';
import { readHeader } from './decode-header.js';
import { WeidaDecodeError } from './errors.js';
import { allowedFrames, type Frame, FRAME_KINDS, type FrameKind, isHeaderOnly, type StreamRole } from './frames.js';
import { type Uint, VarintReader } from './integers.js';
import { resolveHeaderLimit } from './limits.js';
import { type CursorRecord } from './reports.js';

const MAGIC = 0x57;

/** Result of a {@link FrameReader}. `at` is its position in the stream in bytes. */
export type FrameEvent =
  /** The header. `length` is its size in bytes. */
  | { readonly type: 'frame'; readonly frame: Frame; readonly at: number; readonly length: number }
  /** Payload of DATA, as a view of the pushed chunk. */
  | { readonly type: 'payload'; readonly bytes: Uint8Array; readonly at: number }
  /** A record of CURSOR. */
  | { readonly type: 'record'; readonly record: CursorRecord; readonly at: number };

/** Options of {@link FrameReader}. */
export interface FrameReaderOptions {
  /** Where the data comes from. This determines which frames are allowed and whether DATA needs an endpoint. Default: no check. */
  readonly stream?: StreamRole | undefined;
  /** Maximum size of a header in bytes, up to 2^30. It cannot be turned off. Default: {@link DEFAULT_MAX_HEADER_BYTES}. */
  readonly maxHeaderBytes?: number | undefined;
  /** Allocates memory for a header that arrives in several chunks. Default: `new Uint8Array(length)`. */
  readonly allocate?: ((length: number) => Uint8Array) | undefined;
}

/**
 * Reads a stream from chunks of any size: preamble, header, then payload or records (weida §3). It stores at most one header, and checks its
 * length before it allocates memory.
 *
 * After the first {@link WeidaDecodeError}, every call throws the same error. Earlier events of the same chunk are lost.
 *
 * @example
 * ```ts
 * const reader = new FrameReader({ stream: 'uni' });
 * for (const event of reader.push(chunk)) if (event.type === 'frame') route(event.frame);
 * reader.end(); // at FIN; not needed after a reset
 * ```
 */
export class FrameReader {
  readonly #role: StreamRole | undefined;
  readonly #maxHeaderBytes: number;
  readonly #allocate: (length: number) => Uint8Array;
  readonly #varint = new VarintReader();
  #state: 'magic' | 'kind' | 'length' | 'header' | 'payload' | 'level' | 'offset' | 'surplus' = 'magic';
  #kind: FrameKind | undefined;
  #position = 0;
  #headerAt = 0;
  #headerLength = 0;
  #header: Uint8Array | undefined;
  #filled = 0;
  #recordAt = 0;
  #level: Uint = 0;
  #failure: Error | undefined;

  constructor(options: FrameReaderOptions = {}) {
    if (options.stream !== undefined) allowedFrames(options.stream);
    this.#role = options.stream;
    this.#maxHeaderBytes = resolveHeaderLimit(options.maxHeaderBytes);
    this.#allocate = options.allocate ?? ((length) => new Uint8Array(length));
  }

  /** Kind of the frame, as soon as it was read. */
  get kind(): FrameKind | undefined {
    return this.#kind;
  }

  /** Whether the frame is complete and all further data is ignored. The transport can stop reading (OPEN-13). */
  get finished(): boolean {
    return this.#state === 'surplus';
  }

  /** Number of bytes read so far. */
  get position(): number {
    return this.#position;
  }

  /**
   * Reads the next bytes.
   *
   * @throws {@link WeidaDecodeError} for invalid data; `TypeError` if the chunk is not a `Uint8Array`
   */
  push(chunk: Uint8Array): readonly FrameEvent[] {
    if (this.#failure !== undefined) throw this.#failure;
    checkBytes(chunk);
    try {
      return this.#read(chunk);
    } catch (error) {
      if (error instanceof Error) this.#failure = error;
      throw error;
    }
  }

  /**
   * Call this at the end of the stream, but not after a reset.
   *
   * @throws {@link WeidaDecodeError} `truncated-preamble`, `truncated-header` or `truncated-record` if data is missing
   */
  end(): void {
    this.#failure ??= this.#truncation();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #truncation(): WeidaDecodeError | undefined {
    const at = this.#position;
    if (this.#headerAt === 0) return new WeidaDecodeError('truncated-preamble', at, 'OPEN-14', 'the stream ends inside its preamble');
    if (this.#state === 'header') return new WeidaDecodeError('truncated-header', at, 'OPEN-14', 'the stream ends inside its header');
    if (this.#state === 'offset' || this.#varint.partial) return new WeidaDecodeError('truncated-record', at, 'W-341', 'the stream ends inside a record');
    return undefined;
  }

  #read(chunk: Uint8Array): readonly FrameEvent[] {
    const events: FrameEvent[] = [];
    let i = 0;
    for (; i < chunk.length && this.#headerAt === 0; i++) this.#readPreamble(chunk[i] ?? 0, i);
    if (i < chunk.length && this.#state === 'header') {
      const taken = Math.min(this.#headerLength - this.#filled, chunk.length - i);
      const frame = this.#readHeader(chunk, i, taken);
      i += taken;
      if (frame !== undefined) events.push({ type: 'frame', frame, at: this.#headerAt, length: this.#headerLength });
    }
    if (i < chunk.length && this.#state === 'payload') events.push({ type: 'payload', bytes: i === 0 ? chunk : chunk.subarray(i), at: this.#position + i });
    for (; i < chunk.length && this.#kind === 'CURSOR'; i++) {
      const event = this.#readRecord(chunk[i] ?? 0, this.#position + i);
      if (event !== undefined) events.push(event);
    }
    this.#position += chunk.length;
    return events;
  }

  #readPreamble(byte: number, i: number): void {
    if (this.#state === 'length') this.#readLength(byte, i);
    else if (this.#state === 'kind') this.#readKind(byte);
    else if (byte === MAGIC) this.#state = 'kind';
    else throw new WeidaDecodeError('bad-magic', 0, 'W-119', 'the first byte is not 0x57');
  }

  #readKind(byte: number): void {
    const kind = FRAME_KINDS[byte];
    if (kind === undefined) throw new WeidaDecodeError('unknown-kind', 1, 'W-120', `unknown frame kind ${byte}`);
    if (this.#role !== undefined) {
      const { kinds, clause } = allowedFrames(this.#role);
      if (!kinds.includes(kind)) throw new WeidaDecodeError('frame-not-allowed', 1, clause, `${kind} is not allowed on a stream of kind ${this.#role}`);
    }
    this.#kind = kind;
    this.#state = 'length';
  }

  #readLength(byte: number, i: number): void {
    const length = this.#varint.push(byte);
    if (length === undefined) return;
    // Check the length first, so that a peer cannot make us allocate memory (weida §3.1).
    if (length > this.#maxHeaderBytes) {
      throw new WeidaDecodeError('header-too-long', 2, 'W-115', `the header has ${length} bytes, but at most ${this.#maxHeaderBytes} are allowed`);
    }
    this.#headerAt = this.#position + i + 1;
    this.#headerLength = Number(length);
    this.#state = 'header';
    // An empty header is not a map, and there will be no byte to detect that.
    if (length === 0) throw new WeidaDecodeError('malformed', this.#headerAt, 'W-121', 'the header is empty');
  }

  #readHeader(chunk: Uint8Array, start: number, taken: number): Frame | undefined {
    const kind = this.#kind;
    const length = this.#headerLength;
    if (kind === undefined) return undefined;
    let frame: Frame;
    if (taken === length) frame = readHeader(kind, chunk, start, start + length, this.#headerAt);
    else {
      this.#header ??= this.#allocate(length);
      this.#header.set(chunk.subarray(start, start + taken), this.#filled);
      this.#filled += taken;
      if (this.#filled < length) return undefined;
      const header = this.#header;
      this.#header = undefined;
      frame = readHeader(kind, header, 0, length, this.#headerAt);
    }
    if (frame.kind === 'DATA' && frame.endpoint === undefined && this.#role !== undefined && this.#role !== 'reply') {
      throw new WeidaDecodeError('missing-endpoint', this.#headerAt, this.#role === 'initiating' ? 'W-208' : 'W-207', 'DATA has no endpoint');
    }
    this.#state = isHeaderOnly(kind) ? 'surplus' : kind === 'DATA' ? 'payload' : 'level';
    return frame;
  }

  #readRecord(byte: number, at: number): FrameEvent | undefined {
    const first = this.#state === 'level';
    if (first && !this.#varint.partial) this.#recordAt = at;
    const value = this.#varint.push(byte);
    if (value === undefined) return undefined;
    if (!first) {
      this.#state = 'level';
      return { type: 'record', record: { level: this.#level, offset: value }, at: this.#recordAt };
    }
    if (!isLevel(value)) throw new WeidaDecodeError('undefined-value', this.#recordAt, 'W-343', `undefined record level ${value}`);
    this.#level = value;
    this.#state = 'offset';
    return undefined;
  }
}

/** A decoded stream. */
export interface DecodedFrame {
  readonly frame: Frame;
  /** Payload of DATA, as a view. Empty for all other kinds. */
  readonly payload: Uint8Array;
  /** Records of CURSOR. Empty for all other kinds. */
  readonly records: readonly CursorRecord[];
}

/**
 * Decodes a complete stream.
 *
 * @throws {@link WeidaDecodeError} like {@link FrameReader}; `TypeError` if the argument is not a `Uint8Array`
 */
export function decodeFrame(stream: Uint8Array, options?: FrameReaderOptions): DecodedFrame {
  checkBytes(stream);
  const reader = new FrameReader(options);
  let frame: Frame | undefined;
  let payload = stream.subarray(0, 0);
  const records: CursorRecord[] = [];
  for (const event of reader.push(stream)) {
    if (event.type === 'frame') frame = event.frame;
    else if (event.type === 'payload') payload = event.bytes;
    else records.push(event.record);
  }
  reader.end();
  // Cannot happen: a stream without a complete header has thrown an error above.
  if (frame === undefined) throw new WeidaDecodeError('truncated-header', stream.length, 'OPEN-14', 'the header is missing');
  return { frame, payload, records };
}

/**
 * Reads a stream of chunks with a {@link FrameReader} and yields its events. Leaving the loop closes the source.
 *
 * @throws {@link WeidaDecodeError} like {@link FrameReader.push} and {@link FrameReader.end}
 */
export async function* readFrame(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, options?: FrameReaderOptions): AsyncGenerator<FrameEvent, void, undefined> {
  const reader = new FrameReader(options);
  for await (const chunk of source) {
    yield* reader.push(chunk);
    if (reader.finished) return;
  }
  reader.end();
}
