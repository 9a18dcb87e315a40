import { readFile, writeFile } from 'node:fs/promises';

import { startCollector } from '@aepkit/collector';
import { openPostgresLog } from '@aepkit/log-postgres';
import { type PostgresServer, startPostgres } from '@aepkit/testkit/postgres';

import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';
import { fillLog, type FrozenLog, type Log, LOG_PATHS } from '../log.ts';

const DUMP = 'database.sql';

/** Creates an empty database. */
export async function postgresLog(
  home: Home,
  server: PostgresServer,
): Promise<Log & { readonly database: string }> {
  const { name, url: address } = await server.createDatabase();
  const url = Object.assign(new URL(address), {
    password: encodeURIComponent(server.password),
  }).href;
  const settings = { subscriptions: true, store: url };
  return {
    home,
    database: name,
    serve: () => startCollector({ port: 0, data: home.data, ...settings }),
    open: () => openPostgresLog({ url }),
  };
}

export async function fillPostgres(home: Home): Promise<Filled<FrozenLog>> {
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await startPostgres(), (started) => started.remove());
  const log = await postgresLog(home, server);
  const expected = await fillLog(log);
  await writeFile(home.file(DUMP), await server.dump(log.database));
  return { paths: [...LOG_PATHS, DUMP], expected };
}

/** Loads the thawed dump into a new database. */
export async function restorePostgres(home: Home, server: PostgresServer): Promise<Log> {
  const log = await postgresLog(home, server);
  await server.sql(log.database, await readFile(home.file(DUMP), 'utf8'));
  return log;
}
