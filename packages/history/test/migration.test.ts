import { hash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { Database } from '../src/database.js';
import { type History, openHistory } from '../src/index.js';
import { prepareFile } from '../src/prepare-file.js';
import { ALL, at, from, position, query, replay } from './support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/**
 * A store of schema version 1 after its process was killed: the latest Events are in no index and
 * no summary.
 */
const STORE_1 = read('./fixtures/schema-1.sql');
/** The answers of that version to questions about it, with a replay depth of 3. */
const ANSWERS_1 = JSON.parse(read('./fixtures/schema-1.json')) as Record<string, unknown>;

function createStore1(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  const db = new DatabaseSync(path);
  db.exec(`${STORE_1}; PRAGMA journal_mode = WAL`);
  db.close();
}

function inFile(path: string, sql: string): Record<string, unknown>[] {
  const db = new DatabaseSync(path);
  const rows = db.prepare(sql).all();
  db.close();
  return rows;
}

async function ask(history: History, question: string): Promise<unknown> {
  const ids = async (session?: string): Promise<string> =>
    (await query(history, session === undefined ? {} : { session }))
      .map(({ event }) => event.id)
      .join(' ');
  const replayed = async (start: Parameters<typeof replay>[1]): Promise<string> =>
    (await replay(history, start))
      .map((step) =>
        step.type === 'event'
          ? step.event.event.id
          : step.type === 'exhausted'
            ? `!${step.session} ${step.epoch}:${step.seq}`
            : `/${step.session}`,
      )
      .join(' ');
  if (question === 'log') return await ids();
  if (question === 'all') return await replayed(ALL);
  if (question === 'sessions') {
    return (await history.sessions())
      .toSorted((a, b) => b.offset - a.offset)
      .map(({ key: _key, activity: _activity, revision: _revision, marks: _marks, ...summary }) =>
        Object.values(summary).join(' '),
      );
  }
  if (question === 'stats') {
    const { events, sessions } = await history.stats();
    return { events, sessions };
  }
  if (question.startsWith('session ')) return await ids(question.slice(8));
  const [session = '', epoch, seq] = question.split(/[ :]/);
  return await replayed(from(position(Number(seq), Number(epoch), session)));
}

it('openHistory upgrades a store of schema version 1, which then returns the same results', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore1(path);
  const history = await openHistory({ path, buffer: 3 });
  expect(history.backup).toBe(`${path}.v1.bak`);
  const answers: Record<string, unknown> = {};
  for (const question of Object.keys(ANSWERS_1)) answers[question] = await ask(history, question);
  expect(answers).toEqual(ANSWERS_1);
  for (const { json } of await query(history)) {
    expect(STORE_1).toContain(`'${json.replaceAll("'", "''")}'`);
  }
  // It still knows offsets, ids and the replay depth.
  const owner = { source: 'aep://host/agent/claude-code/session/s1' };
  expect(
    await history.append([at(5, { ...owner, id: 'e13' }), at(2, owner), at(6, owner)]),
  ).toEqual(['duplicate', 'late', 'admitted']);
  expect(await history.stats()).toMatchObject({ events: 20, sessions: 5 });
  await history.caughtUp();
  expect((await history.sessions()).every(({ activity }) => activity !== undefined)).toBe(true);
  await history.close();
});

it('search finds words in Events from before an upgrade', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore1(path);
  inFile(
    path,
    `UPDATE events SET json = json_set(json, '$.type', 'run.started', '$.data', json('{"prompt":"old words"}')) WHERE pos = 3`,
  );
  const history = await openHistory({ path });
  await history.caughtUp();
  expect((await history.search({ text: 'word' })).hits).toMatchObject([
    { event: { offset: 3 }, session: 2 },
  ]);
  await history.close();
});

it.each([
  ['', ''],
  [
    ' without a search',
    'DROP TABLE texts; DROP TABLE state; DROP INDEX events_by_recency; ALTER TABLE events DROP COLUMN recency',
  ],
])(
  'openHistory upgrades a store of schema version 2%s, and reads its Events again',
  async (_, change) => {
    await using folder = await tempDir();
    const [old, fresh] = [folder.file('history.db'), folder.file('new.db')];
    const db = new DatabaseSync(old);
    db.exec(`${read('./fixtures/schema-2.sql')}; ${change}`);
    db.close();
    const history = await openHistory({ path: old });
    expect(history.backup).toBe(`${old}.v2.bak`);
    await history.caughtUp();
    expect(await history.sessions()).toMatchObject([
      { session: 's1', activity: { folder: '~/shop', turns: 1 } },
    ]);
    expect((await history.search({ text: 'words' })).hits).toHaveLength(1);
    await history.close();
    writeFileSync(fresh, '');
    prepareFile(fresh);
    const names = 'SELECT type, name, tbl_name FROM sqlite_schema ORDER BY name';
    expect(inFile(old, names)).toEqual(inFile(fresh, names));
  },
);

it('an upgraded store has the schema of a new one', async () => {
  await using folder = await tempDir();
  const [old, fresh] = [folder.file('old.db'), folder.file('new.db')];
  createStore1(old);
  writeFileSync(fresh, '');
  const [upgraded, created] = [old, fresh].map((path) => {
    prepareFile(path);
    const schema = inFile(
      path,
      'SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY name',
    ).map((row) => ({ ...row, sql: String(row.sql).replace(/\s/g, '') }));
    return [...inFile(path, 'PRAGMA user_version'), ...schema];
  });
  expect(upgraded).toEqual(created);
});

it('a store is complete, old or upgraded, after any statement of an upgrade at which the process is killed', async () => {
  await using folder = await tempDir();
  const path = folder.file('live', 'history.db');
  createStore1(path);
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
  prepareFile(path);
  exec.mockRestore();
  expect(states.size).toBeGreaterThan(10);
  const content = (file: string): unknown =>
    ['sqlite_schema', 'sessions', 'events', 'pragma_user_version'].map((table) =>
      inFile(file, `SELECT * FROM ${table}`),
    );
  createStore1(folder.file('old.db'));
  const [old, upgraded] = [folder.file('old.db'), path].map(content);
  const files = [...states.values()];
  expect(files.map(content)).toEqual([...files.slice(1).map(() => old), upgraded]);
  for (const file of files) {
    expect(inFile(`${file}.v1.bak`, 'SELECT count(*) AS events FROM events')).toEqual([
      { events: 18 },
    ]);
  }
  // The next start upgrades it.
  const history = await openHistory({ path: files.at(-2) ?? '', buffer: 3 });
  for (const question of ['sessions', 's1 0:0']) {
    expect(await ask(history, question)).toEqual(ANSWERS_1[question]);
  }
  await history.close();
});
