import { SEQUENCED, UNANCHORED } from '@aepkit/hub/internal';
import { MAX_CLOCK_SKEW_MS } from '@aepkit/model/activity';
import { ignoreErrors } from '@aepkit/utils';

import { replaceHistory } from './backup.js';
import { type Database, withDatabase } from './database.js';
import { classifyError, HistoryError } from './errors.js';
import { migrate } from './migrations.js';
import { ensureFile, hasContent, readSchemaVersion } from './prepare-file.js';
import { NO_SOURCE } from './schema.js';

export interface Rescued {
  /** Number of Events recovered. */
  readonly events: number;
  /** Number of Events that were unreadable. */
  readonly lost: number;
  /**
   * The damaged file's new path. Move it to another folder if you want to keep it:
   * {@link History.delete} removes it, as does resuming an interrupted deletion at startup.
   */
  readonly damaged: string | undefined;
}

/** Rows that a rescue tries to copy with one statement. */
const STEP_ROWS = 1000;
/** Offsets stored outside `events`. New Events must not reuse them, or readers would skip those. */
const LAST_OFFSETS = [
  'SELECT max(last_offset) FROM damaged.sessions',
  'SELECT max(last_offset) FROM damaged.deleted',
  'SELECT max(lastOffset, activities) FROM damaged.state',
  // How far Events have been forwarded to another monitor.
  "SELECT max(value) FROM main.checkpoints WHERE name GLOB 'sent to *'",
];

/**
 * Recreates lost `sources` and `sessions` rows from their Events. `UNANCHORED` Events, such as
 * commands that arrived before their session, get a row without a source.
 */
const RESTORE_SESSIONS = `
  INSERT OR IGNORE INTO sources (source, uri) SELECT source, json ->> '$.source' FROM events GROUP BY source;
  INSERT OR IGNORE INTO sessions (session, name, source, agent, first_offset, start_known, sender)
    SELECT session, json ->> '$.session', iif(kind = ${SEQUENCED}, source, ${NO_SOURCE}), json ->> '$.agent', min(offset), 0, sender
    FROM events WHERE kind IN (${SEQUENCED}, ${UNANCHORED}) AND session NOT IN (SELECT session FROM deleted) GROUP BY session`;

const SUMMARIZE_SESSIONS = `
  UPDATE sessions SET events = 0, first_time = NULL, last_time = NULL, last_offset = NULL, last_type = NULL, bytes = 0;
  UPDATE sessions SET events = total, first_time = earliest, last_time = min(latest, ifnull(arrived + ${MAX_CLOCK_SKEW_MS}, latest)), last_offset = newest,
    last_type = (SELECT type FROM events WHERE offset = newest), bytes = size,
    arrived_at = ifnull(arrived, min(latest, unixepoch() * 1000))
  FROM (
    SELECT session AS session_id, count(*) AS total, min(time) AS earliest, max(time) AS latest, max(offset) AS newest,
      sum(octet_length(json)) AS size, max(arrived_at) AS arrived
    FROM events WHERE kind = ${SEQUENCED} GROUP BY session
  ) WHERE session = session_id`;

/**
 * Replaces a damaged history with whatever can be recovered from it, including session names, pins,
 * checkpoints and deletions. Search and activities are rebuilt the next time it's opened. If any
 * Events are lost, the `received from ` checkpoints are removed so that senders start over. On
 * failure, the file is unchanged.
 *
 * @throws {@link HistoryError} `locked` if the history is in use, or `corrupt` if nothing is
 * readable.
 */
export function rescueHistory(path: string): Rescued {
  const file = ensureFile(path);
  let counts = { events: 0, lost: 0 };
  const damaged = replaceHistory(file, (temp) => {
    if (!hasContent(file)) {
      throw new HistoryError('not-a-history', `${file} is empty. Check its path`);
    }
    // Check before ATTACH, which opens the file for writing.
    withDatabase(file, (db) => readSchemaVersion(db, file), { readOnly: true });
    withDatabase(temp, (db) => {
      migrate(db, 0);
      db.run('ATTACH ? AS damaged', file);
      counts = copyReadable(db, file);
    });
  });
  return { ...counts, damaged };
}

