import { readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { expect, it, vi } from 'vitest';

import { openReader, withDatabase } from '../../src/database.js';
import { finishDeletion, startDeletion } from '../../src/deletion.js';
import type { History } from '../../src/index.js';
import { STEP_CHARS } from '../../src/reader.js';
import { arrive, at, command, from, position, replay, testStore, told } from '../support.js';

const SECRET = 'plainly-visible-text';

function filesWith(path: string, text: string): string[] {
  const folder = dirname(path);
  return readdirSync(folder).filter((name) => readFileSync(join(folder, name)).includes(text));
}

async function fill(history: History, session: string, text: string, count = 600): Promise<void> {
  const data = (seq: number): object => ({ prompt: `${text} ${seq} ${'word '.repeat(seq % 700)}` });
  const source = `aep://test/agent/a1/session/${session}`;
  await history.append(
    Array.from({ length: count }, (_, seq) =>
      at(seq, {
        session,
        source,
        type: 'run.started',
        run: `r${seq}`,
        data: data(seq),
        time: '2026-01-01T00:00:00Z',
      }),
    ),
  );
}

it('the text of a deleted session is in no file of the folder', async () => {
  await using store = await testStore();
  const { history, path } = store;
  // Before, between and after: pages are split, merged and filled again.
  await fill(history, 'before', 'other');
  await fill(history, SECRET, SECRET);
  await history.append([command(SECRET, { data: { reason: SECRET } })]);
  await history.caughtUp();
  await fill(history, 'after', 'other');
  await history.mark(2, { name: SECRET });
  writeFileSync(`${path}.v1.bak`, SECRET);
  expect(filesWith(path, SECRET).length).toBeGreaterThan(1);
  const [summary] = await history.sessions({ session: SECRET });
  expect(await history.delete([summary!.sessionId])).toEqual({ sessions: 1, events: 600 });
  expect(filesWith(path, SECRET)).toEqual([]);
  await history.caughtUp();
  expect((await history.search({ text: SECRET })).hits).toEqual([]);
  expect((await history.search({ text: 'other 599' })).hits).toHaveLength(2);
  expect(await history.stats()).toMatchObject({ events: 1200, sessions: 2 });
  expect((await history.rows('turns', { limit: Infinity })).length).toBe(1200);
});

it("an upgrade's copy expires with the sessions of its day, and never without an age limit", async () => {
  await using store = await testStore();
  const { history, path } = store;
  const upgrades = { 'v1.bak': 1000, 'v1.bak-2': 1000, 'v2.bak': 3000 };
  const others = { 'replaced.bak': 1000, 'mine.bak': 1000 };
  for (const [name, seconds] of Object.entries({ ...upgrades, ...others })) {
    writeFileSync(`${path}.${name}`, SECRET);
    utimesSync(`${path}.${name}`, seconds, seconds);
  }
  const left = () => filesWith(path, SECRET).map((name) => name.split('.').at(-2));
  await history.prune({ maxBytes: 1 });
  expect(left()).toHaveLength(5);
  await history.prune({ before: 2_000_000 });
  expect(left().sort()).toEqual(['mine', 'replaced', 'v2']);
});

it.each(['v1.bak.keep', 'v1.bak.gz', 'v1.bak-keep'])(
  'a copy that was renamed to %s never expires',
  async (name) => {
    await using store = await testStore();
    const { history, path } = store;
    writeFileSync(`${path}.${name}`, SECRET);
    utimesSync(`${path}.${name}`, 1000, 1000);
    await history.prune({ before: 2_000_000 });
    expect(filesWith(path, SECRET)).toHaveLength(1);
  },
);

it('a deletion continues after a crash', async () => {
  await using store = await testStore();
  await fill(store.history, SECRET, SECRET);
  await store.history.close();
  withDatabase(store.path, (db) => {
    startDeletion(db, [1], 'request');
    finishDeletion(db, store.path, () => []).next();
  });
  const history = await store.reopen();
  expect(await history.prune({})).toEqual({ sessions: 0, events: 0 });
  expect(filesWith(store.path, SECRET)).toEqual([]);
  expect(await history.stats()).toMatchObject({ events: 0, sessions: 0 });
});

it('Events of a deleted session from before the deletion are not stored again, later ones are', async () => {
  await using store = await testStore();
  const events = [at(0, { type: 'session.started' }), at(1)];
  await store.history.append([...events, at(0, { session: 's2' })]);
  const [summary] = await store.history.sessions({ session: 's1' });
  await store.history.delete([summary!.sessionId]);
  const history = await store.reopen();
  expect(await history.append([...events, at(7, { time: '2026-01-01T00:00:00Z' })])).toEqual([
    'duplicate',
    'duplicate',
    'duplicate',
  ]);
  expect(await history.append([at(2, { time: '2100-01-01T00:00:00Z' })])).toEqual(['admitted']);
  // Neither the offsets nor the id of the deleted session are used again.
  expect(await history.sessions({ session: 's1' })).toMatchObject([
    { sessionId: 3, offset: expect.toSatisfy((offset: number) => offset > 3) as number },
  ]);
});

it('a consumer learns that Events of a deleted session are missing', async () => {
  await using store = await testStore();
  const { history } = store;
  await history.append([at(0, { type: 'session.started' }), at(1), at(2)]);
  expect(await history.deletedPosition('s1')).toBeUndefined();
  const last = history.revision();
  await history.delete([1]);
  expect(await history.changes(last)).toMatchObject({ sessions: [], deleted: [1] });
  expect(await history.deletedPosition('s1')).toEqual({ epoch: 0, seq: 2 });
  expect(await replay(history, from(position(0)))).toEqual([
    { type: 'session-end', session: 's1', gap: true },
  ]);
  expect(await replay(history, from(position(2)))).toEqual([
    { type: 'session-end', session: 's1', gap: true, after: { epoch: 0, seq: 2 } },
  ]);
  await history.append([at(3, { type: 'session.started', time: '2100-01-01T00:00:00Z' })]);
  expect(await replay(history, from(position(0)))).toMatchObject([
    { type: 'exhausted', seq: 3 },
    { type: 'event' },
    { type: 'session-end' },
  ]);
});

it('prune deletes the oldest sessions by age and by size, and keeps pinned ones', async () => {
  await using store = await testStore();
  const { history } = store;
  for (const [index, name] of ['a', 'b', 'c', 'd'].entries()) {
    await arrive(history, `2026-01-0${index + 1}T00:00:00Z`, [
      at(0, {
        session: name,
        type: 'run.started',
        data: { prompt: 'x'.repeat(200_000) },
      }),
    ]);
  }
  const left = async (): Promise<string[]> =>
    (await history.sessions()).map(({ session }) => session);
  await history.mark(1, { pinned: true });
  expect(await history.prune({ before: Date.parse('2026-01-03T00:00:00Z') })).toEqual({
    sessions: 1,
    events: 1,
  });
  expect(await left()).toEqual(['d', 'c', 'a']);
  expect(await history.prune({ maxBytes: 1024 ** 3 })).toEqual({ sessions: 0, events: 0 });
  expect(await history.prune({ maxBytes: 1 })).toMatchObject({ sessions: 2 });
  expect(await left()).toEqual(['a']);
});

it('a replay ends with an error if its Events are deleted meanwhile', async () => {
  await using store = await testStore();
  const { history } = store;
  for (const type of ['all', 'offset'] as const) {
    const start = { type, offset: history.offset() };
    await fill(history, type, 'x');
    const chunks = history.replay(start, history.offset())[Symbol.asyncIterator]();
    await chunks.next();
    await history.delete((await history.sessions()).map(({ sessionId }) => sessionId));
    await expect(
      (async () => {
        while ((await chunks.next()).done !== true);
      })(),
    ).rejects.toMatchObject({ code: 'replay-evicted' });
  }
});

it('a replay of one session notices if its last Event is deleted just before it is read', async () => {
  await using store = await testStore();
  const { history } = store;
  // Enough other Events that the wanted ones are looked up. The first of those fills a chunk.
  await history.append(Array.from({ length: 1000 }, (_, seq) => at(seq)));
  const data = { large: 'x'.repeat(STEP_CHARS) };
  await history.append([at(0, { session: 'b', data }), at(1, { session: 'b' })]);
  const hint = { sessions: new Set(['b']) };
  const steps = history.replay({ type: 'offset', offset: 0 }, history.offset(), hint);
  const chunks = steps[Symbol.asyncIterator]();
  expect((await chunks.next()).value).toHaveLength(1);
  await history.delete([2]);
  await expect(chunks.next()).rejects.toMatchObject({ code: 'replay-evicted' });
});

it('a replay of one session reports a deletion after its offset, but not one at it', async () => {
  await using store = await testStore();
  const { history } = store;
  await history.append([at(0, { session: 'b' })]);
  await history.append(Array.from({ length: 1001 }, (_, seq) => at(seq)));
  await history.delete([1]);
  const read = (offset: number) =>
    told(history, { type: 'offset', offset }, undefined, { sessions: new Set(['b']) });
  await expect(read(0)).rejects.toMatchObject({ code: 'replay-evicted' });
  await history.append([at(1, { session: 'b', time: '2100-01-01T00:00:00Z' })]);
  expect(await read(1)).toEqual(['b 0:1']);
});

it('a cursor outlives the deletion of its last Event, with a gap', async () => {
  await using store = await testStore();
  const { history } = store;
  await history.append([at(0, { session: 'a' })]);
  const cursor = history.cursor();
  await history.append([at(0, { session: 'b' })]);
  await history.delete([1]);
  expect(await history.resolveCursor(cursor)).toEqual({ offset: 1, hasGap: true });
  expect(await history.resolveCursor(`${'0'.repeat(16)}:2`)).toBeUndefined();
});

it('a cursor is refused by another history', async () => {
  let cursor;
  {
    await using original = await testStore();
    await original.history.append([at(0)]);
    cursor = original.history.cursor();
  }
  await using store = await testStore();
  expect(await store.history.resolveCursor(cursor)).toBeUndefined();
  await store.history.append([at(0)]);
  expect(await store.history.resolveCursor(cursor)).toBeUndefined();
});

it('prune keeps sessions with an Event or a command after keepAfter', async () => {
  await using store = await testStore();
  await store.history.append([
    ...['a', 'b', 'c'].map((session) => at(0, { session })),
    command('a'),
  ]);
  await store.history.prune({ before: Infinity, keepAfter: 2 });
  expect((await store.history.sessions()).map(({ session }) => session).sort()).toEqual(['a', 'c']);
});

it('a session that continued before prune deleted it keeps the Events that arrive afterwards', async () => {
  await using store = await testStore();
  const [old, waited] = [
    at(0, { time: '2020-01-01T00:00:00Z' }),
    at(1, { time: '2021-01-01T00:00:00Z' }),
  ];
  await store.history.append([old]);
  await store.history.prune({ before: Infinity });
  expect(await store.history.append([old, waited])).toEqual(['duplicate', 'admitted']);
});

it('prune during appends and a replay loses nothing of the sessions that stay', async () => {
  await using store = await testStore();
  const { history } = store;
  const recent = (seq: number) => at(seq, { time: '2026-06-01T00:00:00Z' });
  vi.setSystemTime('2026-01-01');
  for (let index = 0; index < 30; index += 1) await fill(history, `old-${index}`, 'x', 20);
  vi.useRealTimers();
  await history.append(Array.from({ length: 600 }, (_, seq) => recent(seq)));
  const replayed: unknown[] = [];
  let next = 600;
  for await (const chunk of history.replay(from(position(0)), history.offset())) {
    replayed.push(...chunk.flatMap((step) => (step.type === 'event' ? [step.wire.event.seq] : [])));
    const pruning = history.prune({ before: Date.parse('2026-02-01') });
    for (const end = next + 20; next < end; next += 1) await history.append([recent(next)]);
    await pruning;
  }
  expect(replayed).toEqual(Array.from({ length: 599 }, (_, index) => index + 1));
  expect(await history.stats()).toMatchObject({ sessions: 1, events: next });
});

it('a reader that holds up a deletion is reported, and appends go on', async () => {
  await using store = await testStore();
  await fill(store.history, SECRET, SECRET, 1);
  const reader = openReader(store.path);
  reader.exec('BEGIN; SELECT * FROM events');
  const deletion = store.history.delete([1]);
  await expect.poll(() => store.history.sessions()).toEqual([]);
  expect(await Promise.race([deletion, store.history.append([at(0)])])).toEqual(['admitted']);
  await expect(deletion).rejects.toThrow(
    /still in the file, because another program is reading it/,
  );
  reader.close();
  await (await store.reopen()).prune({});
  expect(filesWith(store.path, SECRET)).toEqual([]);
}, 30_000);

it('no stale copy of a row survives among interleaved sessions, while appends go on', async () => {
  await using store = await testStore();
  const { history, path } = store;
  const name = (index: number): string =>
    `${SECRET}-${Math.floor(index / 60) + (((index * index) % 101) % 5)}-`;
  const turn = (seq: number, session: string) =>
    at(seq, {
      session,
      type: 'run.started',
      run: `r${seq}`,
      data: { prompt: session.repeat(1 + (((seq * seq) % 997) % 23)) },
    });
  for (let first = 0; first < 3000; first += 100) {
    await history.append(Array.from({ length: 100 }, (_, i) => turn(first + i, name(first + i))));
  }
  let appended = 0;
  const scattered = (await history.sessions()).toSorted(
    (a, b) => ((a.sessionId * 37) % 59) - ((b.sessionId * 37) % 59),
  );
  for (const { sessionId, session } of scattered) {
    const deletion = history.delete([sessionId]).then(() => 'done');
    while ((await Promise.race([deletion, history.append([turn(appended++, 'kept')])])) !== 'done');
    expect(filesWith(path, session)).toEqual([]);
  }
  expect(await (await store.reopen()).stats()).toMatchObject({ sessions: 1, events: appended });
  expect(withDatabase(path, (db) => db.value('PRAGMA integrity_check'))).toBe('ok');
}, 60_000);

it('a deletion erases the free pages of a file that another program converted', async () => {
  await using store = await testStore();
  await fill(store.history, SECRET, SECRET);
  await store.history.close();
  withDatabase(store.path, (db) => {
    db.exec('PRAGMA auto_vacuum = INCREMENTAL; VACUUM; PRAGMA secure_delete = OFF');
    db.exec('CREATE TABLE copy AS SELECT json FROM events; DROP TABLE copy');
  });
  await (await store.reopen()).delete([1]);
  expect(filesWith(store.path, SECRET)).toEqual([]);
});
