import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import type { SubscribeRequest } from '../src/index.js';
import { EVERYTHING, settle, testEndpoint, TestSink } from './support.js';

async function replay(
  endpoint: ReturnType<typeof testEndpoint>,
  request: Partial<SubscribeRequest>,
): Promise<TestSink> {
  const sink = new TestSink();
  endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', ...request });
  await settle(40);
  return sink;
}

describe('a replay', () => {
  it('replay starts strictly after the position, comparing epoch and seq as a pair, then turns live [B-164, B-165]', async () => {
    const endpoint = testEndpoint();
    const first = buildSession(60, { session: 'x', epoch: 1 });
    const second = buildSession(3, { session: 'x', epoch: 2 });
    await endpoint.publish(...first, ...second, ...buildSession(3, { session: 'other' }));
    const sink = await replay(endpoint, { from: [{ session: 'x', epoch: 1, seq: 57 }] });
    const live = buildWire({ session: 'x', epoch: 2, seq: 3 });
    await endpoint.publish(live);
    expect(sink.ids).toEqual([...first.slice(58), ...second, live].map(({ event }) => event.id));
    expect(sink.markers).toEqual([]);
  });

  it('replay of "all" starts at the earliest Event of each stored session, without a marker [B-101, B-105, B-106]', async () => {
    const endpoint = testEndpoint({ depth: 3 });
    await endpoint.publish(
      ...buildSession(5, { session: 'a' }),
      ...buildSession(2, { session: 'b' }),
      ...buildSession(2, { session: 'gone' }),
    );
    endpoint.log.evictAll('gone');
    const sink = await replay(endpoint, { from: 'all' });
    expect(
      sink.seen.map(
        (each) => each.type === 'event' && [each.wire.event.session, each.wire.event.seq],
      ),
    ).toEqual([
      ['a', 2],
      ['a', 3],
      ['a', 4],
      ['b', 0],
      ['b', 1],
    ]);
    const live = buildWire({ session: 'gone', seq: 9 });
    await endpoint.publish(live);
    expect(sink.seen.at(-1)).toEqual({ type: 'event', wire: live });
  });

  it('replay applies the same filter and ceiling as live delivery [B-102, B-139]', async () => {
    const endpoint = testEndpoint();
    const wanted = buildWire({
      agent: 'b1',
      capture: 'full',
      type: 'tool.completed',
      data: { tool: { name: 'shell' } },
    });
    await endpoint.publish(buildWire(), wanted, buildWire());
    const sink = await replay(endpoint, {
      from: 'all',
      filter: { value: { agent: 'b1', capture: 'full' } },
      capture: 'metadata',
    });
    await endpoint.publish(wanted);
    expect(sink.events).toHaveLength(2);
    expect(sink.events[0]?.json).toBe(sink.events[1]?.json);
    expect(sink.events[0]?.event).toMatchObject({ id: wanted.event.id, capture: 'metadata' });
  });

  it('replay sends a gap marker before the Events of a session if the position was evicted [B-100, B-213]', async () => {
    const endpoint = testEndpoint({ depth: 3 });
    const [a, b] = [buildSession(6, { session: 'a', epoch: 4 }), buildSession(3, { session: 'b' })];
    await endpoint.publish(...a, ...b);
    const sink = await replay(endpoint, {
      from: [
        { session: 'b', epoch: 0, seq: 1 },
        { session: 'a', epoch: 4, seq: 1 },
      ],
    });
    expect(sink.seen).toEqual([
      { type: 'event', wire: b[2] },
      { type: 'exhausted', sub: 's', marker: { session: 'a', epoch: 4, seq: 3 } },
      ...a.slice(3).map((wire) => ({ type: 'event', wire })),
    ]);
  });

  it('replay names the earliest position before filtering [B-100]', async () => {
    const endpoint = testEndpoint({ depth: 3 });
    const a = [1, 2, 3, 4, 5].map((seq) =>
      buildWire({ session: 'a', seq, agent: seq === 5 ? 'b1' : 'a1' }),
    );
    await endpoint.publish(...a);
    const sink = await replay(endpoint, {
      from: [{ session: 'a', epoch: 0, seq: 1 }],
      filter: { value: { agent: 'b1' } },
    });
    expect(sink.seen).toEqual([
      { type: 'exhausted', sub: 's', marker: { session: 'a', epoch: 0, seq: 3 } },
      { type: 'event', wire: a[4] },
    ]);
  });

  it('replay sends no markers of sessions that the filter excludes', async () => {
    const endpoint = testEndpoint({ depth: 1 });
    await endpoint.publish(
      ...buildSession(4, { session: 'mine' }),
      ...buildSession(4, { session: 'secret' }),
    );
    const from = ['mine', 'secret'].map((session) => ({ session, epoch: 0, seq: 0 }));
    const sink = await replay(endpoint, { from, filter: { value: { session: 'mine' } } });
    expect(sink.markers).toEqual([{ session: 'mine', epoch: 0, seq: 3 }]);
    expect(sink.events).toHaveLength(1);
  });

  it('replay sends one copy of a duplicate [B-109]', async () => {
    const endpoint = testEndpoint();
    const event = buildWire();
    await endpoint.publish(event);
    await endpoint.publish(event, event);
    expect((await replay(endpoint, { from: 'all' })).events).toEqual([event]);
  });

  it('replay tells the log which sessions, types and severities the filter names', async () => {
    const endpoint = testEndpoint();
    await replay(endpoint, { from: 'all', filter: { value: { session: ['a', 'b'] } } });
    await replay(endpoint, {
      from: 'all',
      filter: { value: { type: ['run.*', 'tool.failed', 1] } },
    });
    for (const severity of [{ gte: 'error' }, ['info', 'loud', 1]]) {
      await replay(endpoint, { from: 'all', filter: { value: { severity, agent: 'a' } } });
    }
    await replay(endpoint, { from: 'all' });
    expect(endpoint.log.replays.map(({ hint }) => hint)).toEqual([
      { sessions: new Set(['a', 'b']) },
      { typePrefixes: ['run.', 'tool.failed'] },
      { severities: new Set(['error', 'critical']) },
      { severities: new Set(['info']) },
      {},
    ]);
  });

  it('replay ends at the offset of fan-out, even if the log has more [B-215]', async () => {
    const endpoint = testEndpoint();
    const [one, two] = buildSession(2) as [never, never];
    await endpoint.publish(one);
    void endpoint.hub.ingest([two], { principal: EVERYTHING, via: 'post' });
    endpoint.log.store();
    const sink = await replay(endpoint, { from: 'all' });
    expect(sink.events).toEqual([one]);
    endpoint.log.announce();
    expect(sink.events).toEqual([one, two]);
  });
});

