import { chmodSync, copyFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { backup } from 'node:sqlite';

import { syncFolder } from '@aepkit/utils/files';

import { type Database, withDatabase } from './database.js';
import { damagedError, HistoryError, toHistoryError, withFileErrors } from './errors.js';
import { createTempFile, fileSize, syncFile, unusedPath, writeAtomically } from './files.js';
import { checkFile, ensureFile, hasContent, lockFile } from './prepare-file.js';
import { openStored } from './read-history.js';

/** Copy all pages in one step, or every commit by another process would restart the backup. */
const ALL_PAGES = 2_000_000_000;

/**
 * Copies a history to a new file, even while it's in use. The copy is a single, verified file with
 * owner-only permissions.
 *
 * @throws {@link HistoryError} `unavailable` if the copy already exists or can't be written, or
 * `corrupt` if the history is damaged.
 * @example
 * ```ts
 * await backupHistory('data/history.db', 'backup.db');
 * restoreHistory('data/history.db', 'backup.db');
 * ```
 */
export async function backupHistory(path: string, backupPath: string): Promise<void> {
  const temp = `${backupPath}.new`;
  try {
    if (existsSync(backupPath)) {
      throw new HistoryError('unavailable', `${backupPath} already exists. Choose another name`);
    }
    createTempFile(backupPath);
    const db = openStored(path);
    await backup(db, temp, { rate: ALL_PAGES }).finally(() => db.close());
    withDatabase(temp, (backupDb) => {
      // Without a write-ahead log, reading the copy creates no files beside it.
      backupDb.exec('PRAGMA journal_mode = DELETE');
      checkHistory(backupDb, path);
    });
    syncFile(temp);
    renameSync(temp, backupPath);
    await syncFolder(dirname(backupPath));
  } catch (error) {
    rmSync(temp, { force: true });
    throw toHistoryError(error, path);
  }
}

/**
 * Replaces a history with a backup, and returns the old file's new path, if there was one.
 * {@link History.delete} removes that file, since it may contain the deleted sessions. On failure,
 * the history is unchanged.
 *
 * @throws {@link HistoryError} `locked` if the history is in use, or the same codes as
 * {@link openHistory} if the backup is unusable.
 */
export function restoreHistory(path: string, backupPath: string): string | undefined {
  if (!existsSync(backupPath) || !hasContent(backupPath)) {
    throw new HistoryError('not-a-history', `${backupPath} is not a backup. Check its path`);
  }
  withFileErrors(backupPath, () =>
    withDatabase(backupPath, (db) => checkHistory(db, backupPath), { readOnly: true }),
  );
  return replaceHistory(ensureFile(path), (temp) => {
    copyFileSync(backupPath, temp);
    // `copyFileSync` also copied the backup's permissions.
    chmodSync(temp, 0o600);
  });
}

/** Replaces a history with a newly written file, and returns the old file's new path. */
export function replaceHistory(path: string, write: (temp: string) => void): string | undefined {
  const unlock = lockFile(path);
  const oldFilePath = fileSize(path) > 0 ? unusedPath(`${path}.replaced.bak`) : undefined;
  try {
    writeAtomically(path, (temp) => {
      write(temp);
      if (oldFilePath === undefined) return;
      // Sync first, so the old file stays in place if the new one doesn't fit on the disk.
      syncFile(temp);
      // Move the old write-ahead log first. If it stayed, SQLite would apply it to the new file.
      if (existsSync(`${path}-wal`)) renameSync(`${path}-wal`, `${oldFilePath}-wal`);
      rmSync(`${path}-shm`, { force: true });
      renameSync(path, oldFilePath);
    });
    return oldFilePath;
  } catch (error) {
    throw toHistoryError(error, path);
  } finally {
    unlock();
  }
}

function checkHistory(db: Database, path: string): void {
  checkFile(db, path);
  if (db.value<string>('PRAGMA quick_check(1)') !== 'ok') {
    throw damagedError(path);
  }
}
