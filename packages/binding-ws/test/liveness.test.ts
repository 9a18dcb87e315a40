import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { BOTH, CONSUMER, EMITTER, machine, opened, settle } from './server-support.js';

describe('liveness', () => {
  it('server pings every 30 s, with a frame and by protocol [B-064]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.clock.advance(29_999);
    expect(peer.heard()).toEqual([]);
    await peer.clock.advance(1);
    expect(peer.heard()).toEqual([{ type: 'ping', t: expect.any(Number) }]);
    expect(peer.wire.pings).toBe(1);
    peer.connection.alive();
    await peer.clock.advance(30_000);
    expect(peer.heard()).toHaveLength(1);
    expect(peer.wire.pings).toBe(2);
  });

  it('server closes a peer that is silent for 90 s, and removes it from the hub [B-064]', async () => {
    const peer = await opened({ hello: EMITTER });
    await peer.clock.advance(90_000);
    expect(peer.wire.closed).toBeUndefined();
    peer.heard();
    await peer.clock.advance(1);
    expect(peer.heard()).toEqual([{ type: 'closing', reason: 'idle-timeout', delivered: [] }]);
    expect(peer.wire.closed).toEqual({ code: 1008, reason: 'idle-timeout' });
    expect(peer.hub.stats().connections).toBe(0);
    await peer.clock.advance(10_000);
    expect(peer.wire.destroyed).toBe(true);
  });

  it('server reports a peer that went silent', async () => {
    const onRejected = vi.fn();
    const peer = await opened({ hello: EMITTER, binding: { onRejected } });
    await peer.clock.advance(90_001);
    expect(onRejected.mock.calls).toMatchObject([
      ['websocket', { error: 'idle-timeout', detail: expect.stringContaining('pong') }, {}],
    ]);
  });

  it('server restarts the time for silence after any data', async () => {
    const peer = await opened();
    await peer.clock.advance(80_000);
    peer.connection.alive();
    await peer.clock.advance(90_000);
    expect(peer.wire.closed).toBeUndefined();
    await peer.clock.advance(1);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
  });

  it('server checks silence twice, because data may be unread after the process was blocked', async () => {
    const peer = await opened();
    for (let i = 0; i < 3; i++) {
      await peer.clock.advance(90_000);
      peer.connection.alive();
    }
    expect(peer.wire.closed).toBeUndefined();
    peer.probe();
    await peer.clock.advance(5_000);
    peer.connection.alive();
    await peer.clock.advance(10);
    expect(peer.wire.closed).toBeUndefined();
  });

  it('server does not count silence while it does not read from the peer', async () => {
    const hub = Object.assign((await machine()).hub, {
      ingest: () => new Promise<never>(() => undefined),
    });
    const peer = await opened({ hub, binding: { maxUncommittedBytes: 1_000 } });
    await peer.say(buildWire({ data: { text: 'x'.repeat(2_000) } }).json);
    expect(peer.wire.paused).toBe(true);
    await peer.clock.advance(300_000);
    expect(peer.wire.closed).toBeUndefined();
  });

  it('server keeps a peer that reads steadily, although its buffer is too full for pings', async () => {
    const peer = await opened({ hello: BOTH });
    await peer.say({ type: 'subscribe', id: 's' });
    peer.wire.stuck = true;
    for (let minute = 0; minute < 3; minute++) {
      await peer.emit(buildWire({ data: { text: 'x'.repeat(70_000) } }));
      peer.wire.buffered = Math.max(peer.wire.buffered, 70_000);
      await peer.clock.advance(60_000);
      peer.wire.buffered = 0;
      peer.connection.sent();
      await settle();
    }
    expect([peer.wire.pings, peer.wire.closed]).toEqual([0, undefined]);
  });

  it('server waits for a consumer that pauses with a full buffer, and times it from its return', async () => {
    const peer = await opened({ hello: CONSUMER });
    peer.wire.buffered = 70_000;
    await peer.clock.advance(600_000);
    expect(peer.wire.closed).toBeUndefined();
    peer.wire.buffered = 0;
    await peer.clock.advance(90_001);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
  });

  it('server closes a peer that neither reads nor writes', async () => {
    const peer = await opened();
    peer.wire.buffered = 2 * 1024 * 1024;
    await peer.say({ type: 'ping' });
    expect(peer.wire.paused).toBe(true);
    await peer.clock.advance(90_001);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
    expect(peer.wire.pings).toBe(0);
  });

  it('server ends an endless message, but accepts a slow one', async () => {
    const peer = await opened();
    peer.wire.unfinished = { bytes: 10, since: peer.clock.now() };
    for (let i = 0; i < 59; i++) {
      await peer.clock.advance(1_000);
      peer.connection.alive();
    }
    expect(peer.wire.closed).toBeUndefined();
    peer.wire.unfinished = { bytes: 10, since: peer.clock.now() };
    await peer.clock.advance(2_000);
    peer.connection.alive();
    expect(peer.wire.closed).toBeUndefined();
    for (let i = 0; i < 60; i++) {
      await peer.clock.advance(1_000);
      peer.connection.alive();
    }
    expect(peer.wire.closed).toEqual({ code: 1008, reason: 'message-timeout' });
  });

  it('liveness checks can be turned off', async () => {
    const peer = await opened({
      binding: {
        pingIntervalMs: Infinity,
        idleTimeoutMs: Infinity,
        messageTimeoutMs: Infinity,
        probeTimeoutMs: Infinity,
      },
    });
    expect(peer.clock.pending()).toBe(0);
    peer.probe();
    expect(peer.clock.pending()).toBe(0);
    const silent = await machine({ binding: { helloTimeoutMs: Infinity } });
    expect(silent.clock.pending()).toBe(0);
  });
});

