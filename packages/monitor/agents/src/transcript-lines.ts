import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import zlib from 'node:zlib';

const CHUNK_BYTES = 262_144;
const NEWLINE = 0x0a;

/** Some lines of a transcript. */
export interface TranscriptLines {
  readonly lines: readonly string[];
  /** Offset of the first byte after them. */
  readonly end: number;
  /** Without lines: how far the file was read, in the middle of a long line. */
  readonly reached?: number;
  /** Only at the end of a file without a last line break: the text after `end`. */
  readonly unfinished?: string;
}

/**
 * Reads the lines of a transcript, a few at a time. A last line without a line break comes as
 * `unfinished`: the agent may still write it. Lines of any length are read in little memory,
 * because long strings in them are cut. Such strings are usually images.
 *
 * A file that ends in `.zst` is unpacked, from Node.js 22.15 on, and always read from its
 * beginning. Rejects with the error of the file system or of zlib.
 *
 * @param from offset of the first line to read. Pass 0 for a `.zst` file
 */
export async function* readTranscript(path: string, from = 0): AsyncGenerator<TranscriptLines> {
  // A link could lead out of the folder that was searched, and a pipe would wait for a writer.
  // Windows lacks the last two flags: `undefined` counts as 0.
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const line = new PartialLine();
    let offset = from;
    let linesEnd = from;
    for await (const chunk of path.endsWith('.zst') ? decompress(file) : readChunks(file, from)) {
      const lines: string[] = [];
      let start = 0;
      for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
        if (line.bytes > 0) {
          line.add(chunk.subarray(start, end));
          lines.push(line.take());
        } else if (end > start) {
          lines.push(chunk.toString('utf8', start, end));
        }
        start = end + 1;
      }
      if (start > 0) linesEnd = offset + start;
      line.add(chunk.subarray(start));
      offset += chunk.length;
      yield lines.length > 0 ? { lines, end: linesEnd } : { lines, end: linesEnd, reached: offset };
    }
    if (line.bytes > 0) yield { lines: [], end: linesEnd, unfinished: line.take() };
  } finally {
    await file.close();
  }
}

/** All chunks share one buffer: each is valid until the next one is read. */
async function* readChunks(file: FileHandle, from: number): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let offset = from; ;) {
    const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, offset);
    if (bytesRead === 0) return;
    yield buffer.subarray(0, bytesRead);
    offset += bytesRead;
  }
}

function decompress(file: FileHandle): AsyncIterable<Buffer> {
  // Errors reach the loop that reads the result.
  return pipeline(file.createReadStream(), zlib.createZstdDecompress(), () => undefined);
}

/** Lines up to this size are read as they are, in bytes. In longer ones, long strings are cut. */
const MAX_WHOLE_BYTES = 1_048_576;
/**
 * Strings are cut after this many bytes. By default, an adapter keeps less of a string anyway: see
 * `maxContentBytes`.
 */
const MAX_STRING_BYTES = 300_000;
/**
 * Maximum size of a line after its strings were cut, in bytes. A longer line comes as an empty
 * string.
 */
const MAX_LINE_BYTES = 8_388_608;

/** Returns a line from elsewhere as {@link readTranscript} would give it. */
export function shortenLine(text: string): string {
  if (text.length <= MAX_WHOLE_BYTES) return text;
  const bytes = Buffer.from(text);
  const line = new PartialLine();
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
    line.add(bytes.subarray(at, at + CHUNK_BYTES));
  }
  return line.take();
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;
/** Bytes after the backslash of the longest escape sequence, such as `\u00e4`. */
const ESCAPE_BYTES = 5;

/** Place in the JSON of a long line. */
interface ScanState {
  /** Size of the line at which the open string is cut. Outside of strings it is infinite. */
  readonly limit: number;
  /** Maximum number of bytes that are left of an escape sequence. */
  readonly escapeRest: number;
  readonly isCut: boolean;
}

const SCAN_START: ScanState = { limit: Infinity, escapeRest: 0, isCut: false };

/**
 * Collects a line of JSON that spans chunks. All lines use the same memory: otherwise a large file
 * leaves garbage faster than it is freed.
 */
export class PartialLine {
  /** Size of the line so far, without what was cut. */
  bytes = 0;
  #buffer: Buffer | undefined;
  /** Undefined while the line is short. */
  #scan: ScanState | undefined;

  add(part: Buffer): void {
    if (part.length === 0 || this.bytes > MAX_LINE_BYTES) return;
    const buffer = this.#reserve(Math.min(this.bytes + part.length, MAX_LINE_BYTES));
    if (this.#scan === undefined) this.bytes += part.copy(buffer, this.bytes);
    else this.#shorten(part, buffer, this.bytes);
    // The line has just become long: shorten what is there, in place. That sets `#scan`.
    if (this.#scan === undefined && this.bytes > MAX_WHOLE_BYTES) {
      this.#shorten(buffer.subarray(0, this.bytes), buffer, 0);
    }
  }

  /** Returns the line, or an empty string if it is too long, and starts the next one. */
  take(): string {
    const text = this.bytes > MAX_LINE_BYTES ? '' : this.#buffer?.toString('utf8', 0, this.bytes);
    this.#scan = undefined;
    this.bytes = 0;
    return text ?? '';
  }

  /**
   * Grows the buffer on demand. V8 counts all of a buffer, written or not, so allocating the
   * maximum for each file would trigger a full garbage collection every few files.
   */
  #reserve(bytes: number): Buffer {
    const before = this.#buffer;
    if (before !== undefined && before.length >= bytes) return before;
    this.#buffer = Buffer.allocUnsafe(Math.min(2 * bytes, MAX_LINE_BYTES));
    before?.copy(this.#buffer, 0, 0, this.bytes);
    return this.#buffer;
  }

  /**
   * Copies JSON without the ends of long strings. It never cuts inside an escape sequence. Bytes
   * that do not fit into `target` are lost, but still count in `bytes`.
   */
  #shorten(source: Buffer, target: Buffer, start: number): void {
    let { limit, escapeRest, isCut } = this.#scan ?? SCAN_START;
    // Usually this is the middle of an image.
    if (isCut && escapeRest === 0 && !source.includes(QUOTE) && !source.includes(BACKSLASH)) return;
    let end = start;
    for (let at = 0, { length } = source; at < length; at += 1) {
      const byte = source[at] ?? 0;
      if (escapeRest > 0) {
        // Only `\u` has more than one byte after the backslash.
        escapeRest = escapeRest === ESCAPE_BYTES && byte !== LETTER_U ? 0 : escapeRest - 1;
      } else {
        if (byte === QUOTE) limit = limit === Infinity ? end + MAX_STRING_BYTES : Infinity;
        if (byte === BACKSLASH) escapeRest = ESCAPE_BYTES;
        isCut = end > limit;
      }
      if (!isCut) target[end++] = byte;
    }
    this.bytes = end;
    this.#scan = { limit, escapeRest, isCut };
  }
}
