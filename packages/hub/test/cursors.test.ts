import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { withResolvers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { createHub, type Hub, memoryLog, type SubscribeRequest } from '../src/index.js';
import { replayRemaining } from '../src/log-order.js';
import { MAX_SESSION_GAPS } from '../src/pending-gap-markers.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

const emit = (hub: Hub, session: string, more = {}) =>
  hub.ingest([buildWire({ id: session, session, ...more })], POST);

async function subscribe(hub: Hub, request: Partial<SubscribeRequest>, principal = EVERYTHING) {
  const cursors: string[] = [];
  /** How many Events had been written at each gap. */
  const gaps: number[] = [];
  /** How many Events had been written at each cursor. */
  const places = new Map<string, number>();
  const sink: TestSink = Object.assign(new TestSink(), {
    cursor(cursor: string) {
      cursors.push(cursor);
      places.set(cursor, sink.events.length);
    },
    gap() {
      cursors.push('');
      gaps.push(sink.events.length);
    },
  });
  const connection = hub.connect({ sink, principal });
  connection.subscribe({ id: 's', ...request });
  await settle();
  const sessions = () => sink.events.map(({ event }) => event.session);
  return { connection, sink, cursors, gaps, places, sessions };
}

const withoutCheckpoints = (cursors: string[]) => cursors.filter((each) => !each.includes('~'));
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
  ['is from a durable log', async () => '0a1b2c3d:0'],
  ['has a malformed checkpoint', async (_, cursor) => `${cursor}~x`],
  ['has a malformed time', async () => 'since:-1'],
  ['lies ahead', async (_, cursor) => `${cursor}9`],
])('a cursor that %s is refused, and from applies', async (_, spoil) => {
  const hub = createHub({ events: memoryLog(new ReplayBuffer({ maxSessions: 1 })) });
  const cursor = await spoil(hub, await takeCursor(hub));
  await emit(hub, 'stored');
  const { sessions, cursors } = await subscribe(hub, { from: 'all', cursor });
  expect([sessions(), cursors[0]]).toEqual([['stored'], '']);
});

it.each([
  ['', [], 'abc'],
  [' and a gap, once one is evicted', [''], 'abcd'],
])('a cursor gets the three sessions that fit%s', async (_, gaps, missed) => {
  const hub = createHub({ events: memoryLog(new ReplayBuffer({ maxSessions: 3 })) });
  await emit(hub, 'before');
  const cursor = await takeCursor(hub);
  for (const session of missed) await emit(hub, session);
  const { sessions, cursors } = await subscribe(hub, { cursor });
  expect(sessions().join('')).toBe(missed.slice(-3));
  expect(withoutCheckpoints(cursors)).toEqual([cursor, ...gaps, await takeCursor(hub)]);
});

it('a cursor gets the Events on both sides of a gap, once each', async () => {
  const hub = createHub({ events: memoryLog(new ReplayBuffer({ perSession: 1, chunk: 1 })) });
  const cursor = await takeCursor(hub);
  for (const session of 'abc') await emit(hub, session, { seq: 0 });
  await emit(hub, 'b', { id: 'b9', seq: 9 });
  const { sessions, cursors } = await subscribe(hub, { cursor });
  expect([sessions(), cursors.slice(0, -1)]).toEqual([
    ['a', 'c', 'b'],
    [cursor, expect.stringMatching(/~1$/), ''],
  ]);
});

it('a cursor from before a restart gets a gap, and all that has arrived since', async () => {
  const before = createHub();
  for (const session of 'abc') await emit(before, session);
  const cursor = await takeCursor(before);
  const hub = createHub();
  await emit(hub, 'question');
  const { sessions, cursors } = await subscribe(hub, { cursor });
  expect([sessions(), cursors]).toEqual([['question'], [cursor, '', await takeCursor(hub)]]);
});

it('a cursor gets a late Event, and one without a position in an unknown session', async () => {
  const hub = createHub({ events: memoryLog(new ReplayBuffer({ perSession: 2 })) });
  for (const seq of [1, 2]) await emit(hub, 'known', { id: `e${seq}`, seq });
  const cursor = await takeCursor(hub);
  await emit(hub, 'known', { seq: 0 });
  await emit(hub, 'unknown', { type: 'attention.routed', seq: undefined });
  const { sessions, gaps } = await subscribe(hub, { cursor });
  expect([sessions(), gaps]).toEqual([['known', 'unknown'], []]);
});

