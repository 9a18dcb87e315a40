import { chmodSync, copyFileSync, existsSync, renameSync, rmSync, statSync } from 'node:fs';
import { backup, type DatabaseSync } from 'node:sqlite';
import { DAMAGED, HistoryError, historyError } from './errors.js';
import { lockFile } from './file-lock.js';
import { createDraft, freeName, hasContent, locateFile, newerSchema, schemaVersionOf, syncFile, withDatabase } from './prepare-file.js';
import { SCHEMA_VERSION } from './schema.js';
import { openStored } from './read-history.js';

/** All pages in one step. Otherwise each commit of another process would make it start again. */
const ALL_PAGES = 2_000_000_000;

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
    createDraft(copy);
    const db = openStored(path);
    await backup(db, draft, { rate: ALL_PAGES }).finally(() => db.close());
    withDatabase(draft, (copied) => {
      copied.exec('PRAGMA journal_mode = DELETE');
      checkPages(copied, path);
    });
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
  try {
    const found = withDatabase(copy, (db) => schemaVersionOf(db, copy), { readOnly: true });
    if (found > SCHEMA_VERSION) throw newerSchema(copy, found, SCHEMA_VERSION);
    withDatabase(copy, (db) => checkPages(db, copy), { readOnly: true });
  } catch (error) {
    throw historyError(error, copy);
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
    write(createDraft(path));
    syncFile(draft);
    let kept: string | undefined;
    if (statSync(path).size > 0) {
      kept = freeName(`${path}.replaced.bak`);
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

function checkPages(db: DatabaseSync, path: string): void {
  if (db.prepare('PRAGMA quick_check(1)').get()?.quick_check !== 'ok') throw new HistoryError('corrupt', `${path}: ${DAMAGED}`);
}
