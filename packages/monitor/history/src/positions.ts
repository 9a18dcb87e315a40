import { hash } from 'node:crypto';

import type { SeqPosition, StoredPosition } from '@aepkit/envelope';
import { NEWEST, START } from '@aepkit/hub/durable';

import type { Database } from './database.js';

/** Some Events of one session. */
export interface EventRange {
  readonly sessionId: number;
  /** Value of `events.kind`, such as `SEQUENCED` for Events with a position of their own. */
  readonly kind: number;
  /** Lowest position that counts. */
  readonly floor?: SeqPosition | undefined;
  /** Highest offset that counts. */
  readonly upTo?: number;
}

/**
 * Returns the n-th Event of a range, counted down from the highest position. The highest is number
 * 1. The query takes longer the larger `n` is.
 */
export function nthHighest(
  db: Database,
  n: number,
  { sessionId, kind, floor = START, upTo = NEWEST }: EventRange,
): StoredPosition | undefined {
  if (n === Infinity) return undefined;
  const sql = `SELECT epoch, seq, offset FROM events WHERE session = ? AND kind = ? AND (epoch, seq) >= (?, ?) AND offset <= ?
    ORDER BY epoch DESC, seq DESC, offset DESC LIMIT 1 OFFSET ?`;
  return db.get(sql, sessionId, kind, floor.epoch, floor.seq, upTo, n - 1);
}

/**
 * Returns the hash under which a deleted session is remembered, so that its name does not stay in
 * the file.
 */
export function hashName(name: string | Uint8Array): Uint8Array {
  return hash('sha256', name, 'buffer');
}

/** Returns the highest position that was deleted of a session. */
export function deletedPosition(db: Database, name: string): SeqPosition | undefined {
  return db.get(
    'SELECT epoch, seq FROM deleted WHERE name = ? ORDER BY epoch DESC, seq DESC LIMIT 1',
    hashName(name),
  );
}

/** Returns the ids of the sessions with a name: one for each source. */
export function findSessionIds(db: Database, name: string): number[] {
  return db.column('SELECT session FROM sessions WHERE name = ?', name);
}
