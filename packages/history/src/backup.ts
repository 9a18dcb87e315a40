import { chmodSync, closeSync, copyFileSync, existsSync, fsyncSync, openSync, renameSync, rmSync, statSync } from 'node:fs';
import { backup, DatabaseSync } from 'node:sqlite';
import { DAMAGED, HistoryError, historyError } from './errors.js';
import { lockFile } from './file-lock.js';
import { hasContent, locateFile, newerSchema, schemaVersionOf } from './prepare-file.js';
import { SCHEMA_VERSION } from './schema.js';
import { openStored } from './read-history.js';

/** All pages in one step. Otherwise each commit of another process would make it start again. */
const ALL_PAGES = 2 ** 31 - 1;

/**
 * Copies a history to a new file, also while it is in use. The copy is checked, readable by its owner only, and a single file.
 *
 * Rejects with HistoryError `unavailable`, also if the copy exists already, and with `corrupt` if the history is damaged.
 *
 * @example
 * await backupHistory('data/history.db', 'backup.db');
 * await restoreHistory('data/history.db', 'backup.db');
 */
export async function backupHistory(path: string, copy: string): Promise<void> {
  const draft = `${copy}.new`;
  try {
    if (existsSync(copy)) throw new HistoryError('unavailable', `${copy} exists already. Choose another name`);
    rmSync(draft, { force: true });
    closeSync(openSync(draft, 'wx', 0o600));
    const db = openStored(path);
    try {
      await backup(db, draft, { rate: ALL_PAGES });
    } finally {
      db.close();
    }
    const copied = new DatabaseSync(draft);
    try {
      copied.exec('PRAGMA journal_mode = DELETE');
      checkPages(copied, path);
    } finally {
      copied.close();
    }
    syncFile(draft);
    renameSync(draft, copy);
  } catch (error) {
    rmSync(draft, { force: true });
    throw historyError(error, path);
  }
}

/**
 * Puts a backup in the place of a history, which must not be in use. Returns where the replaced history is now, or undefined if there was none.
 *
 * Throws HistoryError: `locked`, and as {@link openHistory} if the backup cannot be used. The history is unchanged then.
 */
export function restoreHistory(path: string, copy: string): string | undefined {
  if (!existsSync(copy) || !hasContent(copy)) throw new HistoryError('not-a-history', `${copy} is not a backup`);
  const db = openBackup(copy);
  try {
    const found = schemaVersionOf(db, copy);
    if (found > SCHEMA_VERSION) throw newerSchema(copy, found, SCHEMA_VERSION);
    checkPages(db, copy);
  } catch (error) {
    throw historyError(error, copy);
  } finally {
    db.close();
  }
  return replaceHistory(locateFile(path), (draft) => {
    copyFileSync(copy, draft);
    // The copy has the permissions of the backup.
    chmodSync(draft, 0o600);
  });
}

/** Writes a new file and puts it in the place of a history. Returns where the old one is now. */
export function replaceHistory(path: string, write: (draft: string) => void): string | undefined {
  const unlock = lockFile(path);
  const draft = `${path}.new`;
  try {
    rmSync(draft, { force: true });
    closeSync(openSync(draft, 'wx', 0o600));
    write(draft);
    syncFile(draft);
    let kept: string | undefined;
    if (statSync(path).size > 0) {
      kept = `${path}.replaced.bak`;
      for (let count = 2; existsSync(kept); count += 1) kept = `${path}.replaced.bak-${String(count)}`;
      // First the write-ahead log: SQLite would add it to the new file.
      if (existsSync(`${path}-wal`)) renameSync(`${path}-wal`, `${kept}-wal`);
      rmSync(`${path}-shm`, { force: true });
      renameSync(path, kept);
    }
    renameSync(draft, path);
    return kept;
  } catch (error) {
    rmSync(draft, { force: true });
    throw historyError(error, path);
  } finally {
    unlock();
  }
}

function openBackup(copy: string): DatabaseSync {
  try {
    return new DatabaseSync(copy, { readOnly: true });
  } catch (error) {
    throw historyError(error, copy);
  }
}

function checkPages(db: DatabaseSync, path: string): void {
  if (db.prepare('PRAGMA quick_check(1)').get()?.quick_check !== 'ok') throw new HistoryError('corrupt', `${path}: ${DAMAGED}`);
}

function syncFile(path: string): void {
  const file = openSync(path, 'r+');
  fsyncSync(file);
  closeSync(file);
}
