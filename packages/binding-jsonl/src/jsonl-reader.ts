import { EnvelopeError, parseEvent } from '@aepkit/envelope';
import {
  DEFAULT_MAX_BYTES,
  describeLineError,
  isSupportedVersion,
} from '@aepkit/envelope/internal';
import {
  checkInteger,
  checkLimit,
  checkOptionNames,
  isInstance,
  LineBuffer,
  type OptionNames,
  own,
  tryParseJson,
} from '@aepkit/utils';

import type { JsonlItem, JsonlLineRange } from './items.js';
import { splitLines } from './split-lines.js';

/** Options of a {@link JsonlReader}. */
export interface JsonlReaderOptions {
  /**
   * Maximum size of a line in bytes, without its line feed. `Infinity` disables the limit.
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxLineBytes?: number | undefined;
  /**
   * Byte offset of the first chunk within its file, which must be the start of a line. It only
   * affects the reported offsets: the reader doesn't skip any input.
   * @defaultValue 0
   */
  readonly offset?: number | undefined;
  /**
   * Number of the line that starts at `offset`.
   * @defaultValue 1
   */
  readonly line?: number | undefined;
}

const OPTIONS: OptionNames<JsonlReaderOptions> = { offset: true, line: true, maxLineBytes: true };

/** How many unsupported versions are reported. Lines from any further versions are only counted. */
const MAX_VERSIONS = 16;
const MAX_VERSION_LENGTH = 64;
const BLANK = /^[ \t\r]*$/;
const CR = 0x0d;
const BYTE_ORDER_MARK = 0xfeff;

type Emit = (item: JsonlItem) => void;
type CompleteLine = Exclude<JsonlItem, { type: 'note' | 'tail' }>;

/**
 * Reads JSONL (AEP-0003 §3.1) from chunks of any size and returns an item for each complete line.
 *
 * Only LF ends a line. U+2028, U+2029, U+0085 and a single CR are content. CR LF, blank lines and a
 * byte-order mark at the start are accepted and reported. Invalid lines are reported and skipped.
 * An unsupported version is reported once, and all its lines are skipped. The reader buffers at
 * most `maxLineBytes` of an incomplete line. A longer line is reported when it ends.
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
  constructor(options: JsonlReaderOptions = {}) {
    checkOptionNames('a JSONL reader', options, OPTIONS);
    const { maxLineBytes = DEFAULT_MAX_BYTES, offset = 0, line = 1 } = options;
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

  /** Number of lines with an unsupported version, including those without an item. */
  get skipped(): number {
    return this.#skipped;
  }

  /**
   * Reads the next bytes and returns an item for each line that they complete. `chunk` can be
   * reused afterwards.
   *
   * @throws TypeError if `chunk` isn't a `Uint8Array`
   */
  push(chunk: Uint8Array): JsonlItem[] {
    checkChunk(chunk);
    const items: JsonlItem[] = [];
    const emit: Emit = (item) => items.push(item);
    const state = { pending: this.#pending, maxLineBytes: this.#maxLineBytes };
    splitLines(chunk, state, (size, text) => {
      const range = { line: this.#line, start: this.#offset, end: this.#offset + size + 1 };
      if (text === undefined) emit(this.#undecodableLine(size, range));
      else this.#readLine(text, range, emit);
      this.#line += 1;
      this.#offset = range.end;
    });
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

  #readLine(text: string, range: JsonlLineRange, emit: Emit): void {
    const hasMark = range.start === 0 && text.charCodeAt(0) === BYTE_ORDER_MARK;
    const hasCr = text.charCodeAt(text.length - 1) === CR;
    if (hasMark) emit({ type: 'note', code: 'byte-order-mark', ...range });
    if (hasCr && !this.#hasReportedCrlf) emit({ type: 'note', code: 'crlf', ...range });
    this.#hasReportedCrlf ||= hasCr;

    const withoutMark = hasMark ? text.slice(1) : text;
    const item = this.#parseLine(hasCr ? withoutMark.slice(0, -1) : withoutMark, range);
    if (item.type === 'skipped-version') {
      this.#skipped += 1;
      // Each unsupported version is reported once (AEP-0003 §3.1).
      if (this.#versions.has(item.version) || this.#versions.size >= MAX_VERSIONS) return;
      this.#versions.add(item.version);
    }
    emit(item);
  }

  #parseLine(text: string, range: JsonlLineRange): CompleteLine {
    if (BLANK.test(text)) return { type: 'blank', ...range };
    try {
      // The line is already within `maxLineBytes`. `parseEvent` is faster without options, so only
      // lift its size limit for a line that needs it.
      const { line, start, end } = range;
      const options = end - start > DEFAULT_MAX_BYTES ? { maxBytes: Infinity } : undefined;
      const { event, json, received } = parseEvent(text, options);
      const item = { type: 'event', event, json, line, start, end } as const;
      return received === undefined ? item : { ...item, received };
    } catch (error) {
      if (!(error instanceof EnvelopeError)) throw error;
      const { code, path } = error;
      const version = unsupportedVersionOf(text, code);
      return version === undefined
        ? { type: 'invalid', code, path, detail: describeLineError(error), ...range }
        : { type: 'skipped-version', version, ...range };
    }
  }

  #undecodableLine(size: number, range: JsonlLineRange): CompleteLine {
    const isTooLong = size > this.#maxLineBytes;
    const code = isTooLong ? 'line-too-long' : 'invalid-utf8';
    const detail = isTooLong
      ? `$: the line is larger than ${this.#maxLineBytes} bytes`
      : '$: the bytes are not UTF-8 (AEP-0001 §5). Save the file as UTF-8';
    return { type: 'invalid', code, path: '$', detail, ...range };
  }
}

/** Offsets are in bytes, and a decoded string has lost its original byte length. */
export function checkChunk(chunk: unknown): void {
  if (!isInstance(chunk, Uint8Array)) {
    throw new TypeError('a chunk must be a Uint8Array. Open the stream without an encoding');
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
