import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import type { SubscribeRequest } from '../../src/index.js';
import {
  MAX_LINE_TURNS,
  MAX_TURNS,
  type Pace,
  ReplayTurns,
  RESERVED_TURNS,
} from '../../src/replay/turns.js';
import { EVERYTHING, settle } from '../support.js';
import { replayingHub, type StorySink } from './support.js';

const idsOf = (wires: readonly WireEvent[]) => wires.map(({ event }) => event.id);
const numbered = (session: string, seq: number, more = {}) =>
  buildWire({ id: `${session}${seq}`, session, seq, ...more });
const after = (...sessions: string[]) => sessions.map((session) => ({ session, epoch: 0, seq: 0 }));

describe('ReplayTurns', () => {
  const applicant = (sender: string, pace: Pace, startedAt = 0) => ({
    sender,
    pace,
    startedAt,
    onChange: () => undefined,
  });

  it('serves the lines in rotation once all turns are taken', () => {
    const turns = new ReplayTurns();
    const running = Array.from({ length: MAX_TURNS }, (_, i) =>
      turns.take(applicant(`s${i}`, 'new')),
    );
    expect(running.some(({ isWanted }) => isWanted)).toBe(false);
    const waiting = (['slow', 'slow', 'slow', 'fast'] as const).map((pace) =>
      turns.take(applicant('kim', pace)),
    );
    expect(running.every(({ isWanted }) => isWanted)).toBe(true);
    for (const turn of running.slice(0, 2)) turn.end();
    expect(waiting.map(({ hasStarted }) => hasStarted)).toEqual([true, false, false, true]);
  });

  it('gives every other turn of a line to its newest replay', () => {
    const turns = new ReplayTurns();
    const take = (_: unknown, startedAt: number) => turns.take(applicant('kim', 'fast', startedAt));
    const all = Array.from({ length: MAX_LINE_TURNS + 4 }, take);
    for (const turn of all.slice(0, 2)) turn.end();
    expect(all.slice(-4).map(({ hasStarted }) => hasStarted)).toEqual([true, false, false, true]);
  });

  it('keeps some turns for short replays', () => {
    const turns = new ReplayTurns();
    for (let i = 0; i < MAX_TURNS; i++) turns.take(applicant(`s${i}`, 'new'));
    const paces = ['new', 'short'] as const;
    expect(paces.map((pace) => turns.take(applicant('kim', pace)).hasStarted)).toEqual([
      false,
      true,
    ]);
  });

  it('gives a long replay its turn among any number of short ones', () => {
    const turns = new ReplayTurns();
    const short = Array.from({ length: 60 }, (_, i) => turns.take(applicant(`s${i % 3}`, 'short')));
    const long = turns.take(applicant('kim', 'fast'));
    for (const turn of short.slice(0, 4)) turn.end();
    expect(long.hasStarted).toBe(true);
  });

  it('gives a turn to the next in line if the first has left, however often that ends', () => {
    const turns = new ReplayTurns();
    const take = () => turns.take(applicant('kim', 'new'));
    const [first] = Array.from({ length: MAX_LINE_TURNS }, take);
    const [gone, next, last] = [take(), take(), take()];
    for (const turn of [gone, gone, first!, first!]) turn.end();
    expect([next.hasStarted, last.hasStarted]).toEqual([true, false]);
  });
});

const KINDS: [string, Partial<SubscribeRequest>][] = [
  ['by cursor', { from: 'all', cursor: '' }],
  ['by position', { from: after('a', 'b') }],
  ['of everything', { from: 'all' }],
];

describe.each(KINDS)('a replay %s', (_, request) => {
  const due = (wires: WireEvent[]) =>
    wires.filter(({ event }) => request.from === 'all' || event.seq !== 0);

  it('shares a bounded number of pages with a crowd that reads slowly, and all finish', async () => {
    const { publish, subscribe, replays } = replayingHub();
    const wires = ['a', 'b'].flatMap((session) => buildSession(4, { session }));
    await publish(...wires);
    const readers = await Promise.all(
      Array.from({ length: 2 * MAX_TURNS }, (_, i) =>
        subscribe(request, 1, { ...EVERYTHING, name: `reader ${i % 8}` }),
      ),
    );
    const fast = await subscribe(request);
    await expect.poll(() => fast.sink.story).toEqual(idsOf(due(wires)));
    for (const _ of wires) {
      for (const { sink } of readers) sink.drain(1);
      await settle(10);
    }
    for (const { sink } of readers) expect(sink.story).toEqual(idsOf(due(wires)));
    expect(replays.mostOpen).toBeLessThanOrEqual(MAX_TURNS + RESERVED_TURNS);
  });

  it('keeps its page while nobody else wants it', async () => {
    const { publish, subscribe, replays } = replayingHub();
    const wires = buildSession(9, { session: 'a' });
    await publish(...wires);
    const { sink } = await subscribe(request, 1);
    replays.started = 0;
    for (const _ of wires) await readOne(sink);
    expect([sink.story, replays.started]).toEqual([idsOf(due(wires)), 0]);
  });

  it('sends each Event once if it gives up its page after each, also with ties and commands', async () => {
    const { publish, subscribe, crowd, replays } = replayingHub();
    const routed = (id: string) =>
      buildWire({ id, type: 'attention.routed', session: 'a', seq: undefined });
    const second = (seq: number) => numbered('a', seq, { id: `x${seq}`, source: 'aep://second' });
    const wires = [
      ...[numbered('a', 0), routed('r0'), numbered('a', 1), second(1), routed('r1'), routed('r2')],
      ...[numbered('a', 3), numbered('a', 2), second(3), numbered('b', 0), numbered('b', 1)],
    ];
    await publish(...wires);
    for (let pauseAfter = 1; pauseAfter < due(wires).length; pauseAfter++) {
      const { sink, connection } = await subscribe(request, pauseAfter);
      await settle(pauseAfter);
      for (let more = 0; more < 2; more++) {
        await crowd();
        expect(replays.open).toBe(0);
        await readOne(sink);
      }
      sink.drain(Infinity);
      await expect.poll(() => sink.story.toSorted()).toEqual(idsOf(due(wires)).toSorted());
      connection.close();
    }
  });

  it.each([
    ['keeps', 'never'],
    ['has given up', 'before'],
    ['then gives up', 'after'],
  ])('tells of an eviction and goes on, if it %s its page', async (_, crowded) => {
    const { publish, subscribe, crowd } = replayingHub({ perSession: 8 });
    await publish(...Array.from({ length: 8 }, (_, seq) => numbered('a', seq)));
    const { sink } = await subscribe(request, 2);
    if (crowded === 'before') await crowd();
    await publish(...Array.from({ length: 6 }, (_, i) => numbered('a', 8 + i)));
    if (crowded === 'after') await crowd();
    sink.drain(Infinity);
    await expect.poll(() => sink.story.at(-1)).toBe('a13');
    const notice = request.cursor === undefined ? '(a from 6)' : '(gap)';
    expect(sink.story.join(' ')).toMatch(/^a[01] a[12] /);
    expect(sink.story.join(' ')).toContain(`${notice} a6 a7`);
    expect([new Set(sink.story).size, sink.closing]).toEqual([sink.story.length, undefined]);
  });
});

