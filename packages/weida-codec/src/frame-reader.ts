// Each stream carries one frame: a preamble (`MAGIC`, the frame kind and the header length as a
// varint) followed by the header. DATA continues with its payload, and CURSOR with records of two
// varints each.
import { checkBytes } from './bytes.js';
import { decodeHeader, readHeader } from './decode-header.js';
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
import { DEFAULT_MAX_HEADER_BYTES } from './limits.js';
import { type CursorRecord, RecordReader } from './reports.js';
import { VarintReader } from './varint.js';

/** Offsets in the preamble. */
const KIND_AT = 1;
const LENGTH_AT = 2;

/** A decoded part of a stream. `at` is its byte offset. */
export type FrameEvent =
  /** The header. `length` is its size in bytes. */
  | { readonly type: 'frame'; readonly frame: Frame; readonly at: number; readonly length: number }
  /** Part of a DATA payload, as a view into the pushed chunk. */
  | { readonly type: 'payload'; readonly bytes: Uint8Array; readonly at: number }
  /** A CURSOR record. */
  | { readonly type: 'record'; readonly record: CursorRecord; readonly at: number };

/** Options for a {@link FrameReader}. */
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

interface Preamble {
  readonly kind: FrameKind;
  /** The header's position in the stream, and its size in bytes. */
  readonly at: number;
  readonly length: number;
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
  readonly #headerLength = new VarintReader();
  #kind: FrameKind | undefined;
  /** Number of bytes before the current chunk. */
  #position = 0;
  /** Set once the preamble is complete. */
  #preamble: Preamble | undefined;
  /** Collects a header that arrives in several chunks. */
  #partialHeader: Uint8Array | undefined;
  #hasFrame = false;
  #records: RecordReader | undefined;
  #failure: Error | undefined;

  /**
   * @throws TypeError if `stream` is unknown
   * @throws RangeError if `maxHeaderBytes` is invalid
   */
  constructor(options: FrameReaderOptions = {}) {
    if (typeof options === 'string') {
      throw new TypeError("pass the options as an object, such as { stream: 'uni' }");
    }
    const { stream, maxHeaderBytes = DEFAULT_MAX_HEADER_BYTES } = options;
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
      this.#failure = error as Error;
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
    // A server may end a reply without writing anything, which only fails that request.
    if (this.#role === 'reply' && at === 0) {
      return new WeidaDecodeError('truncated-header', {
        offset: at,
        clause: 'NOTE-14',
        detail: 'the reply is empty',
      });
    }
    if (this.#preamble === undefined) {
      return new WeidaDecodeError('truncated-preamble', {
        offset: at,
        clause: 'NOTE-14',
        detail: 'the stream ends inside its preamble',
      });
    }
    if (!this.#hasFrame) {
      return new WeidaDecodeError('truncated-header', {
        offset: at,
        clause: 'NOTE-14',
        detail: 'the stream ends inside its header',
      });
    }
    if (this.#records?.partial === true) {
      return new WeidaDecodeError('truncated-record', {
        offset: at,
        clause: 'W-341',
        detail: 'the stream ends inside a record',
      });
    }
    return undefined;
  }

  #read(chunk: Uint8Array): readonly FrameEvent[] {
    const events: FrameEvent[] = [];
    // Each stage consumes bytes from `i` and leaves the rest to the next one.
    let i = 0;
    for (; i < chunk.length && this.#preamble === undefined; i++) {
      this.#preamble = this.#readPreamble(chunk[i] ?? 0, this.#position + i);
    }
    if (i < chunk.length && this.#preamble !== undefined && !this.#hasFrame) {
      const frame = this.#readHeader(this.#preamble, chunk, i);
      if (frame !== undefined) events.push(this.#acceptFrame(frame, this.#preamble));
      i = Math.min(this.#headerEnd(this.#preamble), chunk.length);
    }
    if (i < chunk.length && this.#kind === 'DATA') {
      events.push({
        type: 'payload',
        bytes: i === 0 ? chunk : chunk.subarray(i),
        at: this.#position + i,
      });
    }
    for (; i < chunk.length && this.#kind === 'CURSOR'; i++) {
      const event = this.#readRecord(chunk[i] ?? 0, this.#position + i);
      if (event !== undefined) events.push(event);
    }
    this.#position += chunk.length;
    return events;
  }

  /** Consumes one byte of a record, and returns the record after its last one. */
  #readRecord(byte: number, at: number): FrameEvent | undefined {
    this.#records ??= new RecordReader();
    const read = this.#records.push(byte, at);
    return read && { type: 'record', ...read };
  }