/** Emits a session for each letter, and records a loss for each `!`. */
async function play(hub: Hub, steps: string) {
  for (const step of steps) await (step === '!' ? hub.missed(EVERYTHING) : emit(hub, step));
}

it.each([
  ['a!b!c', [1, 2]],
  ['!a!', [0, 1]],
  ['a!!!b', [1]],
])('a replay of %s reports the losses in their places', async (steps, expected) => {
  const hub = createHub();
  const cursor = await takeCursor(hub);
  await play(hub, steps);
  const { sessions, gaps } = await subscribe(hub, { cursor });
  expect([sessions().join(''), gaps]).toEqual([steps.replaceAll('!', ''), expected]);
});

it("the cursor that follows a loss's report doesn't get it again", async () => {
  const hub = createHub();
  const start = await takeCursor(hub);
  const live = await subscribe(hub, { cursor: '' });
  await play(hub, 'a!');
  const afterLive = live.cursors.at(-1)!;
  expect((await subscribe(hub, { cursor: afterLive })).gaps).toEqual([]);
  await play(hub, 'b');
  const { cursors } = await subscribe(hub, { cursor: start });
  const resumed = await subscribe(hub, { cursor: cursors[cursors.indexOf('') + 1] });
  expect([resumed.sessions(), resumed.gaps]).toEqual([['b'], []]);
});

it("a first replay isn't told of an earlier loss", async () => {
  const hub = createHub();
  await play(hub, 'a!b');
  expect((await subscribe(hub, { from: 'all', cursor: '' })).gaps).toEqual([]);
});

it("one report covers a replay if the log can't place its losses", async () => {
  const hub = createHub({ events: { ...memoryLog(), findLoss: async (offset) => offset } });
  const cursor = await takeCursor(hub);
  await play(hub, 'abc');
  expect((await subscribe(hub, { cursor })).gaps).toEqual([0]);
});

it.each([
  ['in its queue', Infinity],
  ['in the log', 2000],
])('a busy consumer hears of a loss between the Events that wait %s', async (_, maxQueuedBytes) => {
  const hub = createHub({ maxQueuedBytes });
  const { sink, sessions, gaps } = await subscribe(hub, { cursor: '' });
  sink.room = 0;
  await play(hub, 'ab!cdefghij!k');
  sink.drain(Infinity);
  await settle();
  expect([sessions().join(''), gaps]).toEqual(['abcdefghijk', [2, 10]]);
});

