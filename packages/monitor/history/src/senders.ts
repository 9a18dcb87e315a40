// The first sender of a session owns it: see `Writer`. This file reads and changes who that is.
import { findDeliverer } from '@aepkit/access/principal';

import { conditions, type Database, IN_LIST } from './database.js';
import { reportChange } from './marks.js';
import { NO_SOURCE } from './schema.js';

/** The sessions of one sender. */
export interface SenderSummary {
  readonly sender: string;
  /** Counted per `(source, session)`. */
  readonly sessions: number;
  /** Approximate size of the JSON text of their Events. */
  readonly bytes: number;
  /** When the last of these Events arrived, in milliseconds since 1970. */
  readonly arrivedAt: number;
}

/** Sessions that get another sender, for {@link History.move}. */
export interface Move {
  readonly from: string;
  readonly to: string;
  /** Names of the only sessions to move. Default: all of `from`. */
  readonly sessions?: readonly string[] | undefined;
}

/**
 * Returns the condition that a column has the id of a session of some senders. `?` is their list.
 * The column needs the name of its table.
 */
export function ofSenders(column: `${string}.${string}`): string {
  return `EXISTS (SELECT 1 FROM sessions AS own WHERE own.session = ${column} AND own.source <> ${NO_SOURCE} AND own.sender ${IN_LIST})`;
}

/** See {@link History.senders}. */
export function senders(db: Database): readonly SenderSummary[] {
  return db.all(`SELECT sender, count(*) AS sessions, sum(bytes) AS bytes, max(arrived_at) AS arrivedAt
    FROM sessions WHERE last_offset IS NOT NULL GROUP BY sender ORDER BY sender`);
}

/** See `findSender` of `EventLog` in `@aepkit/hub`. */
export function findSender(db: Database, session: string): string | undefined {
  const sql = `SELECT sender FROM sessions WHERE name = ? AND source <> ${NO_SOURCE}`;
  return db.value<string>(sql, session);
}

/** See `findSessions` of `EventLog` in `@aepkit/hub`. */
export function findSessions(db: Database, wanted: readonly string[]): readonly string[] {
  // As JSON: Node 22 ends a string at U+0000.
  const sql = `SELECT json_quote(name) FROM sessions WHERE sender ${IN_LIST} AND source <> ${NO_SOURCE}`;
  return db.column<string>(sql, JSON.stringify(wanted)).map((name) => JSON.parse(name) as string);
}

/** See {@link History.move}. Call it in a transaction. */
export function moveSessions(db: Database, { from, to, sessions }: Move): number {
  const where = conditions({ 'sender = ?': from, [`name ${IN_LIST}`]: sessions });
  const sql = `UPDATE sessions SET sender = ? WHERE source <> ${NO_SOURCE} AND ${where.sql} RETURNING session`;
  const moved = db.column(sql, to, ...where.values);
  for (const sessionId of moved) reportChange(db, sessionId);
  // The uplink of that sender has left out the sessions that were not its own. It starts again.
  if (moved.length > 0) {
    db.run("DELETE FROM checkpoints WHERE name GLOB 'received from * ' || ?", findDeliverer(to));
  }
  return moved.length;
}
