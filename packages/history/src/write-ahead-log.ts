import { fdatasync, fstatSync, openSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

import { BUSY_TIMEOUT_MS, CHECKPOINT_BYTES, type Database } from './database.js';

/** The log is synced after this much work of the thread, so that a checkpoint finds little left to wait for. */
const SYNC_WORK_MS = 30;
/** Above this size a checkpoint waits for readers. */
const MAX_BYTES = 4 * CHECKPOINT_BYTES;
/** Our own readers need less. A reader of another program may stay, and must not stop the commits. */
const READER_WAIT_MS = 50;

/**
 * Returns a function that keeps the write-ahead log small, by moving its content into the database. Call that after the answers have left, so that
 * only the next commit waits for the disk. The end of the thread closes the file.
 */
export function createCheckpoint(db: Database, path: string): () => void {
  const file = openSync(`${path}-wal`, 'r+');
  const workedMs = (): number => performance.eventLoopUtilization().active;
  let syncAt = SYNC_WORK_MS;
  return () => {
    if (workedMs() > syncAt) {
      syncAt = Infinity;
      // It may fail: the checkpoint syncs anyway, and then has more to do.
      fdatasync(file, () => (syncAt = workedMs() + SYNC_WORK_MS));
    }
    // SQLite cuts the file back to this size when the log starts over.
    const { size } = fstatSync(file);
    if (size <= CHECKPOINT_BYTES) return;
    const pages = db.get<{ log: number; checkpointed: number }>('PRAGMA wal_checkpoint(PASSIVE)');
    // The log starts over only when no reader uses it.
    if (size > MAX_BYTES && pages?.log === pages?.checkpointed) {
      db.exec(`PRAGMA busy_timeout = ${READER_WAIT_MS}; PRAGMA wal_checkpoint(TRUNCATE); PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
    }
  };
}
