import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { DELIVERY_OVERHEAD_BYTES } from '../src/delivery.js';
import type { HubOptions, SubscribeRequest } from '../src/index.js';
import { EVERYTHING, settle, testEndpoint, TestSink, textEncoder } from './support.js';

function consumer(
  endpoint: ReturnType<typeof testEndpoint>,
  sink: TestSink,
  ...requests: Partial<SubscribeRequest>[]
) {
  const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
  for (const [i, request] of (requests.length === 0 ? [{}] : requests).entries()) {
    connection.subscribe({ id: `s${i}`, ...request });
  }
  return connection;
}

function cost(...events: WireEvent[]): number {
  return events.reduce(
    (sum, { json }) => sum + Buffer.byteLength(json) + DELIVERY_OVERHEAD_BYTES,
    0,
  );
}

/** Events that no replay includes (O-45). */
function agentScoped(count: number): WireEvent[] {
  return Array.from({ length: count }, () =>
    buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
  );
}

function idsOf(events: readonly WireEvent[]): string[] {
  return events.map(({ event }) => event.id);
}

describe('a sink that is full', () => {
  it('hub writes nothing to a full sink until it drains, and nothing twice', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink);
    const events = buildSession(4);
    for (const event of events) await endpoint.publish(event);
    expect(sink.ids).toEqual(idsOf(events.slice(0, 1)));
    expect(connection.queuedBytes).toBe(cost(...events.slice(1)));
    sink.drain(Infinity);
    await settle();
    expect(sink.ids).toEqual(idsOf(events));
    expect(connection.queuedBytes).toBe(0);
  });

  it('hub sends each Event once to a sink that is full after every write', async () => {
    const endpoint = testEndpoint({ replayWriteBytes: 1 });
    const sink = new TestSink(1);
    consumer(endpoint, sink);
    const events = buildSession(30, { severity: 'notice' });
    for (const event of events) await endpoint.publish(event);
    for (let i = 0; i < 60; i++) {
      sink.drain(1);
      await settle(1);
    }
    expect(sink.ids).toEqual(idsOf(events));
  });

  it('hub joins waiting Events into few writes without encoding them again', async () => {
    const endpoint = testEndpoint();
    const [slow, quick] = [new TestSink(1), new TestSink()];
    consumer(endpoint, slow);
    consumer(endpoint, quick);
    let calls = 0;
    const encoder: typeof textEncoder = (event) => {
      calls++;
      return textEncoder(event);
    };
    const written: Uint8Array[] = [];
    for (const sink of [slow, quick]) {
      const write = sink.write.bind(sink);
      sink.write = (batch) => {
        const bytes = batch.encoded(encoder);
        if (sink === slow) written.push(bytes);
        return write(batch);
      };
    }
    const events = buildSession(10);
    for (const event of events) await endpoint.publish(event);
    slow.drain(Infinity);
    await settle();
    expect(slow.writes).toHaveLength(2);
    expect(Buffer.concat(written).toString()).toBe(events.map(({ json }) => `${json}\n`).join(''));
    expect(calls).toBe(10);
  });

  it('hub closes a consumer whose `drained()` rejects', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink(1);
    sink.drained = () => Promise.reject(new Error('boom'));
    consumer(endpoint, sink);
    await endpoint.publish(buildWire());
    await settle();
    expect(sink.closing?.reason).toBe('internal-error');
  });
});

