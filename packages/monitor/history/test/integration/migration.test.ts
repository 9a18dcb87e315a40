import { hash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { Database, withDatabase } from '../../src/database.js';
import { deriveSome } from '../../src/derive.js';
import {
  backupHistory,
  type HistoryReader,
  openHistory,
  readHistory,
  rescueHistory,
  restoreHistory,
} from '../../src/index.js';
import { type Migration, MIGRATIONS, SCHEMA_VERSION } from '../../src/migrations.js';
import { prepareFile } from '../../src/prepare-file.js';
import { REBUILD } from '../../src/schema.js';
import { at } from '../support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Sessions and rows that the oldest supported version returned for its fixture. */
const OLD_CONTENT = JSON.parse(read('../fixtures/schema-16.json')) as object;

const NEXT: Migration = {
  from: SCHEMA_VERSION,
  to: SCHEMA_VERSION + 1,
  sql: `ALTER TABLE events ADD COLUMN later BLOB; UPDATE events SET later = zeroblob(20000);
    ALTER TABLE sessions ADD COLUMN later BLOB; UPDATE sessions SET later = zeroblob(20000)`,
};

function createOldStore(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  const db = new DatabaseSync(path);
  db.exec(`${read('../fixtures/schema-16.sql')}; PRAGMA journal_mode = WAL`);
  db.close();
}

function inFile(path: string, sql: string): Record<string, unknown>[] {
  const db = new DatabaseSync(path);
  const rows = db.prepare(sql).all();
  db.close();
  return rows;
}

async function readContent(history: HistoryReader): Promise<unknown> {
  await history.caughtUp();
  const sessions = await history.sessions();
  return {
    sessions: sessions.map((summary) => ({ ...summary, activity: undefined, revision: undefined })),
    turns: await history.rows('turns'),
    calls: await history.rows('calls'),
    requests: await history.rows('requests'),
    usages: await history.rows('usages'),
  };
}

it('the search of a version 17 store finds what its index had left out', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  const old = await openHistory({ path });
  await old.append([at(0, { type: 'run.started', data: { prompt: 'an ocelot' } })]);
  await old.caughtUp();
  await old.close();
  inFile(path, 'DELETE FROM texts');
  inFile(path, 'PRAGMA user_version = 17');

  const history = await openHistory({ path });
  await history.caughtUp();
  expect((await history.search({ text: 'ocelot' })).hits).toHaveLength(1);
  await history.close();
});

it.for([
  ['had finished', ''],
  ['had not started', REBUILD],
] as const)(
  'a store of the oldest supported schema still works if its rebuild %s',
  async ([, sql]) => {
    await using folder = await tempDir();
    const path = folder.file('history.db');
    createOldStore(path);
    withDatabase(path, (db) => db.exec(sql));
    const history = await openHistory({ path });
    expect(await readContent(history)).toMatchObject(OLD_CONTENT);
    expect(await history.checkpoint('sent to team')).toBe(7);
    expect(await history.deletedPosition('s3')).toEqual({ epoch: 0, seq: 0 });
    await history.caughtUp();
    expect((await history.search({ text: 'old words' })).hits).toHaveLength(1);
    expect(await history.append([at(0, { session: 'new' })])).toEqual(['admitted']);
    await history.setBookmark('link', 'here');
    expect(await history.bookmark('link')).toBe('here');
    await history.close();
  },
);

it('an old store can be read, backed up and rescued without a monitor', async () => {
  await using folder = await tempDir();
  const [path, copy] = [folder.file('history.db'), folder.file('copy.db')];
  createOldStore(path);
  await backupHistory(path, copy);
  expect(rescueHistory(copy)).toMatchObject({ events: 9 });
  for (const file of [path, copy]) {
    const stored = readHistory(file);
    expect(await readContent(stored)).toMatchObject(OLD_CONTENT);
    stored.close();
  }
});

it.for([14, 15])(
  'a store of schema %i is refused everywhere, and left unchanged',
  async (version) => {
    await using folder = await tempDir();
    const [path, other] = [folder.file('history.db'), folder.file('other.db')];
    createOldStore(path);
    inFile(path, `PRAGMA user_version = ${version}`);
    const before = readFileSync(path);
    for (const use of [
      () => openHistory({ path }),
      () => readHistory(path),
      () => backupHistory(path, other),
      () => restoreHistory(other, path),
      () => rescueHistory(path),
    ]) {
      await expect(Promise.resolve().then<unknown>(use)).rejects.toMatchObject({
        code: 'older-schema',
      });
    }
    expect(readFileSync(path).equals(before)).toBe(true);
    expect(readdirSync(folder.path).filter((name) => !/(?:-wal|-shm|\.lock)$/.test(name))).toEqual([
      'history.db',
    ]);
  },
);