it('a stalled consumer is disconnected once hundreds of losses wait for it', async () => {
  const hub = createHub();
  const { sink } = await subscribe(hub, { cursor: '' });
  sink.room = 0;
  await play(hub, `a${'!'.repeat(200)}`);
  expect(sink.closing).toBeUndefined();
  await play(hub, '!'.repeat(100));
  expect(sink.closing?.reason).toBe('slow-consumer');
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
  expect(hub.info().capabilities.experimental).not.toHaveProperty(['aepkit.cursor']);
  expect(await takeCursor(hub)).toBeUndefined();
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

it('a slow consumer gets no cursor past its queue, and catches up from the log', async () => {
  const clock = fakeClock();
  const hub = createHub({ maxQueuedBytes: 1000 });
  const { sink, cursors } = await subscribe(hub, { cursor: '' });
  sink.room = 0;
  for (const session of 'abcdefgh') {
    await emit(hub, session);
    await clock.advance(5000);
  }
  expect([cursors.length, hub.stats().behind]).toEqual([1, 1]);
  sink.drain(Infinity);
  await settle();
  expect([sink.ids.join(''), cursors.at(-1)]).toEqual(['abcdefgh', await takeCursor(hub)]);
});

/** Checks that each cursor resumes exactly where it came, and returns those places. */
async function checkPlaces(hub: Hub, consumer: Awaited<ReturnType<typeof subscribe>>) {
  for (const [cursor, count] of consumer.places) {
    const resumed = await subscribe(hub, { cursor });
    await settle(50);
    expect(resumed.sessions()).toEqual(consumer.sessions().slice(count));
  }
  return [...consumer.places.values()];
}

/** Plays each group of steps in a second of its own. */
async function playSeconds(hub: Hub, ...seconds: string[]) {
  for (const steps of seconds) {
    await play(hub, steps);
    await fakeClock().advance(1000);
  }
}

it('a consumer whose queue never empties gets each cursor in its place', async () => {
  fakeClock();
  const hub = createHub();
  const consumer = await subscribe(hub, { cursor: '' });
  consumer.sink.room = 0;
  await playSeconds(hub, 'a', 'bc', 'd', 'ef');
  await play(hub, 'g');
  consumer.sink.drain(Infinity);
  await settle();
  expect(await checkPlaces(hub, consumer)).toEqual([0, 1, 3, 4, 6, 7]);
});

it('queued cursors outlast the end of another subscription', async () => {
  fakeClock();
  const hub = createHub();
  const consumer = await subscribe(hub, { cursor: '' });
  consumer.connection.subscribe({ id: 'other' });
  consumer.sink.room = 0;
  await playSeconds(hub, 'ab', 'cd');
  consumer.connection.unsubscribe('other');
  consumer.sink.drain(Infinity);
  await settle();
  expect(await checkPlaces(hub, consumer)).toEqual([0, 2, 4]);
});

it("cursors don't pile up for a stalled consumer that nothing matches", async () => {
  fakeClock();
  const hub = createHub();
  const { sink, cursors } = await subscribe(hub, {
    cursor: '',
    filter: { value: { session: 'a' } },
  });
  sink.room = 0;
  await playSeconds(hub, ...'abcdefgh');
  sink.drain(Infinity);
  await settle();
  expect(cursors.map((cursor) => cursor.split(':')[1])).toEqual(['0', '1', '8']);
});

it('a catch-up has checkpoints in place of the cursors that were queued', async () => {
  fakeClock();
  const hub = createHub({ maxQueuedBytes: 1500, replayWriteBytes: 1 });
  const consumer = await subscribe(hub, { cursor: '' });
  consumer.sink.room = 0;
  await play(hub, 'a');
  // Behind a replay, a queue that overflows is read from the log instead.
  consumer.connection.subscribe({ id: 'other', live: false, filter: { value: { type: 'no.*' } } });
  await playSeconds(hub, ...'bcdefghij');
  consumer.sink.drain(Infinity);
  await settle(50);
  expect(consumer.cursors.filter((cursor) => cursor.includes('~'))).toHaveLength(8);
  expect(await checkPlaces(hub, consumer)).toEqual([0, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
});

it("no cursor passes a loss that its consumer hasn't been told of", async () => {
  fakeClock();
  const hub = createHub({ maxQueuedBytes: 1500, replayWriteBytes: 1 });
  const { sink, cursors } = await subscribe(hub, { cursor: '' });
  sink.room = 0;
  await playSeconds(hub, 'a', '!', 'bcdefg', '!', 'h');
  sink.drain(Infinity);
  await settle(50);
  const offsets = cursors.map((cursor) => /\d*$/.exec(cursor)![0] || 'gap');
  expect(offsets.join(' ')).toBe('0 1 gap 2 3 4 5 6 7 8 gap 9 10');
});

it('a replay that breaks off continues where it was', async () => {
  const hub = createHub({ replayWriteBytes: 1 });
  const cursor = await takeCursor(hub);
  for (const session of 'abc') await emit(hub, session);
  const { cursors } = await subscribe(hub, { cursor });
  expect((await subscribe(hub, { cursor: cursors[1]! })).sessions()).toEqual(['b', 'c']);
});

it('a resumed replay has a checkpoint after its first Event, and then fewer and fewer', async () => {
  const hub = createHub();
  const cursor = await takeCursor(hub);
  await play(hub, 'abcdefghijklmnopqrstuvwxyz');
  const { cursors } = await subscribe(hub, { cursor });
  expect(cursors.flatMap((each) => each.split('~').slice(1))).toEqual(['1', '5', '21']);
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
    events: {
      ...log,
      resolveCursor: (cursor) => gate.promise.then(() => log.resolveCursor(cursor)),
    },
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

it("a session's loss is reported once and at once to the cursors that it may concern", async () => {
  const hub = createHub();
  const restricted = { ...EVERYTHING, only: { agent: ['other'] } };
  const filters = [{ type: 'attention.*' }, { session: 'other' }, {}];
  const consumers = await Promise.all([
    ...filters.map((value) => subscribe(hub, { cursor: '', filter: { value } })),
    subscribe(hub, { cursor: '' }, restricted),
  ]);
  const reports = () =>
    consumers.map(({ sink, gaps }) => ({
      markers: sink.seen.filter(({ type }) => type === 'exhausted').length,
      gaps: gaps.length,
    }));
  await hub.missed(EVERYTHING, { session: 's', epoch: 0, seq: 5 });
  const expected = [
    { markers: 1, gaps: 0 },
    { markers: 0, gaps: 0 },
    { markers: 1, gaps: 0 },
    { markers: 0, gaps: 1 },
  ];
  expect(reports()).toEqual(expected);
  await emit(hub, 's', { seq: 5 });
  expect(reports()).toEqual(expected);
});

it("no cursor is sent for Events that the log has, but the hub hasn't delivered yet", async () => {
  const log = memoryLog();
  const hub = createHub({ events: { ...log, onCommit: () => () => undefined } });
  await emit(hub, 'undelivered');
  expect((await subscribe(hub, { cursor: '' })).cursors).toEqual([]);
});

it('all comes by arrival, after a cursor from which it can be resumed without a gap', async () => {
  const hub = createHub({ events: memoryLog(new ReplayBuffer({ maxSessions: 2 })) });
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
  expect([resumed.sessions(), resumed.gaps]).toEqual([first.sessions(), []]);
});

it.each([
  ['has yet to send', 2, true],
  ['has sent', 1, false],
])('a replay of all has a gap only if eviction takes what it %s', async (_, evictions, hasGap) => {
  const log = memoryLog(new ReplayBuffer({ maxSessions: 3, chunk: 1 }));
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
  const hub = createHub({ events: { ...memoryLog(), cursor: () => `${tag}:0` } });
  expect(await takeCursor(hub)).toBe('before:0');
  tag = 'after';
  expect(await takeCursor(hub)).toBe('after:0');
});

it.each([
  ['where the log says', { findOffset: async (time: number) => time - 1000 }, 'cd'],
  ['with what is left if that place is gone', { findOffset: async () => 0 }, 'bcd'],
  ["with everything if the log can't tell", {}, 'bcd'],
])('a time cursor starts %s, and reports no earlier gap', async (_, members, expected) => {
  const log = memoryLog(new ReplayBuffer({ maxSessions: 3 }));
  const hub = createHub({ events: { ...log, ...members } });
  for (const session of 'abcd') await emit(hub, session);
  await log.missed();
  const { sessions, cursors } = await subscribe(hub, { from: 'all', cursor: 'since:1002' });
  expect(sessions().join('')).toBe(expected);
  expect(withoutCheckpoints(cursors)).toEqual(['since:1002', await takeCursor(hub)]);
  // The first checkpoint precedes the first Event.
  expect((await subscribe(hub, { cursor: cursors[1]! })).sessions().join('')).toBe(expected);
});

it('a time cursor replays nothing where replaying everything is turned off', async () => {
  const hub = createHub({ replayAll: false });
  await emit(hub, 'stored');
  expect((await subscribe(hub, { cursor: 'since:0' })).sessions()).toEqual([]);
});

it.each([
  ['', 1],
  ['since:0', 1],
  ['since:1', 0],
])('a first replay with the cursor "%s" is told of %i holes', async (cursor, count) => {
  const findOffset = async (time: number) => time;
  const hasHole = async (after: number) => after < 1;
  const hub = createHub({ events: { ...memoryLog(), findOffset, hasHole } });
  for (const session of 'ab') await emit(hub, session);
  const { sessions, gaps } = await subscribe(hub, { from: 'all', cursor });
  expect([gaps.length, sessions().at(-1)]).toEqual([count, 'b']);
});

it.each([{ sessionPrefixes: ['mine'] }, { agent: ['mine'] }])(
  "the checkpoints of a caller that's limited to %j don't show where others' Events are",
  async (only) => {
    const log = memoryLog();
    const read = log.replay.bind(log);
    vi.spyOn(log, 'replay').mockImplementation((from, upTo) => read(from, upTo));
    const hub = createHub({ events: log, replayWriteBytes: 1 });
    const cursor = await takeCursor(hub);
    for (const session of ['a', 'b', 'c']) await emit(hub, session);
    const { cursors } = await subscribe(hub, { cursor }, { ...EVERYTHING, only });
    await settle(50);
    expect(cursors).toEqual([cursor, await takeCursor(hub)]);
  },
);
