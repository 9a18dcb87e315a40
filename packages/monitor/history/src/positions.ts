import { hash } from 'node:crypto';

import type { SeqPosition } from '@aepkit/envelope';
import { prefixRoot } from '@aepkit/envelope/internal';
import { SEQUENCED } from '@aepkit/hub/internal';

import type { Database } from './database.js';
import { NO_SOURCE } from './schema.js';

/** Returns the highest position in a session's row. */
export function highestPosition(db: Database, sessionId: number): SeqPosition | undefined {
  const sql = `SELECT epoch, seq FROM events WHERE session = ? AND kind = ${SEQUENCED} ORDER BY epoch DESC, seq DESC LIMIT 1`;
  return db.get(sql, sessionId);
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

/** `0` is the character after the slash. */
const IS_UNDER_ROOT = `(name = :root OR (name >= :root || '/' AND name < :root || '0'))`;

/** Returns the names under some prefixes, oldest first, unless there are more than `max`. */
export function findNamesUnder(
  db: Database,
  prefixes: readonly string[],
  max: number,
): string[] | undefined {
  // Names are read as JSON, as Node 22 truncates at U+0000.
  const sql = `SELECT session, json_quote(name) AS name FROM sessions
    WHERE ${IS_UNDER_ROOT} LIMIT :limit`;
  const rows: { session: number; name: string }[] = [];
  for (const prefix of prefixes) {
    const bounds = { root: prefixRoot(prefix), limit: max + 1 - rows.length };
    rows.push(...db.all<(typeof rows)[number]>(sql, bounds));
    if (rows.length > max) return undefined;
  }
  return rows.sort((a, b) => a.session - b.session).map(({ name }) => JSON.parse(name) as string);
}

export function findPlaceholders(db: Database, prefixes: readonly string[]): number[] {
  const sql = `SELECT session FROM sessions AS own WHERE source = ${NO_SOURCE}
    AND ${IS_UNDER_ROOT}
    AND NOT EXISTS (SELECT 1 FROM sessions WHERE name = own.name AND source != ${NO_SOURCE})`;
  return prefixes.flatMap((prefix) => db.column(sql, { root: prefixRoot(prefix) }));
}
