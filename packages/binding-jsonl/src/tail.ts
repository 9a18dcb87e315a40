import { createHash } from 'node:crypto';
import { type BigIntStats, constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import { orMissing } from '@aepkit/utils/files';

import { CHUNK_BYTES, type FileEntry, fileId, readRange, stableId } from './file-system.js';
import type { FollowSettings } from './follow-options.js';
import { type FollowedLine, type FollowItem, isProblem, type JsonlItem } from './items.js';
import { JsonlReader } from './jsonl-reader.js';
import { findLastEvents, lastLineStart, lineNumberAt } from './last-events.js';
import type { JsonlPosition } from './position.js';
import { readLastLine } from './read-jsonl.js';

/**
 * How many bytes before an offset are compared to identify a file. They usually include Event ids,
 * which are unique.
 */
const WINDOW_BYTES = 4_096;
/** How much of their SHA-256 a position keeps. */
const CHECK_HEX_DIGITS = 32;

/** Items are yielded in batches to amortize the overhead of async generators. */
export type Batches<Result = void> = AsyncGenerator<Iterable<FollowItem>, Result, void>;

type Start = FollowSettings['from'] | 'last';

/** The end of the last line that the caller received. */
interface Delivered {
  readonly offset: number;
  readonly line: number;
  /** The bytes before `offset`. */
  readonly window: Buffer;
  /** Memoized, because it takes a hash of `window`. */
  position?: JsonlPosition;
}

/**
 * An open file that's read as it grows. Keeping it open stops its inode, and therefore its `id`,
 * from being reused.
 */
export class Tail {
  readonly path: string;
  readonly stats: BigIntStats;
  /** Whether a copy has taken over from this file. */
  isContinued = false;
  readonly #file: FileHandle;
  readonly #settings: FollowSettings;
  #offset = 0;
  #reader = new JsonlReader();
  /** The bytes before `offset`, to compare at the next read. */
  #window: Buffer = Buffer.alloc(0);
  #delivered: Delivered = { offset: 0, line: 1, window: this.#window };
  /** The last Events before the offset at which the file was opened. */
  #lastEvents: JsonlItem[] = [];
  /** Where the reader began, until the lines before that have been counted. */
  #uncounted: Pick<Delivered, 'offset' | 'line'> | undefined;
  /** What to add to the reader's line numbers. */
  #lineShift = 0;

  private constructor({ path, stats }: FileEntry, file: FileHandle, settings: FollowSettings) {
    this.path = path;
    this.stats = stats;
    this.#file = file;
    this.#settings = settings;
  }

  /** Opens a file, or returns `undefined` if it's missing or doesn't match the position. */
  static async open(
    path: string,
    from: Start,
    settings: FollowSettings,
  ): Promise<Tail | undefined> {
    // Without O_NONBLOCK, opening a pipe waits for a writer. On Windows the flag is undefined,
    // which counts as 0.
    const file = await orMissing(open(path, constants.O_RDONLY | constants.O_NONBLOCK));
    if (file === undefined) return undefined;
    let isMatch = false;
    try {
      const stats = await file.stat({ bigint: true });
      const tail = new Tail({ path, stats }, file, settings);
      isMatch = await tail.#startAt(from);
      return isMatch ? tail : undefined;
    } finally {
      if (!isMatch) await file.close();
    }
  }

  /** Returns false if the file's content doesn't match the position. */
  async #startAt(from: Start): Promise<boolean> {
    if (typeof from === 'object') {
      await this.seek(from.offset, from.line);
      return from.offset <= this.stats.size && from.check === this.position().check;
    }
    const isAtEnd = from === 'end' || from === 'last';
    await this.seek(isAtEnd ? await lastLineStart(this.#file, Number(this.stats.size)) : 0);
    if (from === 'last') await this.#goBackToLastEvents();
    return true;
  }

  async #goBackToLastEvents(): Promise<void> {
    const { events, offset } = await findLastEvents(this.#file, this.#offset, this.#settings);
    // With a filter, that can take long. If the file was truncated meanwhile, `read` must find out.
    if (!(await this.#hasWindow(this.#delivered))) return;
    this.#lastEvents = events;
    if (offset < this.#offset) await this.seek(offset);
  }

  async #hasWindow({ offset, window }: Delivered): Promise<boolean> {
    return window.equals(await readRange(this.#file, offset - window.length, offset));
  }

  /** If this file is unread and starts as a copy of `previous`, skips what that has delivered. */
  async continueFrom(previous: Tail): Promise<void> {
    const { offset, line } = previous.#delivered;
    if (offset === 0 || this.#offset > 0) return;
    if (!(await this.#hasWindow(previous.#delivered))) return;
    await this.seek(offset, line);
    previous.isContinued = true;
  }

  get id(): string {
    return fileId(this.stats);
  }

  /** How many bytes have been read. */
  get offset(): number {
    return this.#offset;
  }

  /** Moves to `offset`, which must be the start of a line, and numbers that line `line`. */
  async seek(offset: number, line = 1): Promise<void> {
    this.#window = await readRange(this.#file, Math.max(0, offset - WINDOW_BYTES), offset);
    this.#reader = new JsonlReader({ maxLineBytes: this.#settings.maxLineBytes, offset, line });
    this.#delivered = { offset, line, window: this.#window };
    this.#offset = offset;
    this.#uncounted = this.#settings.last && { offset, line };
    this.#lineShift = 0;
  }

  /**
   * Reads to the end of the file. Each read overlaps `#window`: if those bytes have changed, the
   * file was truncated, even if it has since grown past its old size.
   */
  async *read(): Batches<'end' | 'truncated'> {
    if (this.#lastEvents.length > 0) yield this.#toFollowed(this.#lastEvents.splice(0));
    for (;;) {
      const overlap = this.#window.length;
      const bytes = await readRange(this.#file, this.#offset - overlap, this.#offset + CHUNK_BYTES);
      if (!this.#window.equals(bytes.subarray(0, overlap))) return 'truncated';
      if (bytes.length === overlap) return 'end';
      const items = this.#reader.push(bytes.subarray(overlap));
      if (items.some(isProblem)) await this.#countSkippedLines();
      yield this.#deliver(items, bytes, overlap);
    }
  }

  /** Returns the position after the last item that the caller received. */
  position(): JsonlPosition {
    const { offset, line, window } = this.#delivered;
    this.#delivered.position ??= {
      file: this.id,
      offset,
      line,
      check: createHash('sha256')
        .update(offset === 0 ? stableId(this) : window)
        .digest('hex')
        .slice(0, CHECK_HEX_DIGITS),
    };
    return this.#delivered.position;
  }

  /** Returns the note that announces this file. */
  opened(): FollowItem[] {
    const { offset, line } = this.#delivered;
    return [{ type: 'opened', file: this.id, path: this.path, offset, line }];
  }

  /** Returns the incomplete last line of a file that this follower will not read again. */
  async rest(): Promise<FollowItem[]> {
    const tail = this.#reader.tail();
    if (tail === undefined || this.isContinued) return [];
    const items = this.#settings.readsLastLine === true ? readLastLine(this.#reader) : [tail];
    if (items[0]?.type === 'tail') await this.#countSkippedLines();
    return this.#toFollowed(items);
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  /** This reads the file from its start, so it waits until a problem needs its line number. */
  async #countSkippedLines(): Promise<void> {
    if (this.#uncounted === undefined) return;
    const { offset, line } = this.#uncounted;
    this.#uncounted = undefined;
    this.#lineShift = (await lineNumberAt(this.#file, offset, this.#settings.signal)) - line;
  }

  /** Changes the items in place, which is much faster than copying each. */
  #toFollowed(items: readonly JsonlItem[]): FollowedLine[] {
    const file = this.id;
    return items.map((item) => Object.assign(item, { file, line: item.line + this.#lineShift }));
  }

  /**
   * Yields the items of `bytes`, advancing the position with each. The first `overlap` bytes had
   * already been read.
   */
  *#deliver(items: readonly JsonlItem[], bytes: Buffer, overlap: number): Generator<FollowItem> {
    const start = this.#offset - overlap;
    const moveTo = (offset: number, line: number): void => {
      if (offset <= this.#delivered.offset) return;
      const end = offset - start;
      const window = bytes.subarray(Math.max(0, end - WINDOW_BYTES), end);
      this.#delivered = { offset, line, window };
    };

    this.#offset = start + bytes.length;
    this.#window = bytes.subarray(-WINDOW_BYTES);
    for (const item of this.#toFollowed(items)) {
      // A note precedes the item for its line, so it must not advance the position past that line.
      if (item.type !== 'note') moveTo(item.end, item.line + 1);
      yield item;
    }
    // Skipped lines have no item.
    moveTo(this.#reader.offset, this.#reader.line + this.#lineShift);
  }
}
