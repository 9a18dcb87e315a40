import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { SLICE_LENGTH } from '../src/fanout.js';
import { MAX_GAP_LENGTH, MAX_GAP_SESSIONS } from '../src/pending-gap-markers.js';
import { MAX_SOURCES } from '../src/session-sources.js';
import { EVERYTHING, POST, settle, testEndpoint, TestSink } from './support.js';

describe('hostile names', () => {
  const sessions = [
    '__proto__',
    'constructor',
    'a:b:0:1',
    's\ndata: x\n\nid: y',
    '\u0000',
    '../../etc',
    ' ',
    'é\u0301',
    'x'.repeat(2048),
  ];

  it.each(sessions)(
    'hub treats %j as an ordinary session name, live, in replays and in positions [B-206]',
    async (session) => {
      const endpoint = testEndpoint({ depth: 2 });
      const events = [1, 2, 3].map((seq) => buildWire({ session, seq }));
      await endpoint.publish(...events);
      const sink = new TestSink();
      endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({
        id: '__proto__',
        from: { text: JSON.stringify([{ session, epoch: 0, seq: 0 }]) },
      });
      await settle();
      const live = buildWire({ session, seq: 4 });
      await endpoint.publish(live);
      expect(sink.markers).toEqual([{ session, epoch: 0, seq: 2 }]);
      expect(sink.events).toEqual([...events.slice(1), live]);
      await endpoint.hub.close();
      expect(sink.closing?.delivered).toEqual([{ sub: '__proto__', session, epoch: 0, seq: 4 }]);
    },
  );
});

describe('depth and size', () => {
  it.each([
    ['filter', { filter: { text: '['.repeat(20_000) + ']'.repeat(20_000) } }],
    ['filter value', { filter: { text: `{"agent":${'['.repeat(5_000)}${']'.repeat(5_000)}}` } }],
    ['from', { from: { text: '['.repeat(20_000) + ']'.repeat(20_000) } }],
    [
      'from value',
      {
        from: {
          text: `[{"session":"s","epoch":0,"seq":0,"x":${'['.repeat(20_000)}${']'.repeat(20_000)}}]`,
        },
      },
    ],
  ])('hub rejects a %s of a subscription request', (_, request) => {
    const connection = testEndpoint().hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    expect(() => connection.subscribe({ id: 's', ...request })).toThrow(
      /^(invalid-filter|limit-exceeded)/,
    );
  });

  it('hub asks a consumer to read if its ended replays fill the queue', () => {
    const { hub } = testEndpoint({ maxSubscriptions: 100 });
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    expect(() => {
      for (let count = 0; count < 1000; count++) {
        connection.unsubscribe(connection.subscribe({ id: 's', from: 'all' }).id);
      }
    }).toThrow('limit-exceeded: too many replays');
  });
});

