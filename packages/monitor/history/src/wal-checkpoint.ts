// WAL checkpoints move SQLite's write-ahead log into the database. They're unrelated to
// `History.setCheckpoint`.
import { fdatasync, fstatSync, openSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

import { BUSY_TIMEOUT_MS, CHECKPOINT_BYTES, type Database } from './database.js';

/** Sync the WAL after this much busy time, so a checkpoint has little left to flush. */
const SYNC_WORK_MS = 30;
/** Above this size a checkpoint waits for readers. */
const MAX_WAL_BYTES = 4 * CHECKPOINT_BYTES;
/**
 * How long a checkpoint waits for readers. Ours finish sooner, and another program's long read must
 * not block commits.
 */
const READER_WAIT_MS = 50;

/**
 * Returns a function that checkpoints the WAL when it gets large. Call it after acknowledging a
 * commit, so that only the next commit waits for the disk. The WAL's descriptor stays open until
 * the thread exits.
 */
export function createWalCheckpoint(db: Database, path: string): () => void {
  const file = openSync(`${path}-wal`, 'r+');
  const workedMs = (): number => performance.eventLoopUtilization().active;
  let syncAt = SYNC_WORK_MS;
  return () => {
    if (workedMs() > syncAt) {
      // Only one sync at a time.
      syncAt = Infinity;
      // A failure is harmless, since the checkpoint syncs anyway.
      fdatasync(file, () => {
        syncAt = workedMs() + SYNC_WORK_MS;
      });
    }

    // SQLite truncates the file to CHECKPOINT_BYTES when the WAL restarts, so only a larger file
    // proves that the WAL has outgrown that size.
    const { size } = fstatSync(file);
    if (size <= CHECKPOINT_BYTES) return;
    const pages = db.get<{ log: number; checkpointed: number }>('PRAGMA wal_checkpoint(PASSIVE)');
    // The log starts over only when no reader uses it.
    if (size > MAX_WAL_BYTES && pages?.log === pages?.checkpointed) truncateWal(db);
  };
}

/** Empties the write-ahead log, unless a reader keeps using it. */
export function truncateWal(db: Database): void {
  try {
    db.exec(`PRAGMA busy_timeout = ${READER_WAIT_MS}; PRAGMA wal_checkpoint(TRUNCATE)`);
  } finally {
    db.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
  }
}
