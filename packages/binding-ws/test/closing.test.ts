import type { CloseReason, Sink } from '@aepkit/binding';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { closingText } from '../src/list-frames.js';
import { BOTH, CONSUMER, ids, newHub, opened, settle } from './server-support.js';

describe('the end of a connection', () => {
  it('server sends a reason and the positions, and then closes the connection [B-060, B-061]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      { type: 'subscribe', id: 'a' },
      { type: 'subscribe', id: 'b', filter: { session: 'two' } },
    );
    await peer.emit(...buildSession(3), ...buildSession(2, { session: 'two', epoch: 4, first: 8 }));
    peer.heard();
    await peer.hub.close();
    const said = peer.heard();
    expect(said).toHaveLength(1);
    expect(Object.keys(said[0] ?? {})).toEqual(['type', 'reason', 'delivered']);
    expect(said[0]).toMatchObject({ type: 'closing', reason: 'shutdown' });
    expect(said[0]?.delivered).toEqual(
      expect.arrayContaining([
        { sub: 'a', session: 's1', epoch: 0, seq: 2 },
        { sub: 'a', session: 'two', epoch: 4, seq: 9 },
        { sub: 'b', session: 'two', epoch: 4, seq: 9 },
      ]),
    );
    expect(said[0]?.delivered).toHaveLength(3);
    expect(peer.wire.closed).toEqual({ code: 1001, reason: 'shutdown' });
  });

  it('server reports only delivered Events in a closing, and drops waiting ones [B-061]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say({ type: 'subscribe', id: 'a' });
    peer.wire.stuck = true;
    await peer.emit(buildWire({ seq: 1, data: { text: 'x'.repeat(70_000) } }));
    peer.wire.stuck = false;
    await peer.emit(buildWire({ seq: 2 }));
    peer.heard();
    peer.connection.end('idle-timeout');
    expect(peer.heard()).toEqual([
      {
        type: 'closing',
        reason: 'idle-timeout',
        delivered: [{ sub: 'a', session: 's1', epoch: 0, seq: 1 }],
      },
    ]);
    peer.wire.buffered = 0;
    peer.connection.sent();
    await peer.emit(buildWire({ seq: 3 }));
    expect(peer.heard()).toEqual([]);
  });

  it('server removes a closing peer from the hub immediately, and destroys its socket if it does not close', async () => {
    const peer = await opened();
    peer.connection.end('idle-timeout');
    expect(peer.hub.stats().connections).toBe(0);
    expect(peer.calls).toEqual({ opened: 1, closed: 0 });
    await peer.clock.advance(9_999);
    expect(peer.wire.destroyed).toBe(false);
    await peer.clock.advance(1);
    expect(peer.wire.destroyed).toBe(true);
    peer.connection.closed();
    expect(peer.calls).toEqual({ opened: 1, closed: 1 });
    expect(peer.clock.pending()).toBe(0);
  });

  it.each([
    ['slow-consumer', 0],
    ['shutdown', 1],
  ] as const)(
    'after closing with %s, server answers nothing, and stores %d Events',
    async (reason, stored) => {
      const peer = await opened();
      peer.connection.end(reason);
      peer.heard();
      await peer.say(buildWire().json, { type: 'ping' });
      peer.connection.receive('binary');
      await settle();
      expect(peer.heard()).toEqual([]);
      expect(peer.hub.stats().admitted).toBe(stored);
      peer.connection.closed();
      expect(peer.clock.pending()).toBe(0);
    },
  );

  it('server closes the connection when the peer does', async () => {
    const peer = await opened();
    await peer.say({ type: 'subscribe', id: 's' });
    peer.connection.closed();
    peer.connection.closed();
    expect(peer.calls.closed).toBe(1);
    expect(peer.hub.stats()).toMatchObject({
      connections: 0,
      subscriptions: 0,
      closed: { peer: 1 },
    });
    expect(peer.clock.pending()).toBe(0);
  });

  it('server closes the connection after a protocol violation', async () => {
    const peer = await opened();
    peer.connection.receive('leaving');
    peer.connection.receive('leaving');
    await settle();
    expect(peer.heard()).toEqual([]);
    expect(peer.hub.stats().connections).toBe(0);
    await peer.clock.advance(10_000);
    expect(peer.wire.destroyed).toBe(true);
  });

  it("server handles all messages before the peer's close frame, and does not wait for an answer", async () => {
    const peer = await opened({ binding: { maxBufferedBytes: 1_000 } });
    peer.wire.buffered = 2_000;
    peer.connection.receive(new TextEncoder().encode(buildWire().json));
    peer.connection.receive(new TextEncoder().encode(buildWire().json));
    peer.connection.receive('leaving');
    peer.connection.receive(new TextEncoder().encode(buildWire().json));
    await settle();
    expect(peer.hub.stats()).toMatchObject({ admitted: 2, connections: 0 });
    expect(peer.wire.closed).toBeUndefined();
    await peer.clock.advance(10_000);
    expect(peer.wire.destroyed).toBe(true);
    const { machine } = await import('./server-support.js');
    const early = await machine();
    early.connection.receive('leaving');
    await settle();
    expect(early.calls.opened).toBe(1);
    expect(early.heard()).toEqual([]);
  });

  it('server continues to read for a while after a closing of the peer', async () => {
    const peer = await opened();
    await peer.say({ type: 'closing', reason: 'bye', delivered: [] }, buildWire().json, {
      type: 'ping',
    });
    expect(peer.heard()).toEqual([{ type: 'pong' }]);
    expect(peer.hub.stats().admitted).toBe(1);
    await peer.clock.advance(10_000);
    expect(peer.wire.destroyed).toBe(true);
  });

  it('server closes without a frame before the hello', async () => {
    const { machine } = await import('./server-support.js');
    const peer = await machine();
    peer.connection.end('shutdown');
    expect(peer.heard()).toEqual([]);
    expect(peer.wire.closed).toEqual({ code: 1001, reason: 'shutdown' });
    expect(peer.calls.opened).toBe(1);
  });

  it.each<[CloseReason, number]>([
    ['shutdown', 1001],
    ['slow-consumer', 1008],
    ['replay-stalled', 1008],
    ['replay-evicted', 1008],
    ['unavailable', 1013],
    ['internal-error', 1011],
    ['replay-complete', 1000],
  ])('close reason %s has the code %d', async (reason, code) => {
    const hub = newHub();
    let sink: Sink | undefined;
    const connect = hub.connect.bind(hub);
    hub.connect = (options) => {
      sink = options.sink;
      return connect(options);
    };
    const peer = await opened({ hub });
    sink?.close(reason, [{ sub: 's', session: 'x', epoch: 1, seq: 2 }]);
    expect(peer.heard()).toEqual([
      { type: 'closing', reason, delivered: [{ sub: 's', session: 'x', epoch: 1, seq: 2 }] },
    ]);
    expect(peer.wire.closed).toEqual({ code, reason });
    expect(sink?.write({ deliveries: [], encoded: () => new Uint8Array() })).toBe(false);
    const drained = sink?.drained();
    sink?.exhausted({ session: 's', epoch: 0, seq: 0 }, 'x');
    sink?.close('shutdown', []);
    expect(peer.heard()).toEqual([]);
    peer.connection.closed();
    await drained;
  });

  it('server reports an internal error to the app and closes with 1011', async () => {
    const incidents: unknown[] = [];
    const peer = await opened({
      hub: Object.assign(newHub(), { ingest: () => Promise.reject(new Error('odd')) }),
      binding: {
        onRejected: (_binding, rejection) => {
          incidents.push(rejection);
          throw new Error('a log that fails');
        },
      },
    });
    await peer.say(buildWire().json, { type: 'ping' });
    expect(peer.heard()).toEqual([{ type: 'closing', reason: 'internal-error', delivered: [] }]);
    expect(peer.wire.closed?.code).toBe(1011);
    expect(incidents).toMatchObject([{ status: 500, cause: { message: 'odd' } }]);
  });
});

