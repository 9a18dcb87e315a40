// A real PostgreSQL server, set up in the ways of hosting services.
import { writeFileSync } from 'node:fs';

import { startPlugins } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { historyStore } from '@aepkit/history/storage';
import { apiPlugin, retentionPlugin } from '@aepkit/monitor-plugins/core';
import { buildWire, reservePort, type TempDir, tempDir } from '@aepkit/testkit';
import { hasPooler, hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { ndjson, post } from '../../monitor/support.js';

let dir: TempDir;
let server: Awaited<ReturnType<typeof startPostgres>>;

function urlOf(user: string, database: string, { query = '', port = server.port } = {}): string {
  return `postgres://${user}@localhost:${port}/${database}${query}`;
}

function start(store: string, passwordFile = 'password') {
  const files = { data: dir.file('data'), 'store-password-file': dir.file(passwordFile) };
  return startMonitor({ port: 0, store, ...files });
}

/** Returns `stores` if a collector stores an Event, or else why it does not start. */
async function tryStore(store: string, passwordFile?: string): Promise<string> {
  const collector = await start(store, passwordFile).catch((error: unknown) => error as Error);
  if (collector instanceof Error) return collector.message;
  const { status } = await post(collector.url, ndjson([buildWire()]));
  await collector.close();
  return status === 202 ? 'stores' : `answers ${status}`;
}

describe(
  'a collector on a hosted PostgreSQL (needs an installed server)',
  { timeout: 120_000 },
  () => {
    skipUnless(
      hasPostgres || process.env.CI !== undefined,
      'needs PostgreSQL. On Debian: apt-get install postgresql',
    );
    beforeAll(async () => {
      dir = await tempDir();
      server = await startPostgres({ hosted: true });
      writeFileSync(dir.file('password'), server.password, { mode: 0o600 });
      writeFileSync(dir.file('wrong'), 'wrong', { mode: 0o600 });
      const user = (name: string): string => `CREATE USER ${name} PASSWORD '${server.password}'`;
      await server.sql(
        'postgres',
        user('tls_only'),
        user('guest'),
        `${user('crowded')} CONNECTION LIMIT 0`,
        'CREATE DATABASE own OWNER tls_only',
        'CREATE DATABASE shared',
        "CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0",
      );
    }, 120_000);

    afterAll(async () => {
      await server.remove();
      await dir.remove();
    }, 60_000);

    it('the errors of a collector lead to TLS with an own CA, where it needs no superuser', async () => {
      const tryWith = (query: string) => tryStore(urlOf('tls_only', 'own', { query }));
      expect(await tryWith('')).toContain('Add ?sslmode=verify-full');
      expect(await tryWith('?sslmode=verify-full')).toContain('add sslrootcert=FILE');
      const withFile = (file: string) => tryWith(`?sslmode=verify-full&sslrootcert=${file}`);
      expect(await withFile(dir.file('missing'))).toContain('Check sslrootcert');
      expect(await withFile(server.certificate)).toBe('stores');
    });

    it.each([
      ['belongs to another user', []],
      ['has no schema public', ['DROP SCHEMA public']],
      [
        'has pg_trgm outside of the search path',
        ['CREATE SCHEMA "Extensions"', 'CREATE EXTENSION pg_trgm SCHEMA "Extensions"'],
      ],
    ])('the statements in its errors set up a database that %s', async (name, setup) => {
      const database = name.replaceAll(' ', '_');
      await server.sql('postgres', `CREATE DATABASE ${database}`);
      await server.sql(database, 'SELECT 1', ...setup);
      const statements: string[] = [];
      let result = await tryStore(urlOf('guest', database));
      while (result !== 'stores') {
        const statement = /run this statement.*\(PostgreSQL: (.*)\)/.exec(result)?.[1] ?? result;
        expect(statements).not.toContain(statement);
        statements.push(statement);
        await server.sql(database, statement);
        result = await tryStore(urlOf('guest', database));
      }
      expect(statements).toHaveLength(2);
    });

    it('shares a database with a program that has tables of the same names', async () => {
      await server.sql('shared', 'CREATE TABLE events ()', 'CREATE TABLE state ()');
      expect(await tryStore(urlOf('aepkit', 'shared'))).toBe('stores');
    });

    it('a collector whose clock is a year ahead deletes nothing, even with a new data folder', async () => {
      await server.sql('postgres', 'CREATE DATABASE clock');
      expect(await tryStore(urlOf('aepkit', 'clock'))).toBe('stores');
      vi.setSystemTime(Date.now() + 365 * 86_400_000);
      onTestFinished(() => void vi.useRealTimers());
      const settings = {
        store: urlOf('aepkit', 'clock'),
        'store-password-file': dir.file('password'),
        'keep-days': 90,
      };
      async function prune(query: string): Promise<unknown> {
        const plugins = [apiPlugin, retentionPlugin];
        await using collector = await startPlugins(plugins, { store: historyStore, settings });
        await collector.emit([buildWire({ session: createId() }).event]);
        await collector.call(`POST /api/prune${query}`);
        return (await collector.call('GET /api/storage')).body;
      }
      expect(await prune('')).toMatchObject({ sessions: 2 });
      expect(await prune('')).toMatchObject({ sessions: 3 });
      expect(await prune('?trustClock=true')).toMatchObject({ sessions: 3 });
    });

    it('only a wrong password points to the password', async () => {
      expect(await tryStore(server.url, 'wrong')).toContain('store-password-file');
      for (const [store, remedy] of [
        [urlOf('aepkit', 'missing'), 'Create it with createdb'],
        [urlOf('aepkit', 'latin'), '--encoding UTF8'],
        [urlOf('crowded', 'own'), 'max_connections'],
        [urlOf('aepkit', 'own', { port: await reservePort() }), 'correct the host and port'],
      ] as const) {
        const message = await tryStore(store);
        expect(message).toContain(remedy);
        expect(message).not.toContain('password');
      }
    });

    it('the error of a collector leads to the setting with which PgBouncer works', async (context) => {
      if (!hasPooler) context.skip('needs PgBouncer. On Debian: apt-get install pgbouncer');
      await using strict = await server.startPooler('');
      expect(await tryStore(urlOf('aepkit', 'postgres', strict))).toContain(
        'add statement_timeout to ignore_startup_parameters',
      );
      await using pooler = await server.startPooler(
        'ignore_startup_parameters = statement_timeout',
      );
      expect(await tryStore(urlOf('aepkit', 'postgres', pooler))).toBe('stores');
      expect(await tryStore(urlOf('aepkit', 'missing', pooler))).toContain('Correct its name');
      expect(await tryStore(urlOf('aepkit', 'postgres', pooler), 'wrong')).toContain(
        'store-password-file',
      );
    });

    it('a collector says that its database is a standby, while it runs and at its start, and writes again once that ends', async () => {
      // A standby stays one, so this test has a server of its own.
      const own = await startPostgres();
      onTestFinished(() => own.remove());
      const collector = await start(own.url);
      await own.becomeStandby();
      const readiness = async (): Promise<string> => {
        expect((await post(collector.url, ndjson([buildWire()]))).status).toBe(503);
        return await (await fetch(`${collector.url}/readyz`)).text();
      };
      await expect.poll(readiness, { timeout: 30_000 }).toContain('Use the address of the primary');
      expect(await tryStore(own.url)).toContain('Use the address of the primary');

      await own.sql('postgres', 'SELECT pg_promote()');
      const send = async () => (await post(collector.url, ndjson([buildWire()]))).status;
      await expect.poll(send, { timeout: 30_000 }).toBe(202);
      await collector.close();
    });
  },
);
