import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';

import { readJsonlBatches } from '@aepkit/binding-jsonl/internal';
import { type JsonlItem, JsonlReader } from '@aepkit/binding-jsonl/reader';
import { timeMs } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/internal';
import { Slices } from '@aepkit/utils/slices';

import { readError } from './errors.js';

/** The path that stands for standard input. */
export const STANDARD_INPUT = '-';

const CHUNK_BYTES = 65_536;
/** Shared by all files, since a small one never uses up a slice. */
const slices = new Slices();

export interface ReadLinesOptions {
  /**
   * Maximum size of a line in bytes.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxLineBytes?: number | undefined;
  /** Ends the iteration when aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The stream that `-` stands for.
   *
   * @defaultValue `process.stdin`
   */
  readonly stdin?: Readable | undefined;
}

/**
 * A line from a file. Only the first line of each unknown protocol version is reported as
 * `invalid`; the rest are counted in a `skipped` item at the end of the file.
 */
export type Line = (
  JsonlItem | { readonly type: 'skipped'; readonly line: number; readonly count: number }
) & { readonly file: string };

/**
 * Yields the lines of each file in turn. `-` is standard input.
 *
 * @throws {@link JsonlLogsError} `unreadable` if a file can't be read
 */
export async function* readLines(
  files: readonly string[],
  options: ReadLinesOptions = {},
): AsyncGenerator<Line, void> {
  for await (const lines of readLineBatches(files, options)) {
    for (const line of lines) yield line;
  }
}

/** Like {@link readLines}, but without the cost of an `await` for each line. */
export async function* readLineBatches(
  files: readonly string[],
  { maxLineBytes = DEFAULT_MAX_BYTES, signal, stdin }: ReadLinesOptions,
): AsyncGenerator<Line[], void> {
  for (const file of files) {
    const reader = new JsonlReader({ maxLineBytes });
    let reportedCount = 0;
    const toLine = (item: JsonlItem): Line => {
      if (item.type !== 'skipped-version') return Object.assign(item, { file });
      reportedCount += 1;
      const version = JSON.stringify(item.version);
      const detail = `unknown protocol version ${version}. Further lines with it are not reported`;
      return { file, ...item, type: 'invalid', code: 'unsupported-version', path: '$.aep', detail };
    };

    try {
      for await (const chunk of openInput(file, { signal, stdin })) {
        yield reader.push(chunk).map(toLine);
      }
    } catch (error) {
      if (signal?.aborted === true) return;
      throw readError(error, file);
    }

    // No more input is coming, so treat any text after the last line feed as a line.
    if (reader.tail() !== undefined) yield reader.push(Buffer.from('\n')).map(toLine);
    const count = reader.skipped - reportedCount;
    if (count > 0) yield [{ file, type: 'skipped', line: reader.line, count }];
  }
}

/**
 * Yields batches of items from a log that someone may still be writing. Unlike in
 * {@link readLines}, a half-written last line or an unknown version isn't `invalid`.
 *
 * @throws {@link JsonlLogsError} `unreadable` if the file can't be read
 */
export async function* readWholeFile(
  file: string,
  { maxLineBytes, signal }: ReadLinesOptions,
): AsyncGenerator<JsonlItem[], void> {
  try {
    for await (const items of readJsonlBatches(readChunks(file), { maxLineBytes })) {
      if (signal?.aborted === true) return;
      yield items;
    }
  } catch (error) {
    if (signal?.aborted !== true) throw readError(error, file);
  }
}

/**
 * Reads a regular file into one reused buffer. The calls are synchronous, because for a small file,
 * the four trips to the thread pool cost several times as much as parsing it.
 */
async function* readChunks(path: string): AsyncGenerator<Uint8Array> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const descriptor = openSync(path, 'r');
  try {
    for (;;) {
      const size = readSync(descriptor, buffer);
      if (size === 0) return;
      yield buffer.subarray(0, size);
      await slices.next();
    }
  } finally {
    closeSync(descriptor);
  }
}

function openInput(file: string, { signal, stdin }: ReadLinesOptions): AsyncIterable<Uint8Array> {
  const stream = file === STANDARD_INPUT ? (stdin ?? process.stdin) : createReadStream(file);
  return signal === undefined ? stream : addAbortSignal(signal, stream);
}

/**
 * Merges logs of the same session by time, preserving the order within each log. A command is in
 * its sender's log, not the agent's, so the merge places it after the Event that it answers.
 */
export async function* mergeByTime(
  logs: readonly AsyncGenerator<Line, void>[],
): AsyncGenerator<Line> {
  const nextLines = new Map<AsyncGenerator<Line, void>, Line>();
  const advance = async (log: AsyncGenerator<Line, void>): Promise<void> => {
    const { done, value } = await log.next();
    if (done === true) nextLines.delete(log);
    else nextLines.set(log, value);
  };
  try {
    for (const log of logs) await advance(log);
    while (nextLines.size > 0) {
      const [log, line] = [...nextLines].reduce((first, other) =>
        sortKey(other[1]) < sortKey(first[1]) ? other : first,
      );
      yield line;
      await advance(log);
    }
  } finally {
    for (const log of logs) await log.return();
  }
}

/**
 * Returns the sort key of a line. Within a millisecond, Events with a position come first: the
 * others refer to them.
 */
function sortKey(line: Line): number {
  if (line.type !== 'event') return -Infinity;
  const { time, seq } = line.event;
  return timeMs(time) + (seq === undefined ? 0.5 : 0);
}
