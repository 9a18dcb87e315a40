import type { ParseOptions } from '@aepkit/envelope';
import { checkInteger, checkLimit, LineBuffer, resolveLimits } from '@aepkit/envelope/internal';

import { type JsonlBad, type JsonlItem, type JsonlLineRange, type JsonlStats, type JsonlTail, lineParseOptions, readLine } from './jsonl-item.js';
import { isBlank, splitLines } from './line-reader.js';

/** Limits of a line, with defaults. */
const LINE_LIMITS = {
  /** Maximum size of a line in bytes, without its line feed. Default: 1 MiB. */
  maxLineBytes: 1_048_576,
  /** Maximum nesting of arrays and objects in an Event. Default: 64. */
  maxDepth: 64,
};

/** Options of a reader. `Infinity` turns a limit off. */
export interface JsonlReaderOptions extends Partial<Readonly<typeof LINE_LIMITS>> {
  /** Maximum number of unsupported versions that are reported. Lines of further versions are only counted. Default: 16. */
  readonly maxVersions?: number;
  /** Byte offset of the first byte to read. Must be the start of a line. Default: 0. */
  readonly offset?: number;
  /** Number of the line that starts at `offset`. Default: 1. */
  readonly line?: number;
}

/** {@link JsonlReaderOptions} with defaults. */
type ReaderSettings = Required<JsonlReaderOptions>;

/** Adds defaults. Throws RangeError. */
export function resolveReaderOptions(options: JsonlReaderOptions): ReaderSettings {
  const { maxVersions = 16, offset = 0, line = 1 } = options;
  return {
    ...resolveLimits(options, LINE_LIMITS),
    maxVersions: checkLimit('maxVersions', maxVersions, 0),
    offset: checkInteger('offset', offset),
    line: checkInteger('line', line, 1),
  };
}

const CR = 0x0d;
const BYTE_ORDER_MARK = 0xfeff;

/**
 * Reads JSONL (AEP-0003 §3.1) from chunks of any size and returns an item for each complete line.
 *
 * Only LF ends a line. U+2028, U+2029, U+0085 and a single CR are content. CR LF, blank lines and a byte-order mark at the start are
 * accepted and reported. Invalid lines are reported and skipped. An unsupported version is reported once, and all its lines are skipped.
 * The reader buffers at most `maxLineBytes` of an incomplete line. A longer line is reported when it ends.
 *
 * Items are in file order.
 *
 * @example
 * ```ts
 * const reader = new JsonlReader();
 * for (const item of reader.push(bytes)) if (item.type === 'event') show(item.event.json);
 * ```
 */
export class JsonlReader {
  readonly #settings: ReaderSettings;
  readonly #parse: ParseOptions;
  readonly #pending: LineBuffer;
  readonly #versions = new Set<string>();
  #offset: number;
  #line: number;
  #crlf = false;
  #counts = { events: 0, bad: 0, blank: 0, skipped: 0 };

  constructor(options: JsonlReaderOptions = {}) {
    this.#settings = resolveReaderOptions(options);
    this.#parse = lineParseOptions(this.#settings.maxLineBytes, this.#settings.maxDepth);
    this.#pending = new LineBuffer(this.#settings.maxLineBytes);
    this.#offset = this.#settings.offset;
    this.#line = this.#settings.line;
  }

  /** Byte offset after the last complete line. Reading can resume here (AEP-0003 §7). */
  get offset(): number {
    return this.#offset;
  }

  /** Number of the line that starts at `offset`. */
  get line(): number {
    return this.#line;
  }

  /** Reads the next bytes and returns an item for each line that they complete. `chunk` can be reused afterwards. */
  push(chunk: Uint8Array): JsonlItem[] {
    // Offsets count bytes, and decoding may have replaced some. So strings are not accepted.
    if (!(chunk instanceof Uint8Array)) throw new TypeError('a chunk must be a Uint8Array');
    const items: JsonlItem[] = [];
    splitLines(chunk, this.#pending, this.#settings.maxLineBytes, (size, text) => {
      const range = { line: this.#line, start: this.#offset, end: this.#offset + size + 1 };
      const item = text === undefined ? this.#unreadable(size, range) : this.#read(this.#trim(text, range, items), range);
      if (item !== undefined) items.push(item);
      this.#line += 1;
      this.#offset = range.end;
    });
    return items;
  }

