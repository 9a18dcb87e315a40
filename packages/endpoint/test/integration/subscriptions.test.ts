import { readdir, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';

import { memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { tempDir } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, describe, expect, it } from 'vitest';

import {
  inFolder,
  start,
  type Storage,
  testDatabase,
  testDurableLog,
  testEveryLog,
  testSharedLog,
} from '../plugins/subscriptions/log-cases.js';

const postgres = hasPostgres ? await startPostgres() : undefined;
afterAll(() => postgres?.remove());

async function inPostgres(): Promise<Storage> {
  skipUnless(hasPostgres, 'needs PostgreSQL');
  const { name, url } = await postgres!.createDatabase();
  const sql = (...statements: string[]) => postgres!.sql('postgres', ...statements);
  return {
    open: () => openPostgresLog({ url, password: postgres!.password }),
    async backUp() {
      await sql(`CREATE DATABASE ${name}_copy TEMPLATE ${name}`);
      return () => sql(`DROP DATABASE ${name}`, `ALTER DATABASE ${name}_copy RENAME TO ${name}`);
    },
  };
}

const inFiles = (): Promise<Storage> => inFolder((path) => openFileLog({ path }));

describe('in memory', () => {
  testEveryLog(() => ({ open: async () => memoryLog() }));
});

describe('in files', () => {
  testEveryLog(inFiles);
  testDurableLog(inFiles);
});

describe('in PostgreSQL', () => {
  testEveryLog(inPostgres);
  testDurableLog(inPostgres);
  testDatabase(inPostgres);
  testSharedLog(inPostgres);
});

it("a power failure that undoes a cursor's Event costs a gap, and repeats nothing", async () => {
  await using dir = await tempDir();
  const path = dir.file('log');
  const storage = { open: () => openFileLog({ path }) };
  const first = await start(storage);
  await first.add(['kept']);
  await first.add(['undone']);
  const cursor = await first.head();
  await first.close();
  const file = join(path, ...(await readdir(path)).filter((name) => name.endsWith('.jsonl')));
  await truncate(file, (await stat(file)).size - 1);

  const second = await start(storage);
  await second.add(['a', 'b']);
  expect(await second.replay(cursor)).toEqual(['gap', 'a', 'b']);
});
