import {
  EnvelopeError,
  type EnvelopeErrorCode,
  parseEvent,
  type WireEvent,
} from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES, isSupportedVersion } from '@aepkit/envelope/helpers';
import { checkInteger, checkLimit, LineBuffer, own, tryParseJson } from '@aepkit/utils';

import { splitLines } from './split-lines.js';

/**
 * Why a line is not an Event: an error code of `@aepkit/envelope`, or `line-too-long` if it exceeds
 * `maxLineBytes`.
 */
export type JsonlBadCode = EnvelopeErrorCode | 'line-too-long';

/** Line number and byte range of an item. */
export interface JsonlLineRange {
  /** One-based line number. */
  readonly line: number;
  /** Byte offset of the first byte. */
  readonly start: number;
  /** Byte offset after the line feed. Reading can resume here (AEP-0003 §7). */
  readonly end: number;
}

/**
 * A parsed line, or a notice about the input. An `event` item has the parsed Event in `event` and
 * its original text in `json`.
 */
export type JsonlItem = JsonlLineRange &
  (
    | ({ readonly type: 'event' } & WireEvent)
    /**
     * An invalid line, which the reader skips. `path` is the JSON path of the problem. `message`
     * contains member names, but never values.
     */
    | {
        readonly type: 'bad';
        readonly code: JsonlBadCode;
        readonly path: string;
        readonly message: string;
      }
    /**
     * The first line of an unsupported version. Later ones are only counted. `version` is
     * untrusted, and is truncated to 64 characters.
     */
    | { readonly type: 'skipped-version'; readonly version: string }
    /** A line that contains only whitespace. */
    | { readonly type: 'blank' }
    /**
     * The file starts with a byte-order mark, or its lines end in CR LF. The reader accepts both,
     * and reports each once.
     */
    | { readonly type: 'note'; readonly code: 'byte-order-mark' | 'crlf' }
    /** Bytes after the last line feed: an incomplete line. */
    | { readonly type: 'tail' }
  );

export interface JsonlReaderOptions {
  /**
   * Maximum size of a line in bytes, without its line feed. `Infinity` disables the limit.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxLineBytes?: number;
  /**
   * Byte offset of the first chunk within its file, which must be the start of a line. It only
   * affects the reported offsets: the reader doesn't skip any input.
   *
   * @defaultValue 0
   */
  readonly offset?: number;
  /**
   * Number of the line that starts at `offset`.
   *
   * @defaultValue 1
   */
  readonly line?: number;
}

/** How many unsupported versions are reported. Lines from any further versions are only counted. */
const MAX_VERSIONS = 16;
const MAX_VERSION_LENGTH = 64;
const BLANK = /^[ \t\r]*$/;
const CR = 0x0d;
const BYTE_ORDER_MARK = 0xfeff;

type CompleteLine = Exclude<JsonlItem, { type: 'note' | 'tail' }>;

/**
 * Reads JSONL (AEP-0003 §3.1) from chunks of any size and returns an item for each complete line.
 *
 * Only LF ends a line. U+2028, U+2029, U+0085 and a single CR are content. CR LF, blank lines and a
 * byte-order mark at the start are accepted and reported. Invalid lines are reported and skipped.
 * An unsupported version is reported once, and all its lines are skipped. The reader buffers at
 * most `maxLineBytes` of an incomplete line. A longer line is reported when it ends.
 *
 * Items are in file order.
 *
 * @example
 * ```ts
 * const reader = new JsonlReader();
 * for (const item of reader.push(bytes)) if (item.type === 'event') show(item.json);
 * ```
 */
export class JsonlReader {
  readonly #maxLineBytes: number;
  readonly #pending: LineBuffer;
  readonly #versions = new Set<string>();
  #offset: number;
  #line: number;
  #hasReportedCrlf = false;
  #skipped = 0;

  /** @throws RangeError if an option is invalid */
  constructor({ maxLineBytes = DEFAULT_MAX_BYTES, offset = 0, line = 1 }: JsonlReaderOptions = {}) {
    this.#maxLineBytes = checkLimit('maxLineBytes', maxLineBytes);
    this.#pending = new LineBuffer(maxLineBytes);
    this.#offset = checkInteger('offset', offset);
    this.#line = checkInteger('line', line, 1);
  }

  /** Byte offset after the last complete line. Reading can resume here (AEP-0003 §7). */
  get offset(): number {
    return this.#offset;
  }

  /** Number of the line that starts at `offset`. */
  get line(): number {
    return this.#line;
  }

  /**
   * Number of lines with an unsupported version. Only the first of each version becomes an item.
   */
  get skipped(): number {
    return this.#skipped;
  }

