// Copies a history, and restores a copy.
import { chmodSync, copyFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { backup } from 'node:sqlite';

import { type Database, withDatabase } from './database.js';
import { damagedError, HistoryError, toHistoryError, withFileErrors } from './errors.js';
import {
  createDraft,
  fileSize,
  freeName,
  hasContent,
  locateFile,
  lockFile,
  readSchemaVersion,
  syncFile,
  writeAtomically,
} from './prepare-file.js';
import { openStored } from './read-history.js';

/**
 * Makes SQLite copy all pages in one step. With several steps, each commit of another process would
 * restart the backup.
 */
const ALL_PAGES = 2_000_000_000;

/**
 * Copies a history to a new file, also while it is in use. The copy is checked, readable by its
 * owner only, and a single file.
 *
 * Rejects with HistoryError `unavailable`, also if the copy exists already, and with `corrupt` if
 * the history is damaged.
 *
 * @example
 * await backupHistory('data/history.db', 'backup.db');
 * restoreHistory('data/history.db', 'backup.db');
 */
export async function backupHistory(path: string, copy: string): Promise<void> {
  const draft = `${copy}.new`;
  try {
    if (existsSync(copy)) {
      throw new HistoryError('unavailable', `${copy} exists already. Choose another name`);
    }
    createDraft(copy);
    const db = openStored(path);
    await backup(db, draft, { rate: ALL_PAGES }).finally(() => db.close());
    withDatabase(draft, (copied) => {
      // Without a write-ahead log, reading the copy creates no files beside it.
      copied.exec('PRAGMA journal_mode = DELETE');
      checkHistory(copied, path);
    });
    syncFile(draft);
    renameSync(draft, copy);
  } catch (error) {
    rmSync(draft, { force: true });
    throw toHistoryError(error, path);
  }
}

/**
 * Puts a backup in the place of a history, which must not be in use. Returns where the replaced
 * history is now, or undefined if there was none. {@link History.delete} removes that file, because
 * it may contain the deleted sessions.
 *
 * Throws HistoryError: `locked`, and as {@link openHistory} if the backup cannot be used. The
 * history is unchanged then.
 */
export function restoreHistory(path: string, copy: string): string | undefined {
  if (!existsSync(copy) || !hasContent(copy)) {
    throw new HistoryError('not-a-history', `${copy} is not a backup. Check its path`);
  }
  withFileErrors(copy, () =>
    withDatabase(copy, (db) => checkHistory(db, copy), { readOnly: true }),
  );
  return replaceHistory(locateFile(path), (draft) => {
    copyFileSync(copy, draft);
    // `copyFileSync` has given the draft the permissions of the backup.
    chmodSync(draft, 0o600);
  });
}

/** Writes a new file and puts it in the place of a history. Returns where the old one is now. */
export function replaceHistory(path: string, write: (draft: string) => void): string | undefined {
  const unlock = lockFile(path);
  const kept = fileSize(path) > 0 ? freeName(`${path}.replaced.bak`) : undefined;
  try {
    writeAtomically(path, (draft) => {
      write(draft);
      if (kept === undefined) return;
      // The old file must stay if the disk cannot take the new one.
      syncFile(draft);
      // Move the old write-ahead log first. If it stayed, SQLite would apply it to the new file.
      if (existsSync(`${path}-wal`)) renameSync(`${path}-wal`, `${kept}-wal`);
      rmSync(`${path}-shm`, { force: true });
      renameSync(path, kept);
    });
    return kept;
  } catch (error) {
    throw toHistoryError(error, path);
  } finally {
    unlock();
  }
}

function checkHistory(db: Database, path: string): void {
  readSchemaVersion(db, path);
  if (db.value<string>('PRAGMA quick_check(1)') !== 'ok') {
    throw damagedError(path);
  }
}
