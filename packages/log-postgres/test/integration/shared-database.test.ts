// The log in an app's database, whose settings it has to live with.
import { followLog } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { hasPooler } from '@aepkit/testkit/postgres';
import pg from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { db, expireUpTo, open, server, url, useDatabase } from './support.js';

const PATIENT = { timeout: 60_000 };

/** Starts two logs at once, and has each append 50 Events. */
async function compete(address: string): Promise<void> {
  const onError = vi.fn();
  const logs = await Promise.all([1, 2].map(() => open({ url: address, onError })));
  await Promise.all(
    logs.map(async (log, index) => {
      log.shared.createRouter();
      for (let seq = 0; seq < 50; seq += 1) {
        await log.append([buildWire({ session: `s${index}`, seq })]);
        await log.setBookmark('place', String(seq));
        await log.names.compareAndSet('mail', await log.names.get('mail'), `${index} ${seq}`);
      }
      expect(await log.erase(`s${index}`)).toEqual({ events: 50, sessions: 1 });
    }),
  );
  for (const log of logs) await log.shared.sync();
  expect(logs.map((log) => log.offset())).toEqual([100, 100]);
  expect(onError).not.toHaveBeenCalled();
  for (const log of logs) await log.close();
}

describe("a log in an app's database (needs an installed server)", { timeout: 120_000 }, () => {
  useDatabase();

  it.each(['before', 'after'])('works if all tables are published %s its start', async (when) => {
    if (when === 'after') await open();
    await db.read('CREATE PUBLICATION everything FOR ALL TABLES');
    const onError = vi.fn();
    const log = await open({ onError });
    log.shared.createRouter();
    const follower = followLog(log, 'export', () => undefined, { onError });
    onTestFinished(() => follower.close());
    const wire = buildWire();
    expect(await log.append([wire, wire])).toEqual(['admitted', 'duplicate']);
    await expect.poll(() => log.bookmark('follow:export'), PATIENT).toBe('2');

    await expireUpTo(2);
    expect(await db.read('SELECT FROM aepkit.events')).toEqual([]);
    expect(onError).not.toHaveBeenCalled();
    // This also covers a table that's added later.
    const unidentified = await db.read(`SELECT relname FROM pg_class
      WHERE relnamespace = 'aepkit'::regnamespace AND relkind = 'r' AND relpersistence = 'p'
        AND relreplident <> 'f' AND oid NOT IN (SELECT indrelid FROM pg_index WHERE indisprimary)`);
    expect(unidentified).toEqual([]);
  });

  it.each(['repeatable read', 'serializable'])('works if the default is %s', async (level) => {
    const name = new URL(url).pathname.slice(1);
    await db.read(`ALTER DATABASE ${name} SET default_transaction_isolation = '${level}'`);
    await compete(url);
  });

  it("leaves the app's settings alone, behind a pooler that they share", async ({ skip }) => {
    skip(!hasPooler, 'needs PgBouncer. On Debian: apt-get install pgbouncer');
    await db.read("ALTER DATABASE postgres SET default_transaction_isolation = 'serializable'");
    onTestFinished(
      async () => void (await server.sql('postgres', 'ALTER DATABASE postgres RESET ALL')),
    );
    await using pooler = await server.startPooler('ignore_startup_parameters = statement_timeout');
    const pooled = `postgres://aepkit@127.0.0.1:${pooler.port}/postgres`;
    await compete(pooled);

    const { password } = server;
    const app = new pg.Client({
      host: '127.0.0.1',
      port: pooler.port,
      user: 'aepkit',
      database: 'postgres',
      password,
    });
    await app.connect();
    const settings = `SELECT current_setting('transaction_isolation') AS isolation,
      current_setting('default_toast_compression') AS compression`;
    const { rows } = await app.query(settings).finally(() => app.end());
    expect(rows).toEqual([{ isolation: 'serializable', compression: 'pglz' }]);
  });
});