describe('many', () => {
  it.each([
    ['sessions', MAX_GAP_SESSIONS, (i: number) => `s${String(i)}`],
    [
      'long names',
      MAX_GAP_LENGTH / 1_048_576,
      (i: number) => String.fromCharCode(97 + i).repeat(1_048_576),
    ],
  ])(
    'hub closes a connection if an upstream loses Events of too many %s',
    async (_, most, name) => {
      const endpoint = testEndpoint();
      const sink = new TestSink();
      endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
      const idle = new TestSink();
      endpoint.hub.connect({ sink: idle, principal: EVERYTHING });
      for (let i = 0; i < most; i++) {
        for (const seq of [1, 2]) {
          await endpoint.hub.missed(EVERYTHING, { session: name(i), epoch: 0, seq });
        }
      }
      expect(sink.closing).toBeUndefined();
      await endpoint.hub.missed(EVERYTHING, { session: name(most), epoch: 0, seq: 1 });
      expect([sink.closing?.reason, idle.closing]).toEqual(['replay-evicted', undefined]);
      await endpoint.hub.close();
    },
  );

  it('hub reports one position for all sources of a session name', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    await endpoint.publish(
      ...Array.from({ length: MAX_SOURCES }, (_, i) =>
        buildWire({ source: `urn:${i}`, session: 'x', seq: 2_000 - i }),
      ),
    );
    await endpoint.hub.close();
    expect(sink.closing?.delivered).toHaveLength(1);
  });

  it('hub keeps no data of subscriptions that have ended', async () => {
    const endpoint = testEndpoint();
    const sink = new TestSink();
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
    for (let i = 0; i < 2_000; i++) {
      connection.subscribe({
        id: `s${i}`,
        filter: { value: { agent: `a${i}` } },
        ...(i % 3 === 0 ? { from: 'all' as const } : {}),
      });
      connection.unsubscribe(`s${i}`);
      if (i % 100 === 0) await settle(1);
    }
    await endpoint.publish(buildWire({ agent: 'a7' }));
    await settle();
    expect(sink.seen).toEqual([]);
    expect(endpoint.hub.stats()).toMatchObject({ subscriptions: 0, queuedBytes: 0 });
  });

  it('hub does not touch connections without a match', async () => {
    const endpoint = testEndpoint();
    const sinks = Array.from({ length: 500 }, (_, i) => {
      const sink = new TestSink();
      endpoint.hub
        .connect({ sink, principal: EVERYTHING })
        .subscribe({ id: 's', filter: { value: { session: `s${i}` } } });
      return sink;
    });
    await endpoint.publish(...buildSession(3, { session: 's7' }));
    expect(sinks.flatMap((sink, i) => (sink.writes.length > 0 ? [i] : []))).toEqual([7]);
  });

  it('hub sends a large commit in few writes, and stops after the first if the sink is full', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 500_000 });
    const [quick, stuck] = [new TestSink(), new TestSink(1)];
    for (const sink of [quick, stuck]) {
      endpoint.hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    }
    const events = Array.from({ length: 50 }, (_, i) =>
      buildSession(100, { session: `s${i}` }),
    ).flat();
    const length = events.reduce((sum, { json }) => sum + json.length, 0);
    const receipts = Array.from({ length: 50 }, (_, i) =>
      endpoint.hub.ingest(events.slice(i * 100, i * 100 + 100), POST),
    );
    endpoint.log.commit();
    await Promise.all(receipts);
    expect(quick.events).toEqual(events);
    expect(quick.writes).toHaveLength(Math.ceil(length / SLICE_LENGTH));
    expect(stuck.writes).toHaveLength(1);
    // One large commit does not make a consumer slow. It is slow if Events still wait when the next
    // commit arrives.
    expect(endpoint.hub.stats().behind).toBe(0);
    await endpoint.publish(buildWire());
    expect(endpoint.hub.stats().queuedBytes).toBeLessThanOrEqual(500_000);
    expect(endpoint.hub.stats().behind).toBe(1);
    endpoint.log.chunk = 1_000;
    stuck.drain(Infinity);
    await expect.poll(() => endpoint.hub.stats().behind).toBe(0);
    expect(stuck.ids).toEqual(quick.ids);
  });
});

describe('a sink', () => {
  it('hub accepts calls from every callback of a sink', async () => {
    const endpoint = testEndpoint({ maxQueuedBytes: 2_000 });
    const sink = new TestSink();
    const connection = endpoint.hub.connect({ sink, principal: EVERYTHING });
    let calls = 0;
    sink.onWrite = () => {
      if (++calls > 20) return;
      connection.unsubscribe(`s${calls - 1}`);
      connection.subscribe({ id: `s${calls}`, from: 'all' });
      void endpoint.hub.ingest([buildWire()], POST);
    };
    connection.subscribe({ id: 's0' });
    await endpoint.publish(buildWire());
    for (let i = 0; i < 40; i++) {
      endpoint.log.commit();
      await settle(4);
    }
    expect(calls).toBeGreaterThan(20);
    expect(endpoint.hub.stats()).toMatchObject({ incidents: 0, connections: 1, subscriptions: 1 });
    sink.close = () => {
      connection.close();
      connection.unsubscribe('s0');
    };
    await endpoint.hub.close();
    expect(endpoint.hub.stats()).toMatchObject({ connections: 0, subscriptions: 0 });
  });

  it('hub closes and serves others although one sink stays full', async () => {
    const endpoint = testEndpoint({ shutdownTimeoutMs: 1 });
    const stuck: WireEvent[] = [];
    endpoint.hub
      .connect({
        principal: EVERYTHING,
        sink: {
          write: (batch) => {
            stuck.push(...batch.deliveries.map(({ wire }) => wire));
            return false;
          },
          drained: () => new Promise(() => undefined),
          exhausted: () => undefined,
          close: () => undefined,
        },
      })
      .subscribe({ id: 's' });
    for (const event of buildSession(3)) await endpoint.publish(event);
    await endpoint.hub.close();
    expect(stuck).toHaveLength(1);
    expect(endpoint.hub.stats()).toMatchObject({ connections: 0, queuedBytes: 0 });
  });
});
