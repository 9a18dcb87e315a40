import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { startNats } from '@aepkit/testkit/nats';
import { type PostgresServer, startPostgres } from '@aepkit/testkit/postgres';
import { needsNats, needsPostgres } from '@aepkit/testkit/stores';
import { afterAll, beforeAll, describe, it } from 'vitest';

import { createHome } from '../../src/home.ts';
import { type FrozenLog, withLog } from '../../src/log.ts';
import { dumpStreams, jetStreamLog, restoreJetStream } from '../../src/stores/jetstream.ts';
import { postgresLog, restorePostgres } from '../../src/stores/postgres.ts';
import { checkLog, expectFrozenVersion, findFrozen, thawHome } from '../support.ts';

/** Compares the version in a new dump with those in the frozen ones. */
function checkVersion(store: string, file: string, pattern: RegExp, dump: string): void {
  const frozen = findFrozen(store).flatMap(
    ([, folder]) => pattern.exec(readFileSync(join(folder, 'home', file), 'utf8'))?.[1] ?? [],
  );
  expectFrozenVersion(store, pattern.exec(dump)?.[1], frozen);
}

describe('PostgreSQL', () => {
  needsPostgres();
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server.remove());

  it.each(findFrozen('postgres'))('opens the database of %s', async (_, folder) => {
    const [home, frozen] = await thawHome<FrozenLog>(folder);
    await checkLog(await restorePostgres(home, server), frozen);
  });

  it('has a frozen database of the version that it writes', async () => {
    await using home = await createHome();
    const log = await postgresLog(home, server);
    await withLog(log, () => Promise.resolve());
    const pattern = /INSERT INTO aepkit\.log_version VALUES \((\d+)/;
    checkVersion('postgres', 'database.sql', pattern, await server.dump(log.database));
  });
});

describe('JetStream', () => {
  needsNats();

  it.each(findFrozen('jetstream'))('opens the streams of %s', async (_, folder) => {
    const [home, frozen] = await thawHome<FrozenLog>(folder);
    await using nats = await startNats();
    await restoreJetStream(home, nats.url);
    await checkLog(jetStreamLog(home, nats.url), frozen);
  });

  it('has frozen streams of the format that it writes', async () => {
    await using home = await createHome();
    await using nats = await startNats();
    await withLog(jetStreamLog(home, nats.url), () => Promise.resolve());
    checkVersion('jetstream', 'streams.json', /format (\d+)/, await dumpStreams(nats.url));
  });
});
