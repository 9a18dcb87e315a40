import { replaceFile, syncFolder } from '@aepkit/utils/files';

import { SpoolError } from './errors.js';
import { BLOCK_BYTES, diskBytes, entryName, firstThatFit, type Folder, totalOf } from './folder.js';

/** Maximum size of a file in bytes. A single line may be larger. */
const ENTRY_BYTES = 262_144;
/** Maximum number of lines in a file. */
const ENTRY_LINES = 1000;

/** A line to store. */
export interface SpoolLine {
  /** Must not be empty or contain line breaks. */
  readonly text: string;
  /** Whether the line is dropped first when the spool is full. Default false. */
  readonly expendable?: boolean;
}

/** Result of {@link Spool.append}. */
export interface AppendOutcome {
  /** Number of stored lines of this call. */
  readonly kept: number;
  /**
   * Number of lines dropped by this call: stored expendable ones, and lines of this call without
   * room.
   */
  readonly dropped: number;
}

/**
 * Appends lines. Each group of lines is written to a temporary file and gets its place in the queue
 * by one `rename`. So a process that dies leaves whole groups or none, and no append waits for
 * another.
 *
 * A new file gets the highest number in the folder plus one. That keeps the order, because the
 * files of a finished append are either in the folder or already delivered. Concurrent appends may
 * get the same number, and any order is right for them. Each of them counts the free space alone,
 * so together they can exceed `maxBytes`.
 *
 * @param label becomes a part of the file names, so that `Spool.linesByLabel` can count without
 *   reading
 */
export async function appendLines(
  folder: Folder,
  lines: readonly SpoolLine[],
  label: string,
): Promise<AppendOutcome> {
  const { maxBytes, maxLineBytes, fsync } = folder.options;
  for (const { text } of lines) {
    // A line must not be empty or contain a line break, because it would be read as none or as two.
    if (typeof text !== 'string' || text === '' || /[\n\r]/.test(text)) {
      throw new SpoolError(
        'invalid-line',
        'a line must be a string that is not empty and has no line breaks',
      );
    }
    if (Buffer.byteLength(text) > maxLineBytes) {
      throw new SpoolError(
        'line-too-long',
        `a line has more than ${maxLineBytes} bytes. Raise maxLineBytes`,
      );
    }
  }
  const { entries } = await folder.list();
  const expendables = entries.filter(({ expendable }) => expendable);
  const outcome = { kept: 0, dropped: 0 };
  let seq = entries.at(-1)?.seq ?? 0;
  let freeBytes = maxBytes - totalOf(entries).bytes;
  try {
    for (const group of groupsOf(lines)) {
      const expendable = group[0]?.expendable === true;
      // Lines that are not expendable may also take the room of stored expendable ones.
      const room = freeBytes + (expendable ? 0 : totalOf(expendables).bytes);
      // A file takes whole blocks on disk, so a part of a block is no room.
      const kept = firstThatFit(group, Math.floor(room / BLOCK_BYTES) * BLOCK_BYTES, bytesOf);
      outcome.dropped += group.length - kept.length;
      if (kept.length === 0) continue;
      const content = Buffer.from(kept.map(({ text }) => `${text}\n`).join(''));
      const name = entryName({
        seq: (seq += 1),
        expendable,
        lines: kept.length,
        bytes: content.length,
        label,
      });
      freeBytes -= diskBytes(content.length);
      while (freeBytes < 0) {
        const oldest = expendables.shift();
        if (oldest === undefined) break;
        freeBytes += diskBytes(oldest.bytes);
        // If the file is gone, another process has delivered or counted its lines. Its room is free
        // in both cases.
        if (await folder.remove(oldest.name)) outcome.dropped += totalOf([oldest]).lines;
      }
      await replaceFile(folder.pathOf(name), content, { sync: fsync });
      if (fsync) await syncFolder(folder.options.path);
      outcome.kept += kept.length;
    }
  } finally {
    await folder.countDropped(outcome.dropped);
  }
  return outcome;
}

/**
 * Splits lines into groups for one file each. The lines of a group are all expendable, or none is.
 */
function* groupsOf(lines: readonly SpoolLine[]): Generator<readonly SpoolLine[]> {
  for (let start = 0; start < lines.length;) {
    const next = lines.slice(start, start + ENTRY_LINES);
    // A line of the other kind never fits, so it ends the group.
    const sizeOf = (line: SpoolLine): number =>
      Boolean(line.expendable) === Boolean(next[0]?.expendable) ? bytesOf(line) : Infinity;
    const count = Math.max(1, firstThatFit(next, ENTRY_BYTES, sizeOf).length);
    yield next.slice(0, count);
    start += count;
  }
}

function bytesOf({ text }: SpoolLine): number {
  return Buffer.byteLength(text) + 1;
}