describe('a replay that ends', () => {
  it('hub closes the connection after a replay without live delivery [B-103]', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(5));
    const sink = new TestSink();
    const { done } = endpoint.hub
      .connect({ sink, principal: EVERYTHING })
      .subscribe({ id: 's', from: 'all', live: false });
    await endpoint.publish(buildWire({ session: 'later' }));
    await done;
    expect(sink.seqs).toEqual([0, 1, 2, 3, 4]);
    expect(sink.closing).toMatchObject({
      reason: 'replay-complete',
      delivered: [{ sub: 's', session: 's1', epoch: 0, seq: 4 }],
    });
    expect(endpoint.hub.stats()).toMatchObject({ connections: 0, subscriptions: 0, replays: 1 });
  });

  it.each([
    {},
    { from: [] },
    { from: [{ session: 'x', epoch: 0, seq: 0 }], filter: { value: { session: 'y' } } },
  ])(
    'hub closes a connection without live delivery right after the answer if there is nothing to replay: %j',
    async (request) => {
      const endpoint = testEndpoint();
      await endpoint.publish(...buildSession(5));
      const sink = new TestSink();
      const { done } = endpoint.hub
        .connect({ sink, principal: EVERYTHING })
        .subscribe({ id: 's', ...request, live: false });
      expect(sink.seen).toEqual([]);
      await done;
      expect(sink.seen).toEqual([{ type: 'close', reason: 'replay-complete', delivered: [] }]);
    },
  );

  it('hub keeps a connection open that has other subscriptions', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(2));
    const sink = new TestSink();
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 'live' });
    await connection.subscribe({ id: 's', from: 'all', live: false }).done;
    expect(sink.closing).toBeUndefined();
    await endpoint.publish(buildWire());
    expect(sink.events).toHaveLength(3);
  });

  it('hub closes a sink that cannot be told of an eviction, and the resume gets a gap marker [B-218]', async () => {
    const endpoint = testEndpoint({ depth: 4, replayWriteBytes: 1 });
    await endpoint.publish(...buildSession(4, { session: 'x' }));
    const sink = new TestSink(1);
    endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', from: 'all' });
    await settle();
    await endpoint.publish(...buildSession(6, { session: 'x', first: 4 }));
    sink.drain(Infinity);
    await expect.poll(() => sink.closing?.reason).toBe('replay-evicted');
    const seqs = sink.seqs as number[];
    expect(seqs).toEqual(seqs.map((_, i) => i));
    const again = await replay(endpoint, { from: sink.closing!.delivered });
    expect(again.markers).toEqual([{ session: 'x', epoch: 0, seq: 6 }]);
    expect(again.seqs).toEqual([6, 7, 8, 9]);
  });

  it('hub closes a consumer if the log fails during its replay, and reports an incident', async () => {
    const incidents: unknown[] = [];
    const endpoint = testEndpoint({ onIncident: (incident) => incidents.push(incident) });
    endpoint.log.failReplay = new Error('disk');
    const sink = await replay(endpoint, { from: 'all' });
    expect(sink.closing?.reason).toBe('unavailable');
    expect(incidents).toEqual([
      { type: 'replay-failed', connection: 'c1', error: endpoint.log.failReplay },
    ]);
  });

  it('hub does not call a sink after its peer has disconnected', async () => {
    const endpoint = testEndpoint({ replayWriteBytes: 1 });
    await endpoint.publish(...buildSession(20));
    const sink = new TestSink(3);
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
    const { done } = connection.subscribe({ id: 's', from: 'all' });
    await settle(20);
    connection.close();
    await done;
    sink.drain(Infinity);
    await settle();
    expect(sink.seen).toHaveLength(3);
    expect(() => connection.subscribe({ id: 't' })).toThrow(/^closing/);
    connection.close();
    expect(endpoint.hub.stats().closed.peer).toBe(1);
  });
});

