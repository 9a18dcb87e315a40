// Deletes sessions: first from all lists, then their Events, some at a time, and last their text
// from the file. After a crash, the next start continues.
import { rmSync } from 'node:fs';

import { ANCHORED, SEQUENCED } from '@aepkit/hub/durable';

import { type Database, IN_LIST } from './database.js';
import { clearDerived } from './derive.js';
import { hashName, nthHighest } from './positions.js';
import { listCopies } from './prepare-file.js';
import { chooseExpired, type Retention, sumBytes, type Unit } from './retention.js';
import { LOOSE, NO_SOURCE, readState } from './schema.js';
import type { Scrub } from './scrub.js';

/** Events that one step deletes. */
const STEP_EVENTS = 200;
/** Pages of the index of words that one step merges. */
const MERGE_PAGES = 200;
const MANY_SOURCE_BYTES = 256 * 1024;
/** Offsets that one step searches for sources in use. */
const STEP_OFFSETS = 5000;

/** Sessions that were deleted. */
export interface Deleted {
  readonly sessions: number;
  readonly events: number;
}

/** Units that one step deletes. Commits wait for a step. */
export const STEP_UNITS = 20;

/** `sessions.bytes` leaves out the commands for a session, of which there can be any number. */
const COMMAND_BYTES = `SELECT ifnull(sum(octet_length(json)), 0) FROM events WHERE session = sessions.session AND kind = ${ANCHORED} AND NOT ${LOOSE}`;
const UNITS = `
  SELECT session AS sessionId, sender, bytes + (${COMMAND_BYTES}) AS bytes, arrived_at AS arrivedAt, last_time AS lastTime, last_offset AS lastOffset, pinned FROM sessions WHERE last_offset IS NOT NULL
  UNION ALL SELECT NULL, sender, sum(octet_length(json)), NULL, NULL, max(offset), 0 FROM events WHERE ${LOOSE} GROUP BY sender`;

/** Returns what a retention does not keep. Empty: all stays. */
export function findExpired(db: Database, retention: Retention, now: number): readonly Unit[] {
  // Space of deleted Events is free for new ones.
  const fileBytes =
    db.value(
      'SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size',
    ) ?? 0;
  const units = db.all<Unit>(UNITS);
  // Rows and indexes grow with the JSON text, so the text has to shrink as much as the file.
  const { maxBytes = Infinity } = retention;
  const maxText = fileBytes > maxBytes ? (sumBytes(units) * maxBytes) / fileBytes : Infinity;
  return chooseExpired(units, { ...retention, maxBytes: maxText }, now);
}

/**
 * Returns those of some sessions that have no pin, and no Event after an offset. Either can have
 * come since {@link findExpired} chose them.
 */
export function filterUnchanged(
  db: Database,
  sessionIds: readonly number[],
  keepAfter: number,
): readonly number[] {
  // `last_offset` leaves out Events that other sources sent about the session (`ANCHORED`), such as
  // commands, so they are checked separately. Each `+` keeps SQLite from searching by offset.
  const sql = `SELECT session FROM sessions WHERE session IN (SELECT value FROM json_each(:ids)) AND pinned = 0 AND +last_offset <= :keepAfter
    AND NOT EXISTS (SELECT 1 FROM events WHERE session = sessions.session AND kind = ${ANCHORED} AND +offset > :keepAfter)`;
  return db.column(sql, { ids: JSON.stringify(sessionIds), keepAfter });
}

/** Deletes some loose Events of a sender up to an offset, and returns their number. */
export function deleteLooseEvents(db: Database, { sender, lastOffset }: Unit): number {
  const some = `FROM events WHERE sender = ? AND offset <= ? AND ${LOOSE} ORDER BY offset LIMIT ${STEP_EVENTS}`;
  return db.transaction('write', () => {
    // No later Event may get the offset of a deleted one.
    db.run('UPDATE state SET lastOffset = ?', readState(db).offset);
    return deleteSome(db, some, sender, lastOffset);
  });
}

/**
 * `request`: the text of the sessions must be nowhere in the file. `retention`: only their space is
 * needed.
 */
export type DeleteReason = 'request' | 'retention';

/** Removes sessions from all lists. Call it in a transaction, and then {@link finishDeletion}. */
export function startDeletion(
  db: Database,
  sessions: readonly number[],
  reason: DeleteReason,
): Deleted {
  const deleted = { sessions: 0, events: 0 };
  // No later Event may get the offset of a deleted one.
  db.run(
    'UPDATE state SET lastOffset = ?, revision = revision + 1, erase = max(erase, ?)',
    readState(db).offset,
    Number(reason === 'request'),
  );
  for (const sessionId of sessions) {
    const events = unlistSession(db, sessionId, reason);
    if (events === undefined) continue;
    deleted.sessions += 1;
    deleted.events += events;
  }
  return deleted;
}

/**
 * Moves a session to `deleted`. Returns the number of its Events, or undefined if it is unknown.
 */