  /**
   * Reads the next bytes and returns an item for each line that they complete. `chunk` can be
   * reused afterwards.
   */
  push(chunk: Uint8Array): JsonlItem[] {
    // Offsets are in bytes, and a decoded string has lost its original byte length.
    if (!(chunk instanceof Uint8Array)) throw new TypeError('a chunk must be a Uint8Array');
    const items: JsonlItem[] = [];
    splitLines(
      chunk,
      { pending: this.#pending, maxLineBytes: this.#maxLineBytes },
      (size, text) => {
        const range = { line: this.#line, start: this.#offset, end: this.#offset + size + 1 };
        const item =
          text === undefined
            ? this.#undecodableLine(size, range)
            : this.#parseLine(this.#trim(text, range, items), range);
        if (item.type === 'skipped-version') this.#skipped += 1;
        if (item.type !== 'skipped-version' || this.#isNewVersion(item.version)) items.push(item);
        this.#line += 1;
        this.#offset = range.end;
      },
    );
    return items;
  }

  /** Returns the incomplete last line, if there is one. Later bytes can still complete it. */
  tail(): JsonlItem | undefined {
    if (this.#pending.size === 0) return undefined;
    return {
      type: 'tail',
      line: this.#line,
      start: this.#offset,
      end: this.#offset + this.#pending.size,
    };
  }

  /** Strips a byte-order mark and a trailing CR, adding a note the first time each is seen. */
  #trim(text: string, range: JsonlLineRange, items: JsonlItem[]): string {
    const hasMark = range.start === 0 && text.charCodeAt(0) === BYTE_ORDER_MARK;
    const hasCr = text.charCodeAt(text.length - 1) === CR;
    if (hasMark) items.push({ type: 'note', code: 'byte-order-mark', ...range });
    if (hasCr && !this.#hasReportedCrlf) items.push({ type: 'note', code: 'crlf', ...range });
    this.#hasReportedCrlf ||= hasCr;
    const withoutMark = hasMark ? text.slice(1) : text;
    return hasCr ? withoutMark.slice(0, -1) : withoutMark;
  }

  #parseLine(text: string, range: JsonlLineRange): CompleteLine {
    if (BLANK.test(text)) return { type: 'blank', ...range };
    try {
      // The line is already within `maxLineBytes`. `parseEvent` is faster without options, so only
      // lift its size limit when ours is higher.
      const options = this.#maxLineBytes > DEFAULT_MAX_BYTES ? { maxBytes: Infinity } : undefined;
      const { event, json, received } = parseEvent(text, options);
      const { line, start, end } = range;
      const item = { type: 'event', event, json, line, start, end } as const;
      return received === undefined ? item : { ...item, received };
    } catch (error) {
      if (!(error instanceof EnvelopeError)) throw error;
      const { code, path, message } = error;
      const version = unsupportedVersionOf(text, code);
      return version === undefined
        ? { type: 'bad', code, path, message, ...range }
        : { type: 'skipped-version', version, ...range };
    }
  }

  /** Each unsupported version is reported once (AEP-0003 §3.1). */
  #isNewVersion(version: string): boolean {
    const isNew = !this.#versions.has(version) && this.#versions.size < MAX_VERSIONS;
    if (isNew) this.#versions.add(version);
    return isNew;
  }

  #undecodableLine(size: number, range: JsonlLineRange): CompleteLine {
    if (size > this.#maxLineBytes) {
      return {
        type: 'bad',
        code: 'line-too-long',
        path: '$',
        message: `$: the line is larger than ${this.#maxLineBytes} bytes`,
        ...range,
      };
    }
    return {
      type: 'bad',
      code: 'invalid-utf8',
      path: '$',
      message: '$: the bytes are not UTF-8 (AEP-0001 §5)',
      ...range,
    };
  }
}

/**
 * Returns the version if the line belongs to an unsupported one, which is anything but `0.1`
 * (AEP-0003 §3.1). Another version may allow deeper nesting or lone surrogates, so these errors
 * count too. A duplicate member is always invalid, because the line could name two versions.
 */
function unsupportedVersionOf(text: string, code: EnvelopeError['code']): string | undefined {
  if (code !== 'unsupported-version' && code !== 'too-deep' && code !== 'lone-surrogate') {
    return undefined;
  }
  const value = tryParseJson(text, { maxDepth: Infinity });
  const aep = own(value, 'aep');
  if (typeof aep !== 'string' || isSupportedVersion(aep)) return undefined;
  return aep.length <= MAX_VERSION_LENGTH ? aep : `${aep.slice(0, MAX_VERSION_LENGTH)}…`;
}

/** A source of bytes: a Node stream, a web stream, or any iterable. */
export type ByteSource =
  AsyncIterable<Uint8Array> | Iterable<Uint8Array> | ReadableStream<Uint8Array>;

/**
 * Maximum number of bytes per step, so that a large chunk does not produce a large list of items.
 */
const STEP_BYTES = 65_536;

/**
 * Reads JSONL from a stream or another source; see {@link JsonlReader}. If the last line has no
 * line feed, the last item is a `tail`.
 *
 * Errors from the source are passed on.
 *
 * @throws RangeError if an option is invalid
 *
 * @example
 * ```ts
 * for await (const item of readJsonl(createReadStream(path))) {
 *   if (item.type === 'event') show(item.json);
 * }
 * ```
 */
export async function* readJsonl(
  source: ByteSource,
  options: JsonlReaderOptions = {},
): AsyncGenerator<JsonlItem, void, void> {
  const reader = new JsonlReader(options);
  const chunks = 'getReader' in source ? readChunks(source) : source;
  for await (const chunk of chunks) {
    for (let offset = 0; offset < chunk.length; offset += STEP_BYTES) {
      for (const item of reader.push(chunk.subarray(offset, offset + STEP_BYTES))) yield item;
    }
  }
  const tail = reader.tail();
  if (tail !== undefined) yield tail;
}

/** Some browsers cannot iterate over a web stream. */
async function* readChunks(
  stream: ReadableStream<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const reader: ReadableStreamDefaultReader<Uint8Array> = stream.getReader();
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) yield read.value;
  } finally {
    await reader.cancel().finally(() => reader.releaseLock());
  }
}
