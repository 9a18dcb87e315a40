import type { JsonlItem } from './items.js';
import { checkChunk, JsonlReader, type JsonlReaderOptions } from './jsonl-reader.js';

/** A source of bytes: a Node stream, a web stream, or any iterable of chunks. */
export type ByteSource =
  AsyncIterable<Uint8Array> | Iterable<Uint8Array> | ReadableStream<Uint8Array>;

/** A large chunk is read in steps of this size, so that it doesn't produce a long list of items. */
const STEP_BYTES = 65_536;
const LINE_FEED = 0x0a;

/**
 * Reads JSONL from a stream or another source; see {@link JsonlReader}. A last line without a line
 * feed is an `event` if it's a valid one, and otherwise a `tail`.
 *
 * Errors from the source are passed on.
 *
 * @throws while iterating, RangeError if an option is invalid, or TypeError if the source isn't a
 * stream of `Uint8Array`s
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
  for await (const items of readJsonlBatches(source, options)) {
    for (const item of items) yield item;
  }
}

/** Like {@link readJsonl}, but without the cost of an `await` for each line. */
export async function* readJsonlBatches(
  source: ByteSource,
  options: JsonlReaderOptions,
): AsyncGenerator<JsonlItem[], void, void> {
  checkSource(source);
  const reader = new JsonlReader(options);
  const chunks = 'getReader' in source ? readChunks(source) : source;
  for await (const chunk of chunks) {
    checkChunk(chunk);
    for (let offset = 0; offset < chunk.length; offset += STEP_BYTES) {
      yield reader.push(chunk.subarray(offset, offset + STEP_BYTES));
    }
  }
  yield readLastLine(reader);
}

/** Ends a reader's input, and returns the items for any bytes after the last line feed. */
export function readLastLine(reader: JsonlReader): JsonlItem[] {
  const tail = reader.tail();
  if (tail === undefined) return [];
  // A truncated Event is never valid JSON, so one that parses only lacks its line feed.
  const items = reader.push(Uint8Array.of(LINE_FEED));
  return items.at(-1)?.type === 'event'
    ? items.map((item) => ({ ...item, end: tail.end }))
    : [tail];
}

function checkSource(source: unknown): void {
  const isObject = typeof source === 'object' && source !== null && !ArrayBuffer.isView(source);
  if (
    isObject &&
    ['getReader', Symbol.asyncIterator, Symbol.iterator].some((key) => key in source)
  ) {
    return;
  }
  throw new TypeError(
    'pass a stream of Uint8Arrays, such as createReadStream(path), response.body or [bytes]',
  );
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