describe('a marker that is owed', () => {
  it('hub sends the gap marker of a completely evicted session once, with the position of the next Event', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(3, { session: 'x' }));
    endpoint.log.evictAll('x');
    const sink = await replay(endpoint, { from: [{ session: 'x', epoch: 0, seq: 0 }] });
    expect(sink.seen).toEqual([]);
    const [other, next, last] = [
      buildWire({ session: 'y' }),
      buildWire({ session: 'x', seq: 7 }),
      buildWire({ session: 'x', seq: 8 }),
    ];
    await endpoint.publish(other);
    await endpoint.publish(next, last);
    expect(sink.seen).toEqual([
      { type: 'event', wire: other },
      { type: 'exhausted', sub: 's', marker: { session: 'x', epoch: 0, seq: 7 } },
      { type: 'event', wire: next },
      { type: 'event', wire: last },
    ]);
  });

  it('hub sends that marker also if the next Event arrived during the replay', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(3, { session: 'x' }));
    endpoint.log.evictAll('x');
    const sink = new TestSink();
    endpoint.hub
      .connect({ sink, principal: EVERYTHING })
      .subscribe({ id: 's', from: [{ session: 'x', epoch: 0, seq: 0 }] });
    const next = buildWire({ session: 'x', seq: 7 });
    await endpoint.publish(next);
    await settle();
    expect(sink.seen.map(({ type }) => type)).toEqual(['exhausted', 'event']);
  });

  it('hub drops pending gap markers when their subscription ends or is not live', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(3, { session: 'x' }));
    endpoint.log.evictAll('x');
    const sink = new TestSink();
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
    const from = [{ session: 'x', epoch: 0, seq: 0 }];
    connection.subscribe({ id: 'stays' });
    connection.subscribe({ id: 'goes', from });
    await connection.subscribe({ id: 'short', from, live: false }).done;
    connection.unsubscribe('goes');
    await endpoint.publish(buildWire({ session: 'x', seq: 7 }));
    expect(sink.seen.map(({ type }) => type)).toEqual(['event']);
  });

  it('hub sends no marker if the position covers everything that was evicted', async () => {
    const endpoint = testEndpoint();
    await endpoint.publish(...buildSession(3, { session: 'x' }));
    endpoint.log.evictAll('x');
    const sink = await replay(endpoint, {
      from: [
        { session: 'x', epoch: 0, seq: 2 },
        { session: 'unheard', epoch: 0, seq: 2 },
      ],
    });
    await endpoint.publish(
      buildWire({ session: 'x', seq: 7 }),
      buildWire({ session: 'unheard', seq: 7 }),
    );
    expect(sink.seen.map(({ type }) => type)).toEqual(['event', 'event']);
  });
});