describe('a slow consumer', () => {
  it('hub sends a slow consumer every Event, whatever its severity [B-179, B-180, E-092, E-093]', async () => {
    const severities = ['debug', 'info', undefined, 'notice', 'warning', 'error', 'critical'];
    const events = Array.from({ length: 70 }, (_, seq) =>
      buildWire({ seq, severity: severities[seq % 7], data: undefined }),
    );
    const outcomes: string[] = [];
    const endpoint = testEndpoint({
      maxQueuedBytes: 2_000,
      onSlowConsumer: (_, outcome) => outcomes.push(outcome),
    });
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink);
    for (const event of events) await endpoint.publish(event);
    expect(connection).toMatchObject({ queuedBytes: 0, isBehind: true });
    expect(endpoint.hub.stats()).toMatchObject({ behind: 1, catchUps: 1 });
    sink.drain(Infinity);
    await expect.poll(() => connection.isBehind).toBe(false);
    expect([sink.ids, sink.markers, sink.closing]).toEqual([idsOf(events), [], undefined]);
    expect([connection.dropped, outcomes]).toEqual([0, ['behind']]);
  });

  it('hub leaves out the resends of info Events for a slow consumer, but no command or ack', async () => {
    const types = [
      'control.accepted',
      'control.rejected',
      'control.cancel',
      'x.acme.control.reboot',
    ];
    const control = types.map((type) =>
      buildWire({
        type,
        data: undefined,
        severity: 'debug',
        ...(type.includes('ed') ? {} : { seq: undefined }),
      }),
    );
    const endpoint = testEndpoint({ maxQueuedBytes: cost(...control) });
    await endpoint.publish(...control.slice(0, 2));
    const sink = new TestSink(1);
    consumer(endpoint, sink);
    const chatter = buildSession(5, { session: 'chatter' });
    await endpoint.publish(...chatter);
    const link = endpoint.hub.ingest(control, { principal: EVERYTHING, via: 'link' });
    endpoint.log.commit();
    await link;
    for (const event of chatter) await endpoint.publish(event);
    sink.drain(Infinity);
    await settle();
    expect(sink.ids.slice(5)).toEqual(idsOf(control));
  });

  it.each([-1, 0, 1])(
    'hub closes a slow consumer only if Events that no replay includes exceed the limit: %i bytes over [B-180, B-181]',
    async (beyond) => {
      const events = agentScoped(4);
      const endpoint = testEndpoint({ maxQueuedBytes: cost(...events.slice(1)) - beyond });
      const sink = new TestSink(1);
      consumer(endpoint, sink);
      for (const event of events) await endpoint.publish(event);
      expect(sink.closing?.reason).toBe(beyond > 0 ? 'slow-consumer' : undefined);
      expect(endpoint.hub.stats().closed['slow-consumer']).toBe(beyond > 0 ? 1 : 0);
    },
  );

  it('hub reports the last positions written, not those queued, so a resume from there misses nothing [B-061, B-181]', async () => {
    const a = buildSession(6, { session: 'a', severity: 'notice', epoch: 3 });
    const b = buildSession(3, { session: 'b', severity: 'notice' });
    const endpoint = testEndpoint({ maxQueuedBytes: cost(a[4]!) });
    const sink = new TestSink(2);
    consumer(endpoint, sink);
    await endpoint.publish(a[0]!, b[0]!, a[1]!);
    await endpoint.publish(b[1]!, a[2]!);
    await endpoint.publish(a[3]!);
    await endpoint.publish(a[4]!, ...agentScoped(3));
    expect(sink.closing).toEqual({
      type: 'close',
      reason: 'slow-consumer',
      delivered: [
        { sub: 's0', session: 'a', epoch: 3, seq: 2 },
        { sub: 's0', session: 'b', epoch: 0, seq: 1 },
      ],
    });
    await endpoint.publish(a[5]!, b[2]!);
    const again = new TestSink();
    consumer(endpoint, again, { from: sink.closing!.delivered });
    await settle();
    expect(again.ids.sort()).toEqual(idsOf([...a.slice(3), ...b.slice(2)]).sort());
  });

  it('hub sends an idle consumer all Events of one large commit, even if the commit exceeds the queue limit [B-180]', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 300_000 });
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink);
    const events = buildSession(1_000, {
      severity: 'debug',
      data: { tool: { name: 'x'.repeat(2_000) } },
    });
    await endpoint.publish(...events);
    expect(connection.queuedBytes).toBeGreaterThan(300_000);
    sink.drain(Infinity);
    await settle(40);
    expect(sink.ids).toEqual(idsOf(events));
    expect([connection.dropped, sink.closing]).toEqual([0, undefined]);
  });

  it('hub needs bounded memory for a consumer that never reads [B-226]', async () => {
    const maxQueuedBytes = 100_000;
    const endpoint = testEndpoint({ maxQueuedBytes });
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink);
    const data = { tool: { name: 'x'.repeat(1_000) } };
    for (let i = 0; i < 10; i++) {
      await endpoint.publish(...buildSession(200, { session: `s${i}`, data }), ...agentScoped(1));
    }
    expect(connection.queuedBytes).toBeLessThanOrEqual(maxQueuedBytes);
    expect(endpoint.hub.stats().queuedBytes).toBe(connection.queuedBytes);
    expect(sink.closing).toBeUndefined();
    await endpoint.publish(...agentScoped(400));
    expect(sink.closing?.reason).toBe('slow-consumer');
    expect(endpoint.hub.stats()).toMatchObject({
      queuedBytes: 0,
      connections: 0,
      subscriptions: 0,
    });
  });

  it('hub serves other consumers at full speed while one is slow', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 1_000 });
    const [slow, quick] = [new TestSink(1), new TestSink()];
    consumer(endpoint, slow);
    consumer(endpoint, quick);
    const events = buildSession(20, { severity: 'notice' });
    for (const event of events) await endpoint.publish(event);
    expect(slow.ids).toHaveLength(1);
    expect(quick.ids).toEqual(idsOf(events));
  });

  it('hub keeps queued Events that another subscription of the connection wants when one ends [B-163]', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink(1);
    const connection = consumer(
      endpoint,
      sink,
      { filter: { value: { agent: ['a1', 'b1'] } } },
      { filter: { value: { agent: ['b1', 'c1'] } } },
    );
    const events = ['a1', 'a1', 'b1', 'c1'].map((agent) => buildWire({ agent }));
    await endpoint.publish(events[0]!);
    for (const event of events.slice(1)) await endpoint.publish(event);
    await endpoint.publish(...events);
    connection.unsubscribe('s0');
    sink.drain(Infinity);
    await settle();
    expect(sink.events.slice(1).map(({ event }) => event.agent)).toEqual(['b1', 'c1', 'b1', 'c1']);
  });
});

