import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { WireEvent } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { addContent } from '../../src/add-content.js';
import { type Database, openWriter, withDatabase } from '../../src/database.js';
import { finishDeletion, startDeletion } from '../../src/deletion.js';
import { isDerived } from '../../src/derive.js';
import { toBatch } from '../../src/group-commit.js';
import { type HistoryReader, openHistory, readHistory } from '../../src/index.js';
import { readState, REBUILD, ROW_TABLES } from '../../src/schema.js';
import { Writer } from '../../src/writer.js';
import { derive } from '../in-process.js';
import { arrive, at, command, sender, testStore } from '../support.js';

const PAST = '2020-01-01T00:00:00Z';

function prompt(session: string, seq: number, text: string, time = PAST): WireEvent {
  const [id, run] = [`${session}-${seq}`, `run-${seq}`];
  const data = { prompt: text };
  return at(seq, { id, session, run, time, type: 'run.started', capture: 'full', data });
}

function withoutText({ event }: WireEvent): WireEvent {
  return at(event.seq ?? 0, { ...event, capture: 'metadata', data: {} });
}

async function countHits(history: HistoryReader, text: string): Promise<number> {
  await history.caughtUp();
  return (await history.search({ text })).hits.length;
}

/** Everything in a history, apart from revisions and the layout of the search index. */
function dump(db: Database): Record<string, unknown> {
  const stored = ['events', 'sessions', 'sources', 'deleted', 'checkpoints', 'bookmarks'];
  return {
    ...Object.fromEntries(
      [...stored, ...ROW_TABLES].map((table) => [table, db.all(`SELECT * FROM ${table}`)]),
    ),
    state: { ...readState(db), revision: undefined },
    activities: db.all('SELECT session, json, behind FROM activities'),
    index: db.all('SELECT doc, group_concat(term) FROM trigrams GROUP BY doc'),
  };
}

function findInFiles(folder: string, text: string): string[] {
  return readdirSync(folder).filter((name) => readFileSync(join(folder, name)).includes(text));
}

it.for([
  ['openHistory', (path: string) => openHistory({ path })],
  ['readHistory', readHistory],
] as const)('%s finds text that version 16 indexed with its color codes', async ([, open]) => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  const result = 'Time\u001b[31moutError';
  withDatabase(path, (db) => {
    db.exec(readFileSync(new URL('../fixtures/schema-16.sql', import.meta.url), 'utf8'));
    const event = at(0, { session: 'red', type: 'tool.completed', data: { result } });
    new Writer(db, { path }).commit([toBatch([event])]);
    derive(db);
    const recency = db.value('SELECT recency FROM events ORDER BY offset DESC') ?? 0;
    db.run('REPLACE INTO texts (rowid, text) VALUES (CAST(? AS INTEGER), ?)', recency, result);
    expect(db.all("SELECT rowid FROM texts WHERE texts MATCH 'meo'")).toEqual([]);
  });

  const history = await open(path);
  expect(await countHits(history, 'TimeoutError')).toBe(1);
  await history.close();
  const stale = withDatabase(path, (db) => db.all("SELECT * FROM trigrams WHERE term = '31m'"));
  expect(stale).toEqual([]);
});

it('a rebuild loses nothing, and brings back nothing that was deleted', async () => {
  await using store = await testStore();
  const { history, path } = store;
  // Retention removes this session's start, and then it continues.
  await arrive(history, PAST, [prompt('pruned', 0, 'expired words')]);
  await history.prune({ before: Date.parse('2021-01-01') });
  await history.append([prompt('pruned', 1, 'later words', '2022-01-01T00:00:00Z')]);

  const filled = prompt('kept', 0, 'added words');
  await history.append([withoutText(filled), prompt('secret', 0, 'hunter2')], sender('laptop'));
  await history.append([command('kept'), command('unborn')], sender('phone'));
  await history.addContent([filled]);
  await history.missed?.(undefined);
  const idOf = async (session: string) => (await history.sessions({ session }))[0]?.sessionId ?? 0;
  const review = { lastEdit: 'kept-0', time: 2 };
  await history.mark(await idOf('kept'), { name: 'Mine', pinned: true, seenAt: 1, review });
  await history.move({ from: 'laptop', to: 'desktop' });
  await history.setCheckpoint('sent to team', 3);
  await history.setBookmark('link', 'here');
  await history.delete([await idOf('secret')]);
  await history.caughtUp();
  const [cursor, revision] = [history.cursor(), history.revision()];
  await history.close();

  const before = withDatabase(path, dump);
  withDatabase(path, (db) => db.exec(REBUILD));
  const rebuilt = await store.reopen();
  const texts = ['added', 'later', 'expired', 'hunter2'];
  expect(await Promise.all(texts.map((text) => countHits(rebuilt, text)))).toEqual([1, 1, 0, 0]);
  expect(rebuilt.cursor()).toBe(cursor);
  expect((await rebuilt.changes(revision)).sessions).toHaveLength(2);
  await rebuilt.close();
  expect(withDatabase(path, dump)).toEqual(before);
  expect(findInFiles(dirname(path), 'hunter2')).toEqual([]);
});

