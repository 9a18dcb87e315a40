// Only the caller knows what its SQL returns.
/* eslint-disable @typescript-eslint/no-unnecessary-type-parameters */
import { DatabaseSync, type DatabaseSyncOptions, type SQLInputValue } from 'node:sqlite';

import { checkLimit } from '@aepkit/utils';

import { ADVICE, HistoryError } from './errors.js';
import type { HistoryOptions } from './options.js';

/**
 * Size of a page of the file. Large enough for few system calls per commit, and small enough that a
 * single Event writes little.
 */
export const PAGE_BYTES = 8192;
/** Longest wait for another program that uses the file, in milliseconds. */
export const BUSY_TIMEOUT_MS = 5000;
/**
 * Size of the write-ahead log at which the writer moves its content into the database, between two
 * commits.
 */
export const CHECKPOINT_BYTES: number = 16 * 1024 ** 2;
/**
 * Writing needs few pages, at the ends of the B-trees. A larger cache only takes fresh memory for
 * every page: with 64 MiB, inserts took three times as long.
 */
const WRITER_CACHE_KIB = 16 * 1024;
const READER_CACHE_KIB = 4 * 1024;
/**
 * Mapped reads are several times faster. The price: a disk error while reading a mapped page kills
 * the process.
 */
const MAPPED_BYTES = 1024 ** 3;

/**
 * Values for each `?` of a statement, or one object with the values for names such as `:session`.
 */
type Values = readonly SQLInputValue[] | readonly [Readonly<Record<string, SQLInputValue>>];

/**
 * A statement whose rows are arrays. Making objects of them here takes half the time that
 * `node:sqlite` needs.
 */
interface Prepared {
  readonly names: readonly string[];
  readonly statement: {
    run(...values: Values): { readonly changes: number };
    get(...values: Values): unknown[] | undefined;
    all(...values: Values): unknown[][];
    iterate(...values: Values): Iterable<unknown>;
  };
}

/**
 * A connection that prepares each statement once. It keeps them all, so pass changing values as
 * arguments and not inside the SQL.
 */
export class Database extends DatabaseSync {
  readonly #statements = new Map<string, Prepared>();

  constructor(path: string | URL, options: DatabaseSyncOptions = {}) {
    super(path, options);
    // Erasing relies on it for every write, since an update also frees a copy of its row.
    this.exec('PRAGMA secure_delete = ON');
  }

  /** Runs a statement, and returns the number of changed rows. */
  run(sql: string, ...values: Values): number {
    return this.#prepared(sql).statement.run(...values).changes;
  }

  /** Returns the first row. */
  get<Row>(sql: string, ...values: Values): Row | undefined {
    const { statement, names } = this.#prepared(sql);
    const row = statement.get(...values);
    return row === undefined ? undefined : (toObject(names, row) as Row);
  }

  /** Returns the first value of the first row. Undefined if there is no row, or for `NULL`. */
  value<T = number>(sql: string, ...values: Values): T | undefined {
    return (this.#prepared(sql).statement.get(...values)?.[0] ?? undefined) as T | undefined;
  }

  /** Returns all rows. */
  all<Row>(sql: string, ...values: Values): Row[] {
    const { statement, names } = this.#prepared(sql);
    return statement.all(...values).map((row) => toObject(names, row) as Row);
  }

  /** Returns the first value of each row. */
  column<T = number>(sql: string, ...values: Values): T[] {
    const rows = this.#prepared(sql).statement.all(...values);
    return rows.map(([first]) => first as T);
  }

  /** Returns rows one by one, as arrays. End the loop before the transaction ends. */
  arrays<Row extends readonly unknown[]>(sql: string, ...values: Values): Iterable<Row> {
    return this.#prepared(sql).statement.iterate(...values) as Iterable<Row>;
  }

  /** Runs a function in a transaction, which is rolled back if the function throws. */
  transaction<T>(mode: 'read' | 'write', work: () => T): T {
    this.run(mode === 'read' ? 'BEGIN' : 'BEGIN IMMEDIATE');
    try {
      const result = work();
      this.run('COMMIT');
      return result;
    } finally {
      if (this.isTransaction) this.exec('ROLLBACK');
    }
  }

  #prepared(sql: string): Prepared {
    let prepared = this.#statements.get(sql);
    if (prepared === undefined) {
      const statement = this.prepare(sql);
      statement.setReturnArrays(true);
      prepared = {
        statement: statement as never,
        names: statement.columns().map(({ name }) => name),
      };
      this.#statements.set(sql, prepared);
    }
    return prepared;
  }
}

