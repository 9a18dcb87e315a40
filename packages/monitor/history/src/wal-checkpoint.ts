// WAL checkpoints move SQLite's write-ahead log into the database. They're unrelated to
// `History.setCheckpoint`.
import { fdatasync, fdatasyncSync, fstatSync, openSync, readSync, writeSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

import { BUSY_TIMEOUT_MS, CHECKPOINT_BYTES, type Database } from './database.js';
import { classifyError } from './errors.js';

/** Sync the WAL after this much busy time, so a checkpoint has little left to flush. */
const SYNC_WORK_MS = 30;
/** Above this size a checkpoint waits for readers. */
const MAX_WAL_BYTES = 4 * CHECKPOINT_BYTES;
/**
 * How long a checkpoint waits for readers. Ours finish sooner, and another program's long read must
 * not block commits.
 */
const READER_WAIT_MS = 50;
const REWRITE_CHUNK_BYTES = 1024 ** 2;

/** Keeps the WAL small, and on the disk. Its descriptor stays open until the thread exits. */
export class Wal {
  readonly #db: Database;
  readonly #file: number;
  #syncAt = SYNC_WORK_MS;
  #mayHaveHole: boolean;

  constructor(db: Database, path: string) {
    this.#db = db;
    this.#file = openSync(`${path}-wal`, 'r+');
    // A flush may have failed in the process that left this WAL behind.
    this.#mayHaveHole = fstatSync(this.#file).size > 0;
  }

  /**
   * Checkpoints the WAL if it's large. Call it after acknowledging a commit, so that only the next
   * commit waits for the disk. Never throws: that commit reports what's wrong.
   */
  checkpoint(): void {
    try {
      this.#syncInBackground();
      this.#checkpointIfLarge();
    } catch (error) {
      this.#mayHaveHole ||= classifyError(error) === 'disk-failed';
    }
  }

  /**
   * Repairs the WAL after a failed flush, and throws if the disk still fails. Call it before each
   * write that will be acknowledged: after a crash, SQLite discards every commit behind a hole.
   */
  recover(): void {
    if (!this.#mayHaveHole) return;
    // Linux marks the failed pages as written, so a flush alone would succeed without them.
    // Unlike emptying the WAL, rewriting it also works while another program is reading.
    this.#db.transaction('write', () => rewrite(this.#file));
    // The failure may have been in the database file, which only a checkpoint writes again.
    truncateWal(this.#db);
    this.#mayHaveHole = false;
  }

  /** Puts every commit so far on the disk, or throws. */
  sync(): void {
    this.recover();
    try {
      fdatasyncSync(this.#file);
    } catch (error) {
      this.#mayHaveHole = true;
      throw error;
    }
  }

  #syncInBackground(): void {
    if (workedMs() <= this.#syncAt) return;
    // Only one sync at a time.
    this.#syncAt = Infinity;
    fdatasync(this.#file, (error) => {
      this.#mayHaveHole ||= error !== null;
      this.#syncAt = workedMs() + SYNC_WORK_MS;
    });
  }

  #checkpointIfLarge(): void {
    const db = this.#db;
    // SQLite truncates the file to CHECKPOINT_BYTES when the WAL restarts, so only a larger file
    // proves that the WAL has outgrown that size.
    const { size } = fstatSync(this.#file);
    if (size <= CHECKPOINT_BYTES) return;
    const pages = db.get<{ log: number; checkpointed: number }>('PRAGMA wal_checkpoint(PASSIVE)');
    // The log starts over only when no reader uses it.
    if (size > MAX_WAL_BYTES && pages?.log === pages?.checkpointed) truncateWal(db);
  }
}

function workedMs(): number {
  return performance.eventLoopUtilization().active;
}

/**
 * Writes a file's content over itself, and flushes it. A reader can let the WAL grow to gigabytes,
 * so this starts with the newest chunk, and stops at the first that fails.
 */
function rewrite(file: number): void {
  const chunk = Buffer.allocUnsafe(REWRITE_CHUNK_BYTES);
  const { size } = fstatSync(file);
  for (let position = size - (size % chunk.length); position >= 0; position -= chunk.length) {
    writeSync(file, chunk, 0, readSync(file, chunk, { position }), position);
    fdatasyncSync(file);
  }
}

/** Empties the write-ahead log, unless a reader keeps using it. */
export function truncateWal(db: Database): void {
  try {
    db.exec(`PRAGMA busy_timeout = ${READER_WAIT_MS}; PRAGMA wal_checkpoint(TRUNCATE)`);
  } finally {
    db.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
  }
}