it('a deletion that was interrupted before an upgrade also erases the text from the upgrade’s copy', async () => {
  await using store = await testStore();
  await store.history.append([prompt('secret', 0, 'hunter2'), prompt('kept', 0, 'words')]);
  await store.history.caughtUp();
  await store.history.close();
  withDatabase(store.path, (db) => {
    startDeletion(db, [1], 'request');
    db.exec('PRAGMA user_version = 16');
  });

  const history = await store.reopen();
  expect(history.backup).toBeDefined();
  // Deletions run in order, so this waits for the one that was resumed.
  await history.delete([]);
  expect([await countHits(history, 'hunter2'), await countHits(history, 'words')]).toEqual([0, 1]);
  await history.close();
  expect(findInFiles(dirname(store.path), 'hunter2')).toEqual([]);
});

it('a rebuild ends the same after any step at which it is killed, and Events are added, filled in or deleted', async () => {
  await using store = await testStore();
  const session = (name: string, length: number): WireEvent[] =>
    Array.from({ length }, (_, seq) => prompt(name, seq, `${name} ${seq}`));
  const filled = prompt('filled', 0, 'added words');
  await store.history.append([withoutText(filled), ...session('long', 120)]);
  await store.history.append([...session('deleted', 120), prompt('late', 1, 'second')]);
  await store.history.caughtUp();
  await store.history.close();

  const batch = toBatch([
    prompt('long', 120, 'more'),
    prompt('late', 0, 'first'),
    prompt('new', 0, 'new'),
  ]);
  const changeAndFinish = (path: string): unknown =>
    withDatabase(path, (db) => {
      new Writer(db, { path }).commit([batch]);
      addContent(db, [filled.json]);
      startDeletion(db, [3], 'retention');
      derive(db, 0);
      Array.from(finishDeletion(db, path, () => []));
      derive(db);
      // A tombstone records the revision.
      return { ...dump(db), deleted: undefined };
    });

  await using copies = await tempDir();
  // A kill leaves the files as they are, so a copy of them stands for it.
  const copyFiles = (name: string): string => {
    cpSync(dirname(store.path), copies.file(name), { recursive: true });
    return copies.file(name, 'history.db');
  };
  const expected = changeAndFinish(copyFiles('never rebuilt'));

  using db = openWriter({ path: store.path });
  db.exec(REBUILD);
  let steps = 0;
  do {
    expect(changeAndFinish(copyFiles(`step ${steps}`))).toEqual(expected);
    steps += 1;
  } while (!derive(db, 0));
  expect(steps).toBeGreaterThan(10);
});

it('a rebuild finishes the rows before it starts on the search index, and search waits for both', async () => {
  await using store = await testStore();
  await store.history.append([prompt('a', 0, 'one'), prompt('b', 0, 'two')]);
  await store.history.caughtUp();
  await store.history.close();
  withDatabase(store.path, (db) => {
    db.exec(REBUILD);
    while (!isDerived(db, { part: 'rows', upTo: 2 })) derive(db, 0);
    expect(db.all('SELECT * FROM trigrams')).toEqual([]);
    expect(isDerived(db, { part: 'search', upTo: 2 })).toBe(false);
  });
});

it('a rebuild takes hardly more space, so that a size limit deletes nothing because of it', async () => {
  await using store = await testStore();
  const hour = (index: number) => new Date(Date.parse(PAST) + index * 3_600_000).toISOString();
  const events = Array.from({ length: 500 }, (_, index) =>
    [0, 1, 2].map((seq) => prompt(`s${index}`, seq, 'word '.repeat(40), hour(index))),
  );
  await store.history.append(events.flat());
  await store.history.caughtUp();
  await store.history.close();
  withDatabase(store.path, (db) => {
    const sql = 'SELECT page_count - freelist_count FROM pragma_page_count, pragma_freelist_count';
    const before = db.value(sql) ?? 0;
    db.exec(REBUILD);
    derive(db);
    expect(db.value(sql)).toBeLessThan(before * 1.03);
  });
});