function toObject(names: readonly string[], values: readonly unknown[]): object {
  const row: Record<string, unknown> = {};
  names.forEach((name, index) => {
    row[name] = values[index];
  });
  return row;
}

/** A part of a statement, and the values for its `?`. */
export interface Conditions {
  readonly sql: string;
  readonly values: readonly SQLInputValue[];
}

/**
 * Joins the conditions that have a value with `AND`. Each `?` stands for the value of its
 * condition, and a list is bound as JSON.
 */
export function conditions(
  parts: Readonly<Record<string, string | number | readonly unknown[] | undefined>>,
): Conditions {
  const where = { sql: 'true', values: [] as SQLInputValue[] };
  for (const [sql, value] of Object.entries(parts)) {
    if (value === undefined) continue;
    if (Number.isNaN(value)) throw new RangeError('times and ids must be numbers');
    where.sql += ` AND ${sql}`;
    for (const _ of sql.matchAll(/\?/g)) {
      where.values.push(typeof value === 'object' ? JSON.stringify(value) : value);
    }
  }
  return where;
}

/** End of a condition whose value is a list. */
export const IN_LIST = 'IN (SELECT value FROM json_each(?))';

/** Returns the value for `LIMIT`, where -1 means none. Throws RangeError. */
export function sqlLimit(limit: number, least = 0): number {
  return checkLimit('limit', limit, least) === Infinity ? -1 : limit;
}

/** Opens a connection that writes. */
export function openWriter({
  path,
  synchronous = 'NORMAL',
  maxBytes = Infinity,
}: HistoryOptions): Database {
  const db = new Database(path, { timeout: BUSY_TIMEOUT_MS });
  // A negative cache size is in KiB. The automatic checkpoint delays a commit, so its limit is
  // above that of `createWalCheckpoint`.
  db.exec(`
    PRAGMA synchronous = ${synchronous};
    PRAGMA cache_size = ${-WRITER_CACHE_KIB};
    PRAGMA temp_store = MEMORY;
    PRAGMA wal_autocheckpoint = ${(2 * CHECKPOINT_BYTES) / PAGE_BYTES};
    PRAGMA journal_size_limit = ${CHECKPOINT_BYTES};
  `);
  if (db.value<string>('PRAGMA journal_mode = WAL') !== 'wal') {
    db.close();
    throw new HistoryError('unavailable', `${path}: ${ADVICE['no-shared-memory']}`);
  }
  if (maxBytes !== Infinity) {
    db.exec(`PRAGMA max_page_count = ${Math.floor(maxBytes / PAGE_BYTES)}`);
  }
  return db;
}

/** Opens a connection that reads. A URL may have parameters of SQLite. */
export function openReader(path: string | URL): Database {
  const db = new Database(path, { readOnly: true, timeout: BUSY_TIMEOUT_MS });
  try {
    // Reading `application_id` makes SQLite open the files now.
    db.exec(
      `PRAGMA cache_size = ${-READER_CACHE_KIB}; PRAGMA mmap_size = ${MAPPED_BYTES}; PRAGMA application_id`,
    );
    return db;
  } catch (error) {
    db.close();
    throw error;
  }
}

/** Opens a database for one function. An open transaction ends with the connection. */
export function withDatabase<T>(
  path: string,
  use: (db: Database) => T,
  options: { readonly readOnly?: boolean } = {},
): T {
  const db = new Database(path, options);
  try {
    return use(db);
  } finally {
    db.close();
  }
}
