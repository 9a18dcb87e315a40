import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire, tick } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import {
  type CommittedBatch,
  createHub,
  memoryLog,
  type Replayed,
  type ReplayFrom,
} from '../src/index.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

function logOf(options: ConstructorParameters<typeof ReplayBuffer>[0] = {}) {
  const buffer = new ReplayBuffer(options);
  const log = memoryLog(buffer);
  const batches: CommittedBatch[] = [];
  const forget = log.onCommit((batch) => batches.push(batch));
  return { buffer, log, batches, forget };
}

async function read(
  log: ReturnType<typeof memoryLog>,
  from: ReplayFrom,
  upTo = log.offset(),
): Promise<Replayed[]> {
  const steps: Replayed[] = [];
  for await (const chunk of log.replay(from, upTo)) steps.push(...chunk);
  return steps;
}

describe('a log in memory', () => {
  it('memoryLog commits everything from one tick as one group, in the order of the calls', async () => {
    const { log, batches } = logOf();
    const events = buildSession(6);
    const answers = [0, 2, 4].map((at) => log.append(events.slice(at, at + 2)));
    expect(batches).toEqual([]);
    expect(await Promise.all(answers)).toEqual([
      ['admitted', 'admitted'],
      ['admitted', 'admitted'],
      ['admitted', 'admitted'],
    ]);
    expect(batches).toEqual([{ events, admissions: events.map(() => 'admitted'), offset: 6 }]);
    expect(log.offset()).toBe(6);
  });

  it('memoryLog calls its listeners before it answers, in the same tick', async () => {
    const { log } = logOf();
    const order: string[] = [];
    log.onCommit(() => {
      order.push('listener');
      setImmediate(() => order.push('next turn'));
      void Promise.resolve().then(() => order.push('microtask'));
    });
    await log.append([buildWire()]).then(() => order.push('answer'));
    await tick();
    expect(order.slice(0, 3).sort()).toEqual(['answer', 'listener', 'microtask']);
    expect(order[0]).toBe('listener');
  });

  it('memoryLog puts an append of a listener into a later group', async () => {
    const { log, batches } = logOf();
    const [first, second] = buildSession(2) as [never, never];
    let inner: Promise<unknown> | undefined;
    log.onCommit(() => void (inner ??= log.append([second])));
    await log.append([first]);
    await inner;
    expect(batches.map(({ events }) => events)).toEqual([[first], [second]]);
  });

  it('memoryLog leaves duplicates, late Events and those without an anchor out of a replay of all', async () => {
    const { log } = logOf({ perSession: 1 });
    const [old, ...events] = buildSession(3);
    const routed = buildWire({
      type: 'attention.routed',
      session: 'unheard',
      seq: undefined,
      data: undefined,
    });
    expect(await log.append([...events, events[1]!, old!, routed])).toEqual([
      'admitted',
      'admitted',
      'duplicate',
      'late',
      'admitted',
    ]);
    const steps = await read(log, { type: 'all' });
    expect(steps.flatMap((step) => (step.type === 'event' ? [step.wire.json] : []))).toEqual([
      events[1]!.json,
    ]);
  });

  it('memoryLog can reject one batch of a group without the others', async () => {
    const { buffer, log, batches } = logOf();
    const [good, bad, more] = buildSession(3) as [never, never, never];
    const admit = buffer.admitTrusted.bind(buffer);
    buffer.admitTrusted = (wire) => {
      if (wire === bad) throw new Error('boom');
      return admit(wire);
    };
    const answers = await Promise.allSettled([
      log.append([good]),
      log.append([bad]),
      log.append([more]),
    ]);
    expect(answers.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect(batches.flatMap(({ events }) => events)).toEqual([good, more]);
  });

  it('memoryLog replays from positions, from the start, and after an offset, up to an offset', async () => {
    const { log } = logOf();
    const events = buildSession(5);
    await log.append(events.slice(0, 3));
    const offset = log.offset();
    await log.append(events.slice(3));
    const seqs = async (from: ReplayFrom, upTo?: number) =>
      (await read(log, from, upTo)).flatMap((step) =>
        step.type === 'event' ? [step.wire.event.seq] : [],
      );
    expect(await seqs({ type: 'all' })).toEqual([0, 1, 2, 3, 4]);
    expect(await seqs({ type: 'all' }, offset)).toEqual([0, 1, 2]);
    expect(
      await seqs({ type: 'positions', positions: [{ session: 's1', epoch: 0, seq: 1 }] }),
    ).toEqual([2, 3, 4]);
    expect(await seqs({ type: 'offset', offset })).toEqual([3, 4]);
    expect(await seqs({ type: 'offset', offset: 1 }, offset)).toEqual([1, 2]);
  });

  it('memoryLog rejects a replay whose next Event was evicted, and lets a replay end early', async () => {
    const { log } = logOf({ perSession: 2, chunk: 1 });
    await log.append(buildSession(2));
    const reading = log.replay({ type: 'all' }, log.offset())[Symbol.asyncIterator]();
    expect((await reading.next()).done).toBe(false);
    await log.append(buildSession(3, { first: 2 }));
    await expect(reading.next()).rejects.toMatchObject({ code: 'replay-evicted' });
    for await (const chunk of log.replay({ type: 'all' }, log.offset())) {
      expect(chunk).toHaveLength(1);
      break;
    }
  });

  it('memoryLog no longer calls a listener that was removed', async () => {
    const { log, batches, forget } = logOf();
    forget();
    await log.append([buildWire()]);
    expect(batches).toEqual([]);
  });
});

describe('a hub on a log in memory', () => {
  it('hub with a memoryLog replays every Event that was answered, and sends later ones live [B-097, B-213, B-216]', async () => {
    const hub = createHub({ events: memoryLog(new ReplayBuffer({ perSession: 3 })), id: 'relay' });
    expect(hub.info().capabilities.replay).toEqual({ buffer: 3, all: true });
    const events = buildSession(6);
    for (const event of events.slice(0, 5)) await hub.ingest([event], POST);
    const sink = new TestSink();
    hub
      .connect({ sink, principal: EVERYTHING })
      .subscribe({ id: 's', from: [{ session: 's1', epoch: 0, seq: 0 }] });
    await hub.ingest([events[5]!], POST);
    await settle();
    expect(sink.seqs).toEqual([2, 3, 4, 5]);
    expect(sink.markers).toEqual([{ session: 's1', epoch: 0, seq: 2 }]);
    await hub.close();
  });

  it('hub with a memoryLog stores Events while no consumer is connected', async () => {
    const hub = createHub({ events: memoryLog(new ReplayBuffer()), id: 'relay' });
    const first = new TestSink();
    const connection = hub.connect({ sink: first, principal: EVERYTHING });
    connection.subscribe({ id: 's' });
    const events = buildSession(11);
    await hub.ingest(events.slice(0, 1), POST);
    connection.close();
    await hub.ingest(events.slice(1), POST);
    const second = new TestSink();
    hub
      .connect({ sink: second, principal: EVERYTHING })
      .subscribe({ id: 's', from: [{ session: 's1', epoch: 0, seq: 0 }] });
    await settle();
    expect(second.ids).toEqual(events.slice(1).map(({ event }) => event.id));
  });

  it('hub sends the gap marker of a completely evicted session before its next Event', async () => {
    const hub = createHub({ events: memoryLog(new ReplayBuffer({ maxSessions: 1 })), id: 'relay' });
    await hub.ingest(buildSession(3, { session: 'old' }), POST);
    await hub.ingest(buildSession(1, { session: 'new' }), POST);
    const sink = new TestSink();
    hub
      .connect({ sink, principal: EVERYTHING })
      .subscribe({ id: 's', from: [{ session: 'old', epoch: 0, seq: 0 }] });
    await settle();
    expect(sink.seen).toEqual([]);
    await hub.ingest(buildSession(1, { session: 'old', first: 7 }), POST);
    expect(sink.seen.map(({ type }) => type)).toEqual(['exhausted', 'event']);
    expect(sink.markers).toEqual([{ session: 'old', epoch: 0, seq: 7 }]);
  });

  describe('a hub that began empty, when a consumer names an unknown session', () => {
    const comingBack = async (seq: number) => {
      const hub = createHub({ events: memoryLog(new ReplayBuffer()), id: 'relay' });
      const sink = new TestSink();
      hub
        .connect({ sink, principal: EVERYTHING })
        .subscribe({ id: 's', from: [{ session: 's1', epoch: 0, seq }] });
      await settle();
      expect(sink.seen).toEqual([]);
      return { hub, sink };
    };

    it('hub sends one gap marker if the next Event of an unknown session leaves a gap', async () => {
      const { hub, sink } = await comingBack(3);
      await hub.ingest(buildSession(2, { first: 9 }), POST);
      expect(sink.seen.map(({ type }) => type)).toEqual(['exhausted', 'event', 'event']);
      expect(sink.markers).toEqual([{ session: 's1', epoch: 0, seq: 9 }]);
    });

    it.each([
      ['directly follows the position', 4],
      ['is at the position', 3],
      ['is before the position', 1],
      ['is the first of its epoch', 0],
    ])('hub sends no gap marker if the next Event %s', async (_, first) => {
      const { hub, sink } = await comingBack(3);
      await hub.ingest(buildSession(3, { first }), POST);
      expect(sink.markers).toEqual([]);
      expect(sink.ids).toHaveLength(3);
    });

    it('hub sends no gap marker if the next Event starts the session', async () => {
      const { hub, sink } = await comingBack(3);
      await hub.ingest(
        [buildWire({ type: 'session.started', session: 's1', epoch: 7, seq: 5 })],
        POST,
      );
      expect(sink.markers).toEqual([]);
    });

    it('hub remembers at most maxPositions such markers, and none after the subscription has ended', async () => {
      const hub = createHub({
        events: memoryLog(new ReplayBuffer()),
        id: 'relay',
        maxPositions: 2,
      });
      const sink = new TestSink();
      const connection = hub.connect({ sink, principal: EVERYTHING });
      const from = (...sessions: string[]) =>
        sessions.map((session) => ({ session, epoch: 0, seq: 1 }));
      connection.subscribe({ id: 'a', from: from('a', 'b') });
      connection.subscribe({ id: 'b', from: from('c') });
      await settle();
      for (const session of ['a', 'c']) {
        await hub.ingest(buildSession(1, { session, first: 9 }), POST);
      }
      expect(sink.markers.map(({ session }) => session)).toEqual(['a']);
      connection.unsubscribe('a');
      connection.subscribe({ id: 'c', from: from('d', 'e') });
      await settle();
      for (const session of ['b', 'd', 'e']) {
        await hub.ingest(buildSession(1, { session, first: 9 }), POST);
      }
      expect(sink.markers.map(({ session }) => session)).toEqual(['a', 'd', 'e']);
    });
  });

  it.each([
    ['another agent', 'bob', []],
    ['its own agent', 'zed', [{ session: 's1', epoch: 0, seq: 7 }]],
  ])(
    'a token that resumes the session of %s gets only markers it may read',
    async (_, agent, markers) => {
      const hub = createHub({ events: memoryLog(new ReplayBuffer({ perSession: 2 })) });
      await hub.ingest(
        [6, 7, 8].map((seq) => buildWire({ agent: 'zed', seq })),
        POST,
      );
      const routed = { type: 'attention.routed', agent: 'bob', seq: undefined, data: undefined };
      await hub.ingest([buildWire(routed)], POST);
      const sink = new TestSink();
      const principal = { ...EVERYTHING, only: { agent: [agent] } };
      const from = { value: [{ session: 's1', epoch: 0, seq: 0 }] };
      hub.connect({ sink, principal }).subscribe({ id: 's', from });
      await settle();
      await hub.ingest([buildWire({ agent: 'zed', seq: 9 })], POST);
      expect(sink.markers).toMatchObject(markers);
    },
  );

  describe('a hub whose source lost Events', () => {
    it('hub sends current and reconnecting subscribers a gap marker before the next Event [B-100]', async () => {
      const hub = createHub({ events: memoryLog(new ReplayBuffer()), id: 'relay' });
      const all = new TestSink();
      const other = new TestSink();
      hub.connect({ sink: all, principal: EVERYTHING }).subscribe({ id: 'all' });
      hub
        .connect({ sink: other, principal: EVERYTHING })
        .subscribe({ id: 'other', filter: { text: '{"session":"s2"}' } });
      await hub.ingest(buildSession(3), POST);
      await hub.missed(EVERYTHING, { session: 's1', epoch: 0, seq: 9 });
      await hub.ingest(buildSession(1, { first: 1 }), POST);
      expect(all.markers).toEqual([]);
      await hub.ingest(buildSession(2, { first: 9 }), POST);
      expect(all.seen.map((one) => (one.type === 'event' ? one.wire.event.seq : one.type))).toEqual(
        [0, 1, 2, 1, 'exhausted', 9, 10],
      );
      expect(all.markers).toEqual([{ session: 's1', epoch: 0, seq: 9 }]);
      expect(other.markers).toEqual([]);
      const late = new TestSink();
      hub
        .connect({ sink: late, principal: EVERYTHING })
        .subscribe({ id: 's', from: [{ session: 's1', epoch: 0, seq: 2 }] });
      await settle();
      expect(
        late.seen.map((one) => (one.type === 'event' ? one.wire.event.seq : one.type)),
      ).toEqual(['exhausted', 9, 10]);
    });

    it('hub names the first of two losses, before the Events between them', async () => {
      const hub = createHub({ events: memoryLog(new ReplayBuffer()), id: 'relay' });
      const sink = new TestSink();
      hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
      await hub.missed(EVERYTHING, { session: 's1', epoch: 0, seq: 5 });
      await hub.missed(EVERYTHING, { session: 's1', epoch: 0, seq: 9 });
      await hub.ingest(buildSession(1, { first: 9 }), POST);
      expect(sink.markers).toEqual([{ session: 's1', epoch: 0, seq: 9 }]);
    });
  });
});

it.each([{ buffer: 1 }, { bufferBytes: 10_000 }, { maxSessions: 1 }])(
  'evicts beyond %j, and says so with a LogError',
  async (limits) => {
    const log = memoryLog(limits);
    await log.append(
      Array.from({ length: 100 }, (_, seq) => buildWire({ seq, session: `s${seq % 2}` })),
    );
    await expect(read(log, { type: 'offset', offset: 0 })).rejects.toMatchObject({
      name: 'LogError',
      code: 'replay-evicted',
    });
  },
);

it.each(['buffer', 'bufferBytes', 'maxSessions'])('names an invalid %s', (name) => {
  expect(() => memoryLog({ [name]: 0 })).toThrow(`${name} must be`);
});

describe('claims', () => {
  const work = (session: string) => buildWire({ session, id: session, seq: 0 });
  const claim = (session: string, seq = 1) =>
    buildWire({ session, id: `${session}-${seq}`, seq, type: 'x.aepkit.session.claimed' });

  it.each([
    ['new sessions', { maxSessions: 3 }, (n: number) => claim(`idle${n}`)],
    ['new sessions', { maxBytes: 20_000 }, (n: number) => claim(`idle${n}`)],
    ['one session', { maxBytes: 20_000 }, (n: number) => claim('idle', n)],
  ])('claims of %s evict nothing from a log with %o', async (_, limits, make) => {
    const { log, buffer } = logOf(limits);
    await log.append([work('asking')]);
    const admissions = await log.append(Array.from({ length: 200 }, (_, n) => make(n)));
    expect([admissions[0], admissions.at(-1)]).toEqual(['admitted', 'unbuffered']);
    expect(buffer.stats().evicted).toBe(0);
    expect(await log.append([make(0)])).toEqual(['duplicate']);
  });

  it.each([
    ['older Events', [work('idle')]],
    ['nothing else', []],
  ])('a session with a claim and %s is evicted before an active one', async (_, older) => {
    const { log, buffer } = logOf({ maxSessions: 2 });
    await log.append([...older, work('asking'), claim('idle'), work('new')]);
    expect([buffer.has(work('asking')), buffer.has(claim('idle'))]).toEqual([true, false]);
  });
});

it("only a log in memory is announced, with a new id even if the hub's is fixed", () => {
  const announced = (durable: boolean) =>
    createHub({ id: 'fixed', events: { ...memoryLog(), durable } }).info().capabilities
      .experimental['aepkit.memory'];
  expect(announced(false)).not.toEqual(announced(false));
  expect(announced(true)).toBeUndefined();
});
