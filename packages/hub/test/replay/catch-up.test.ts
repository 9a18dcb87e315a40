import { buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it } from 'vitest';

import { SLICE_LENGTH } from '../../src/fanout.js';
import { EVERYTHING, POST, settle, TestSink } from '../support.js';
import { replayingHub } from './support.js';

const TINY_QUEUE = { maxQueuedBytes: 1 };

/** `a3` is seq 3 of session a. */
const events = (ids: string, more = {}) =>
  ids.split(' ').map((id) => buildWire({ id, session: id[0], seq: Number(id.slice(1)), ...more }));

async function readAll(sink: TestSink): Promise<void> {
  sink.drain(Infinity);
  await settle(40);
}

it('a catch-up starts in the middle of a commit that was partly sent', async () => {
  const { hub, subscribe, publish } = replayingHub({}, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  const data = { tool: { name: 'x'.repeat(SLICE_LENGTH / 2) } };
  const idle = buildWire({ id: 'idle', type: 'agent.idle', session: undefined, seq: undefined });
  await hub.ingest([idle, ...events('a0 a1 a2 a3 a4', { data })], POST);
  await publish(...events('a5'));
  expect([sink.story.join(' '), hub.stats().queuedBytes]).toEqual(['idle a0 a1', 0]);
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('idle a0 a1 a2 a3 a4 a5');
});

it('a subscription that joins a slow connection catches up on later Events only', async () => {
  const { subscribe, publish } = replayingHub({}, { maxQueuedBytes: 1500 });
  const { sink, connection } = await subscribe({ filter: { value: { session: 'a' } } }, 1);
  await publish(...events('a0 a1 b0'));
  connection.subscribe({ id: 'b', filter: { value: { session: 'b' } } });
  await publish(...events('b1 a2 b2 a3 b3 a4 b4'));
  expect(connection.isBehind).toBe(true);
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('a0 a1 b1 a2 b2 a3 b3 a4 b4');
});

it('a pause in a catch-up disconnects nobody, even with replayStallMs', async () => {
  const clock = fakeClock();
  const { subscribe, publish } = replayingHub({}, { ...TINY_QUEUE, replayStallMs: 1000 });
  const { sink } = await subscribe({}, 1);
  await publish(...events('a0 a1 a2 a3'));
  sink.drain(1);
  await settle();
  await clock.advance(1e9);
  await readAll(sink);
  expect([sink.story.join(' '), sink.closing]).toEqual(['a0 a1 a2 a3', undefined]);
});

it.each([
  ['a marker for each session', {}, 'a0 b0 (a from 3) a3 a4 (c from 1) c1 c2'],
  ['one gap, if it has cursors', { cursor: '' }, 'a0 b0 (gap) a3 a4 c1 c2'],
])('an eviction during a catch-up brings %s, and all that is left', async (_, request, story) => {
  const outcomes: string[] = [];
  const onSlowConsumer = (_: unknown, outcome: string) => outcomes.push(outcome);
  const { hub, subscribe, publish } = replayingHub(
    { perSession: 2 },
    { ...TINY_QUEUE, onSlowConsumer },
  );
  const { sink, connection } = await subscribe(request, 1);
  await publish(...events('a0 b0 a1 a2 a3 a4 c0 c1 c2'));
  await readAll(sink);
  expect([sink.story.join(' '), sink.closing]).toEqual([story, undefined]);
  expect([connection.dropped, hub.stats().dropped, outcomes]).toEqual([
    3,
    3,
    ['behind', 'dropped'],
  ]);
});

it('a session that was evicted whole gets its marker at the end of the catch-up', async () => {
  const { subscribe, publish } = replayingHub({ maxSessions: 2 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  await publish(...events('a0 b0 b1 c0 d0'));
  await readAll(sink);
  await publish(...events('b2'));
  expect(sink.story.join(' ')).toBe('a0 c0 d0 (b from 2) b2');
});

it('an eviction of Events that a filter rejects goes unreported', async () => {
  const { subscribe, publish } = replayingHub({ perSession: 2 }, TINY_QUEUE);
  const { sink, connection } = await subscribe({ filter: { value: { severity: 'error' } } }, 1);
  const loud = (ids: string) => events(ids, { severity: 'error' });
  await publish(...loud('a0 a1'), ...events('b0 b1 b2'), ...loud('a2'));
  await readAll(sink);
  expect([sink.story.join(' '), connection.dropped]).toEqual(['a0 a1 a2', 0]);
});

it('a lost Event without a position is reported as a gap, or else by disconnecting', async () => {
  const { hub, subscribe, publish } = replayingHub({ maxSessions: 1 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  const mute = new TestSink(1);
  hub.connect({ sink: mute, principal: EVERYTHING }).subscribe({ id: 's' });
  const routed = buildWire({ type: 'attention.routed', session: 'a', seq: undefined });
  await publish(...events('a0'), routed, ...events('b0'));
  await Promise.all([readAll(sink), readAll(mute)]);
  expect([sink.story.join(' '), mute.closing?.reason]).toEqual(['a0 b0 (gap)', 'replay-evicted']);
});

it("one session's marker doesn't stand in for a lost Event without a position", async () => {
  const { subscribe, publish } = replayingHub({ maxSessions: 1 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  const routed = buildWire({ type: 'attention.routed', session: 'a', seq: undefined });
  await publish(...events('a0'), routed, ...events('b0 c0'));
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('a0 c0 (b from 1) (gap)');
});

it('a consumer with cursors hears of a second eviction in the same catch-up', async () => {
  const { subscribe, publish } = replayingHub({ perSession: 4 }, TINY_QUEUE);
  const { sink } = await subscribe({ cursor: '' }, 1);
  await publish(...events('a0 a1 a2 a3 a4 a5 b0 b1 b2'));
  sink.drain(1);
  await settle();
  await publish(...events('b3 b4'));
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('a0 (gap) a2 a3 a4 a5 (gap) b1 b2 b3 b4');
});

it('a consumer with cursors hears of a second eviction, after it has lost its turn', async () => {
  const { subscribe, publish, crowd } = replayingHub({ perSession: 4 }, TINY_QUEUE);
  const { sink } = await subscribe({ cursor: '' }, 1);
  await publish(...events('a0 a1 a2 a3 a4 a5'));
  sink.drain(1);
  await settle();
  await crowd();
  await publish(...events('a6 a7'));
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('a0 (gap) a2 (gap) a4 a5 a6 a7');
});

it('a consumer that stays behind still gets the Events that no replay includes', async () => {
  const { subscribe, publish } = replayingHub({}, { maxQueuedBytes: 3000 });
  const { sink } = await subscribe({}, 1);
  let seq = 0;
  const stored = (length: number) => Array.from({ length }, () => buildWire({ seq: seq++ }));
  await publish(...stored(30));
  for (let round = 0; round < 20; round++) {
    const idle = { id: `idle${round}`, type: 'agent.idle', session: undefined, seq: undefined };
    await publish(...stored(10), buildWire({ ...idle, data: undefined }));
    sink.drain(11);
    await settle(40);
  }
  expect([sink.story.includes('idle10'), sink.closing]).toEqual([true, undefined]);
});

it('a shutdown waits for a consumer that is catching up', async () => {
  const { hub, subscribe, publish } = replayingHub({}, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  await publish(...events('a0 a1 a2'));
  const closed = hub.close();
  await settle();
  sink.drain(Infinity);
  await closed;
  expect([sink.story.join(' '), sink.closing?.reason]).toEqual(['a0 a1 a2', 'shutdown']);
});

it.each([
  ['a1 a2 a3 a4 a1 a5 a6 a7', 'a1 (a from 5) a5 a6 a7'],
  ['a1 a2 a3 a4 a5 a6 a1 a3 a7 a8 a9', 'a1 (a from 3) a3 (a from 7) a7 a8 a9'],
])('an Event that was evicted and resent hides no hole behind it: %s', async (sent, story) => {
  const { subscribe, publish } = replayingHub({ perSession: 3 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  await publish(...events(`a0 c0 ${sent} b0 b1 b2 b3`));
  await readAll(sink);
  expect(sink.story.join(' ')).toBe(`a0 c0 ${story} (b from 1) b1 b2 b3`);
});

it("one session's marker doesn't stand in for another's lost Event that came out of order", async () => {
  const { subscribe, publish } = replayingHub({ perSession: 3 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  await publish(...events('a0 a2 c0 c1 c2 d0 d1 d2 e0 a1 b0 a3'));
  sink.drain(1);
  await settle();
  await publish(...events('b1 b2 b3 a4'));
  await readAll(sink);
  expect(sink.story.join(' ')).toContain('(a from ');
});

it('a marker also reaches a subscription that does not want the Event after the hole', async () => {
  const { subscribe, publish } = replayingHub({ perSession: 2 }, TINY_QUEUE);
  const { sink, connection } = await subscribe({ filter: { value: { type: 'tool.*' } } }, 1);
  connection.subscribe({ id: 'runs', filter: { value: { type: 'run.*' } } });
  const lost = events('a1', { type: 'run.started', data: undefined });
  await publish(...events('a0 b0'), ...lost, ...events('a2 a3'));
  await readAll(sink);
  expect(sink.seen).toContainEqual(expect.objectContaining({ type: 'exhausted', sub: 'runs' }));
});

it("another session's eviction marks no jump in one that has gone on in order", async () => {
  const { subscribe, publish } = replayingHub({ perSession: 3 }, TINY_QUEUE);
  const { sink } = await subscribe({}, 1);
  await publish(...events('a0 c0 b0 b1 b2 b3 a1 a5'));
  await readAll(sink);
  expect(sink.story.join(' ')).toBe('a0 c0 (b from 1) b1 b2 b3 a1 a5');
});
