import type { Names } from '@aepkit/hub';

import type { Query } from './database.js';
import { escaped, unescaped } from './sql.js';

// Each statement returns a row if the name $1 had the expected text.
const CREATE = `
  INSERT INTO aepkit.names
  VALUES ($1, $2)
  ON CONFLICT DO NOTHING
  RETURNING name`;
const REPLACE = `
  UPDATE aepkit.names
  SET text = $3
  WHERE name = $1 AND text = $2
  RETURNING name`;
const DELETE = `
  DELETE FROM aepkit.names
  WHERE name = $1 AND text = $2
  RETURNING name`;

/** Implements `EventLog.names`. It never locks the head, so it doesn't hold up commits. */
export function createNames(select: Query, write: Query): Names {
  async function get(name: string): Promise<string | undefined> {
    const sql = 'SELECT text FROM aepkit.names WHERE name = $1';
    const [row] = await select<{ text: string }>(sql, escaped(name));
    return row && unescaped(row.text);
  }

  async function change(sql: string, ...texts: readonly string[]): Promise<boolean> {
    return (await write(sql, ...texts.map(escaped))).length > 0;
  }

  return {
    get,
    async list() {
      const sql = 'SELECT name, text FROM aepkit.names';
      const rows = await select<{ name: string; text: string }>(sql);
      return new Map(rows.map(({ name, text }) => [unescaped(name), unescaped(text)]));
    },
    async compareAndSet(name, expected, next) {
      if (expected === undefined) {
        return next === undefined ? (await get(name)) === undefined : change(CREATE, name, next);
      }
      return next === undefined
        ? change(DELETE, name, expected)
        : change(REPLACE, name, expected, next);
    },
  };
}
