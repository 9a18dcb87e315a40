import { hash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { Database } from '../src/database.js';
import { type History, openHistory } from '../src/index.js';
import { prepareFile } from '../src/prepare-file.js';
import { at, sender } from './support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Sessions and rows that version 4 returned for its fixture, with the names of today. */
const CONTENT_4: unknown = JSON.parse(read('./fixtures/schema-4.json'));

function createStore4(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  const db = new DatabaseSync(path);
  db.exec(`${read('./fixtures/schema-4.sql')}; PRAGMA journal_mode = WAL`);
  db.close();
}

function inFile(path: string, sql: string): Record<string, unknown>[] {
  const db = new DatabaseSync(path);
  const rows = db.prepare(sql).all();
  db.close();
  return rows;
}

async function readContent(history: History): Promise<unknown> {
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

it('openHistory upgrades a store of schema version 4, which then returns the same results', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore4(path);
  const history = await openHistory({ path });
  expect(history.backup).toBe(`${path}.v4.bak`);
  expect(await readContent(history)).toEqual(CONTENT_4);
  expect(await history.checkpoint('sent to team')).toBe(7);
  expect(await history.deletedPosition('s3')).toEqual({ epoch: 0, seq: 0 });
  await history.caughtUp();
  expect((await history.search({ text: 'old words' })).hits).toHaveLength(1);
  await history.close();
});

it.each(['new', 'upgraded'])(
  'the index of words of a store that is %s has small pages, so that commits wait for short merges',
  async (kind) => {
    await using folder = await tempDir();
    const path = folder.file('history.db');
    if (kind === 'upgraded') createStore4(path);
    const history = await openHistory({ path });
    const prompt = Array.from({ length: 100 }, (_, index) => hash('sha256', `${index}`)).join(' ');
    await history.append([at(0, { session: 'long', type: 'run.started', data: { prompt } })]);
    await history.caughtUp();
    await history.close();
    const [pages] = inFile(path, 'SELECT max(length(block)) AS bytes FROM texts_data');
    expect(pages?.bytes).toSatisfy((bytes: number) => bytes > 500 && bytes < 1500);
  },
);

it('after an upgrade, search ignores the accents of old Events', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore4(path);
  const [row] = inFile(path, "SELECT recency FROM events WHERE json LIKE '%old words%'");
  inFile(path, "UPDATE events SET json = replace(json, 'old words', 'old café')");
  inFile(path, `REPLACE INTO texts (rowid, text) VALUES (${Number(row?.recency)}, 'old café')`);
  inFile(path, 'UPDATE state SET texts = (SELECT max(offset) FROM events)');
  const history = await openHistory({ path });
  await history.caughtUp();
  expect((await history.search({ text: 'cafe' })).hits).toHaveLength(1);
  await history.close();
});

it('a call of a subagent that was open before an upgrade can end after it', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore4(path);
  const history = await openHistory({ path });
  const source = 'aep://box/agent/claude-code/session/s1';
  await history.append([at(6, { source, id: 'end', type: 'tool.completed', cause: 'e5' })]);
  await history.caughtUp();
  expect(await history.rows('calls', { outcomes: ['completed'] })).toMatchObject([
    { callId: 'c1', subagent: 'a1' },
    { callId: 'c2', subagent: 'a1' },
  ]);
  await history.close();
});

it('a session from before an upgrade belongs to the next sender that may adopt it', async () => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  createStore4(path);
  const history = await openHistory({ path });
  const taken = { code: 'session-taken' };
  const keyless = sender('anonymous', { mayAdopt: false });
  await expect(history.append([at(6)], keyless)).rejects.toMatchObject(taken);
  await history.append([at(6)], sender('laptop-a'));
  await expect(history.append([at(7)], sender('laptop-b'))).rejects.toMatchObject(taken);
  expect(await history.senders()).toMatchObject([{ sender: 'laptop-a' }, { sender: 'unknown' }]);

  // The upgrade gives each old session a size and a time of arrival, so the retention can take it.
  const sessions = await history.sessions();
  for (const { sessionId } of sessions) await history.mark(sessionId, { pinned: false });
  expect(await history.prune({ maxBytes: 1 })).toMatchObject({ sessions: sessions.length });
  await history.close();
});

it('an upgraded store has the schema of a new one', async () => {
  await using folder = await tempDir();
  const [old, fresh] = [folder.file('old.db'), folder.file('new.db')];
  createStore4(old);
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
  createStore4(path);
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
  expect(states.size).toBeGreaterThan(2);
  const content = (file: string): unknown =>
    ['sqlite_schema', 'sessions', 'events', 'pragma_user_version'].map((table) =>
      inFile(file, `SELECT * FROM ${table}`),
    );
  createStore4(folder.file('old.db'));
  const [old, upgraded] = [folder.file('old.db'), path].map(content);
  const files = [...states.values()];
  expect(files.map(content)).toEqual([...files.slice(1).map(() => old), upgraded]);
  for (const file of files) {
    expect(inFile(`${file}.v4.bak`, 'SELECT count(*) AS events FROM events')).toEqual([
      { events: 9 },
    ]);
  }
  // The next start upgrades it.
  const history = await openHistory({ path: files.at(-2) ?? '' });
  expect(await readContent(history)).toEqual(CONTENT_4);
  await history.close();
});
