import { hash } from 'node:crypto';

import type { SeqPosition } from '@aepkit/envelope';
import { prefixRoot, type StoredPosition } from '@aepkit/envelope/internal';
import { MIN_POSITION, UPPER_BOUND } from '@aepkit/hub/internal';

import type { Database } from './database.js';
import { NO_SOURCE } from './schema.js';

export interface EventRange {
  readonly sessionId: number;
  /** Value of `events.kind`, such as `SEQUENCED` for Events with a position of their own. */
  readonly kind: number;
  /** The lowest position to include. */
  readonly floor?: SeqPosition | undefined;
  /** The highest offset to include. */
  readonly upTo?: number;
}

/** Returns the n-th highest position in a range, counting from 1. Takes O(n) time. */
export function nthHighest(
  db: Database,
  n: number,
  { sessionId, kind, floor = MIN_POSITION, upTo = UPPER_BOUND }: EventRange,
): StoredPosition | undefined {
  if (n === Infinity) return undefined;
  const sql = `SELECT epoch, seq, offset FROM events WHERE session = ? AND kind = ? AND (epoch, seq) >= (?, ?) AND offset <= ?
    ORDER BY epoch DESC, seq DESC, offset DESC LIMIT 1 OFFSET ?`;
  return db.get(sql, sessionId, kind, floor.epoch, floor.seq, upTo, n - 1);
}

/** Tombstones store a hash, so a deleted session's name doesn't remain in the file. */
export function hashName(name: string | Uint8Array): Uint8Array {
  return hash('sha256', name, 'buffer');
}

/** Returns a session's highest deleted position. */
export function deletedPosition(db: Database, name: string): SeqPosition | undefined {
  return db.get(
    'SELECT epoch, seq FROM deleted WHERE name = ? ORDER BY epoch DESC, seq DESC LIMIT 1',
    hashName(name),
  );
}

export function findDeletionTime(db: Database, name: string): number | undefined {
  return db.value('SELECT max(time) FROM deleted WHERE name = ?', hashName(name));
}

/** A session name has one id per source. */
export function findSessionIds(db: Database, name: string): number[] {
  return db.column('SELECT session FROM sessions WHERE name = ?', name);
}

export function findPlaceholders(db: Database, prefixes: readonly string[]): number[] {
  // `0` is the character after the slash.
  const sql = `SELECT session FROM sessions AS own WHERE source = ${NO_SOURCE}
    AND (name = :root OR (name >= :root || '/' AND name < :root || '0'))
    AND NOT EXISTS (SELECT 1 FROM sessions WHERE name = own.name AND source != ${NO_SOURCE})`;
  return prefixes.flatMap((prefix) => db.column(sql, { root: prefixRoot(prefix) }));
}
