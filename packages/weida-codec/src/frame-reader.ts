// Each stream carries one frame: a preamble (`MAGIC`, the frame kind and the header length as a
// varint) followed by the header. DATA continues with its payload, and CURSOR with records of two
// varints each.
import { checkBytes } from './bytes.js';
import { readHeader } from './decode-header.js';
import { WeidaDecodeError } from './errors.js';
import {
  allowedFrames,
  type Frame,
  FRAME_KINDS,
  type FrameKind,
  isHeaderOnly,
  MAGIC,
  type StreamRole,
} from './frames.js';
import { type Uint, VarintReader } from './integers.js';
import { DEFAULT_MAX_HEADER_BYTES } from './limits.js';
import { type CursorRecord, isLevel } from './reports.js';

/** A decoded part of a stream. `at` is its byte offset. */
export type FrameEvent =
  /** The header. `length` is its size in bytes. */
  | { readonly type: 'frame'; readonly frame: Frame; readonly at: number; readonly length: number }
  /** Part of a DATA payload, as a view into the pushed chunk. */
  | { readonly type: 'payload'; readonly bytes: Uint8Array; readonly at: number }
  /** A CURSOR record. */
  | { readonly type: 'record'; readonly record: CursorRecord; readonly at: number };

export interface FrameReaderOptions {
  /**
   * The kind of stream being read, which determines the allowed frames and whether DATA needs an
   * endpoint. If omitted, neither is checked.
   */
  readonly stream?: StreamRole | undefined;
  /**
   * Maximum header size in bytes, up to 2^30.
   *
   * @defaultValue 16_384
   */
  readonly maxHeaderBytes?: number | undefined;
}

/**
 * Reads a stream from chunks of any size: preamble, header, then payload or records (weida §3). It
 * stores at most one header, and checks its length before it allocates memory.
 *
 * After the first {@link WeidaDecodeError}, every call throws the same error. Earlier events of the
 * same chunk are lost.
 *
 * @example
 * ```ts
 * const reader = new FrameReader({ stream: 'uni' });
 * for (const event of reader.push(chunk)) if (event.type === 'frame') route(event.frame);
 * reader.end(); // when the sender has finished the stream
 * ```
 */
export class FrameReader {
  readonly #role: StreamRole | undefined;
  readonly #maxHeaderBytes: number;
  readonly #varint = new VarintReader();
  #kind: FrameKind | undefined;
  /** Number of bytes before the current chunk. */
  #position = 0;
  /** Position of the header. 0 until the preamble is complete. */
  #headerAt = 0;
  #headerLength = 0;
  /** Collects a header that arrives in several chunks. */
  #header: Uint8Array | undefined;
  #hasFrame = false;
  /** Position of the current record. */
  #recordAt = 0;
  /** The level of a record whose offset is still missing. */
  #level: Uint | undefined;
  #failure: Error | undefined;

  /**
   * @throws TypeError if `stream` is unknown
   * @throws RangeError if `maxHeaderBytes` is invalid
   */
  constructor({ stream, maxHeaderBytes = DEFAULT_MAX_HEADER_BYTES }: FrameReaderOptions = {}) {
    // Fail on an unknown role now, rather than when the peer's first bytes arrive.
    if (stream !== undefined) allowedFrames(stream);
    if (!Number.isInteger(maxHeaderBytes) || maxHeaderBytes < 1 || maxHeaderBytes > 2 ** 30) {
      throw new RangeError('maxHeaderBytes must be an integer from 1 to 2^30');
    }
    this.#role = stream;
    this.#maxHeaderBytes = maxHeaderBytes;
  }

  /**
   * Whether the frame is complete and all further data is ignored. The transport can stop reading
   * (NOTE-13).
   */
  get finished(): boolean {
    return this.#hasFrame && this.#kind !== undefined && isHeaderOnly(this.#kind);
  }

  /**
   * Decodes the next chunk.
   *
   * @throws {@link WeidaDecodeError} if the data is invalid
   * @throws TypeError if the chunk is not a `Uint8Array`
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
   * Call this when the sender has finished the stream, but not if it has aborted it.
   *
   * @throws {@link WeidaDecodeError} `truncated-preamble`, `truncated-header` or `truncated-record`
   *   if data is missing
   */
  end(): void {
    this.#failure ??= this.#truncationError();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #truncationError(): WeidaDecodeError | undefined {
    const at = this.#position;
    if (this.#headerAt === 0) {
      return new WeidaDecodeError(
        'truncated-preamble',
        at,
        'NOTE-14',
        'the stream ends inside its preamble',
      );
    }
    if (!this.#hasFrame) {
      return new WeidaDecodeError(
        'truncated-header',
        at,
        'NOTE-14',
        'the stream ends inside its header',
      );
    }
    if (this.#level !== undefined || this.#varint.partial) {
      return new WeidaDecodeError(
        'truncated-record',
        at,
        'W-341',
        'the stream ends inside a record',
      );
    }
    return undefined;
  }

