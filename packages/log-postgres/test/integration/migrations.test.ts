import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { migrate } from '../../src/migrations.js';
import { MIGRATIONS } from '../../src/schema.js';
import { db, open, useDatabase } from './support.js';

const LATEST = Math.max(...MIGRATIONS.map(({ to }) => to));

const oldLog = (version: number): string => `CREATE SCHEMA aepkit;
  CREATE TABLE aepkit.log_version AS SELECT ${version} AS version, 0 AS oldest;
  CREATE TABLE aepkit.events AS SELECT 'an Event' AS json;`;

/** Returns every schema, function and table, with the columns and rows of each table. */
function dump(): Promise<unknown[]> {
  return db.read(`SELECT nspname, ARRAY(SELECT proname::text FROM pg_proc WHERE pronamespace = n.oid) AS functions,
      relname, query_to_xml_and_xmlschema('TABLE ' || c.oid::regclass, true, false, '') AS content
    FROM pg_namespace AS n LEFT JOIN pg_class AS c ON relnamespace = n.oid AND relkind = 'r'
    WHERE nspname IN ('aepkit', 'public') ORDER BY nspname, relname`);
}

describe('the version of a database (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();

  it.each([6, 7])('a database with a log of version %i is refused untouched', async (version) => {
    await db.read(oldLog(version));
    const before = await dump();
    await expect(open()).rejects.toMatchObject({
      code: 'older-schema',
      message: expect.stringMatching(/too old.*Use a new database/) as string,
    });
    expect(await dump()).toEqual(before);
  });

  it('the statement in the error makes room for a new log', async () => {
    await db.read(oldLog(5));
    const message = await open().then(String, (error: Error) => error.message);
    await db.read(message.slice(message.lastIndexOf(': ') + 2));
    expect(await (await open()).append([buildWire()])).toEqual(['admitted']);
  });

  it('a log of version 8 is upgraded, though a publication has stopped it', async () => {
    await migrate(db.log, MIGRATIONS.slice(0, 1));
    await db.read(`ALTER TABLE aepkit.log_version REPLICA IDENTITY DEFAULT;
      DROP FUNCTION aepkit.check_server, aepkit.delete_expired, aepkit.locate_far;
      CREATE PUBLICATION everything FOR ALL TABLES`);
    await expect(db.read('UPDATE aepkit.head SET pos = pos')).rejects.toThrow('replica identity');

    expect(await (await open()).append([buildWire()])).toEqual(['admitted']);
    // A process of version 8 still opens it, and its retention works.
    await migrate(db.log, MIGRATIONS.slice(0, 1));
    expect(await db.read('SELECT WHERE aepkit.expire(-1)')).toHaveLength(1);
    expect(await db.read('SELECT WHERE aepkit.expire(-1)')).toHaveLength(0);
  });

  it('a new database locks out the versions that were never released', async () => {
    await open();
    const unreleased = [{ from: 0, to: 7, sql: '' }];
    await expect(migrate(db.log, unreleased)).rejects.toMatchObject({ code: 'newer-schema' });
  });

  it("an older version works beside a newer one, unless an upgrade says that it can't", async () => {
    const running = await open();
    await running.append([buildWire({ seq: 0 })]);
    const sql = 'ALTER TABLE aepkit.sessions ADD later text;';
    const next = [...MIGRATIONS, { from: LATEST, to: LATEST + 1, sql }];
    await migrate(db.log, next);
    expect(await running.append([buildWire({ seq: 1 })])).toEqual(['admitted']);
    expect((await open()).offset()).toBe(2);

    await migrate(db.log, [
      ...next,
      { from: LATEST + 1, to: LATEST + 2, sql: '', isBreaking: true },
    ]);
    await expect(open()).rejects.toMatchObject({ code: 'newer-schema' });
  });
});