  /** Consumes one byte of the preamble, and returns the preamble after its last one. */
  #readPreamble(byte: number, at: number): Preamble | undefined {
    if (at === 0 && byte !== MAGIC) {
      throw new WeidaDecodeError('bad-magic', {
        offset: 0,
        clause: 'W-119',
        detail: 'the first byte is not 0x57',
      });
    }
    if (at === KIND_AT) this.#kind = readKind(byte, this.#role);
    const length = at >= LENGTH_AT ? this.#headerLength.push(byte) : undefined;
    if (length === undefined || this.#kind === undefined) return undefined;
    // Check the length first, so that a peer cannot make us allocate memory (weida §3.1).
    if (length > this.#maxHeaderBytes) {
      throw new WeidaDecodeError('header-too-long', {
        offset: LENGTH_AT,
        clause: 'W-115',
        detail: `the header has ${length} bytes, but at most ${this.#maxHeaderBytes} are allowed`,
      });
    }
    // A header must be a map, so it cannot be empty. Check here, because `#readHeader` runs only if
    // another byte arrives.
    if (length === 0) {
      throw new WeidaDecodeError('malformed', {
        offset: at + 1,
        clause: 'W-121',
        detail: 'the header is empty',
      });
    }
    return { kind: this.#kind, at: at + 1, length: Number(length) };
  }

  /** The index after the header's last byte, counted from the start of the current chunk. */
  #headerEnd({ at, length }: Preamble): number {
    return at + length - this.#position;
  }

  /** Consumes the header's bytes from `start` on, and returns the frame once it's complete. */
  #readHeader(preamble: Preamble, chunk: Uint8Array, start: number): Frame | undefined {
    const { kind, at, length } = preamble;
    const end = this.#headerEnd(preamble);
    const isComplete = end <= chunk.length;
    // A header that arrives in one chunk is decoded in place, without a copy.
    if (isComplete && this.#partialHeader === undefined) {
      return readHeader(kind, { bytes: chunk, start, end, offset: at });
    }
    const collectedBytes = this.#position + start - at;
    this.#partialHeader ??= new Uint8Array(length);
    this.#partialHeader.set(chunk.subarray(start, end), collectedBytes);
    return isComplete ? decodeHeader(kind, this.#partialHeader, at) : undefined;
  }

  /** Checks the frame against the stream's role, and moves on to whatever follows the header. */
  #acceptFrame(frame: Frame, { at, length }: Preamble): FrameEvent {
    const needsEndpoint = this.#role !== undefined && this.#role !== 'reply';
    if (needsEndpoint && frame.kind === 'DATA' && frame.endpoint === undefined) {
      const clause = this.#role === 'initiating' ? 'W-208' : 'W-207';
      throw new WeidaDecodeError('missing-endpoint', {
        offset: at,
        clause,
        detail: 'DATA has no endpoint',
      });
    }
    this.#partialHeader = undefined;
    this.#hasFrame = true;
    return { type: 'frame', frame, at, length };
  }
}

/** Returns the kind that a byte stands for. Throws unless it can start a stream of this role. */
function readKind(byte: number, role: StreamRole | undefined): FrameKind {
  const kind = FRAME_KINDS[byte];
  if (kind === undefined) {
    throw new WeidaDecodeError('unknown-kind', {
      offset: KIND_AT,
      clause: 'W-120',
      detail: `unknown frame kind ${byte}`,
    });
  }
  if (role === undefined || allowedFrames(role).kinds.includes(kind)) return kind;
  throw new WeidaDecodeError('frame-not-allowed', {
    offset: KIND_AT,
    clause: allowedFrames(role).clause,
    detail: `${kind} is not allowed on a stream of kind ${role}`,
  });
}