describe('a probe', () => {
  it('probe pings immediately, and closes a peer that does not answer', async () => {
    const peer = await opened({ hello: EMITTER });
    peer.probe();
    peer.probe();
    expect(peer.heard()).toEqual([{ type: 'ping', t: expect.any(Number) }]);
    expect(peer.wire.pings).toBe(1);
    await peer.clock.advance(5_000);
    expect(peer.wire.closed).toBeUndefined();
    await peer.clock.advance(1);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
  });

  it('probe keeps a slow peer that still reads, and closes one that does not', async () => {
    for (const [full, left, reason] of [
      [100_000, 100_000, 'idle-timeout'],
      [100_000, 99_999, undefined],
      [100, 0, 'idle-timeout'],
    ] as const) {
      const peer = await opened({ hello: EMITTER });
      peer.wire.buffered = full;
      peer.probe();
      expect(peer.wire.pings).toBe(full > 65_536 ? 0 : 1);
      peer.wire.buffered = left;
      await peer.clock.advance(5_001);
      expect(peer.wire.closed?.reason).toBe(reason);
    }
  });

  it.each([
    ['lasts', false],
    ['ends just before the deadline', true],
  ])('probe keeps a peer if slow storage causes a pause that %s', async (_, endsInTime) => {
    const stored = Promise.withResolvers<object>();
    const hub = Object.assign((await machine()).hub, { ingest: () => stored.promise });
    const peer = await opened({ hub, binding: { maxUncommittedBytes: 1_000 } });
    await peer.say(buildWire({ data: { text: 'x'.repeat(2_000) } }).json);
    peer.probe();
    await peer.clock.advance(4_999);
    if (endsInTime) stored.resolve({ admissions: [] });
    await settle();
    await peer.clock.advance(2);
    expect([peer.wire.paused, peer.wire.closed]).toEqual([!endsInTime, undefined]);

    stored.resolve({ admissions: [] });
    await settle();
    peer.probe();
    await peer.clock.advance(5_001);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
  });

  it('probe closes a peer that has caused the pause by not reading', async () => {
    const peer = await opened();
    peer.wire.buffered = 2 * 1024 * 1024;
    await peer.say({ type: 'ping' });
    expect(peer.wire.paused).toBe(true);
    peer.probe();
    await peer.clock.advance(5_001);
    expect(peer.wire.closed?.reason).toBe('idle-timeout');
  });

  it('probe accepts an answer in the same millisecond, and can be repeated', async () => {
    const peer = await opened({ hello: EMITTER });
    for (let i = 0; i < 2; i++) {
      peer.probe();
      peer.connection.alive();
      await peer.clock.advance(5_001);
      expect(peer.wire.closed).toBeUndefined();
    }
    peer.connection.end('shutdown');
    peer.heard();
    peer.probe();
    await settle();
    expect(peer.heard()).toEqual([]);
  });
});
