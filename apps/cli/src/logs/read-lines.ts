import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';

import { FilterError, parseFilter } from '@aepkit/attr-match';
import { type JsonlItem, JsonlReader } from '@aepkit/binding-jsonl/reader';
import { DEFAULT_MAX_BYTES, timeMs, type WireEvent } from '@aepkit/envelope';

import { CliError, EXIT, unreadable } from '../command.js';

/** Maximum length of a line for `import` and `tail`, in bytes. The collector has its own limit. */
export const MAX_LINE_BYTES = 67_108_864;

/**
 * A line of a file. For each unknown protocol version, only the first line is `bad`. A `skipped`
 * item at the end of the file counts the other such lines.
 */
export type Line = (
  JsonlItem | { readonly type: 'skipped'; readonly line: number; readonly count: number }
) & { readonly file: string };

/**
 * Yields the lines of files, one file after the other. `-` is standard input. Ends early if the
 * signal is aborted. Throws CliError.
 */
export async function* readLines(
  files: readonly string[],
  maxLineBytes = DEFAULT_MAX_BYTES,
  signal: AbortSignal = new AbortController().signal,
): AsyncGenerator<Line, void> {
  for (const file of files) {
    const reader = new JsonlReader({ maxLineBytes });
    let reported = 0;
    const lineOf = (item: JsonlItem): Line => {
      if (item.type !== 'skipped-version') return { file, ...item };
      reported += 1;
      const message = `unknown protocol version ${JSON.stringify(item.version)}. Further lines with it are not reported`;
      return { file, ...item, type: 'bad', code: 'unsupported-version', path: '$.aep', message };
    };
    try {
      const input: AsyncIterable<Uint8Array> = addAbortSignal(
        signal,
        file === '-' ? process.stdin : createReadStream(file),
      );
      for await (const chunk of input) yield* reader.push(chunk).map(lineOf);
    } catch (error) {
      if (signal.aborted) return;
      throw unreadable(file, error);
    }
    // This function does not wait for more input, so the text after the last line feed counts as a
    // line.
    if (reader.tail() !== undefined) yield* reader.push(Buffer.from('\n')).map(lineOf);
    const count = reader.skipped - reported;
    if (count > 0) yield { file, type: 'skipped', line: reader.line, count };
  }
}

/**
 * Merges logs of the same session by time, and keeps the order within each log. A command is in the
 * log of its sender, not in the log of the agent. The merge puts the command after the Event that
 * it answers.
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
        rankOf(other[1]) < rankOf(first[1]) ? other : first,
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
function rankOf(line: Line): number {
  if (line.type !== 'event') return -Infinity;
  const { time, seq } = line.event.event;
  return timeMs(time) + (seq === undefined ? 0.5 : 0);
}

/** Yields items in lists. A list is complete when the sizes of its items reach `batchSize`. */
export async function* inBatches<T>(
  items: AsyncIterable<T>,
  batchSize: number,
  sizeOf: (item: T) => number = () => 1,
): AsyncGenerator<T[]> {
  const batch: T[] = [];
  let size = 0;
  for await (const item of items) {
    batch.push(item);
    size += sizeOf(item);
    if (size < batchSize) continue;
    yield batch.splice(0);
    size = 0;
  }
  if (batch.length > 0) yield batch;
}

/**
 * Returns a function that checks whether an Event matches a filter. Throws CliError if the filter
 * is invalid.
 */
export function localFilter(text = '{}'): (wire: WireEvent) => boolean {
  try {
    const filter = parseFilter(text);
    return ({ event }) => filter.matches(event);
  } catch (error) {
    throw error instanceof FilterError
      ? new CliError(
          `invalid filter: ${error.message}. Check your filter flags with --help`,
          EXIT.usage,
        )
      : error;
  }
}