  /** Returns the incomplete last line, if there is one. Later bytes can still complete it. */
  tail(): JsonlTail | undefined {
    if (this.#pending.size === 0) return undefined;
    return { type: 'tail', line: this.#line, start: this.#offset, end: this.#offset + this.#pending.size };
  }

  /** Returns how many lines of each kind were read. */
  stats(): JsonlStats {
    const { events, bad, blank, skipped } = this.#counts;
    return { lines: events + bad + blank + skipped, events, bad, blank, skipped };
  }

  /** Removes a byte-order mark and a CR. Adds a note for the first of each. */
  #trim(text: string, range: JsonlLineRange, items: JsonlItem[]): string {
    const hasMark = range.start === 0 && text.charCodeAt(0) === BYTE_ORDER_MARK;
    const hasCr = text.charCodeAt(text.length - 1) === CR;
    if (hasMark) items.push({ type: 'note', code: 'byte-order-mark', ...range });
    if (hasCr && !this.#crlf) items.push({ type: 'note', code: 'crlf', ...range });
    this.#crlf ||= hasCr;
    return hasMark || hasCr ? text.slice(hasMark ? 1 : 0, hasCr ? -1 : undefined) : text;
  }

  #read(text: string, { line, start, end }: JsonlLineRange): JsonlItem | undefined {
    const result = isBlank(text) ? ({ type: 'blank' } as const) : readLine(text, this.#parse);
    if (result.type === 'event') {
      this.#counts.events += 1;
      return { type: 'event', event: result.event, line, start, end };
    }
    this.#counts[result.type === 'version' ? 'skipped' : result.type] += 1;
    if (result.type !== 'version') return { ...result, line, start, end };
    // Report each unsupported version once (AEP-0003 §3.1).
    if (this.#versions.has(result.version) || this.#versions.size >= this.#settings.maxVersions) return undefined;
    this.#versions.add(result.version);
    return { type: 'skipped-version', version: result.version, line, start, end };
  }

  #unreadable(size: number, range: JsonlLineRange): JsonlBad {
    const { maxLineBytes } = this.#settings;
    this.#counts.bad += 1;
    if (size > maxLineBytes) return { type: 'bad', code: 'line-too-long', path: '$', message: `$: the line is larger than ${maxLineBytes} bytes`, ...range };
    return { type: 'bad', code: 'invalid-utf8', path: '$', message: '$: the bytes are not UTF-8 (AEP-0001 §5)', ...range };
  }
}

/** A source of bytes: a Node stream, a web stream, or any iterable. */
export type ByteSource = AsyncIterable<Uint8Array> | Iterable<Uint8Array> | ReadableStream<Uint8Array>;

/** Maximum number of bytes per step, so that a large chunk does not produce a large list of items. */
const STEP_BYTES = 65_536;

/**
 * Reads JSONL from a stream or another source; see {@link JsonlReader}. If the last line has no line feed, the last item is a `tail`.
 *
 * Errors of the source are passed on. Throws RangeError for invalid options.
 *
 * @example
 * ```ts
 * for await (const item of readJsonl(createReadStream(path))) {
 *   if (item.type === 'event') show(item.event.json);
 * }
 * ```
 */
export async function* readJsonl(source: ByteSource, options: JsonlReaderOptions = {}): AsyncGenerator<JsonlItem, void, void> {
  const reader = new JsonlReader(options);
  for await (const chunk of iterate(source)) {
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      for (const item of reader.push(chunk.subarray(at, at + STEP_BYTES))) yield item;
    }
  }
  const tail = reader.tail();
  if (tail !== undefined) yield tail;
}

/** Some browsers cannot iterate over a web stream. */
function iterate(source: ByteSource): AsyncIterable<Uint8Array> | Iterable<Uint8Array> {
  return Symbol.asyncIterator in source || Symbol.iterator in source ? source : drain(source);
}

async function* drain(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  const reader: ReadableStreamDefaultReader<Uint8Array> = stream.getReader();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      yield value;
    }
  } finally {
    await reader.cancel();
  }
}