  #read(chunk: Uint8Array): readonly FrameEvent[] {
    const events: FrameEvent[] = [];
    // Each stage consumes bytes from `i` and leaves the rest to the next one.
    let i = 0;
    for (; i < chunk.length && this.#headerAt === 0; i++) {
      this.#readPreamble(chunk[i] ?? 0, this.#position + i);
    }
    if (i < chunk.length && this.#kind !== undefined && !this.#hasFrame) {
      i = this.#readHeader(this.#kind, chunk, i, events);
    }
    if (i < chunk.length && this.#kind === 'DATA') {
      events.push({
        type: 'payload',
        bytes: i === 0 ? chunk : chunk.subarray(i),
        at: this.#position + i,
      });
    }
    for (; i < chunk.length && this.#kind === 'CURSOR'; i++) {
      this.#readRecord(chunk[i] ?? 0, this.#position + i, events);
    }
    this.#position += chunk.length;
    return events;
  }

  #readPreamble(byte: number, at: number): void {
    if (at === 0 && byte !== MAGIC) {
      throw new WeidaDecodeError('bad-magic', 0, 'W-119', 'the first byte is not 0x57');
    }
    if (at === 1) this.#kind = readKind(byte, this.#role);
    const length = at > 1 ? this.#varint.push(byte) : undefined;
    if (length === undefined) return;
    // Check the length first, so that a peer cannot make us allocate memory (weida §3.1).
    if (length > this.#maxHeaderBytes) {
      throw new WeidaDecodeError(
        'header-too-long',
        2,
        'W-115',
        `the header has ${length} bytes, but at most ${this.#maxHeaderBytes} are allowed`,
      );
    }
    this.#headerAt = at + 1;
    this.#headerLength = Number(length);
    // A header must be a map, so it cannot be empty. Check here, because `#readHeader` runs only if
    // another byte arrives.
    if (length === 0) {
      throw new WeidaDecodeError('malformed', this.#headerAt, 'W-121', 'the header is empty');
    }
  }

  /**
   * Reads the header, or a part of it. Returns the index after the header, which can be beyond the
   * chunk.
   */
  #readHeader(kind: FrameKind, chunk: Uint8Array, start: number, events: FrameEvent[]): number {
    const at = this.#headerAt;
    const length = this.#headerLength;
    const end = at + length - this.#position;
    // Copy only a header that spans several chunks. A complete one is decoded in place.
    if (end > chunk.length) this.#header ??= new Uint8Array(length);
    this.#header?.set(chunk.subarray(start, end), this.#position + start - at);
    if (end > chunk.length) return end;
    const frame =
      this.#header === undefined
        ? readHeader(kind, chunk, start, end, at)
        : readHeader(kind, this.#header, 0, length, at);
    if (
      frame.kind === 'DATA' &&
      frame.endpoint === undefined &&
      this.#role !== undefined &&
      this.#role !== 'reply'
    ) {
      throw new WeidaDecodeError(
        'missing-endpoint',
        at,
        this.#role === 'initiating' ? 'W-208' : 'W-207',
        'DATA has no endpoint',
      );
    }
    this.#header = undefined;
    this.#hasFrame = true;
    events.push({ type: 'frame', frame, at, length });
    return end;
  }

  /** A record is two varints: the level, then the offset. */
  #readRecord(byte: number, at: number, events: FrameEvent[]): void {
    const level = this.#level;
    if (level === undefined && !this.#varint.partial) this.#recordAt = at;
    const value = this.#varint.push(byte);
    if (value === undefined) return;
    if (level !== undefined) {
      events.push({ type: 'record', record: { level, offset: value }, at: this.#recordAt });
    } else if (!isLevel(value)) {
      throw new WeidaDecodeError(
        'undefined-value',
        this.#recordAt,
        'W-343',
        `undefined record level ${value}`,
      );
    }
    this.#level = level === undefined ? value : undefined;
  }
}

/** Returns the kind that a byte stands for. Throws unless it can start a stream of this role. */
function readKind(byte: number, role: StreamRole | undefined): FrameKind {
  const kind = FRAME_KINDS[byte];
  if (kind === undefined) {
    throw new WeidaDecodeError('unknown-kind', 1, 'W-120', `unknown frame kind ${byte}`);
  }
  if (role === undefined || allowedFrames(role).kinds.includes(kind)) return kind;
  throw new WeidaDecodeError(
    'frame-not-allowed',
    1,
    allowedFrames(role).clause,
    `${kind} is not allowed on a stream of kind ${role}`,
  );
}

/** A decoded stream. */
export interface DecodedFrame {
  readonly frame: Frame;
  /** A view of the DATA payload. Empty for other kinds. */
  readonly payload: Uint8Array;
  /** The CURSOR records. Empty for other kinds. */
  readonly records: readonly CursorRecord[];
}

/**
 * Decodes a complete stream.
 *
 * @throws {@link WeidaDecodeError} if the data is invalid or truncated
 * @throws TypeError if `stream` is not a `Uint8Array`
 */
export function decodeFrame(stream: Uint8Array, options?: FrameReaderOptions): DecodedFrame {
  const reader = new FrameReader(options);
  const events = reader.push(stream);
  // This throws unless the first event is the frame.
  reader.end();
  const { frame } = events[0] as Extract<FrameEvent, { type: 'frame' }>;
  const payload = events.find((event) => event.type === 'payload')?.bytes ?? stream.subarray(0, 0);
  const records = events.filter((event) => event.type === 'record').map(({ record }) => record);
  return { frame, payload, records };
}

/**
 * The async iterator form of {@link FrameReader}. Breaking out of the loop closes the source.
 *
 * @throws {@link WeidaDecodeError} if the data is invalid or truncated
 */
export async function* readFrame(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options?: FrameReaderOptions,
): AsyncGenerator<FrameEvent, void, undefined> {
  const reader = new FrameReader(options);
  for await (const chunk of source) {
    yield* reader.push(chunk);
    if (reader.finished) return;
  }
  reader.end();
}
