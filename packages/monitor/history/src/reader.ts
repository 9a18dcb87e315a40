import { setImmediate as nextTick } from 'node:timers/promises';

import type { Database } from './database.js';
import { closedError, type HistoryError, isSqliteError, toHistoryError } from './errors.js';

/**
 * A long read runs in steps. A step ends when it has found this many items, or this many
 * characters.
 */
export const STEP_ITEMS = 256;
export const STEP_CHARS: number = 256 * 1024;
/** A step that finds little ends after this time. */
const STEP_MS = 2;

/**
 * A long read. It yields its items, and `undefined` after work that found none. No statement may be
 * open when it yields.
 */
export type Read<Item, Result = void> = Generator<Item | undefined, Result, void>;

/**
 * Runs reads in steps: one per tick of the event loop, each in its own transaction. So during a
 * long read, other requests are served, and SQLite can complete checkpoints of its write-ahead log.
 */
export class Reader {
  /** The latest error that found the file damaged. */
  damage: HistoryError | undefined;
  readonly db: Database;
  readonly #path: string;

  constructor(path: string, db: Database) {
    this.#path = path;
    this.db = db;
  }

  /** Runs one small read. Throws HistoryError. */
  once<T>(read: () => T): T {
    if (!this.db.isOpen) throw closedError(this.#path);
    try {
      return this.db.transaction('read', read);
    } catch (error) {
      if (!isSqliteError(error)) throw error;
      const failure = toHistoryError(error, this.#path);
      if (failure.code === 'corrupt') this.damage = failure;
      throw failure;
    }
  }

  /** As {@link once}, but rejects instead of throwing. */
  ask<T>(read: () => T): Promise<T> {
    return new Promise((resolve) => resolve(this.once(read)));
  }

  /**
   * Returns the items of a read in chunks, and then its result. `countChars` measures an item.
   * Without it, `STEP_CHARS` does not apply.
   */
  async *chunks<Item, Result>(
    read: Read<Item, Result>,
    countChars?: (item: Item) => number,
  ): AsyncGenerator<readonly Item[], Result, void> {
    for (;;) {
      const { items, end } = this.once(() => step(read, countChars));
      if (items.length > 0) yield items;
      // Also after the last step, so that many short reads in a row do not stop other work.
      await nextTick();
      if (end !== undefined) return end.value;
    }
  }

  /** Returns the items of a read one by one. */
  async *items<Item>(
    read: Read<Item>,
    countChars?: (item: Item) => number,
  ): AsyncGenerator<Item, void, void> {
    for await (const chunk of this.chunks(read, countChars)) yield* chunk;
  }

  /**
   * Returns the result of a read without items. It has no chunks, so the first `next` runs it to
   * its end.
   */
  async result<Result>(read: Read<never, Result>): Promise<Result> {
    return (await this.chunks(read).next()).value as Result;
  }
}

function step<Item, Result>(
  read: Read<Item, Result>,
  countChars?: (item: Item) => number,
): { items: Item[]; end?: IteratorReturnResult<Result> } {
  const until = performance.now() + STEP_MS;
  const items: Item[] = [];
  let chars = 0;
  while (items.length < STEP_ITEMS && chars < STEP_CHARS) {
    const next = read.next();
    if (next.done === true) return { items, end: next };
    if (next.value !== undefined) {
      items.push(next.value);
      chars += countChars?.(next.value) ?? 0;
    } else if (performance.now() > until) break;
  }
  return { items };
}
