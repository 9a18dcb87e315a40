import { readFileSync } from 'node:fs';

import { parseEvent } from '@aepkit/envelope';
import { openPostgresLog } from '@aepkit/log-postgres';
import { buildSession } from '@aepkit/testkit';
import { hasPostgres, type PostgresServer, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { openPostgresHistory } from '../../../src/postgres/index.js';

const DUMP = readFileSync(new URL('../../postgres/version-6.sql', import.meta.url), 'utf8');

let server: PostgresServer;

async function createDatabase(...statements: string[]) {
  const { name, url } = await server.createDatabase();
  await server.sql(name, 'SELECT', ...statements);
  const read = async (sql: string) => (await server.sql(name, sql)).stdout.trim();
  return { url, password: server.password, read };
}

describe('upgrading a database (needs an installed server)', { timeout: 120_000 }, () => {
  skipUnless(
    hasPostgres || process.env.CI !== undefined,
    'needs PostgreSQL. On Debian: apt-get install postgresql',
  );
  beforeAll(async () => {
    server = await startPostgres();
  }, 120_000);
  afterAll(() => server.remove(), 60_000);

  it('an upgrade from the oldest supported version keeps everything', async () => {
    const db = await createDatabase(DUMP);
    const id = await db.read('SELECT id FROM aepkit.head');
    const old = parseEvent(await db.read('SELECT json FROM aepkit.events LIMIT 1'));
    const sender = {
      name: await db.read('SELECT sender FROM aepkit.sessions'),
      mayAdopt: false,
      isExempt: () => false,
    };
    const [history, other] = await Promise.all([openPostgresHistory(db), openPostgresHistory(db)]);
    await other.close();
    onTestFinished(history.close);

    const tools = history.replay({ type: 'all' }, history.offset(), { typePrefixes: ['tool.'] });
    expect((await Array.fromAsync(tools)).flat()).toHaveLength(3);
    const next = buildSession(1, { session: 'kept', first: 2, id: 'next' });
    const deleted = buildSession(1, { session: 'deleted' });
    expect(await history.append([old, ...next, ...deleted], sender)).toEqual([
      'duplicate',
      'admitted',
      'duplicate',
    ]);
    await history.caughtUp();
    expect(await history.sessions()).toMatchObject([
      { activity: { session: 'kept', calls: 3 }, marks: { name: 'Mine', pinned: true } },
    ]);
    expect((await history.rows('calls')).map(({ tool }) => tool).sort()).toEqual([
      'Read',
      'Read',
      'shell',
    ]);
    expect([history.id, await history.checkpoint('sent to team')]).toEqual([id, 7]);
    expect(await history.delete([1])).toEqual({ sessions: 1, events: 3 });
  });

  it('an upgrade corrects old sessions in the background, and takes none from old collectors', async () => {
    const db = await createDatabase(DUMP, "UPDATE aepkit.activities SET json = '{}'");
    const history = await openPostgresHistory(db);
    onTestFinished(history.close);
    await history.caughtUp();
    expect(await history.sessions()).toMatchObject([{ activity: { session: 'kept', calls: 2 } }]);
    const oldSave = `INSERT INTO aepkit.activities SELECT 1, '{}', NULL, NULL, NULL, false, 1
      ON CONFLICT (session) DO UPDATE SET json = excluded.json`;
    await expect(db.read(oldSave)).rejects.toThrow('check constraint');
  });

  it("a database is left alone if it's too old", async () => {
    const db = await createDatabase('CREATE TABLE aep_version AS SELECT 7 AS version');
    await expect(openPostgresHistory(db)).rejects.toThrow('too old to be upgraded');
    await expect(openPostgresLog(db)).rejects.toThrow('too old to be upgraded');
    expect(await db.read("SELECT to_regnamespace('aepkit'), version FROM aep_version")).toBe('|7');
  });

  it("a history takes over a relay's log, whose retention then stops", async () => {
    const db = await createDatabase();
    const log = await openPostgresLog(db);
    onTestFinished(log.close);
    await log.append(buildSession(2));
    const history = await openPostgresHistory(db);
    onTestFinished(history.close);
    await log.append(buildSession(1, { first: 2 }));
    expect(await db.read('SELECT aepkit.expire(0)')).toBe('f');
    await history.caughtUp();
    expect(await history.sessions()).toMatchObject([{ count: 3, activity: { calls: 3 } }]);
  });
});
