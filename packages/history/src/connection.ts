import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { HistoryError, NO_SHARED_MEMORY } from './errors.js';

/** Size of the write-ahead log at which the writer moves its content into the database, between two commits. */
export const CHECKPOINT_BYTES: number = 16 * 1024 ** 2;
/** If the writer's estimate was too low, SQLite does the same, but inside a commit. */
const AUTO_CHECKPOINT_PAGES = 4096;
/** Writing needs few pages, at the ends of the trees. A larger cache costs fresh memory for each: with 64 MiB inserts took three times as long. */
const WRITER_CACHE_KIB = 16 * 1024;
const READER_CACHE_KIB = 4 * 1024;
/** Mapped reads are several times faster. If the disk fails under a mapped page, the process dies. */
const MAPPED_BYTES = 1024 ** 3;
/** Other programs may read the file at the same time. */
export const BUSY_TIMEOUT_MS = 5000;

/** Options of the writer's connection. */
export interface WriterOptions {
  readonly path: string;
  readonly buffer: number;
  readonly synchronous: 'NORMAL' | 'FULL';
  readonly maxBytes: number;
}

/** Opens the connection that writes. */
export function openWriter({ path, synchronous, maxBytes }: WriterOptions): DatabaseSync {
  const db = new DatabaseSync(path);
  db.exec(`
    PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS};
    PRAGMA synchronous = ${synchronous};
    PRAGMA cache_size = ${-WRITER_CACHE_KIB};
    PRAGMA temp_store = MEMORY;
    PRAGMA wal_autocheckpoint = ${AUTO_CHECKPOINT_PAGES};
    PRAGMA journal_size_limit = ${String(2 * CHECKPOINT_BYTES)};
  `);
  const mode = db.prepare('PRAGMA journal_mode = WAL').get()?.journal_mode;
  if (mode !== 'wal') {
    db.close();
    throw new HistoryError('unavailable', `${path}: ${NO_SHARED_MEMORY}`);
  }
  if (maxBytes !== Infinity) {
    const page = Number(db.prepare('PRAGMA page_size').get()?.page_size);
    db.exec(`PRAGMA max_page_count = ${String(Math.floor(maxBytes / page))}`);
  }
  return db;
}

/** Opens a connection that reads. A URL may have parameters of SQLite. */
export function openReader(path: string | URL): DatabaseSync {
  const db = new DatabaseSync(path, { readOnly: true });
  db.exec(`
    PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS};
    PRAGMA cache_size = ${-READER_CACHE_KIB};
    PRAGMA mmap_size = ${MAPPED_BYTES};
  `);
  return db;
}

/** Returns a function that prepares each statement once. */
export function statementsOf(db: Pick<DatabaseSync, 'prepare'>): (sql: string) => StatementSync {
  const statements = new Map<string, StatementSync>();
  return (sql) => {
    const statement = statements.get(sql) ?? db.prepare(sql);
    statements.set(sql, statement);
    return statement;
  };
}
