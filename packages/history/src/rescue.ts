import { ignoreErrors } from '@aepkit/envelope/internal';

import { replaceHistory } from './backup.js';
import { type Database, withDatabase } from './database.js';
import { HistoryError, historyError } from './errors.js';
import { hasContent, locateFile, schemaVersionOf } from './prepare-file.js';
import { migrate, NOBODY, SCHEMA_VERSION, SEQUENCED, summaries, UNANCHORED } from './schema.js';

/** Result of {@link rescueHistory}. */
export interface Rescued {
  /** Events that were saved. */
  readonly events: number;
  /** Events that could not be read. */
  readonly lost: number;
  /** The damaged file. Delete it when you no longer need it. */
  readonly damaged: string | undefined;
}

const STEP_ROWS = 1000;

/**
 * Saves what is readable of a damaged history, and continues with that. The history must not be in use. Search and activities are built again when
 * it is opened.
 *
 * Throws HistoryError: `locked`, or `corrupt` if nothing can be read. The file is unchanged then.
 */
export function rescueHistory(path: string): Rescued {
  const file = locateFile(path);
  let found = { events: 0, lost: 0 };
  const damaged = replaceHistory(file, (draft) => {
    if (!hasContent(file)) throw new HistoryError('not-a-history', `${file} is empty`);
    withDatabase(draft, (db) => {
      migrate(db, 0);
      db.run('ATTACH ? AS damaged', file);
      found = copyReadable(db, file);
    });
  });
  return { ...found, damaged };
}

function copyReadable(db: Database, path: string): { readonly events: number; readonly lost: number } {
  const version = withDatabase(path, (damaged) => schemaVersionOf(damaged, path), { readOnly: true });
  if (version !== SCHEMA_VERSION) throw new HistoryError('unavailable', `${path} was written by another version. Use that one to rescue it`);
  const ask = (sql: string): number => ignoreErrors(() => db.value(sql)) ?? 0;
  const last = Math.max(ask('SELECT max(offset) FROM damaged.events'), ask('SELECT max(last_offset) FROM damaged.sessions'), ask('SELECT lastOffset FROM damaged.state'));
  const columns = 'offset, source, id, session, kind, late, epoch, seq, type, time, json';
  copyRows(db, { table: 'events', key: 'offset', columns, last });
  copyRows(db, { table: 'sources', key: 'source', columns: '*', last: ask('SELECT max(source) FROM damaged.sources') });
  copyRows(db, { table: 'sessions', key: 'session', columns: '*', last: ask('SELECT max(session) FROM damaged.sessions') });
  copyRows(db, { table: 'deleted', key: 'session', columns: '*', last: ask('SELECT max(session) FROM damaged.deleted') });
  const events = ask('SELECT count(*) FROM events');
  if (events === 0) throw new HistoryError('corrupt', `${path}: nothing can be read. Restore a backup, or try ".recover" in the SQLite shell`);
  const deleted = ask('SELECT deletedEvents FROM damaged.state');
  db.exec(`
    INSERT OR IGNORE INTO sources (source, uri) SELECT source, json ->> '$.source' FROM events GROUP BY source;
    INSERT OR IGNORE INTO sessions (session, name, source, agent, first_offset, start_known)
      SELECT session, json ->> '$.session', iif(kind = ${SEQUENCED}, source, ${NOBODY}), json ->> '$.agent', min(offset), 0
      FROM events WHERE kind IN (${SEQUENCED}, ${UNANCHORED}) AND session NOT IN (SELECT session FROM deleted) GROUP BY session;
    UPDATE sessions SET events = 0, first_time = NULL, last_time = NULL, last_offset = NULL, last_type = NULL, ended = 0;
    ${summaries(0)};
    UPDATE state SET lastOffset = ${last}, deletedEvents = ${String(last - events)}, revision = ${String(ask('SELECT revision FROM damaged.state') + 1)};
  `);
  return { events, lost: Math.max(0, last - deleted - events) };
}

/** Copies the rows of a table up to a key. Parts with an error are copied in smaller and smaller steps, so that only damaged rows are missing. */
function copyRows(db: Database, { table, key, columns, last }: { readonly table: string; readonly key: string; readonly columns: string; readonly last: number }): void {
  const names = columns === '*' ? '' : `(${columns})`;
  const copy = db.prepare(`INSERT OR IGNORE INTO main.${table} ${names} SELECT ${columns} FROM damaged.${table} WHERE ${key} > ? AND ${key} <= ?`);
  const copyRange = (after: number, upTo: number): void => {
    try {
      copy.run(after, upTo);
    } catch (error) {
      if (historyError(error, table).code !== 'corrupt') throw error;
      if (upTo - after <= 1) return;
      const middle = Math.floor((after + upTo) / 2);
      copyRange(after, middle);
      copyRange(middle, upTo);
    }
  };
  for (let after = 0; after < last; after += STEP_ROWS) copyRange(after, Math.min(last, after + STEP_ROWS));
}
