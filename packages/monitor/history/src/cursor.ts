// A cursor is `ID.TIME.DIGEST:OFFSET`. The time and the digest are those of the last Event or loss,
// which tells whether a restore has reused the offset, and about where the two histories parted.
import { hash, randomInt } from 'node:crypto';

import type { Exhausted, LogOffset, Loss, ResolvedCursor } from '@aepkit/hub';
import { findLast, Losses, MAX_LOSSES, type ReplayScope, splitCursor } from '@aepkit/hub/internal';

import type { Database } from './database.js';
import { setCheckpoint } from './marks.js';
import type { Reader } from './reader.js';

const TAG = /^(\d{1,15})\.(\d{1,15})\.[\da-f]{16}$/;

/** Each loss is a checkpoint with its time, and a bookmark if it names a session. */
const lossName = (offset: LogOffset): string => `loss ${String(offset).padStart(15, '0')}`;
const LOSSES = `SELECT CAST(substr(name, 6) AS INTEGER) AS offset, value AS time, '' AS key FROM checkpoints WHERE name GLOB 'loss *'`;

/** An Event or a loss. */
interface Entry {
  readonly offset: LogOffset;
  /** When it arrived, in Unix milliseconds. */
  readonly time: number;
  readonly key: string;
}

/** Gives a history the id that tells its cursors from another's, unless it has one. */
export function ensureId(db: Database): void {
  if (readId(db) === 0) setCheckpoint(db, 'id', randomInt(1, 2 ** 48));
}

export function addLoss(db: Database, offset: LogOffset, earliest?: Exhausted): void {
  if (earliest !== undefined) {
    const text = JSON.stringify({ ...earliest, session: toLossKey(earliest.session) });
    db.run("INSERT OR REPLACE INTO bookmarks VALUES ('aepkit.' || ?, ?)", lossName(offset), text);
  }
  setCheckpoint(db, lossName(offset), Date.now());
  db.run('UPDATE state SET lastOffset = ?, deletedEvents = deletedEvents + 1', offset);
}

export function findLoss(db: Database, after: LogOffset): LogOffset | undefined {
  return db.get<Entry>(`${LOSSES} AND name > ? ORDER BY name LIMIT 1`, lossName(after))?.offset;
}

/** Reads the latest losses, for a replay by position. */
export function readLosses(db: Database): ReplayScope['losses'] {
  const sql = `SELECT offset, (SELECT text FROM bookmarks WHERE name = printf('aepkit.loss %015d', offset)) AS text
    FROM (${LOSSES} ORDER BY name DESC LIMIT ${MAX_LOSSES}) ORDER BY offset`;
  const rows = db.all<{ offset: LogOffset; text: string | null }>(sql);
  const losses = new Losses();
  for (const { offset, text } of rows) losses.add(offset, JSON.parse(text ?? '"unknown"') as Loss);
  return {
    findNamed: (session) => (rows.length === 0 ? [] : losses.findNamed(toLossKey(session))),
    hasUnknown: (after, upTo) => losses.hasUnknown(after, upTo),
  };
}

/** A session's name mustn't remain in the file once it's deleted. */
function toLossKey(session: string): string {
  return hash('sha256', session);
}

export function toCursor(db: Database, offset: LogOffset): string {
  const { time, ...entry } = findEntry(db, offset);
  const digest = hash('sha256', `${entry.offset} ${entry.key}`).slice(0, 16);
  return `${readId(db)}.${time}.${digest}:${offset}`;
}

/** `end` is the log's offset. */
export async function resolveCursor(
  reader: Reader,
  cursor: string,
  end: LogOffset,
): Promise<ResolvedCursor | undefined> {
  const { db } = reader;
  const { tag, offset } = splitCursor(cursor);
  const [, id, time = 0] = TAG.exec(tag)?.map(Number) ?? [];
  if (id !== reader.readSync(() => readId(db))) return undefined;
  if (offset <= end && reader.readSync(() => toCursor(db, offset)) === cursor) {
    return { offset, hasGap: false };
  }
  // Its Event has been deleted or undone. Whatever has arrived since a restore is newer.
  const isShared = (each: LogOffset): boolean =>
    reader.readSync(() => findEntry(db, each)).time <= time;
  return { offset: await findLast(0, Math.min(offset, end), isShared), hasGap: true };
}

function readId(db: Database): number {
  return db.value("SELECT value FROM checkpoints WHERE name = 'id'") ?? 0;
}

/** Returns the last entry up to an offset. */
function findEntry(db: Database, upTo: LogOffset): Entry {
  const event = db.get<Entry>(
    'SELECT offset, ifnull(arrived_at, 0) AS time, json_array(source, id, events.time) AS key FROM events WHERE offset <= ? ORDER BY offset DESC LIMIT 1',
    upTo,
  ) ?? { offset: 0, time: 0, key: '' };
  const loss = db.get<Entry>(`${LOSSES} AND name <= ? ORDER BY name DESC LIMIT 1`, lossName(upTo));
  return loss !== undefined && loss.offset > event.offset ? loss : event;
}
