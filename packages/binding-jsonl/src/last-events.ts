// Reads a file from its end, so that the work doesn't depend on its size.
import type { FileHandle } from 'node:fs/promises';

import { CHUNK_BYTES, LF, readRange } from './file-system.js';
import type { FollowSettings } from './follow-options.js';
import { isProblem, type JsonlItem } from './items.js';
import { readJsonlBatches } from './read-jsonl.js';

/** Each step back also has to find the start of a line, so it's larger than a chunk. */
const STEP_BYTES = 4 * CHUNK_BYTES;

/**
 * Finds the Events that `last` asks for, before the line that starts at `offset`. Returns the
 * offset to read on from, and those of them that come before it. A repeated line counts once.
 */
export async function findLastEvents(
  file: FileHandle,
  offset: number,
  { last, maxLineBytes, signal }: FollowSettings,
): Promise<{ events: JsonlItem[]; offset: number }> {
  const { count = 0, matches } = last ?? {};
  const events: JsonlItem[] = [];
  const seen = new Set<string>();
  const counts = (item: JsonlItem): boolean => {
    if (item.type !== 'event' || matches?.(item) === false || seen.has(item.json)) return false;
    seen.add(item.json);
    return true;
  };
  let hasProblems = false;
  for (let end = offset; end > 0 && events.length < count && signal?.aborted !== true;) {
    const start = await lastLineStart(file, end - STEP_BYTES);
    const batches = readJsonlBatches(readChunks(file, start, end), { maxLineBytes, offset: start });
    let items: JsonlItem[] = [];
    for await (const batch of batches) items = items.concat(batch);
    events.push(
      ...items
        .reverse()
        .filter(counts)
        .slice(0, count - events.length),
    );
    hasProblems ||= items.some(isProblem);
    end = start;
  }
  if (!hasProblems) return { events: events.reverse(), offset };
  // There may be too many problems to keep, so the caller reads this part again.
  return { events: [], offset: events[count - 1]?.start ?? 0 };
}

/** Returns the offset after the last line feed before `size`. */
export async function lastLineStart(file: FileHandle, size: number): Promise<number> {
  for (let end = size; end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES);
    const index = (await readRange(file, start, end)).lastIndexOf(LF);
    if (index >= 0) return start + index + 1;
  }
  return 0;
}

/** Returns the number of the line that starts at `offset`. */
export async function lineNumberAt(
  file: FileHandle,
  offset: number,
  signal: AbortSignal | undefined,
): Promise<number> {
  let line = 1;
  for await (const chunk of readChunks(file, 0, offset)) {
    if (signal?.aborted === true) break;
    for (let at = chunk.indexOf(LF); at >= 0; at = chunk.indexOf(LF, at + 1)) line += 1;
  }
  return line;
}

async function* readChunks(file: FileHandle, start: number, end: number): AsyncGenerator<Buffer> {
  for (let offset = start; offset < end; offset += STEP_BYTES) {
    yield await readRange(file, offset, Math.min(end, offset + STEP_BYTES));
  }
}
