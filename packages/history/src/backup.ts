// Copies a history, restores a copy, and rescues a damaged history.
import { chmodSync, copyFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { backup } from 'node:sqlite';

import { ignoreErrors } from '@aepkit/utils';

import { type Database, withDatabase } from './database.js';
import { DAMAGED, HistoryError, historyError, problemOf, withFileErrors } from './errors.js';
import {
  createDraft,
  freeName,
  hasContent,
  locateFile,
  lockFile,
  schemaVersionOf,
  sizeOf,
  syncFile,
  writeWhole,
} from './prepare-file.js';
import { openStored } from './read-history.js';
import { migrate, NO_SOURCE, SCHEMA_VERSION, SEQUENCED, summaries, UNANCHORED } from './schema.js';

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
    throw historyError(error, path);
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
function replaceHistory(path: string, write: (draft: string) => void): string | undefined {
  const unlock = lockFile(path);
  const kept = sizeOf(path) > 0 ? freeName(`${path}.replaced.bak`) : undefined;
  try {
    writeWhole(path, (draft) => {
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
    throw historyError(error, path);
  } finally {
    unlock();
  }
}

function checkHistory(db: Database, path: string): void {
  schemaVersionOf(db, path);
  if (db.value<string>('PRAGMA quick_check(1)') !== 'ok') {
    throw new HistoryError('corrupt', `${path}: ${DAMAGED}`);
  }
}

/** Result of {@link rescueHistory}. */
export interface Rescued {
  /** Events that were saved. */
  readonly events: number;
  /** Events that could not be read. */
  readonly lost: number;
  /**
   * Where the damaged file is now. To keep it, move it to another folder. {@link History.delete}
   * removes this file, and so does a start that finishes an interrupted deletion.
   */
  readonly damaged: string | undefined;
}

/** Rows that a rescue tries to copy with one statement. */
const STEP_ROWS = 1000;
/**
 * Places outside `events` that store an offset of the log. No new Event may get an old offset, or a
 * reader would skip it.
 */
const LAST_OFFSETS = [
  'SELECT max(last_offset) FROM damaged.sessions',
  'SELECT max(last_offset) FROM damaged.deleted',
  'SELECT max(lastOffset, activities) FROM damaged.state',
  // Such a checkpoint is the offset up to which Events were sent to another collector.
  "SELECT max(value) FROM main.checkpoints WHERE name GLOB 'sent to *'",
];

/**
 * Saves what is readable of a damaged history, and continues with that. The history must not be in
 * use. Search and activities are built again when it is opened. Names and pins of sessions,
 * checkpoints and deletions stay. If Events are lost, checkpoints that begin with `received from `
 * are removed, so that senders start again.
 *
 * Throws HistoryError: `locked`, or `corrupt` if nothing can be read. The file is unchanged then.
 */
export function rescueHistory(path: string): Rescued {
  const file = locateFile(path);
  let found = { events: 0, lost: 0 };
  const damaged = replaceHistory(file, (draft) => {
    if (!hasContent(file)) {
      throw new HistoryError('not-a-history', `${file} is empty. Check its path`);
    }
    withDatabase(draft, (db) => {
      migrate(db, 0);
      db.run('ATTACH ? AS damaged', file);
      found = copyReadable(db, file);
    });
  });
  return { ...found, damaged };
}

function copyReadable(
  db: Database,
  path: string,
): { readonly events: number; readonly lost: number } {
  const version = withDatabase(path, (damaged) => schemaVersionOf(damaged, path), {
    readOnly: true,
  });
  if (version !== SCHEMA_VERSION) {
    throw new HistoryError(
      'unavailable',
      `${path} was written by another version. Use that one to rescue it`,
    );
  }
  // A query that meets damage counts as 0.
  const ask = (sql: string): number => ignoreErrors(() => db.value(sql)) ?? 0;
  // If the end of a table is damaged, `+` makes SQLite read an index instead.
  const lastKey = (table: string): number =>
    ask(`SELECT max(rowid) FROM damaged.${table}`) ||
    ask(`SELECT max(+rowid) FROM damaged.${table}`);
  tryCopy(db, 'INSERT OR REPLACE INTO main.checkpoints SELECT * FROM damaged.checkpoints');
  const last = Math.max(lastKey('events'), ...LAST_OFFSETS.map(ask));
  copyRows(
    db,
    'events',
    last,
    'offset, source, id, session, kind, late, epoch, seq, type, time, json',
  );
  for (const table of ['sources', 'sessions', 'deleted']) copyRows(db, table, lastKey(table));
  const events = ask('SELECT count(*) FROM events');
  if (events === 0) {
    throw new HistoryError(
      'corrupt',
      `${path}: nothing can be read. Restore a backup, or try ".recover" in the SQLite shell`,
    );
  }
  // Each offset up to the last one was given to an Event.
  const lost = Math.max(0, last - events - ask('SELECT deletedEvents FROM damaged.state'));
  // `erase` is set while a deletion is unfinished. `revision` continues, because readers ask for
  // the changes after one.
  tryCopy(
    db,
    'UPDATE main.state SET revision = old.revision + 1, erase = old.erase FROM damaged.state AS old',
  );
  // Without these checkpoints, senders start again and bring the lost Events back.
  if (lost > 0) db.exec("DELETE FROM main.checkpoints WHERE name GLOB 'received from *'");
  // Lost rows of sources and sessions are made from their Events. Then all summaries are counted
  // again. `SEQUENCED` Events have their own position. `UNANCHORED` ones, such as commands, have
  // none and arrived before their session had Events. Lost Events count as deleted from now on,
  // since `stats` subtracts that number from the last offset.
  db.exec(`
    INSERT OR IGNORE INTO sources (source, uri) SELECT source, json ->> '$.source' FROM events GROUP BY source;
    INSERT OR IGNORE INTO sessions (session, name, source, agent, first_offset, start_known)
      SELECT session, json ->> '$.session', iif(kind = ${SEQUENCED}, source, ${NO_SOURCE}), json ->> '$.agent', min(offset), 0
      FROM events WHERE kind IN (${SEQUENCED}, ${UNANCHORED}) AND session NOT IN (SELECT session FROM deleted) GROUP BY session;
    UPDATE sessions SET events = 0, first_time = NULL, last_time = NULL, last_offset = NULL, last_type = NULL, ended = 0;
    ${summaries(0)};
    UPDATE state SET lastOffset = ${last}, deletedEvents = ${last - events};
  `);
  return { events, lost };
}

/**
 * Copies the rows of a table up to a key. Parts with an error are copied in smaller and smaller
 * steps, so that only damaged rows are missing.
 */
function copyRows(db: Database, table: string, lastKey: number, columns = '*'): void {
  const sql = `INSERT OR IGNORE INTO main.${table} SELECT ${columns} FROM damaged.${table} WHERE rowid > ? AND rowid <= ?`;
  const copyRange = (after: number, upTo: number): void => {
    if (tryCopy(db, sql, after, upTo) || upTo - after <= 1) return;
    const middle = Math.floor((after + upTo) / 2);
    copyRange(after, middle);
    copyRange(middle, upTo);
  };
  for (let after = 0; after < lastKey; after += STEP_ROWS) {
    copyRange(after, Math.min(lastKey, after + STEP_ROWS));
  }
}

/** Returns false if the statement meets damage. Throws other errors, such as a full disk. */
function tryCopy(db: Database, sql: string, ...values: readonly number[]): boolean {
  try {
    db.run(sql, ...values);
    return true;
  } catch (error) {
    if (problemOf(error) !== DAMAGED) throw error;
    return false;
  }
}
