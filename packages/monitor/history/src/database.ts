// Only the caller knows what its SQL returns.
/* eslint-disable @typescript-eslint/no-unnecessary-type-parameters */
import { DatabaseSync, type DatabaseSyncOptions, type SQLInputValue } from 'node:sqlite';

import { checkLimit } from '@aepkit/utils';

import { ADVICE, HistoryError } from './errors.js';
import type { HistoryOptions } from './options.js';

/**
 * Large enough to need few system calls per commit, yet small enough to write one Event cheaply.
 */
export const PAGE_BYTES = 8192;
/** How long to wait for another program's lock on the file. */
export const BUSY_TIMEOUT_MS = 5000;
/** The WAL size at which the writer runs a checkpoint between commits. */
export const CHECKPOINT_BYTES: number = 16 * 1024 ** 2;
/**
 * Writes only touch a few pages at the ends of the B-trees. A larger cache just allocates fresh
 * memory for every page: at 64 MiB, inserts took three times as long.
 */
const WRITER_CACHE_KIB = 16 * 1024;
const READER_CACHE_KIB = 4 * 1024;
/** Memory-mapped reads are several times faster, though a disk error in one kills the process. */
const MAPPED_BYTES = 1024 ** 3;

/** Positional values for `?`, or one object for named parameters such as `:session`. */
type Values = readonly SQLInputValue[] | readonly [Readonly<Record<string, SQLInputValue>>];

/**
 * Returns rows as arrays. Building objects ourselves is twice as fast as `node:sqlite` doing it.
 */
interface CachedStatement {
  readonly names: readonly string[];
  readonly statement: {
    run(...values: Values): { readonly changes: number };
    get(...values: Values): unknown[] | undefined;
    all(...values: Values): unknown[][];
    iterate(...values: Values): Iterable<unknown>;
  };
}

/**
 * A connection that caches prepared statements without limit, so always bind variable values
 * instead of interpolating them.
 */
export class Database extends DatabaseSync {
  readonly #statements = new Map<string, CachedStatement>();

  constructor(path: string | URL, options: DatabaseSyncOptions = {}) {
    super(path, options);
    // Needed on every connection, since even an update frees an old copy of its row.
    this.exec('PRAGMA secure_delete = ON');
    // On macOS, a plain fsync stops at the drive's cache. This covers checkpoints too, and any
    // connection may run one, which discards the log that holds another's flushed commits.
    this.exec('PRAGMA fullfsync = ON');
  }

  /** Runs a statement, and returns the number of changed rows. */
  run(sql: string, ...values: Values): number {
    return this.#getStatement(sql).statement.run(...values).changes;
  }

  /** Returns the first row. */
  get<Row>(sql: string, ...values: Values): Row | undefined {
    const { statement, names } = this.#getStatement(sql);
    const row = statement.get(...values);
    return row === undefined ? undefined : (toObject(names, row) as Row);
  }

  /** Returns the first column of the first row, or undefined for `NULL` or no rows. */
  value<T = number>(sql: string, ...values: Values): T | undefined {
    return (this.#getStatement(sql).statement.get(...values)?.[0] ?? undefined) as T | undefined;
  }

  all<Row>(sql: string, ...values: Values): Row[] {
    const { statement, names } = this.#getStatement(sql);
    return statement.all(...values).map((row) => toObject(names, row) as Row);
  }

  /** Returns the first value of each row. */
  column<T = number>(sql: string, ...values: Values): T[] {
    const rows = this.#getStatement(sql).statement.all(...values);
    return rows.map(([first]) => first as T);
  }

  /** Iterates over rows as arrays. Finish iterating before the transaction ends. */
  arrays<Row extends readonly unknown[]>(sql: string, ...values: Values): Iterable<Row> {
    return this.#getStatement(sql).statement.iterate(...values) as Iterable<Row>;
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

  #getStatement(sql: string): CachedStatement {
    let prepared = this.#statements.get(sql);
    if (prepared === undefined) {
      const statement = this.prepare(sql);
      statement.setReturnArrays(true);
      prepared = {
        statement: statement as unknown as CachedStatement['statement'],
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

/** An SQL fragment with its bound values. */
export interface Conditions {
  readonly sql: string;
  readonly values: readonly SQLInputValue[];
}

/**
 * Joins conditions with `AND`, skipping those whose value is undefined. Every `?` binds its
 * condition's value, and lists are bound as JSON.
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

/** Tests membership in a list that's bound as JSON. */
export const IN_LIST = 'IN (SELECT value FROM json_each(?))';

/** Converts a limit for SQLite, where -1 means unlimited. Throws a RangeError if it's invalid. */
export function sqlLimit(limit: number, min = 0): number {
  return checkLimit('limit', limit, min) === Infinity ? -1 : limit;
}

export function openWriter({
  path,
  synchronous = 'FULL',
  maxBytes = Infinity,
}: HistoryOptions): Database {
  const db = new Database(path, { timeout: BUSY_TIMEOUT_MS });
  // A negative cache size is in KiB. Automatic checkpoints delay a commit, so their threshold is
  // higher than the one in `Wal`.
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

/** Pass a URL to set SQLite's URI parameters. */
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

/** Opens a database for the duration of `use`. Closing it rolls back any open transaction. */
export function withDatabase<T>(
  path: string,
  use: (db: Database) => T,
  options: { readonly readOnly?: boolean } = {},
): T {
  const db = new Database(path, { timeout: BUSY_TIMEOUT_MS, ...options });
  try {
    return use(db);
  } finally {
    db.close();
  }
}
