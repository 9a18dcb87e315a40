// Reads and changes session ownership. `Writer` assigns each session to its first sender.
import { findDeliverer } from '@aepkit/access/internal/principal';

import { conditions, type Database, IN_LIST } from './database.js';
import { reportChange } from './marks.js';
import { NO_SOURCE } from './schema.js';

/** The sessions of one sender. */
export interface SenderSummary {
  readonly sender: string;
  /** Counted per `(source, session)`. */
  readonly sessions: number;
  /** The approximate size of their Events' JSON. */
  readonly bytes: number;
  /** When the last of these Events arrived, in Unix milliseconds. */
  readonly arrivedAt: number;
}

/** A transfer of sessions from one sender to another. */
export interface Move {
  readonly from: string;
  readonly to: string;
  /** Limits the move to the sessions with these names. */
  readonly sessions?: readonly string[] | undefined;
}

/**
 * Matches rows whose session id, in a table-qualified column, belongs to a sender listed in `?`.
 */
export function ofSenders(column: `${string}.${string}`): string {
  return `EXISTS (SELECT 1 FROM sessions AS own WHERE own.session = ${column} AND own.source <> ${NO_SOURCE} AND own.sender ${IN_LIST})`;
}

export function listSenders(db: Database): readonly SenderSummary[] {
  return db.all(`SELECT sender, count(*) AS sessions, sum(bytes) AS bytes, max(arrived_at) AS arrivedAt
    FROM sessions WHERE last_offset IS NOT NULL GROUP BY sender ORDER BY sender`);
}

export function findSender(db: Database, session: string): string | undefined {
  const sql = `SELECT sender FROM sessions WHERE name = ? AND source <> ${NO_SOURCE}`;
  return db.value<string>(sql, session);
}

export function findSessions(db: Database, senders: readonly string[]): readonly string[] {
  // Read names as JSON, because Node 22 truncates strings at U+0000.
  const sql = `SELECT json_quote(name) FROM sessions WHERE sender ${IN_LIST} AND source <> ${NO_SOURCE}`;
  return db.column<string>(sql, JSON.stringify(senders)).map((name) => JSON.parse(name) as string);
}

/** Must run in a transaction. */
export function moveSessions(db: Database, { from, to, sessions }: Move): number {
  const where = conditions({ 'sender = ?': from, [`name ${IN_LIST}`]: sessions });
  const sql = `UPDATE sessions SET sender = ? WHERE source <> ${NO_SOURCE} AND ${where.sql} RETURNING session`;
  const movedIds = db.column(sql, to, ...where.values);
  for (const sessionId of movedIds) reportChange(db, sessionId);
  // The new sender's uplink skipped these sessions while it didn't own them, so make it start over.
  if (movedIds.length > 0) {
    db.run("DELETE FROM checkpoints WHERE name GLOB 'received from * ' || ?", findDeliverer(to));
  }
  return movedIds.length;
}
