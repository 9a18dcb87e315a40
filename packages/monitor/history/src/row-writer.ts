import type { Change } from '@aepkit/model/activity';

import type { Database } from './database.js';
import { dropSavepoints } from './savepoints.js';
import { ROW_TABLES, type RowTable } from './schema.js';

/** All rows of one kind have the same columns, so their statement is built only once. */
const INSERTS = new Map<Change['kind'], { sql: string; names: readonly string[] }>();

export function clearDerived(db: Database, session: number): void {
  db.run('DELETE FROM activities WHERE session = ?', session);
  db.run('DELETE FROM outdated WHERE session = ?', session);
  for (const table of ROW_TABLES) db.run(`DELETE FROM ${table} WHERE sessionId = ?`, session);
  dropSavepoints(db, session);
}

export function tableOf({ kind }: Change): RowTable {
  return kind === 'correction' ? 'calls' : `${kind}s`;
}

/**
 * Column names come from `@aepkit/model/activity`, never from an Event, so they're safe to
 * interpolate. A `correction` updates some columns of an earlier call.
 */
export function writeChange(db: Database, session: number, { kind, row }: Change): void {
  if (kind === 'correction') {
    const columns = Object.keys(row).map((name) => `${name} = ?`);
    const sql = `UPDATE calls SET ${columns.join()} WHERE sessionId = ? AND number = ?`;
    db.run(sql, ...Object.values<string | number | null>(row), session, row.number);
    return;
  }
  let insert = INSERTS.get(kind);
  if (insert === undefined) {
    const names = Object.keys(row);
    const sql = `INSERT OR REPLACE INTO ${kind}s (sessionId, ${names.join()}) VALUES (?${',?'.repeat(names.length)})`;
    insert = { sql, names };
    INSERTS.set(kind, insert);
  }
  const values = insert.names.map((name) => Reflect.get(row, name) as string | number | null);
  db.run(insert.sql, session, ...values);
}
