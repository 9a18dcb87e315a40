import { replaceFile } from '@aepkit/utils/files';

import { SpoolError, toSpoolError } from './errors.js';
import type { Flusher } from './flusher.js';
import {
  BLOCK_BYTES,
  diskBytes,
  type Entry,
  entryName,
  type Folder,
  takeFitting,
  totalOf,
} from './folder.js';
import { writeWithReserve } from './reserve.js';

/** Maximum size of a file in bytes. A single line may be larger. */
const MAX_ENTRY_BYTES = 262_144;
/** Maximum number of lines in a file. */
const MAX_ENTRY_LINES = 1000;

/** A line to store. */
export interface SpoolLine {
  /** The line's content, which must not be empty or contain line breaks. */
  readonly text: string;
  /**
   * Whether the line is dropped first when the spool is full.
   *
   * @defaultValue false
   */
  readonly expendable?: boolean;
}

/** Result of {@link Spool.append}. */
export interface AppendOutcome {
  /** Number of lines that this call stored. */
  readonly stored: number;
  /**
   * Number of lines dropped by this call: stored expendable ones, and new lines that didn't fit.
   */
  readonly dropped: number;
}

/**
 * Appends lines without locking. Each group is written to a temporary file and enqueued with one
 * `rename`, so a crash never leaves a partial group.
 *
 * A new file takes the highest sequence number in the folder plus one. This preserves order,
 * because a finished append's files are either still there or already delivered. Concurrent appends
 * may get the same number, in which case either order is fine. They also measure free space
 * independently, so together they can exceed `maxBytes`.
 *
 * @param flusher learns of each new file, which isn't on the disk until its next flush
 * @param label goes into the file names, so that `Spool.linesByLabel` doesn't have to read the
 * files
 */
export async function appendLines(
  folder: Folder,
  flusher: Flusher,
  lines: readonly SpoolLine[],
  label: string,
): Promise<AppendOutcome> {
  for (const { text } of lines) checkLine(text, folder.options.maxLineBytes);

  const { entries } = await folder.list();
  const append = new AppendOperation(folder, flusher, entries, label);
  let unwritten = lines.length;
  try {
    for (const group of splitIntoGroups(lines)) {
      await append.write(group);
      unwritten -= group.length;
    }
  } catch (error) {
    const isFull = toSpoolError(folder.options.path, error).code === 'no-space';
    if (isFull) append.outcome.dropped += unwritten;
    throw error;
  } finally {
    await folder.countDropped(append.outcome.dropped);
  }
  return append.outcome;
}

function checkLine(text: unknown, maxLineBytes: number): void {
  // These would be read back as no line, or as two.
  if (typeof text !== 'string' || text === '' || /[\n\r]/.test(text)) {
    throw new SpoolError('invalid-line', 'a line must be a non-empty string without line breaks');
  }
  if (Buffer.byteLength(text) > maxLineBytes) {
    throw new SpoolError(
      'line-too-long',
      `a line has more than ${maxLineBytes} bytes. Raise maxLineBytes`,
    );
  }
}

/** Tracks the free space during one {@link appendLines} call. */
class AppendOperation {
  readonly outcome = { stored: 0, dropped: 0 };
  readonly #folder: Folder;
  readonly #flusher: Flusher;
  readonly #label: string;
  /** Stored entries that may be dropped, oldest first. */
  readonly #expendables: Entry[];
  #seq: number;
  #freeBytes: number;

  constructor(folder: Folder, flusher: Flusher, entries: readonly Entry[], label: string) {
    this.#folder = folder;
    this.#flusher = flusher;
    this.#label = label;
    this.#expendables = entries.filter(({ expendable }) => expendable);
    this.#seq = entries.at(-1)?.seq ?? 0;
    this.#freeBytes = folder.options.maxBytes - totalOf(entries).bytes;
  }

  /** Writes as many lines of a group as fit, as one entry. */
  async write(group: readonly SpoolLine[]): Promise<void> {
    const expendable = group[0]?.expendable === true;
    const lines = takeFitting(group, this.#availableBytes(expendable), lineBytes);
    if (lines.length > 0) await this.#store(lines, expendable);
    this.outcome.stored += lines.length;
    this.outcome.dropped += group.length - lines.length;
  }

  async #store(lines: readonly SpoolLine[], expendable: boolean): Promise<void> {
    const content = Buffer.from(lines.map(({ text }) => `${text}\n`).join(''));
    this.#seq += 1;
    const name = entryName({
      seq: this.#seq,
      expendable,
      lines: lines.length,
      bytes: content.length,
      label: this.#label,
    });
    await this.#allocate(diskBytes(content.length));

    await writeWithReserve(this.#folder, content.length, () =>
      replaceFile(this.#folder.pathOf(name), content, { sync: false }),
    );
    this.#flusher.add(name);
  }

  #availableBytes(expendable: boolean): number {
    // Essential lines can also displace stored expendable ones.
    const bytes = this.#freeBytes + (expendable ? 0 : totalOf(this.#expendables).bytes);
    // Files take up whole blocks, so round down.
    return Math.floor(bytes / BLOCK_BYTES) * BLOCK_BYTES;
  }

  /** Drops the oldest expendable entries until there is room for these bytes. */
  async #allocate(bytes: number): Promise<void> {
    this.#freeBytes -= bytes;
    while (this.#freeBytes < 0) {
      const oldest = this.#expendables.shift();
      if (oldest === undefined) return;
      this.#freeBytes += diskBytes(oldest.bytes);
      // If the file is gone, another process has already delivered or counted its lines. Either
      // way, the space is free.
      if (await this.#folder.remove(oldest.name)) this.outcome.dropped += totalOf([oldest]).lines;
    }
  }
}

/** Splits lines into one group per file, never mixing expendable lines with others. */
function* splitIntoGroups(lines: readonly SpoolLine[]): Generator<readonly SpoolLine[]> {
  for (let start = 0; start < lines.length;) {
    const candidates = lines.slice(start, start + MAX_ENTRY_LINES);
    // A line of the other kind never fits, so it ends the group.
    const sizeOf = (line: SpoolLine): number =>
      Boolean(line.expendable) === Boolean(candidates[0]?.expendable) ? lineBytes(line) : Infinity;
    const count = Math.max(1, takeFitting(candidates, MAX_ENTRY_BYTES, sizeOf).length);
    yield candidates.slice(0, count);
    start += count;
  }
}

function lineBytes({ text }: SpoolLine): number {
  return Buffer.byteLength(text) + 1;
}
