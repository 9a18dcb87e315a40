import { buildWire } from '@aepkit/testkit';
import { hasPooler } from '@aepkit/testkit/postgres';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';

import { connect, type Database } from '../../src/database.js';
import { db, open, server, url, useDatabase } from './support.js';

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

  it('answers no read, on an open connection or a new one, until it takes writes again', async () => {
    const { read } = await connectWithoutProbes();
    await server.setReadOnly(true);
    await expect(read('SELECT $1', 'open')).rejects.toMatchObject(REFUSAL);
    await expect(read('SELECT $1', 'new')).rejects.toMatchObject(REFUSAL);

    await server.setReadOnly(false);
    expect(await read('SELECT 1 AS one')).toEqual([{ one: 1 }]);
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

  it('is refused through PgBouncer too, and used again afterward', async ({ skip }) => {
    skip(!hasPooler, 'needs PgBouncer. On Debian: apt-get install pgbouncer');
    await using pooler = await server.startPooler('ignore_startup_parameters = statement_timeout');
    await using log = await open({ url: `postgres://aepkit@127.0.0.1:${pooler.port}/postgres` });
    await server.setReadOnly(true);
    await vi.waitFor(() => expect(log.shared.sync()).rejects.toMatchObject(REFUSAL), PATIENT);

    await server.setReadOnly(false);
    const event = buildWire();
    await vi.waitFor(() => log.append([event]), PATIENT);
  });
});
