import { buildWire } from '@aepkit/testkit';
import pg from 'pg';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';

import { IsolatedClient } from '../../src/client.js';
import { connect, type Database } from '../../src/database.js';
import { db, open, openThrough, server, url, useDatabase } from './support.js';

const PATIENT = { timeout: 60_000 };
const REFUSAL = { code: 'unavailable', advice: expect.stringContaining('read-only') as string };

/** Connects without the probes, apart from the first, as if everything happened between two. */
async function connectWithoutProbes(): Promise<Database> {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const database = connect(url, server.password);
  vi.useRealTimers();
  onTestFinished(() => database.close());
  await Promise.all([database.read('SELECT'), database.log('SELECT')]);
  return database;
}

describe('a server that becomes read-only', { timeout: 120_000 }, () => {
  useDatabase();
  afterEach(() => server.setReadOnly(false));

  it('is refused until it takes writes again', async () => {
    await open();
    await server.setReadOnly(true);
    await expect(db.read('SELECT')).rejects.toMatchObject(REFUSAL);
    await expect(open()).rejects.toMatchObject(REFUSAL);

    await server.setReadOnly(false);
    await vi.waitFor(() => db.read('SELECT'), PATIENT);
  });

  it('answers no read, even on a connection that was never checked, as behind a pooler', async () => {
    await (await open()).append([buildWire({ session: 's' })]);
    const pool = new pg.Pool({
      connectionString: `${url}?password=${encodeURIComponent(server.password)}`,
      Client: IsolatedClient,
    });
    onTestFinished(() => pool.end());
    const log = await openThrough(
      async <Row>(sql: string, ...values: readonly unknown[]) =>
        (await pool.query(sql, [...values])).rows as Row[],
    );
    await server.setReadOnly(true);
    const reads = await Promise.allSettled([
      log.shared.sync(),
      Array.fromAsync(log.replay({ type: 'all' }, 1)),
      Array.fromAsync(log.replay({ type: 'offset', offset: 0 }, 1)),
      log.findLoss(0),
      log.findOffset(0),
      log.findOriginal(buildWire()),
      log.findOwner('s'),
      log.findSessions(['ada']),
      log.bookmark('link'),
    ]);
    expect(reads).toMatchObject(reads.map(() => ({ reason: { code: '25006' } })));
  });

  it('loses its readers when it refuses a write, but not after any other error', async () => {
    const { read, log } = await connectWithoutProbes();
    const findReader = () => read('SELECT pg_backend_pid()');
    const first = await findReader();
    await expect(log('SELECT 1 / 0')).rejects.toThrow('division by zero');
    expect(await findReader()).toEqual(first);

    await expect(log('BEGIN READ ONLY; CREATE TABLE t ()')).rejects.toMatchObject(REFUSAL);
    expect(await vi.waitFor(findReader, PATIENT)).not.toEqual(first);
  });

  it('is found by the probe, which ends a read in flight', async () => {
    const reading = db.read('SELECT pg_sleep(60)').catch((error: unknown) => error);
    const findSleepers = () => db.log("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    await expect.poll(findSleepers, PATIENT).toHaveLength(1);
    await server.setReadOnly(true);
    expect(await reading).toMatchObject(REFUSAL);
  });
});
