import type { Names } from '@aepkit/hub';
import { serial } from '@aepkit/utils';

import type { Query } from './database.js';
import { escaped, unescaped } from './sql.js';

const MAX_GROUP_SAVES = 250;

// These two return a row if the name $1 had the expected text.
const CREATE = `
  INSERT INTO aepkit.names
  VALUES ($1, $2)
  ON CONFLICT DO NOTHING
  RETURNING name`;
const DELETE = `
  DELETE FROM aepkit.names
  WHERE name = $1 AND text = $2
  RETURNING name`;

/**
 * Replaces the texts $2 of the names $1 with $3, and returns the 1-based index of each success. A
 * row is only updated once, however often it's listed. Locking in order rules out a deadlock.
 */
const REPLACE = `
  UPDATE aepkit.names AS stored
  SET text = next
  FROM unnest($1::text[], $2::text[], $3::text[])
    WITH ORDINALITY AS given (name, expected, next, n)
  WHERE stored.name = ANY (ARRAY(
      SELECT name FROM aepkit.names WHERE name = ANY ($1) ORDER BY name FOR UPDATE
    ))
    AND stored.name = given.name
    AND text = expected
  RETURNING n`;

interface Save extends PromiseWithResolvers<boolean> {
  readonly texts: readonly [name: string, expected: string, next: string];
}

/** Implements `EventLog.names`. It never locks the head, so it doesn't hold up commits. */
export function createNames(select: Query, write: Query): Names {
  const saves: Save[] = [];
  const inTurn = serial();

  async function get(name: string): Promise<string | undefined> {
    const sql = 'SELECT text FROM aepkit.names WHERE name = $1';
    const [row] = await select<{ text: string }>(sql, escaped(name));
    return row && unescaped(row.text);
  }

  async function change(sql: string, name: string, text?: string): Promise<boolean> {
    return (await write(sql, escaped(name), escaped(text))).length > 0;
  }

  /** Saves share a statement, or a slow disk or standby would keep every connection waiting. */
  async function saveGroup(): Promise<void> {
    const group = saves.splice(0, MAX_GROUP_SAVES);
    if (group.length === 0) return;
    const columns = [0, 1, 2].map((index) => group.map(({ texts }) => escaped(texts[index])));
    try {
      const saved = new Set((await write<{ n: number }>(REPLACE, ...columns)).map(({ n }) => n));
      for (const [index, { resolve }] of group.entries()) resolve(saved.has(index + 1));
    } catch (error) {
      for (const { reject } of group) reject(error);
    }
  }

  return {
    get,
    async list() {
      const sql = 'SELECT name, text FROM aepkit.names';
      const rows = await select<{ name: string; text: string }>(sql);
      return new Map(rows.map(({ name, text }) => [unescaped(name), unescaped(text)]));
    },
    async compareAndSet(name, expected, next) {
      if (expected === next) return (await get(name)) === expected;
      if (expected === undefined) return await change(CREATE, name, next);
      if (next === undefined) return await change(DELETE, name, expected);
      const save: Save = { ...Promise.withResolvers(), texts: [name, expected, next] };
      saves.push(save);
      void inTurn(saveGroup);
      return await save.promise;
    },
  };
}
