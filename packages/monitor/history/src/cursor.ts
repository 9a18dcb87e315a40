// Includes a digest of the last Event, so a cursor is invalid if a restore reuses its offset.
import { hash } from 'node:crypto';

import type { LogOffset } from '@aepkit/hub';

import type { Database } from './database.js';

export function toCursor(db: Database, offset: LogOffset): string {
  const sql =
    'SELECT json_array(offset, source, id, time) FROM events WHERE offset <= ? ORDER BY offset DESC LIMIT 1';
  return `${hash('sha256', db.value<string>(sql, offset) ?? '').slice(0, 16)}:${offset}`;
}