function unlistSession(db: Database, sessionId: number, reason: DeleteReason): number | undefined {
  // The name is read as bytes, because Node 22 ends a string at U+0000.
  const session = db.get<{ name: Uint8Array; events: number; lastTime: number }>(
    `SELECT CAST(name AS BLOB) AS name, events,
      (SELECT max(time) FROM events WHERE session = sessions.session AND kind = ${SEQUENCED}) AS lastTime FROM sessions WHERE session = ?`,
    sessionId,
  );
  if (session === undefined) return undefined;
  const { name, events, lastTime } = session;

  // Events of this session up to `time` are dropped from now on. So a request also drops the Events
  // in flight, but a retention does not.
  const time = Math.max(lastTime, reason === 'request' ? Date.now() : 0);
  // If the session continues, its emitter has to start after this position.
  const { epoch, seq } = nthHighest(db, 1, { sessionId, kind: SEQUENCED }) ?? { epoch: 0, seq: 0 };

  // Commands that came before the first Event of the session have a row without a source.
  const rows = `sessions WHERE session = :sessionId OR (name = CAST(:name AS TEXT) AND source = ${NO_SOURCE})`;
  const lastOffset = 'SELECT ifnull(max(offset), 0) FROM events WHERE session = sessions.session';
  db.run(
    `INSERT INTO deleted SELECT session, :hash, :time, :epoch, :seq, (${lastOffset}), revision, 0 FROM state, ${rows}`,
    { hash: hashName(name), time, epoch, seq, sessionId, name },
  );
  db.run(`DELETE FROM ${rows}`, { sessionId, name });
  clearDerived(db, sessionId);
  return events;
}

/** Removes what is left of deleted sessions, and yields between short steps. */
export function* finishDeletion(
  db: Database,
  path: string,
  scrub: Scrub,
): Generator<void, void, void> {
  for (const sessionId of db.column('SELECT session FROM deleted WHERE erased = 0')) {
    while (db.transaction('write', () => deleteEvents(db, sessionId)) > 0) yield;
    db.run('UPDATE deleted SET erased = 1 WHERE session = ?', sessionId);
  }

  // `erase` is set by a deletion on request, and stays set until the text has left the file.
  if (readState(db).erase === 0) return;
  // The index keeps the words of deleted Events until its parts are merged. A negative number of
  // pages tells SQLite to start a merge of all parts.
  mergeIndex(db, -MERGE_PAGES);
  while (mergeIndex(db)) yield;
  // The address of a source can contain the name of its session.
  yield* deleteUnusedSources(db);
  // Copies that an upgrade or a restore has left can contain the text, too.
  for (const copy of listCopies(path)) rmSync(copy, { force: true });
  yield* scrub();
  db.run('UPDATE state SET erase = 0');
}

/**
 * Deletes the sources and names that only deleted Events had. A sender chooses their length, so
 * they could otherwise fill the space of the others.
 */
export function* deleteUnusedNames(db: Database): Generator<void, void, void> {
  db.run(
    `DELETE FROM sessions WHERE source = ${NO_SOURCE} AND NOT EXISTS (SELECT 1 FROM events WHERE session = sessions.session)`,
  );
  // This reads all Events, so it waits until it can free much.
  if ((db.value('SELECT sum(octet_length(uri)) FROM sources') ?? 0) > MANY_SOURCE_BYTES) {
    yield* deleteUnusedSources(db);
  }
}

function* deleteUnusedSources(db: Database): Generator<void, void, void> {
  const unused = new Set(
    db.column('SELECT source FROM sources EXCEPT SELECT source FROM sessions'),
  );
  const sql = 'SELECT DISTINCT source FROM events WHERE offset > ? AND offset <= ?';
  // No commit may come between the last search and the deletion.
  for (let after = 0; unused.size > 0 && after < readState(db).offset; after += STEP_OFFSETS) {
    yield;
    for (const source of db.column(sql, after, after + STEP_OFFSETS)) unused.delete(source);
  }
  db.run(`DELETE FROM sources WHERE source ${IN_LIST}`, JSON.stringify([...unused]));
}

/** Deletes some Events of a session, and returns their number. */
function deleteEvents(db: Database, session: number): number {
  const some = `FROM events WHERE session = ? ORDER BY kind, epoch, seq, offset LIMIT ${STEP_EVENTS}`;
  return deleteSome(db, some, session);
}

/** Deletes the Events that the end of a query selects, and returns their number. */
function deleteSome(db: Database, some: string, ...values: readonly (string | number)[]): number {
  // `texts` is the index of words. Its row id is `events.recency`, which combines the hour and the
  // offset of an Event.
  db.run(`DELETE FROM texts WHERE rowid IN (SELECT recency ${some})`, ...values);
  const count = db.run(`DELETE FROM events WHERE offset IN (SELECT offset ${some})`, ...values);
  db.run('UPDATE state SET deletedEvents = deletedEvents + ?', count);
  return count;
}

/**
 * Merges some parts of the index of words, which frees the space of deleted Events. Returns whether
 * there was something to merge.
 */
export function mergeIndex(db: Database, pages: number = MERGE_PAGES): boolean {
  const changes = (): number => db.value('SELECT total_changes()') ?? 0;
  const before = changes();
  db.run("INSERT INTO texts (texts, rank) VALUES ('merge', ?)", pages);
  // The command itself counts as one change.
  return changes() - before > 1;
}
