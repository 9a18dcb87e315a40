import type { EventLog } from '@aepkit/hub';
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

const readAll = async (log: EventLog) =>
  (await Array.fromAsync(log.replay({ type: 'offset', offset: 0 }, log.offset()))).flat();

describe('a server that becomes read-only', { timeout: 120_000 }, () => {
  useDatabase();
  afterEach(() => server.setReadOnly(false));

  it('refuses senders until it takes writes again, but a log opens and serves readers', async () => {
    const running = await open({ retentionMs: 86_400_000 });
    const cursor = running.cursor();
    await running.append([buildWire({ seq: 0 })]);
    await server.setReadOnly(true);
    const logs = [running, await open()];
    for (const log of logs) {
      await expect(log.append([buildWire({ seq: 1 })])).rejects.toMatchObject(REFUSAL);
      expect(await log.resolveCursor(cursor)).toEqual({ offset: 0, hasGap: false });
      expect(await readAll(log)).toHaveLength(1);
    }

    await server.setReadOnly(false);
    for (const [index, log] of logs.entries()) {
      expect(await log.append([buildWire({ seq: index + 1 })])).toEqual(['admitted']);
    }
  });

  it('gives no gap to a cursor from further on, which its successor may have', async () => {
    const ahead = await open();
    await ahead.append([buildWire()]);
    await ahead.close();
    await db.read('DELETE FROM aepkit.commits WHERE pos > 0');
    await server.setReadOnly(true);
    await expect((await open()).resolveCursor(ahead.cursor())).rejects.toMatchObject(REFUSAL);
  });

  it('answers no read if it lacks a known commit, even on a connection that was never checked', async () => {
    await (await open()).append([buildWire({ session: 's' })]);
    const pool = new pg.Pool({
      connectionString: `${url}?options=-c%20default_transaction_read_only=on&password=${encodeURIComponent(server.password)}`,
      Client: IsolatedClient,
    });
    onTestFinished(() => pool.end());
    const log = await openThrough(
      async <Row>(sql: string, ...values: readonly unknown[]) =>
        (await pool.query(sql, [...values])).rows as Row[],
    );
    // As if a pooler had switched to an old primary.
    await db.read('DELETE FROM aepkit.commits WHERE pos > 0');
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

  it('replaces its readers when it refuses a write, but not after any other error', async () => {
    const { read, log } = await connectWithoutProbes();
    const findReader = () => read('SELECT pg_backend_pid()');
    const first = await findReader();
    await expect(log('SELECT 1 / 0')).rejects.toThrow('division by zero');
    expect(await findReader()).toEqual(first);

    await expect(log('SET TRANSACTION READ ONLY; CREATE TABLE t ()')).rejects.toMatchObject(
      REFUSAL,
    );
    expect(await findReader()).not.toEqual(first);
  });

  it('is found by the probe, after which readers reconnect', async () => {
    const findReader = () => db.read('SELECT pg_backend_pid()');
    const first = await findReader();
    await server.setReadOnly(true);
    await expect.poll(findReader, PATIENT).not.toEqual(first);
  });
});

describe('a server whose disk is full', { timeout: 120_000 }, () => {
  useDatabase();

  it('refuses senders with advice, but a log opens and serves readers', async () => {
    await (await open({ retentionMs: 86_400_000 })).append([buildWire({ seq: 0 })]);
    await db.read(`CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
      DO $$ DECLARE name text; BEGIN
        FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'aepkit' LOOP
          EXECUTE format('CREATE TRIGGER is_full BEFORE INSERT OR UPDATE ON aepkit.%I EXECUTE FUNCTION fail()', name);
        END LOOP;
      END $$`);
    const log = await open();
    await expect(log.append([buildWire({ seq: 1 })])).rejects.toMatchObject({
      code: 'unavailable',
      advice: expect.stringContaining('disk is full. Enlarge it') as string,
    });
    expect(await readAll(log)).toHaveLength(1);
  });
});
