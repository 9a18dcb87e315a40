import { isUtf8 } from 'node:buffer';
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import zlib from 'node:zlib';

import { TRUNCATION_MARKER } from '@aepkit/taxonomy/internal';

const CHUNK_BYTES = 262_144;
const NEWLINE = 0x0a;

export interface TranscriptLines {
  readonly lines: readonly string[];
  /** The byte offset just past these lines. */
  readonly end: number;
  /** For an empty batch in the middle of a long line, how far the file has been read. */
  readonly reached?: number;
  /** The text after `end`, if the file doesn't end with a newline. */
  readonly unfinished?: string;
}

/**
 * Streams a transcript in batches of lines. An unterminated last line is yielded as `unfinished`,
 * since the agent may still be writing it. Memory use is bounded, because very long strings
 * (usually images) are truncated.
 *
 * `.zst` files are decompressed, which needs Node.js 22.15, and are always read from the start.
 *
 * @param from the byte offset of the first line to read. Pass 0 for a `.zst` file
 * @throws Error if reading or decompressing fails
 */
export async function* readTranscript(path: string, from = 0): AsyncGenerator<TranscriptLines> {
  // A symlink could escape the searched folder, and a pipe would block. On Windows, the last two
  // flags are undefined and have no effect.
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
          lines.push(decodeLine(chunk.subarray(start, end)));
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

/** A line that isn't UTF-8 becomes one that isn't JSON, which readers report as damaged. */
function decodeLine(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : '\ufffd';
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
  // Errors surface when the result is iterated.
  return pipeline(file.createReadStream(), zlib.createZstdDecompress(), () => undefined);
}

/** Lines up to this size are read verbatim. In longer ones, long strings lose their middle. */
const MAX_VERBATIM_BYTES = 2_097_152;
/** Adapters keep less than this by default anyway (`maxContentBytes`). */
const MAX_START_BYTES = 300_000;
/** A long string keeps between one and two such blocks of its end. */
const END_BLOCK_BYTES = 100_000;
const GAP = Buffer.from(String.raw`\n${TRUNCATION_MARKER}\n`);
/** A line that's still larger than this after truncation becomes an empty string. */
const MAX_LINE_BYTES = 8_388_608;

/** Truncates a line from another source the same way as {@link readTranscript}. */
export function shortenLine(text: string): string {
  if (text.length <= MAX_VERBATIM_BYTES) return text;
  const bytes = Buffer.from(text);
  const line = new PartialLine();
  for (let offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
    line.add(bytes.subarray(offset, offset + CHUNK_BYTES));
  }
  return line.take();
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;
/** Bytes after the backslash of the longest escape sequence, such as `\u00e4`. */
const ESCAPE_BYTES = 5;

/** The JSON scanner's state between chunks. */
interface ScanState {
  /** The offset at which the current string's next block starts, or Infinity outside strings. */
  readonly limit: number;
  /** How many bytes of the current escape sequence may remain. */
  readonly escapeBytesLeft: number;
  /** Where the string's blocks start. The first offset is the end of the string's start. */
  readonly blocks: number[];
}

const startScan = (): ScanState => ({ limit: Infinity, escapeBytesLeft: 0, blocks: [] });

/**
 * Accumulates a JSON line that spans chunks. The buffer is reused, since a large file would
 * otherwise create garbage faster than it's collected.
 */
export class PartialLine {
  /** The line's size so far, after truncation. */
  bytes = 0;
  #buffer: Buffer | undefined;
  /** Undefined while the line is short. */
  #scan: ScanState | undefined;

  add(part: Buffer): void {
    if (part.length === 0 || this.bytes > MAX_LINE_BYTES) return;
    const buffer = this.#reserve(Math.min(this.bytes + part.length, MAX_LINE_BYTES));
    if (this.#scan === undefined) this.bytes += part.copy(buffer, this.bytes);
    else this.#copyTruncated(part, buffer, this.bytes);
    // The line just crossed the threshold, so truncate it in place, which also sets `#scan`.
    if (this.#scan === undefined && this.bytes > MAX_VERBATIM_BYTES) {
      this.#copyTruncated(buffer.subarray(0, this.bytes), buffer, 0);
    }
  }

  /** Returns the line, or an empty string if it is too long, and starts the next one. */
  take(): string {
    const bytes = this.bytes > MAX_LINE_BYTES ? undefined : this.#buffer?.subarray(0, this.bytes);
    const text = bytes && decodeLine(bytes);
    this.#scan = undefined;
    this.bytes = 0;
    return text ?? '';
  }

  /**
   * Grows the buffer on demand. V8 counts all of a buffer, written or not, so allocating the
   * maximum for each file would trigger a full garbage collection every few files.
   */
  #reserve(bytes: number): Buffer {
    const oldBuffer = this.#buffer;
    if (oldBuffer !== undefined && oldBuffer.length >= bytes) return oldBuffer;
    this.#buffer = Buffer.allocUnsafe(Math.min(2 * bytes, MAX_LINE_BYTES));
    oldBuffer?.copy(this.#buffer, 0, 0, this.bytes);
    return this.#buffer;
  }

  /**
   * Copies JSON while cutting long strings, but never inside an escape sequence or a character.
   * Bytes that overflow `target` are dropped, but still counted in `bytes`.
   */
  #copyTruncated(source: Buffer, target: Buffer, start: number): void {
    let { limit, escapeBytesLeft, blocks } = this.#scan ?? startScan();
    let end = start;
    for (let offset = 0, { length } = source; offset < length; offset += 1) {
      const byte = source[offset] ?? 0;
      if (escapeBytesLeft > 0) {
        // Only `\u` has more than one byte after the backslash.
        escapeBytesLeft =
          escapeBytesLeft === ESCAPE_BYTES && byte !== LETTER_U ? 0 : escapeBytesLeft - 1;
      } else if (byte === QUOTE) {
        limit = limit === Infinity ? end + MAX_START_BYTES : Infinity;
        blocks = [];
      } else {
        if (byte === BACKSLASH) escapeBytesLeft = ESCAPE_BYTES;
        if (end > limit && end < target.length && !isContinuation(byte)) {
          end = startBlock(target, blocks, end);
          limit = end + END_BLOCK_BYTES;
        }
      }
      target[end++] = byte;
    }
    this.bytes = end;
    this.#scan = { limit, escapeBytesLeft, blocks };
  }
}

const isContinuation = (byte: number): boolean => byte >> 6 === 0b10;

/** Drops the older of two full blocks, and returns the offset of the next one. */
function startBlock(target: Buffer, blocks: number[], end: number): number {
  const [first, second] = blocks;
  if (first === undefined || second === undefined) {
    blocks.push(end);
    return end;
  }
  const start = first + GAP.copy(target, first);
  blocks[1] = start + target.copy(target, start, second, end);
  return blocks[1];
}
