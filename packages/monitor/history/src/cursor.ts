// Includes a digest of the last Event, so a cursor is invalid if a restore reuses its offset.
import { hash } from 'node:crypto';

import { type LogOffset, type ResolvedCursor, splitCursor } from '@aepkit/hub';

import type { Database } from './database.js';

export function toCursor(db: Database, offset: LogOffset): string {
  const sql =
    'SELECT json_array(offset, source, id, time) FROM events WHERE offset <= ? ORDER BY offset DESC LIMIT 1';
  return `${hash('sha256', db.value<string>(sql, offset) ?? '').slice(0, 16)}:${offset}`;
}

/** `end` is the log's offset, and `missed` its offset when an upstream last reported a loss. */
export function resolveCursor(
  db: Database,
  cursor: string,
  { end, missed }: { readonly end: LogOffset; readonly missed: LogOffset },
): ResolvedCursor | undefined {
  const { tag, offset } = splitCursor(cursor);
  if (offset > end || !/^[\da-f]{16}$/.test(tag)) return undefined;
  if (toCursor(db, offset) === cursor) return { offset, hasGap: offset <= missed };
  // Once its Event is deleted, there's no telling whether a restore has happened too.
  const isDeleted = db.value('SELECT 1 FROM events WHERE offset = ?', offset) === undefined;
  return isDeleted ? { offset, hasGap: true } : undefined;
}
