import { statSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { ActivityQueries } from './activity-queries.js';
import { openReader } from './connection.js';
import { HistoryError, historyError, isUnopenable } from './errors.js';
import { EventQueries } from './event-queries.js';
import type { HistoryReader } from './history.js';
import { Positions } from './positions.js';
import { hasContent, newerSchema, schemaVersionOf } from './prepare-file.js';
import { Reader } from './reader.js';
import { LAST_OFFSET, SCHEMA_VERSION } from './schema.js';
import { SearchQueries } from './search-queries.js';
import { SessionQueries } from './session-queries.js';
import { TrendQueries } from './trend-queries.js';

/** A history that another process may be writing. */
export interface ReadOnlyHistory extends HistoryReader {
  close(): void;
}

/**
 * Opens a store for reading only. It creates, upgrades and locks nothing, and a writer may run meanwhile. Events committed by a process that
 * was killed are there. SQLite may create `-wal` and `-shm` files beside the store.
 *
 * Throws HistoryError `not-a-history`, `newer-schema`, `corrupt` or `unavailable`. The last one also means that there is no file, or one with
 * an older schema, which {@link openHistory} upgrades.
 *
 * @example
 * const stored = readHistory('data/history.db');
 * for await (const { json } of stored.events()) process.stdout.write(`${json}\n`);
 * stored.close();
 */
export function readHistory(path: string): ReadOnlyHistory {
  try {
    if (!hasContent(path)) throw new HistoryError('not-a-history', `${path} is empty`);
    const reader = new Reader(path, openStored);
    return {
      ...queriesOf(reader),
      close: () => {
        reader.close();
      },
    };
  } catch (error) {
    throw historyError(error, path);
  }
}

/** Returns all queries on a connection. */
export function queriesOf(reader: Reader): HistoryReader {
  const positions = new Positions(reader);
  const sessions = new SessionQueries(reader);
  const events = new EventQueries(reader);
  const activities = new ActivityQueries(reader);
  const search = new SearchQueries(reader);
  const trends = new TrendQueries(reader);
  const state = reader.prepare(`SELECT ${LAST_OFFSET} AS offset, revision FROM state`);
  const note = reader.prepare('SELECT value FROM notes WHERE name = ?');
  return {
    offset: () => reader.once(() => Number(state.get()?.offset)),
    revision: () => reader.once(() => Number(state.get()?.revision)),
    note: (name) => reader.ask(() => note.get(name)?.value as number | undefined),
    sessions: (query = {}) => reader.ask(() => sessions.list(query)),
    changes: (after, limit) => reader.ask(() => sessions.changes(after, limit)),
    rows: (table, query) => reader.ask(() => activities.rows(table, query)),
    deletedPosition: (session) => reader.ask(() => positions.deleted(session)),
    event: (source, id) => reader.ask(() => events.event(source, id)),
    gaps: (session) => reader.ask(() => events.gaps(session)),
    has: (source, id) => reader.ask(() => events.has(source, id)),
    events: (query = {}) => reader.each(events.run(query)),
    usage: (query) => reader.each(trends.usage(query)),
    waits: (query) => reader.each(trends.waits(query)),
    tools: (query) => reader.result(trends.tools(query)),
    search: (query) => reader.result(search.run(query)),
  };
}

/** Opens a history for reading, whether or not it is in use. Throws HistoryError. */
export function openStored(path: string): DatabaseSync {
  const db = openReadable(path);
  try {
    const found = schemaVersionOf(db, path);
    if (found > SCHEMA_VERSION) throw newerSchema(path, found, SCHEMA_VERSION);
    if (found < SCHEMA_VERSION) throw new HistoryError('unavailable', `${path} was written by an older version. Start a collector on it once to upgrade it`);
    return db;
  } catch (error) {
    db.close();
    throw error;
  }
}

/** SQLite needs files beside the store. If it cannot create them and there is no write-ahead log with content, the store alone is complete. */
function openReadable(path: string): DatabaseSync {
  let db: DatabaseSync | undefined;
  try {
    db = openReader(path);
    db.prepare('PRAGMA application_id').get();
    return db;
  } catch (error) {
    db?.close();
    if (!isUnopenable(error) || (statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ?? 0) > 0) throw error;
    const url = pathToFileURL(path);
    url.searchParams.set('immutable', '1');
    return openReader(url);
  }
}
