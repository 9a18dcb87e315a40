import { setImmediate as nextTick } from 'node:timers/promises';
import type { DatabaseSync, SQLInputValue, SQLOutputValue, StatementSync } from 'node:sqlite';
import { openReader } from './connection.js';
import { HistoryError, historyError, isSqliteError } from './errors.js';

/** Rows that one step of a read looks at, wanted or not. */
export const SCAN_ROWS = 512;
/** Limits of what one step returns. */
export const CHUNK_ITEMS = 256;
export const CHUNK_CHARS: number = 256 * 1024;

/** One row: a value per column, in the order of the statement. */
export type Row = readonly SQLOutputValue[];

/** Runs a statement. Read the rows before the step ends. */
export type ReadRows<P = Readonly<Record<string, SQLInputValue>>> = (parameters: P) => Iterable<Row>;

/**
 * The connection that reads. It holds nothing between ticks of the event loop: a read is a generator whose steps run one per tick, each in
 * its own transaction. So checkpoints complete, and other requests are served, during a long read.
 */
export class Reader {
  /** The latest error that found the file damaged. */
  damage: HistoryError | undefined;
  readonly #path: string;
  readonly #db: DatabaseSync;
  readonly #begin: StatementSync;
  readonly #end: StatementSync;
  #open = true;

  constructor(path: string, open: (path: string) => DatabaseSync = openReader) {
    this.#path = path;
    this.#db = open(path);
    this.#begin = this.#db.prepare('BEGIN');
    this.#end = this.#db.prepare('COMMIT');
  }

  prepare(sql: string): StatementSync {
    return this.#db.prepare(sql);
  }

  /** Prepares a statement whose rows are arrays, which takes two thirds of the time of objects. */
  prepareRows(sql: string): ReadRows {
    const statement = this.#db.prepare(sql);
    statement.setReturnArrays(true);
    return (parameters) => statement.iterate(parameters) as Iterable<unknown> as Iterable<Row>;
  }

  /** Runs one small read in a transaction. Throws HistoryError. */
  once<T>(read: () => T): T {
    if (!this.#open) throw new HistoryError('closed', `${this.#path} is closed`);
    try {
      this.#begin.run();
      try {
        return read();
      } finally {
        this.#end.run();
      }
    } catch (error) {
      if (!isSqliteError(error)) throw error;
      const failure = historyError(error, this.#path);
      if (failure.code === 'corrupt') this.damage = failure;
      throw failure;
    }
  }

  /** As {@link once}, but rejects instead of throwing. */
  ask<T>(read: () => T): Promise<T> {
    return new Promise((resolve) => {
      resolve(this.once(read));
    });
  }

  /** Runs a read step by step and returns its result. */
  async result<T>(read: Iterator<void, T>): Promise<T> {
    for (;;) {
      const step = this.once(() => read.next());
      if (step.done === true) return step.value;
      await nextTick();
    }
  }

  /** As {@link steps}, but item by item. */
  async *each<T>(read: Iterator<readonly T[], void>): AsyncGenerator<T, void, void> {
    for await (const chunk of this.steps(read)) yield* chunk;
  }

  /** Runs a read step by step and passes on what the steps return. A step that only scanned returns nothing. */
  async *steps<T>(read: Iterator<readonly T[], void>): AsyncGenerator<readonly T[], void, void> {
    for (;;) {
      const step = this.once(() => read.next());
      if (step.done === true) return;
      if (step.value.length > 0) yield step.value;
      await nextTick();
    }
  }

  close(): void {
    this.#open = false;
    this.#db.close();
  }
}

/** Collects what one step of a read returns. */
export class Chunk<T> {
  #items: T[] = [];
  #chars = 0;

  get full(): boolean {
    return this.#items.length >= CHUNK_ITEMS || this.#chars >= CHUNK_CHARS;
  }

  add(item: T, chars = 0): void {
    this.#items.push(item);
    this.#chars += chars;
  }

  take(): readonly T[] {
    const items = this.#items;
    this.#items = [];
    this.#chars = 0;
    return items;
  }
}
