import { buildWire } from '@aepkit/testkit';
import pg from 'pg';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { connect } from '../../src/database.js';
import { migrate } from '../../src/migrations.js';
import { logOn } from '../../src/open-log.js';
import { MIGRATIONS } from '../../src/schema.js';
import { PARTITION_SIZE } from '../../src/spans.js';
import { db, expireUpTo, open, server, skipTo, url, useDatabase } from './support.js';

const VIEW = 'CREATE VIEW aepkit.mine AS SELECT json FROM aepkit.events';

const eventsOf = (...sessions: string[]) =>
  sessions.flatMap((session) =>
    [0, 1, 2].map((seq) =>
      buildWire({ id: `${session}:${seq}`, session, seq, data: { phase: `Secret of ${session}` } }),
    ),
  );
const asOwner = () => url.replace('aepkit@', 'app@');

async function findSampled(text = 'Secret'): Promise<string[]> {
  const sql = 'SELECT tablename FROM pg_stats WHERE strpos(pg_stats::text, $1) > 0 ORDER BY 1';
  return (await db.read<{ tablename: string }>(sql, text)).map(({ tablename }) => tablename);
}

/** Since version 18, nothing can keep a table's owner from clearing its statistics. */
async function canAlwaysClear(): Promise<boolean> {
  return (await db.read("SELECT WHERE to_regproc('pg_clear_attribute_stats') > 0")).length > 0;
}

/** Returns a running log of version 10, which has been sampled. Its user is no superuser. */
async function openSampled() {
  await db.read('CREATE SCHEMA aepkit AUTHORIZATION app');
  const own = connect(asOwner(), server.password);
  await migrate(own.log, MIGRATIONS.slice(0, 3));
  const log = await logOn(own, { url });
  onTestFinished(log.close);
  await log.append(eventsOf('kim', 'ada', 'kim', 'ada'));
  await db.read('ALTER TABLE aepkit.events ALTER json SET STATISTICS -1; ANALYZE');
  expect(await findSampled()).toEqual(['events', 'events_1', 'repeats']);
  return log;
}

describe("the planner's samples (needs an installed server)", { timeout: 120_000 }, () => {
  useDatabase();
  beforeAll(() => server.sql('postgres', `CREATE USER app PASSWORD '${server.password}'`));

  it('no table or partition of a new log has samples of Events', async () => {
    const log = await open();
    await log.append(eventsOf('kim', 'kim'));
    await skipTo(PARTITION_SIZE);
    await log.append(eventsOf('ada'));
    await db.read('ANALYZE');
    expect(await findSampled()).toEqual([]);
  });

  it('an upgrade removes the samples for good, beside a running process', async () => {
    const running = await openSampled();
    const onWarning = vi.fn();
    await open({ url: asOwner(), onWarning });
    expect(await findSampled()).toEqual([]);
    expect(await running.append(eventsOf('eve'))).toContain('admitted');
    await db.read('ANALYZE');
    expect(await findSampled()).toEqual([]);
    expect(onWarning).not.toHaveBeenCalled();
  });

  it("a superuser's upgrade removes them despite a view", async () => {
    await openSampled();
    await db.read(VIEW);
    await open();
    expect(await findSampled()).toEqual([]);
    expect(await db.read('TABLE aepkit.mine')).toHaveLength(6);
  });

  it.each([
    VIEW,
    'CREATE MATERIALIZED VIEW aepkit.mine AS SELECT length(json) FROM aepkit.events_1',
    'CREATE INDEX ON aepkit.events (length(json))',
    'ALTER TABLE aepkit.repeats ADD size int GENERATED ALWAYS AS (length(json)) STORED',
  ])('the log opens, and an erasure leaves no sample of its Events, after %s', async (sql) => {
    await openSampled();
    await db.read(sql);
    const onWarning = vi.fn();
    const log = await open({ url: asOwner(), onWarning });
    expect(onWarning).toHaveBeenCalledTimes((await canAlwaysClear()) ? 0 : 1);

    await log.erase('kim');
    expect(await findSampled('Secret of kim')).toEqual([]);
    await log.append(eventsOf('a', 'z', 'a', 'z'));
    await db.read('ANALYZE');
    expect(await findSampled('Secret of z')).toEqual([]);
  });

  it('an erasure fails while a sample of its Events has to stay', async ({ skip }) => {
    skip(await canAlwaysClear());
    await openSampled();
    await db.read(VIEW);
    await expireUpTo(12);
    const log = await open({ url: asOwner() });
    await expect(log.erase('kim')).rejects.toMatchObject({ code: 'unavailable' });
    await expect(log.erase('eve')).resolves.toEqual({ events: 0, sessions: 0 });

    await db.read('DROP VIEW aepkit.mine');
    await log.erase('kim');
    expect(await findSampled()).toEqual([]);
  });

  it('the log opens during a backup, and the next start removes the samples', async () => {
    await openSampled();
    const connectionString = `${url}?password=${encodeURIComponent(server.password)}`;
    const backup = new pg.Client({ connectionString });
    await backup.connect();
    onTestFinished(() => backup.end());
    await backup.query('BEGIN; LOCK aepkit.events IN ACCESS SHARE MODE');
    await open({ url: asOwner() });
    await backup.query('COMMIT');
    await open({ url: asOwner() });
    expect(await findSampled()).toEqual([]);
  });
});
