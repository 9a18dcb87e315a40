// A WAL checkpoint moves the content of SQLite's write-ahead log into the database. It has nothing
// to do with the checkpoints that programs store in a history.
import { fdatasync, fstatSync, openSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

import { BUSY_TIMEOUT_MS, CHECKPOINT_BYTES, type Database } from './database.js';

/**
 * The write-ahead log is synced after this much work of the thread, so that a checkpoint finds
 * little left to wait for.
 */
const SYNC_WORK_MS = 30;
/** Above this size a checkpoint waits for readers. */
const MAX_WAL_BYTES = 4 * CHECKPOINT_BYTES;
/**
 * Longest wait of a checkpoint for readers. Our own readers finish sooner. Another program may read
 * for a long time, and must not stop the commits.
 */
const READER_WAIT_MS = 50;

/**
 * Returns a function that keeps the write-ahead log small, by moving its content into the database.
 * Call it after the result of a commit was sent, so that only the next commit waits for the disk.
 * The log file stays open until the thread ends.
 */
export function createWalCheckpoint(db: Database, path: string): () => void {
  const file = openSync(`${path}-wal`, 'r+');
  const workedMs = (): number => performance.eventLoopUtilization().active;
  let syncAt = SYNC_WORK_MS;
  return () => {
    if (workedMs() > syncAt) {
      // No second sync starts until this one has ended.
      syncAt = Infinity;
      // It may fail: the checkpoint syncs anyway, and then has more to do.
      fdatasync(file, () => {
        syncAt = workedMs() + SYNC_WORK_MS;
      });
    }

    // SQLite cuts the file back to CHECKPOINT_BYTES when the log starts over. So only a larger file
    // proves that the log has passed that size.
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