function copyReadable(
  db: Database,
  path: string,
): { readonly events: number; readonly lost: number } {
  // A query that hits a damaged page counts as 0.
  const readNumber = (sql: string): number => ignoreErrors(() => db.value(sql)) ?? 0;
  // If the end of a table is damaged, `+` makes SQLite read an index instead.
  const lastRowId = (table: string): number =>
    readNumber(`SELECT max(rowid) FROM damaged.${table}`) ||
    readNumber(`SELECT max(+rowid) FROM damaged.${table}`);

  // `bookmarks` stays behind, so that links start over and fetch the lost Events again.
  tryCopy(db, 'INSERT OR REPLACE INTO main.checkpoints SELECT * FROM damaged.checkpoints');
  const lastOffset = Math.max(lastRowId('events'), ...LAST_OFFSETS.map(readNumber));
  copyRows(db, 'events', lastOffset);
  for (const table of ['sources', 'sessions', 'deleted']) copyRows(db, table, lastRowId(table));
  const events = readNumber('SELECT count(*) FROM events');
  if (events === 0) {
    throw new HistoryError(
      'corrupt',
      `${path}: nothing can be read. Restore a backup, or try ".recover" in the SQLite shell`,
    );
  }

  // Offsets are assigned without gaps.
  const lost = Math.max(
    0,
    lastOffset - events - readNumber('SELECT deletedEvents FROM damaged.state'),
  );
  // Carry over any unfinished deletion (`erase`), and `revision`, which readers resume from.
  tryCopy(
    db,
    'UPDATE main.state SET revision = old.revision + 1, erase = old.erase FROM damaged.state AS old',
  );
  // Without these checkpoints, senders start over and resend the lost Events.
  if (lost > 0) db.exec("DELETE FROM main.checkpoints WHERE name GLOB 'received from *'");

  db.exec(RESTORE_SESSIONS);
  db.exec(SUMMARIZE_SESSIONS);
  // Count lost Events as deleted, since `stats` subtracts that number from the last offset.
  db.run('UPDATE state SET lastOffset = ?, deletedEvents = ?', lastOffset, lastOffset - events);
  return { events, lost };
}

/** Copies a table, bisecting any range that fails so that only the damaged rows are lost. */
function copyRows(db: Database, table: string, lastRowId: number): void {
  const columns = listColumns(db, table);
  const sql = `INSERT OR IGNORE INTO main.${table} (${columns}) SELECT ${columns} FROM damaged.${table} WHERE rowid > ? AND rowid <= ?`;
  const copyRange = (after: number, upTo: number): void => {
    if (tryCopy(db, sql, after, upTo) || upTo - after <= 1) return;
    const middle = Math.floor((after + upTo) / 2);
    copyRange(after, middle);
    copyRange(middle, upTo);
  };
  for (let after = 0; after < lastRowId; after += STEP_ROWS) {
    copyRange(after, Math.min(lastRowId, after + STEP_ROWS));
  }
}

/** Lists the columns that both schemas have. `table_info` omits generated columns. */
function listColumns(db: Database, table: string): string {
  const sql = `SELECT name FROM pragma_table_info(:table, 'damaged')
    INTERSECT SELECT name FROM pragma_table_info(:table, 'main')`;
  return db.column<string>(sql, { table }).join();
}

/** Returns false on corruption, and rethrows other errors, such as a full disk. */
function tryCopy(db: Database, sql: string, ...values: readonly number[]): boolean {
  try {
    db.run(sql, ...values);
    return true;
  } catch (error) {
    if (classifyError(error) !== 'damaged') throw error;
    return false;
  }
}