describe('a slow consumer', () => {
  it('slow consumer whose queue overflows is closed with its positions, and resumes exactly there [B-181, B-226]', async () => {
    const hub = newHub({ hubOptions: { maxQueuedBytes: 20_000 } });
    const peer = await opened({ hub, hello: CONSUMER });
    await peer.say({ type: 'subscribe', id: 's' });
    const session = buildSession(40, { severity: 'notice', data: { text: 'x'.repeat(2_000) } });
    await peer.emit(...session.slice(0, 2));
    peer.wire.stuck = true;
    peer.wire.buffered = 70_000;
    await peer.emit(...session.slice(2, 4));
    expect(ids(peer.heard())).toEqual(session.slice(0, 4).map(({ event }) => event.id));
    for (const wire of session.slice(4)) await peer.emit(wire);
    const data = { text: 'x'.repeat(20_000) };
    await peer.emit(buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data }));
    const said = peer.heard();
    expect(said).toEqual([
      {
        type: 'closing',
        reason: 'slow-consumer',
        delivered: [{ sub: 's', session: 's1', epoch: 0, seq: 3 }],
      },
    ]);
    expect(peer.wire.closed).toEqual({ code: 1008, reason: 'slow-consumer' });

    const again = await opened({ hub, hello: CONSUMER });
    const {
      session: name,
      epoch,
      seq,
    } = (said[0]?.delivered as { session: string; epoch: number; seq: number }[])[0] ?? {};
    await again.say({ type: 'subscribe', id: 's', from: [{ session: name, epoch, seq }] });
    await settle(20);
    expect(ids(again.heard())).toEqual(session.slice(4).map(({ event }) => event.id));
  });

  it('slow consumer of Events that the log has stays connected in limited memory', async () => {
    const hub = newHub({ hubOptions: { maxQueuedBytes: 20_000 } });
    const peer = await opened({ hub, hello: BOTH });
    await peer.say({ type: 'subscribe', id: 's' });
    peer.wire.buffered = 70_000;
    await peer.emit(...buildSession(1));
    for (const wire of buildSession(40, { data: { text: 'x'.repeat(2_000) } })) {
      await peer.emit(wire);
    }
    expect(peer.wire.closed).toBeUndefined();
    expect(hub.stats().queuedBytes).toBeLessThanOrEqual(20_000);
    expect(hub.stats().behind).toBe(1);
  });

  it('waiting for a slow consumer ends when it has disconnected', async () => {
    const hub = newHub();
    let sink: Sink | undefined;
    const connect = hub.connect.bind(hub);
    hub.connect = (options) => {
      sink = options.sink;
      return connect(options);
    };
    const peer = await opened({ hub });
    peer.wire.buffered = 70_000;
    let settled = 0;
    const wait = async (): Promise<void> => {
      await sink?.drained();
      settled++;
    };
    const waiting = [wait(), wait()];
    await settle();
    expect(settled).toBe(0);
    peer.connection.closed();
    await Promise.all(waiting);
    expect(settled).toBe(2);
  });

  it('server sends again when its buffer has dropped to lowWaterMarkBytes', async () => {
    const binding = { highWaterMarkBytes: 1_000, lowWaterMarkBytes: 500 };
    const peer = await opened({ hello: CONSUMER, binding });
    await peer.say({ type: 'subscribe', id: 's' });
    peer.heard();
    peer.wire.buffered = 1_000;
    await peer.emit(buildWire({ id: '1' }));
    await peer.emit(buildWire({ id: '2' }));
    expect(ids(peer.heard())).toEqual(['1']);
    peer.wire.buffered = 501;
    peer.connection.sent();
    await settle();
    expect(ids(peer.heard())).toEqual([]);
    peer.wire.buffered = 500;
    peer.connection.sent();
    await settle();
    expect(ids(peer.heard())).toEqual(['2']);
  });
});

describe('the text of a closing', () => {
  it('closing text keeps the order and stays below its maximum length', () => {
    const delivered = Array.from({ length: 200 }, (_, seq) => ({
      sub: 's',
      session: `${String(seq)}${'x'.repeat(1_000)}`,
      epoch: 0,
      seq,
    }));
    const text = closingText('shutdown', delivered);
    expect(text.length).toBeLessThan(66_000);
    const listed = (JSON.parse(text) as { delivered: { seq: number }[] }).delivered;
    expect(listed.length).toBeGreaterThan(50);
    expect(listed).toEqual(delivered.slice(0, listed.length));
    expect(
      closingText('x', [
        { ...delivered[0], sub: 'a', session: 'b', epoch: 1, seq: 2, extra: 1 } as never,
      ]),
    ).toBe(
      '{"type":"closing","reason":"x","delivered":[{"sub":"a","session":"b","epoch":1,"seq":2}]}',
    );
  });
});