describe('positions', () => {
  const close = (endpoint: ReturnType<typeof testEndpoint>) => endpoint.hub.close();

  it('hub reports the last position per subscription, latest session first, and a redelivery does not lower it [B-061]', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    consumer(
      endpoint,
      sink,
      { filter: { value: { agent: 'a1' } } },
      { filter: { value: { type: 'run.*' } } },
    );
    const tools = buildSession(3, { session: 'x' });
    const run = buildWire({
      type: 'run.started',
      source: tools[0]!.event.source,
      session: 'x',
      seq: 7,
      data: undefined,
    });
    await endpoint.publish(...tools, run);
    await endpoint.publish(buildWire({ session: 'y', seq: 1, epoch: 2 }));
    await endpoint.publish(tools[0]!);
    await close(endpoint);
    expect(sink.closing?.delivered).toEqual([
      { sub: 's0', session: 'x', epoch: 0, seq: 7 },
      { sub: 's0', session: 'y', epoch: 2, seq: 1 },
      { sub: 's1', session: 'x', epoch: 0, seq: 7 },
    ]);
  });

  it('hub reports the lowest position if several sources use one session name', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    consumer(endpoint, sink);
    await endpoint.publish(
      ...[9, 4, 6].map((seq, i) => buildWire({ source: `urn:${i}`, session: 'x', seq })),
    );
    await endpoint.publish(buildWire({ source: 'urn:1', session: 'x', seq: 5 }));
    await close(endpoint);
    expect(sink.closing?.delivered).toEqual([{ sub: 's0', session: 'x', epoch: 0, seq: 5 }]);
  });

  it('hub reports the positions of the sessions written last first', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    consumer(endpoint, sink);
    for (const session of ['x0', 'x1', 'x2', 'x0']) await endpoint.publish(buildWire({ session }));
    await close(endpoint);
    expect(sink.closing?.delivered.map(({ session }) => session)).toEqual(['x0', 'x2', 'x1']);
  });

  it('hub needs bounded memory for positions of any number of sessions', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    consumer(endpoint, sink);
    for (let i = 0; i < 1_000; i++) await endpoint.publish(buildWire({ session: `x${i}` }));
    await close(endpoint);
    expect(sink.closing?.delivered.map(({ session }) => session)).toEqual(
      Array.from({ length: 300 }, (_, i) => `x${999 - i}`),
    );
  });

  it('hub remembers no positions if the transport cannot report them', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING, positions: false });
    connection.subscribe({ id: 's' });
    await endpoint.publish(buildWire());
    connection.unsubscribe('s');
    connection.subscribe({ id: 's' });
    await endpoint.publish(buildWire());
    await close(endpoint);
    expect(sink.events).toHaveLength(2);
    expect(sink.closing?.delivered).toEqual([]);
  });

  it('hub reports no position for Events without one', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    consumer(endpoint, sink);
    await endpoint.publish(
      buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
      buildWire({ type: 'attention.routed', seq: undefined, data: undefined }),
    );
    await close(endpoint);
    expect(sink.closing?.delivered).toEqual([]);
  });
});

