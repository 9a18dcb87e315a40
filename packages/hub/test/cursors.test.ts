import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { withResolvers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import {
  createHub,
  type EventLog,
  type Hub,
  memoryLog,
  replayRemaining,
  type SubscribeRequest,
} from '../src/index.js';
import { MAX_SESSION_GAPS } from '../src/pending-gap-markers.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

const emit = (hub: Hub, session: string, more = {}) =>
  hub.ingest([buildWire({ id: session, session, ...more })], POST);

async function subscribe(hub: Hub, request: Partial<SubscribeRequest>, principal = EVERYTHING) {
  const cursors: string[] = [];
  const sink = Object.assign(new TestSink(), {
    cursor: (cursor: string) => cursors.push(cursor),
    gap: () => cursors.push(''),
  });
  hub.connect({ sink, principal }).subscribe({ id: 's', ...request });
  await settle();
  return { sink, cursors, sessions: () => sink.events.map(({ event }) => event.session) };
}

const takeCursor = async (hub: Hub) => (await subscribe(hub, { cursor: '' })).cursors[0]!;

it("a sink that can't report a gap gets no cursors", async () => {
  const sink = Object.assign(new TestSink(), { cursor: vi.fn() });
  createHub().connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', cursor: '' });
  await settle();
  expect(sink.cursor).not.toHaveBeenCalled();
});

it('a cursor replaces from, and is repeated to say so', async () => {
  const hub = createHub();
  await emit(hub, 'before');
  const cursor = await takeCursor(hub);
  await emit(hub, 'missed');
  const { sessions, cursors } = await subscribe(hub, { from: 'all', cursor });
  expect([sessions(), cursors]).toEqual([['missed'], [cursor, await takeCursor(hub)]]);
});

it.each<[string, (hub: Hub, cursor: string) => Promise<string>]>([
  ['is malformed', async () => 'a\nb'],
  ['is from another log', () => takeCursor(createHub())],
  ['has a malformed checkpoint', async (_, cursor) => `${cursor}~x`],
  ['lies ahead', async (_, cursor) => `${cursor}9`],
])('a cursor that %s is refused, and from applies', async (_, spoil) => {
  const hub = createHub({ log: memoryLog(new ReplayBuffer({ sessions: 1 })) });
  const cursor = await spoil(hub, await takeCursor(hub));
  await emit(hub, 'stored');
  const { sessions, cursors } = await subscribe(hub, { from: 'all', cursor });
  expect([sessions(), cursors[0]]).toEqual([['stored'], '']);
});

it.each([
  ['', [], 'abc'],
  [' and a gap, once one is evicted', [''], 'abcd'],
])('a cursor gets the three sessions that fit%s', async (_, gaps, missed) => {
  const hub = createHub({ log: memoryLog(new ReplayBuffer({ sessions: 3 })) });
  await emit(hub, 'before');
  const cursor = await takeCursor(hub);
  for (const session of missed) await emit(hub, session);
  const { sessions, cursors } = await subscribe(hub, { cursor });
  expect(sessions().join('')).toBe(missed.slice(-3));
  expect(cursors).toEqual([cursor, ...gaps, await takeCursor(hub)]);
});

it('a cursor gets the Events on both sides of a gap, once each', async () => {
  const hub = createHub({ log: memoryLog(new ReplayBuffer({ perSession: 1, chunk: 1 })) });
  const cursor = await takeCursor(hub);
  for (const session of 'abc') await emit(hub, session, { seq: 0 });
  await emit(hub, 'b', { id: 'b9', seq: 9 });
  const { sessions, cursors } = await subscribe(hub, { cursor });
  expect([sessions(), cursors.slice(0, -1)]).toEqual([
    ['a', 'c', 'b'],
    [cursor, expect.stringMatching(/~1$/), ''],
  ]);
});

it("an upstream's loss is reported, and costs a cursor nothing else", async () => {
  const hub = createHub();
  await emit(hub, 'before');
  const cursor = await takeCursor(hub);
  await emit(hub, 'a');
  await hub.missed(EVERYTHING);
  await emit(hub, 'b');
  const { sessions, cursors } = await subscribe(hub, { from: 'all', cursor });
  expect([sessions(), cursors.slice(0, -1)]).toEqual([
    ['a', 'b'],
    [cursor, ''],
  ]);
});

it('a slow consumer gets a marker for each gap in a session', async () => {
  const hub = createHub();
  const { sink } = await subscribe(hub, {});
  sink.room = 0;
  await emit(hub, 's', { seq: 0 });
  for (const seq of [5, 9]) {
    await hub.missed(EVERYTHING, { session: 's', epoch: 0, seq });
    await emit(hub, 's', { id: `s${seq}`, seq });
  }
  sink.drain(Infinity);
  await settle();
  expect(hub.stats().gaps).toBe(2);
});

it("another's cursor widens neither the sessions nor the ceiling of a token", async () => {
  const hub = createHub();
  const cursor = await takeCursor(hub);
  for (const session of ['own', 'other']) {
    await emit(hub, session, {
      type: 'progress.status',
      capture: 'full',
      data: { message: 'secret' },
    });
  }
  const principal = { ...EVERYTHING, only: { session: ['own'] }, ceiling: 'metadata' } as const;
  const { sessions, sink } = await subscribe(hub, { cursor }, principal);
  expect(sessions()).toEqual(['own']);
  expect(sink.events[0]?.json).not.toContain('secret');
});

it('a hub without replay of all has no cursors', async () => {
  const hub = createHub({ replayAll: false });
  expect([hub.info().capabilities.experimental, await takeCursor(hub)]).toEqual([{}, undefined]);
});

it('cursors follow Events, come seldom without a match, and never unasked or while the log rests', async () => {
  const clock = fakeClock();
  const hub = createHub();
  const requests = [{ cursor: '' }, { cursor: '', filter: { value: { session: 'none' } } }, {}];
  const consumers = await Promise.all(requests.map((request) => subscribe(hub, request)));
  const counts = () => consumers.map(({ cursors }) => cursors.length);
  await emit(hub, 's1');
  await clock.advance(1000);
  expect(counts()).toEqual([2, 1, 0]);
  await clock.advance(60_000);
  expect([counts(), clock.pending()]).toEqual([[2, 2, 0], 0]);
});

it('a slow consumer gets no cursor past its queue, and is disconnected instead of losing Events', async () => {
  const clock = fakeClock();
  const hub = createHub({ queueBytes: 1000 });
  const { sink, cursors } = await subscribe(hub, { cursor: '' });
  sink.room = 0;
  for (const session of 'abcdefgh') {
    await emit(hub, session);
    await clock.advance(5000);
  }
  expect([cursors.length, hub.stats().dropped, sink.seen.at(-1)]).toMatchObject([
    1,
    0,
    { reason: 'slow-consumer' },
  ]);
});

it('a catch-up that breaks off continues where it was', async () => {
  const hub = createHub({ replayWriteBytes: 1 });
  const cursor = await takeCursor(hub);
  for (const session of 'abc') await emit(hub, session);
  const { cursors } = await subscribe(hub, { cursor });
  expect((await subscribe(hub, { cursor: cursors[1]! })).sessions()).toEqual(['b', 'c']);
});

it('a checkpoint still reports a later loss, and never leads past its cursor', async () => {
  const hub = createHub();
  await emit(hub, 'a');
  const cursor = await takeCursor(hub);
  await hub.missed(EVERYTHING);
  await emit(hub, 'b');
  const { sessions, cursors } = await subscribe(hub, { cursor: `${cursor}~2` });
  expect([sessions(), cursors[1]]).toEqual([['b'], '']);
});

it('an Event that arrives while a cursor is being resolved comes once, after the replay', async () => {
  const log = memoryLog();
  const gate = withResolvers();
  const hub = createHub({
    log: { ...log, resolveCursor: (cursor) => gate.promise.then(() => log.resolveCursor(cursor)) },
  });
  const cursor = await takeCursor(hub);
  await emit(hub, 'a');
  const end = await takeCursor(hub);
  const { sessions, cursors } = await subscribe(hub, { cursor });
  await emit(hub, 'b');
  gate.resolve();
  await settle();
  expect([sessions(), cursors]).toEqual([
    ['a', 'b'],
    [cursor, end],
  ]);
});

it('a consumer is disconnected once a session has too many gaps to remember', async () => {
  const hub = createHub();
  const { sink } = await subscribe(hub, {});
  const miss = (seq: number) => hub.missed(EVERYTHING, { session: 's', epoch: 0, seq });
  for (let seq = 1; seq <= MAX_SESSION_GAPS; seq += 1) await miss(seq);
  await miss(1);
  expect(sink.closing).toBeUndefined();
  await miss(MAX_SESSION_GAPS + 1);
  expect(sink.closing?.reason).toBe('replay-evicted');
});

it('a closed hub leaves no timer for cursors behind', async () => {
  const clock = fakeClock();
  const hub = createHub();
  await takeCursor(hub);
  await emit(hub, 's1');
  await hub.close();
  expect(clock.pending()).toBe(0);
});

it('a loss without a position is reported to a live consumer', async () => {
  const hub = createHub();
  const { cursors } = await subscribe(hub, { cursor: '' });
  await hub.missed(EVERYTHING);
  expect(cursors[1]).toBe('');
});

it('a resent Event reaches a consumer with a cursor only on request, unless it is a command or ack', async () => {
  const hub = createHub();
  const batch = [
    buildWire({ session: 'a' }),
    buildWire({ session: 'b', type: 'control.accepted' }),
  ];
  await hub.ingest(batch, POST);
  const consumers = await Promise.all(
    [{ cursor: '' }, { cursor: '', redeliveries: true }, {}].map((each) => subscribe(hub, each)),
  );
  await hub.ingest(batch, POST);
  await emit(hub, 'new');
  expect(consumers.map(({ sessions }) => sessions().join())).toEqual([
    'b,new',
    'a,b,new',
    'a,b,new',
  ]);
});

it("a session's loss is reported at once if a filter could hold back its marker", async () => {
  const hub = createHub();
  const filters = [{ type: 'attention.*' }, { session: 'other' }, {}];
  const consumers = await Promise.all(
    filters.map((value) => subscribe(hub, { cursor: '', filter: { value } })),
  );
  await hub.missed(EVERYTHING, { session: 's', epoch: 0, seq: 5 });
  expect(consumers.map(({ cursors }) => cursors.includes(''))).toEqual([true, false, false]);
});

it('a loss is reported once, also one that another process has recorded', async () => {
  const clock = fakeClock();
  const log = memoryLog();
  const onCommit: EventLog['onCommit'] = (listener) =>
    log.onCommit((batch) => listener({ ...batch, followsLoss: batch.offset === 1 }));
  const hub = createHub({ log: { ...log, onCommit } });
  const { cursors } = await subscribe(hub, { cursor: '' });
  for (const session of 'ab') {
    await emit(hub, session);
    await clock.advance(1000);
  }
  expect(cursors.filter((cursor) => cursor === '')).toHaveLength(1);
});

it('onLoss reports a loss before and after it is recorded, and one of another process', async () => {
  const log = memoryLog();
  const calls: string[] = [];
  const onCommit: EventLog['onCommit'] = (listener) =>
    log.onCommit((batch) => listener({ ...batch, followsLoss: true }));
  const hub = createHub({ log: { ...log, onCommit, missed: () => void calls.push('record') } });
  const remove = hub.onLoss(() => calls.push('loss'));
  await hub.missed(EVERYTHING, { session: 's', epoch: 0, seq: 5 });
  expect(calls.splice(0)).toEqual(['loss', 'record', 'loss']);
  await emit(hub, 'a');
  remove();
  await emit(hub, 'b');
  expect(calls).toEqual(['loss']);
});

it("no cursor is sent for Events that the log has, but the hub hasn't delivered yet", async () => {
  const log = memoryLog();
  const hub = createHub({ log: { ...log, onCommit: () => () => undefined } });
  await emit(hub, 'undelivered');
  expect((await subscribe(hub, { cursor: '' })).cursors).toEqual([]);
});

it('all comes by arrival, after a cursor from which it can be resumed without a gap', async () => {
  const hub = createHub({ log: memoryLog(new ReplayBuffer({ sessions: 2 })) });
  await emit(hub, 'evicted');
  for (const [seq, session] of ['a', 'b', 'a'].entries()) {
    await emit(hub, session, { id: `e${seq}`, seq });
  }
  const first = await subscribe(hub, { from: 'all', cursor: '' });
  const end = await takeCursor(hub);
  expect([first.sessions(), first.cursors]).toEqual([
    ['a', 'b', 'a'],
    [`${end}~1`, end],
  ]);
  const resumed = await subscribe(hub, { cursor: first.cursors[0] });
  expect([resumed.sessions(), resumed.cursors]).toEqual([first.sessions(), first.cursors]);
});

it.each([
  ['has yet to send', 2, true],
  ['has sent', 1, false],
])('a replay of all has a gap only if eviction takes what it %s', async (_, evictions, hasGap) => {
  const log = memoryLog(new ReplayBuffer({ sessions: 3, chunk: 1 }));
  const append = (session: string) => log.append([buildWire({ id: session, session })]);
  for (const session of ['old', 'a', 'b', 'c']) await append(session);
  const chunks = replayRemaining(log, 0, log.offset(), { skipEvicted: true });
  expect((await chunks.next()).value).toMatchObject([{ offset: 2 }]);
  for (let count = 0; count < evictions; count++) await append(`new${count}`);
  expect(await Array.fromAsync(chunks)).toMatchObject([
    hasGap ? 'gap' : [{ offset: 3 }],
    [{ offset: 4 }],
  ]);
});

it("a cursor isn't reused once its offset stands for other Events, as after a failover", async () => {
  let tag = 'before';
  const hub = createHub({ log: { ...memoryLog(), cursor: () => `${tag}:0` } });
  expect(await takeCursor(hub)).toBe('before:0');
  tag = 'after';
  expect(await takeCursor(hub)).toBe('after:0');
});
