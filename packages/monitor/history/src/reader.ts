import { setImmediate } from 'node:timers/promises';

import type { Database } from './database.js';
import { closedError, type HistoryError, isSqliteError, toHistoryError } from './errors.js';
import { PAGE_SIZES } from './page-sizes.js';

/** Long reads run in steps, each limited to this many characters. */
export const STEP_CHARS: number = 256 * 1024;
/** Time limit for a step that finds few items. */
const STEP_MS = 2;

/**
 * An incremental read that yields items, or `undefined` to allow a pause. It must not have a
 * statement open when it yields.
 */
export type Read<Item, Result = void> = Generator<Item | undefined, Result, void>;

/**
 * Runs reads in steps, each in its own transaction and event loop iteration, so a long read blocks
 * neither other requests nor WAL checkpoints.
 */
export class Reader {
  /** The latest corruption error, if any. */
  damage: HistoryError | undefined;
  readonly db: Database;
  readonly #path: string;
  readonly #stepItems: number;

  constructor(path: string, db: Database, stepItems: number = PAGE_SIZES.stepItems) {
    this.#path = path;
    this.db = db;
    this.#stepItems = stepItems;
  }

  /** Runs a short read in a transaction, converting SQLite errors to HistoryErrors. */
  readSync<T>(read: () => T): T {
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

  /** Like {@link readSync}, but rejects instead of throwing. */
  read<T>(read: () => T): Promise<T> {
    return new Promise((resolve) => resolve(this.readSync(read)));
  }

  /** Yields a read's items in chunks. `STEP_CHARS` only applies if `countChars` is given. */
  async *chunks<Item, Result>(
    read: Read<Item, Result>,
    countChars?: (item: Item) => number,
  ): AsyncGenerator<readonly Item[], Result, void> {
    for (;;) {
      const { items, end } = this.readSync(() => runStep(read, this.#stepItems, countChars));
      if (items.length > 0) yield items;
      // Yield after the last step too, so a series of short reads can't starve other work.
      await setImmediate();
      if (end !== undefined) return end.value;
    }
  }

  async *items<Item>(
    read: Read<Item>,
    countChars?: (item: Item) => number,
  ): AsyncGenerator<Item, void, void> {
    for await (const chunk of this.chunks(read, countChars)) yield* chunk;
  }

  /** Runs a read that has no items. With no chunks to yield, the first `next` completes it. */
  async result<Result>(read: Read<never, Result>): Promise<Result> {
    return (await this.chunks(read).next()).value as Result;
  }
}

function runStep<Item, Result>(
  read: Read<Item, Result>,
  maxItems: number,
  countChars?: (item: Item) => number,
): { items: Item[]; end?: IteratorReturnResult<Result> } {
  const deadline = performance.now() + STEP_MS;
  const items: Item[] = [];
  let chars = 0;
  while (items.length < maxItems && chars < STEP_CHARS) {
    const next = read.next();
    if (next.done === true) return { items, end: next };
    if (next.value !== undefined) {
      items.push(next.value);
      chars += countChars?.(next.value) ?? 0;
    } else if (performance.now() > deadline) break;
  }
  return { items };
}