describe('a replay', () => {
  const stalling = (options: Partial<HubOptions> = {}) => {
    const clock = fakeClock();
    return { clock, ...testEndpoint({ replayStallMs: 1_000, replayWriteBytes: 1, ...options }) };
  };

  it('hub closes a replay that makes no progress for replayStallMs, not earlier [B-226]', async () => {
    const endpoint = stalling();
    await endpoint.publish(...buildSession(10));
    const sink = new TestSink(1);
    consumer(endpoint, sink, { from: 'all' });
    await settle();
    await endpoint.clock.advance(999);
    expect(sink.closing).toBeUndefined();
    await endpoint.clock.advance(1);
    expect(sink.closing).toMatchObject({ reason: 'replay-stalled', delivered: [{ seq: 0 }] });
    expect(endpoint.clock.pending()).toBe(0);
  });

  it('hub continues a slow replay as long as the consumer accepts something, and drops nothing', async () => {
    const endpoint = stalling({ maxQueuedBytes: 1_000 });
    const events = buildSession(10);
    await endpoint.publish(...events);
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink, { from: 'all' });
    await settle();
    for (let i = 0; i < 20; i++) {
      await endpoint.clock.advance(900);
      sink.drain(1);
      await settle();
    }
    expect(sink.ids).toEqual(idsOf(events));
    expect(connection.dropped).toBe(0);
    expect(endpoint.clock.pending()).toBe(0);
  });

  it('hub applies replayStallMs also to live Events that wait before a replay', async () => {
    const endpoint = stalling();
    const events = buildSession(3);
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink);
    for (const event of events) await endpoint.publish(event);
    await settle();
    await endpoint.clock.advance(5_000);
    connection.subscribe({ id: 'late', from: 'all' });
    await endpoint.clock.advance(999);
    expect(sink.closing).toBeUndefined();
    await endpoint.clock.advance(1);
    expect(sink.closing?.reason).toBe('replay-stalled');
  });

  it('hub waits without limit by default', async () => {
    const endpoint = { clock: fakeClock(), ...testEndpoint() };
    await endpoint.publish(...buildSession(3));
    const sink = new TestSink(1);
    consumer(endpoint, sink, { from: 'all' });
    await settle();
    expect(endpoint.clock.pending()).toBe(0);
    await endpoint.clock.advance(1e9);
    expect(sink.closing).toBeUndefined();
  });

  it('hub reads live Events that do not fit into the queue during a replay from the log, and loses none [B-110, B-215, B-225]', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 2_000, replayWriteBytes: 1 });
    const before = buildSession(5, { severity: 'notice' });
    await endpoint.publish(...before);
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink, { from: 'all' });
    await settle();
    const during = buildSession(50, { session: 's1', first: 100 });
    const [idle] = agentScoped(1);
    for (const event of [...during, before[0]!, idle!]) await endpoint.publish(event);
    expect(connection.queuedBytes).toBeLessThanOrEqual(2_000);
    sink.drain(Infinity);
    await settle(200);
    expect(sink.ids).toEqual(idsOf([...before, ...during, before[0]!, idle!]));
    expect(connection.dropped).toBe(0);
    expect(endpoint.log.replays.map(({ from }) => from.type)).toEqual(['offset', 'all', 'offset']);
    const live = buildWire({ session: 's1', seq: 1_000 });
    await endpoint.publish(live);
    expect(sink.ids.at(-1)).toBe(live.event.id);
  });

  it('hub repeats the catch-up until no committed Event is missing', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 1_000, replayWriteBytes: 1 });
    const all = buildSession(200, { severity: 'notice' });
    await endpoint.publish(...all.slice(0, 4));
    const sink = new TestSink(1);
    consumer(endpoint, sink, { from: 'all' });
    for (let i = 4; i < 200; i += 4) {
      await endpoint.publish(...all.slice(i, i + 4));
      sink.drain(i < 100 ? 1 : Infinity);
      await settle(3);
    }
    await settle(500);
    expect(sink.ids).toEqual(idsOf(all));
    expect(endpoint.log.replays.length).toBeGreaterThan(2);
  });

  it('hub closes a consumer if Events that the log cannot deliver again fill its queue during a replay [B-180, B-226]', async () => {
    const [event] = buildSession(1, { severity: 'notice' });
    const endpoint = testEndpoint({ maxQueuedBytes: cost(event!) * 3, replayWriteBytes: 1 });
    await endpoint.publish(event!);
    const sink = new TestSink(1);
    consumer(endpoint, sink, { from: 'all' });
    await settle();
    for (let i = 0; i < 3; i++) await endpoint.publish(event!);
    expect(sink.closing).toBeUndefined();
    await endpoint.publish(event!);
    expect(sink.closing?.reason).toBe('slow-consumer');
  });

  it('hub sends a subscription that starts during a replay only later Events, also if they come from the log [B-162, B-215]', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 2_000, replayWriteBytes: 1 });
    await endpoint.publish(buildWire({ agent: 'a1' }), buildWire({ agent: 'a1' }));
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink, {
      filter: { value: { agent: 'a1' } },
      from: 'all',
    });
    await settle();
    const early = Array.from({ length: 20 }, () => buildWire({ agent: 'b1', session: 'b' }));
    const mixed = Array.from({ length: 20 }, (_, i) =>
      buildWire({ agent: i % 2 === 0 ? 'a1' : 'c1', session: 'm' }),
    );
    for (const event of [...early, ...mixed]) await endpoint.publish(event);
    connection.subscribe({ id: 'b', filter: { value: { agent: 'b1' } } });
    connection.subscribe({ id: 'c', filter: { value: { agent: 'c1' } } });
    const late = Array.from({ length: 40 }, (_, i) =>
      buildWire({ agent: i % 2 === 0 ? 'b1' : 'c1', session: 'late' }),
    );
    for (const event of late) await endpoint.publish(event);
    sink.drain(Infinity);
    await settle(300);
    expect(sink.ids.slice(2)).toEqual(
      idsOf([...mixed.filter(({ event }) => event.agent === 'a1'), ...late]),
    );
  });

  it('hub keeps the order if an Event is committed in the tick in which a replay ends [B-225]', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 1 });
    const events = buildSession(3);
    await endpoint.publish(events[0]!);
    const sink = new TestSink();
    const connection = consumer(endpoint, sink);
    const { done } = connection.subscribe({ id: 'short', from: 'all', live: false });
    await endpoint.publish(events[1]!);
    void endpoint.hub.ingest([events[2]!], { principal: EVERYTHING, via: 'post' });
    void done.then(() => endpoint.log.commit());
    await settle(20);
    expect(sink.ids).toEqual(idsOf(events));
  });

  it('hub sends one copy at the widest ceiling if a catch-up serves several subscriptions [B-224]', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 1 });
    await endpoint.publish(buildWire());
    const sink = new TestSink();
    consumer(
      endpoint,
      sink,
      { capture: 'none', from: 'all' },
      { capture: 'metadata', filter: { value: { type: 'tool.*' } } },
    );
    const [tool, run] = [buildWire(), buildWire({ type: 'run.started', data: undefined })];
    await endpoint.publish(tool, run);
    await settle(20);
    expect(sink.events.slice(1).map(({ event }) => [event.id, event.capture])).toEqual([
      [tool.event.id, undefined],
      [run.event.id, 'none'],
    ]);
    await endpoint.hub.close();
    expect(sink.closing?.delivered.map(({ sub, seq }) => [sub, seq])).toEqual([
      ['s0', run.event.seq],
      ['s1', tool.event.seq],
    ]);
  });

  it('hub starts a second replay after everything that already waits [B-225]', async () => {
    const endpoint = testEndpoint({ replayWriteBytes: 1 });
    const events = buildSession(4);
    await endpoint.publish(events[0]!, events[1]!);
    const sink = new TestSink(1);
    const connection = consumer(endpoint, sink, { from: 'all' });
    await settle();
    await endpoint.publish(events[2]!);
    connection.subscribe({
      id: 'second',
      from: [{ session: 's1', epoch: 0, seq: 1 }],
      filter: { value: { type: 'tool.*' } },
      capture: 'none',
    });
    await endpoint.publish(events[3]!);
    sink.drain(Infinity);
    await settle(50);
    expect(sink.events.map(({ event }) => [event.seq, event.capture])).toEqual([
      [0, undefined],
      [1, undefined],
      [2, undefined],
      [2, 'none'],
      [3, undefined],
    ]);
  });

  it('hub stops a replay when its subscription ends, and continues the others [B-163]', async () => {
    const endpoint = testEndpoint({ replayWriteBytes: 1 });
    await endpoint.publish(...buildSession(20));
    const sink = new TestSink(2);
    const connection = consumer(endpoint, sink, { from: 'all' });
    connection.subscribe({ id: 'live', filter: { value: { agent: 'b1' } } });
    await settle();
    connection.unsubscribe('s0');
    const event = buildWire({ agent: 'b1' });
    await endpoint.publish(event);
    sink.drain(Infinity);
    await settle();
    expect(sink.seqs.slice(0, 2)).toEqual([0, 1]);
    expect(sink.ids.slice(2)).toEqual([event.event.id]);
  });

  it('hub writes nothing before subscribe has returned', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(buildWire());
    const sink = new TestSink();
    consumer(endpoint, sink, { from: 'all' });
    expect(sink.seen).toEqual([]);
    await settle();
    expect(sink.events).toHaveLength(1);
  });

  it('hub lets other work run during a replay, also if no Event matches', async () => {
    const endpoint = testEndpoint({ replayWriteBytes: 1_000 });
    await endpoint.publish(...buildSession(50));
    const sink = new TestSink();
    consumer(endpoint, sink, { from: 'all', live: false, filter: { value: { agent: 'nobody' } } });
    let ticks = 0;
    for (; sink.closing === undefined; ticks++) await tick();
    expect(sink.events).toEqual([]);
    expect(ticks).toBeGreaterThan(5);
  });
});
