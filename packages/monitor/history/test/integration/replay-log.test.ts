import type { ReplayHint } from '@aepkit/hub';
import { expect, it } from 'vitest';

import { withDatabase } from '../../src/database.js';
import { startDeletion } from '../../src/deletion.js';
import {
  ALL,
  at,
  command,
  countTurns,
  from,
  position,
  replay,
  testStore,
  told,
} from '../support.js';

const OTHER = { session: 's2', source: 'aep://test/agent/a1/session/s2' };

it('replayLog returns the Events between two offsets in the order of the log', async () => {
  await using store = await testStore({ buffer: 2 });
  await store.history.append([at(0), at(1)]);
  const older = store.history.offset();
  await store.history.append([at(5), at(3, OTHER), at(4), command(), at(6)]);
  const newer = store.history.offset();
  await store.history.append([at(7)]);
  expect(await told(store.history, { type: 'offset', offset: older }, newer)).toEqual([
    's1 0:5',
    's2 0:3',
    's1 0:4',
    's1 control.cancel',
    's1 0:6',
  ]);
  expect(await told(store.history, { type: 'offset', offset: newer }, newer)).toEqual([]);
});

it('replayLog returns Events older than the buffer or without an anchor, but no duplicates', async () => {
  await using store = await testStore({ buffer: 2 });
  const first = at(5);
  await store.history.append([first, at(6), at(7), at(8)]);
  expect(await store.history.append([at(4), first, command('nobody')])).toEqual([
    'admitted',
    'duplicate',
    'admitted',
  ]);
  expect(await told(store.history, { type: 'offset', offset: 0 })).toEqual([
    's1 0:5',
    's1 0:6',
    's1 0:7',
    's1 0:8',
    's1 0:4',
    'nobody control.cancel',
  ]);
});

it('a replay skips unwanted types, but counts them for its depth and its gap markers', async () => {
  await using store = await testStore({ buffer: 2 });
  const run = { type: 'run.started', run: 'r1', data: {} };
  await store.history.append([
    at(0, run),
    at(1, run),
    at(2),
    at(3, run),
    at(0, OTHER),
    command('s2'),
  ]);
  const read = (start: typeof ALL, ...typePrefixes: string[]) =>
    told(store.history, start, undefined, { typePrefixes });
  expect(await read(ALL, 'run.')).toEqual(['s1 0:0', 's1 0:1', 's1 0:3', '/s1']);
  expect(await read(ALL, 'control.cancel', '%')).toEqual(['s2 control.cancel', '/s2']);
  expect(await read(ALL, 'attention.')).toEqual([]);
  expect(await read(from(position(0)), 'attention.')).toEqual(['!s1 0:2', '/s1']);
  expect(await read({ type: 'offset', offset: 1 }, 'run.')).toEqual(['s1 0:1', 's1 0:3']);
});

it('replayLog looks up a few wanted Events, and skips many unwanted ones in steps', async () => {
  await using store = await testStore();
  for (let first = 0; first < 3000; first += 1000) {
    await store.history.append(Array.from({ length: 1000 }, (_, index) => at(first + index)));
  }
  await store.history.append([at(0, OTHER)]);
  const read = (hint: ReplayHint) =>
    countTurns(() => told(store.history, { type: 'offset', offset: 0 }, undefined, hint));
  const [steps, turns] = await read({ sessions: new Set(['s1']), typePrefixes: ['run.'] });
  expect(steps).toEqual([]);
  expect(turns).toBeGreaterThan(1);
  expect((await read({ sessions: new Set(['s2']) }))[0]).toEqual(['s2 0:0']);
  expect(await replay(store.history, { type: 'offset', offset: 0 })).toHaveLength(3001);
});

it('replayLog cuts chunks by size, so that large Events do not pile up', async () => {
  await using store = await testStore();
  const large = 'x'.repeat(200 * 1024);
  await store.history.append(Array.from({ length: 20 }, (_, seq) => at(seq, { data: { large } })));
  for (const start of [{ type: 'offset', offset: 0 }, { type: 'all' }] as const) {
    let events = 0;
    for await (const chunk of store.history.replay(start, store.history.offset())) {
      const held = chunk.filter((step) => step.type === 'event');
      expect(held.length).toBeLessThanOrEqual(2);
      events += held.length;
    }
    expect(events).toBe(20);
  }
});

it.each<[string, ReplayHint]>([
  ['scans the log', {}],
  ['looks up its Events', { typePrefixes: ['tool.'] }],
])(
  'a replay that %s skips earlier deletions, and notices one that overtakes it',
  async (_, hint) => {
    await using store = await testStore();
    const { history } = store;
    const sessions = ['before', 'kept', 'during', 'also before'];
    await history.append(
      [1, 1100, 1, 1].flatMap((length, index) =>
        Array.from({ length }, (_, seq) => at(seq, { session: sessions[index] })),
      ),
    );
    await history.delete([1, 4]);
    const start = { type: 'offset', offset: 0, skipEvicted: true } as const;
    expect(await replay(history, start, undefined, hint)).toHaveLength(1101);

    const chunks = history.replay(start, history.offset(), hint)[Symbol.asyncIterator]();
    await chunks.next();
    await history.delete([3]);
    await expect(Array.fromAsync({ [Symbol.asyncIterator]: () => chunks })).rejects.toMatchObject({
      code: 'replay-evicted',
    });
  },
);

it("a replay leaves out a deleted session's Events before they're erased", async () => {
  await using store = await testStore();
  await store.history.append([at(0), at(0, OTHER)]);
  withDatabase(store.path, (db) =>
    db.transaction('write', () => startDeletion(db, [1], 'retention')),
  );
  const start = { type: 'offset', offset: 0, skipEvicted: true } as const;
  expect(await told(store.history, start)).toEqual(['s2 0:0']);
});

it('a replay of some types includes each session that has them', async () => {
  await using store = await testStore();
  await store.history.append([at(0), at(0, OTHER)]);
  const hint = { typePrefixes: ['tool.'] };
  expect(await told(store.history, ALL, undefined, hint)).toEqual([
    's1 0:0',
    '/s1',
    's2 0:0',
    '/s2',
  ]);
});
