// A server that's set up as hosting services do it. Each test follows the advice in the errors.
import { buildWire, reservePort } from '@aepkit/testkit';
import { hasPooler } from '@aepkit/testkit/postgres';
import { beforeAll, describe, expect, it } from 'vitest';

import { db, open, server, url, useDatabase } from './support.js';

function urlOf(user: string, database: string, { query = '', port = server.port } = {}): string {
  return `postgres://${user}@localhost:${port}/${database}${query}`;
}

/** Returns `stores` if a log stores an Event, or else why it doesn't. */
async function tryStore(address: string, password = server.password): Promise<string> {
  try {
    await (await open({ url: address, password })).append([buildWire()]);
    return 'stores';
  } catch (error) {
    return (error as Error).message;
  }
}

describe('a log on a hosted PostgreSQL (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase({ hosted: true });
  beforeAll(async () => {
    const user = (name: string): string => `CREATE USER ${name} PASSWORD '${server.password}'`;
    await server.sql(
      'postgres',
      user('tls_only'),
      user('guest'),
      `${user('crowded')} CONNECTION LIMIT 0`,
      'CREATE DATABASE own OWNER tls_only',
      "CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0",
    );
  });

  it("the errors lead to TLS with the provider's own CA, and no superuser is needed", async () => {
    const tryWith = (query: string) => tryStore(urlOf('tls_only', 'own', { query }));
    expect(await tryWith('')).toContain('Add ?sslmode=verify-full');
    expect(await tryWith('?sslmode=verify-full')).toContain('add sslrootcert=FILE');
    const withFile = (file: string) => tryWith(`?sslmode=verify-full&sslrootcert=${file}`);
    expect(await withFile(`${server.certificate}.missing`)).toContain('Check sslrootcert');
    expect(await withFile(server.certificate)).toBe('stores');
  });

  it.each([
    ['belongs to another user', 'SELECT'],
    ['has no schema public', 'DROP SCHEMA public'],
    ["has an administrator's schema aepkit", 'CREATE SCHEMA aepkit'],
  ])('the statement in the error sets up a database that %s', async (_, setup) => {
    await db.read(setup);
    const asGuest = url.replace('aepkit@', 'guest@');
    const message = await tryStore(asGuest);
    await db.read(/run this statement.*\(PostgreSQL: (.*)\)/.exec(message)?.[1] ?? message);
    expect(await tryStore(asGuest)).toBe('stores');
  });

  it('a URL can have the password, which the option overrides', async () => {
    const withPassword = (text: string) => url.replace('@', `:${encodeURIComponent(text)}@`);
    const log = await open({ url: withPassword(server.password), password: undefined });
    expect(await log.append([buildWire()])).toEqual(['admitted']);
    expect(await tryStore(withPassword('outdated'))).toBe('stores');
  });

  it('only a wrong password points to the password', async () => {
    expect(await tryStore(url, 'wrong')).toContain('PGPASSWORD');
    for (const [address, remedy] of [
      [urlOf('aepkit', 'missing'), 'Create it with createdb'],
      [urlOf('aepkit', 'latin'), '--encoding UTF8'],
      [urlOf('crowded', 'own'), 'max_connections'],
      [urlOf('aepkit', 'own', { port: await reservePort() }), 'correct the host and port'],
    ] as const) {
      const message = await tryStore(address);
      expect(message).toContain(remedy);
      expect(message).not.toMatch(/password/i);
    }
  });

  it('the errors lead to the setting with which PgBouncer works', async ({ skip }) => {
    skip(!hasPooler, 'needs PgBouncer. On Debian: apt-get install pgbouncer');
    await using strict = await server.startPooler('');
    expect(await tryStore(urlOf('aepkit', 'postgres', strict))).toContain(
      'add statement_timeout to ignore_startup_parameters',
    );

    await using pooler = await server.startPooler('ignore_startup_parameters = statement_timeout');
    const pooled = urlOf('aepkit', 'postgres', pooler);
    expect(await tryStore(urlOf('aepkit', 'missing', pooler))).toContain('Correct its name');
    expect(await tryStore(pooled, 'wrong')).toContain('PGPASSWORD');
    // Notifications don't get through in transaction mode, so the reader depends on its poll.
    const reader = await open({ url: pooled });
    expect(await tryStore(pooled)).toBe('stores');
    await expect.poll(reader.offset).toBe(1);
  });
});
