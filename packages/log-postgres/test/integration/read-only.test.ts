import type { EventLog } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { failoverProxy, startPostgres } from '@aepkit/testkit/postgres';
import { systemTimers } from '@aepkit/utils';
import pg from 'pg';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';

import { IsolatedClient } from '../../src/client.js';
import { connect, type Database, type Query } from '../../src/database.js';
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
      expect(await log.names.list()).toEqual(new Map());
      await expect(log.names.compareAndSet('mail', 'a', 'b')).rejects.toMatchObject(REFUSAL);
      await expect(log.erase(buildWire().event.session!)).rejects.toMatchObject(REFUSAL);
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
      log.findTime(0),
      log.names.get('mail'),
      log.names.list(),
      log.erase('s', { dryRun: true }),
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

  it('reconnects only once between two probes, however many writes it refuses', async () => {
    const { read, log } = await connectWithoutProbes();
    const refuse = () =>
      expect(log('SET TRANSACTION READ ONLY; CREATE TABLE t ()')).rejects.toMatchObject(REFUSAL);
    const findBackends = () =>
      Promise.all([read, log].map((query) => query('SELECT pg_backend_pid()')));
    await refuse();
    const first = await findBackends();
    for (const _retry of [1, 2, 3]) await refuse();
    expect(await findBackends()).toEqual(first);
  });

  it('is left by a reader that connected just before the host name moved', async () => {
    const successor = await startPostgres();
    onTestFinished(successor.remove);
    await server.setReadOnly(true);
    const name = await failoverProxy(server.url);
    onTestFinished(async () => await name[Symbol.asyncDispose]());
    const database = connect(name.url, server.password);
    onTestFinished(() => database.close());
    const findReader = () => database.read('SELECT pg_backend_pid(), inet_server_port() AS port');
    const first = await findReader();
    await expect.poll(findReader, PATIENT).not.toEqual(first);
    name.moveTo(successor.port);
    await expect.poll(findReader, PATIENT).toMatchObject([{ port: successor.port }]);
  });

  it.each(['before its first Event', 'while idle'])(
    'gets the record of the limit %s',
    async (when) => {
      await (await open({ retentionMs: 86_400_000 })).close();
      await server.setReadOnly(true);
      const isIdle = when === 'while idle';
      // Without timers, only a commit can write the record.
      using timers = vi.spyOn(systemTimers, 'setTimeout');
      if (!isIdle) timers.mockImplementation(() => setTimeout(() => undefined));
      const log = await open();
      await server.setReadOnly(false);
      const readLimit = () => log.bookmark('aepkit.retentionMs');
      if (isIdle) await expect.poll(readLimit, { timeout: 30_000 }).toBe('Infinity');
      else await log.append([buildWire()]);
      expect(await readLimit()).toBe('Infinity');
    },
  );

  it('is found by the probe, after which readers reconnect', async () => {
    const findReader = () => db.read('SELECT pg_backend_pid()');
    const first = await findReader();
    await server.setReadOnly(true);
    await expect.poll(findReader, PATIENT).not.toEqual(first);
  });
});

describe(
  'a cursor from the writable successor of a read-only primary',
  { timeout: 120_000 },
  () => {
    useDatabase();

    /** Both share offset 1, and the cursor is at 4. The log reads from the old primary at first. */
    async function switchOver(unreplicated: number) {
      const fill = async (log: EventLog, session: string, count: number) => {
        for (let seq = 0; seq < count; seq += 1) {
          await log.append([buildWire({ id: `${session}${seq}`, session, seq })]);
        }
      };
      const primary = await open();
      await fill(primary, 'shared', 1);
      const copy = await server.createDatabase();
      await server.sql(copy.name, await server.dump(new URL(url).pathname.slice(1)));
      await fill(primary, 'unreplicated', unreplicated);
      const promoted = await open({ url: copy.url });
      await fill(promoted, 'new', 3);

      const old = connect(`${url}?options=-c%20default_transaction_read_only=on`, server.password);
      const successor = connect(copy.url, server.password);
      for (const each of [old, successor]) onTestFinished(() => each.close());
      const route = { syncs: old, searches: old, syncsAfterSearch: old };
      const query: Query = (sql, ...values) => {
        if (!sql.includes('has_head')) return route.syncs.log(sql, ...values);
        route.syncs = route.syncsAfterSearch;
        return route.searches.log(sql, ...values);
      };
      return { log: await openThrough(query), cursor: promoted.cursor(), route, successor };
    }

    it.each([0, 3, 5])(
      'is refused until the log follows it, with %i unreplicated commits',
      async (unreplicated) => {
        const { log, cursor, route, successor } = await switchOver(unreplicated);
        await expect(log.resolveCursor(cursor)).rejects.toMatchObject(REFUSAL);

        route.searches = successor;
        await expect(log.resolveCursor(cursor)).rejects.toMatchObject({
          code: 'unavailable',
          message: expect.stringContaining('switching to another server') as string,
        });

        route.syncsAfterSearch = successor;
        expect(await log.resolveCursor(cursor)).toEqual({ offset: 4, hasGap: false });
        expect(log.offset()).toBe(4);
      },
    );
  },
);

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
      advice: expect.stringMatching(/disk is full. Enlarge it.*whole partition/) as string,
    });
    expect(await readAll(log)).toHaveLength(1);
  });
});