it('an upgrade rebuilds recent sessions first, and any session as soon as it gets an Event', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  const history = await openHistory({ path });
  const call = (session: string, seq: number, time: string) =>
    at(seq, { session, time, type: 'tool.requested', data: { tool: { name: 'Read' } } });
  const [old, now] = ['2020-01-01T00:00:00Z', new Date().toISOString()];
  await history.append([call('old', 0, old), call('resumed', 0, old), call('live', 0, now)]);
  await history.append([call('resumed', 1, old)]);
  await history.close();
  withDatabase(path, (db) => {
    // The last Event stands for one that arrives after the upgrade.
    db.exec(`${REBUILD}; UPDATE state SET activities = 3`);
    deriveSome(db, { part: 'recent', upTo: 4 }, Infinity);
  });

  const stored = readHistory(path);
  const countCalls = async () =>
    Object.fromEntries((await stored.sessions()).map((one) => [one.session, one.activity?.calls]));
  await stored.caughtUp('recent');
  expect(await countCalls()).toEqual({ live: 1, resumed: 2, old: undefined });
  await stored.caughtUp('rows');
  expect(await countCalls()).toEqual({ live: 1, resumed: 2, old: 1 });
  stored.close();
});

it('the index of words has small pages, so that commits wait for short merges', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  const history = await openHistory({ path });
  const prompt = Array.from({ length: 100 }, (_, index) => hash('sha256', `${index}`)).join(' ');
  await history.append([at(0, { session: 'long', type: 'run.started', data: { prompt } })]);
  await history.caughtUp();
  await history.close();
  const [pages] = inFile(path, 'SELECT max(length(block)) AS bytes FROM texts_data');
  expect(pages?.bytes).toSatisfy((bytes: number) => bytes > 500 && bytes < 1500);
});

it('a store of the oldest supported schema ends up with the schema of a new one', async () => {
  await using folder = await tempDir();
  const [old, fresh] = [folder.file('old.db'), folder.file('new.db')];
  createOldStore(old);
  writeFileSync(fresh, '');
  const [upgraded, created] = [old, fresh].map((path) => {
    prepareFile(path);
    const schema = inFile(
      path,
      'SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY name',
    ).map((row) => ({ ...row, sql: String(row.sql).replace(/[\s"]/g, '') }));
    return [...inFile(path, 'PRAGMA user_version'), ...schema];
  });
  expect(upgraded).toEqual(created);
});

it('a store is complete, old or upgraded, after any statement of an upgrade at which the process is killed', async () => {
  await using folder = await tempDir();
  const path = folder.file('live', 'history.db');
  createOldStore(path);
  // A kill leaves the files as they are, so a copy of them stands for it.
  const states = new Map<string, string>();
  const exec = vi.spyOn(Database.prototype, 'exec').mockImplementation(function (
    this: Database,
    sql,
  ) {
    for (const statement of sql.split(';')) {
      // With a tiny cache, SQLite writes parts of the transaction before its end, as it does for a
      // large file.
      DatabaseSync.prototype.exec.call(this, `PRAGMA cache_size = 1; ${statement}`);
      const state = hash(
        'sha256',
        Buffer.concat([path, `${path}-wal`].map((file) => readFileSync(file))),
      );
      cpSync(dirname(path), folder.file(state), { recursive: true });
      states.set(state, folder.file(state, 'history.db'));
    }
  });
  prepareFile(path, [...MIGRATIONS, NEXT]);
  exec.mockRestore();
  expect(states.size).toBeGreaterThan(2);
  const content = (file: string): unknown =>
    [
      '(SELECT name, sql FROM sqlite_schema ORDER BY name)',
      'sessions',
      'events',
      'pragma_user_version',
    ].map((table) => inFile(file, `SELECT * FROM ${table}`));
  createOldStore(folder.file('old.db'));
  const [old, upgraded] = [folder.file('old.db'), path].map(content);
  const files = [...states.values()];
  expect(files.map(content)).toEqual([...files.slice(1).map(() => old), upgraded]);
  for (const file of files) {
    expect(inFile(`${file}.v16.bak`, 'SELECT count(*) AS events FROM events')).toEqual([
      { events: 9 },
    ]);
  }
  const history = await openHistory({ path: files.at(-2) ?? '' });
  expect(await readContent(history)).toMatchObject(OLD_CONTENT);
  await history.close();
});