it('a replay by position sends a gap marker once, however often it resumes', async () => {
  const { publish, subscribe, crowd } = replayingHub({ perSession: 3 });
  await publish(...Array.from({ length: 6 }, (_, seq) => numbered('a', seq)));
  const { sink } = await subscribe({ from: after('a') }, 1);
  for (let round = 0; round < 3; round++) {
    await crowd();
    await readOne(sink);
  }
  expect(sink.story.join(' ')).toBe('(a from 3) a3 a4 a5');
});

it('a replay of everything marks a session that loses its whole rest [B-218]', async () => {
  const { publish, subscribe } = replayingHub({ perSession: 4 });
  await publish(...Array.from({ length: 4 }, (_, seq) => numbered('a', seq)));
  const { sink } = await subscribe({ from: 'all', live: false }, 1);
  await publish(...Array.from({ length: 5 }, (_, i) => numbered('a', 4 + i)));
  sink.drain(Infinity);
  await expect.poll(() => sink.closing?.reason).toBe('replay-complete');
  expect(sink.story.join(' ')).toBe('a0 a1 a2 (a from 5) (gap)');
});

it.each([[after('a')], ['all' as const]])(
  'a replay from %j marks a session that is evicted whole while it reads that',
  async (from) => {
    const { publish, subscribe } = replayingHub({ maxSessions: 1, chunk: 2 });
    await publish(...Array.from({ length: 9 }, (_, seq) => numbered('a', seq)));
    const { sink } = await subscribe({ from, live: false }, 1);
    await publish(numbered('b', 0));
    sink.drain(Infinity);
    await expect.poll(() => sink.closing?.reason).toBe('replay-complete');
    expect(sink.markers).toEqual([{ session: 'a', epoch: 0, seq: sink.seqs.at(-1)! + 1 }]);
  },
);

it("a replay of everything that loses its turn isn't told of what was gone before", async () => {
  const { publish, subscribe, crowd } = replayingHub({ maxSessions: 2 });
  await publish(numbered('z', 0), ...[0, 1, 2].map((seq) => numbered('a', seq)), numbered('b', 4));
  const { sink } = await subscribe({ from: 'all', live: false }, 2);
  await crowd();
  sink.drain(Infinity);
  await expect.poll(() => sink.closing?.reason).toBe('replay-complete');
  expect(sink.story.join(' ')).toBe('a0 a1 a2 b4');
});

it('a replay that gives up its turn after its last write reads nothing more', async () => {
  const { publish, subscribe, crowd, replays } = replayingHub({}, { replayWriteBytes: 65_536 });
  await publish(numbered('a', 0));
  const { sink } = await subscribe({ from: 'all', live: false }, 1);
  await crowd();
  replays.started = 0;
  await readOne(sink);
  expect([sink.story, sink.closing?.reason, replays.started]).toEqual([
    ['a0'],
    'replay-complete',
    0,
  ]);
});

it('fast replays take turns page by page, so a later one needs no earlier one to end', async () => {
  const { publish, subscribe } = replayingHub();
  await publish(...buildSession(90), buildWire({ session: 'small' }));
  const long = Array.from({ length: MAX_LINE_TURNS }, () => subscribe({ from: 'all' }));
  const small = await subscribe({ from: 'all', filter: { value: { session: 'small' } } });
  expect(small.sink.story).toHaveLength(1);
  for (const { sink } of await Promise.all(long)) expect(sink.story.length).toBeLessThan(91);
});

async function readOne(sink: StorySink): Promise<void> {
  sink.drain(1);
  await settle();
}
