import { type WireEvent, wireEvent } from '@aepkit/envelope';
import { createHub, HubError, type IngestReceipt, type Ingress, memoryLog } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { type Machine, newHub, opened, settle } from './server-support.js';

interface Batch {
  readonly ids: readonly string[];
  readonly from: Ingress;
  kept(): void;
  failed(error: unknown): void;
}

type IngestFunction = (events: readonly WireEvent[], from: Ingress) => Promise<IngestReceipt>;

/** A peer at a hub whose commits are controlled by the test. */
async function slow({
  wrap = (ingest) => ingest,
  ...options
}: Parameters<typeof opened>[0] & {
  readonly wrap?: (ingest: IngestFunction) => IngestFunction;
} = {}): Promise<
  Machine & {
    readonly batches: Batch[];
    readonly state: { room: boolean; rejections: number; error?: HubError };
  }
> {
  const hub = newHub();
  const batches: Batch[] = [];
  const state: { room: boolean; rejections: number; error?: HubError } = {
    room: true,
    rejections: 0,
  };
  const ingest: IngestFunction = (events, from) => {
    if (state.error !== undefined) throw state.error;
    if (!state.room || state.rejections-- > 0) throw new HubError('overloaded', 'no room');
    const receipt = new Promise<IngestReceipt>((resolve, reject) => {
      batches.push({
        ids: events.map(({ event }) => event.id),
        from,
        kept: () => resolve({ admissions: [] }),
        failed: reject,
      });
    });
    from.accepted?.();
    return receipt;
  };
  Object.assign(hub, { ingest: wrap(ingest) });
  return { ...(await opened({ hub, ...options })), batches, state };
}

const event = (id: string, size = 0): string =>
  buildWire({ id, data: { text: 'x'.repeat(size) } }).json;
const command = (id: string): string =>
  wireEvent({
    aep: '0.1',
    id,
    type: 'control.cancel',
    time: '2026-01-01T00:00:00Z',
    source: 'aep://test/ops',
    agent: 'ops',
    session: 's1',
  }).json;
const PING = (t: unknown): object => ({ type: 'ping', t });

describe('InboundQueue', () => {
  it('pongs that wait for a commit count toward the limit that pauses reading', async () => {
    const peer = await slow({ binding: { maxUncommittedBytes: 10_000 } });
    await peer.say(event('1'));
    for (let count = 0; count < 10; count += 1) await peer.say(PING('x'.repeat(1000)));
    expect(peer.wire.paused).toBe(true);
    peer.batches[0]!.kept();
    await settle();
    expect([peer.heard().length, peer.wire.paused]).toEqual([10, false]);
  });

  it('server combines consecutive Events of a tick into one batch, sends a command alone, and keeps the order', async () => {
    const peer = await slow();
    await peer.say(
      event('1'),
      event('2'),
      command('c1'),
      command('c2'),
      event('3'),
      { type: 'later' },
      event('4'),
    );
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1', '2'], ['c1'], ['c2'], ['3'], ['4']]);
    expect(peer.batches[0]?.from).toMatchObject({
      via: 'connection',
      connection: { role: 'both', agent: 'a1', instance: 'i1' },
    });
  });

  it('server sends the next batch before the previous one is committed', async () => {
    const peer = await slow();
    await peer.say(event('1'));
    await peer.say(event('2'));
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1'], ['2']]);
  });

  it('server retries the Events of a rejected batch one by one, ahead of their pong', async () => {
    const peer = await slow();
    const inSession = (id: string, session: string) => buildWire({ id, session }).json;
    await peer.say(inSession('1', 'a'), inSession('2', 'taken'), inSession('3', 'b'), PING('p'));
    await peer.say(inSession('4', 'b'));
    const taken = new HubError('session-taken', 'taken');
    peer.batches[0]?.failed(taken);
    peer.batches[1]?.kept();
    await settle();
    // 3 would be stored after 4.
    expect(peer.heard()).toMatchObject([{ type: 'error', cause: '3' }]);
    expect(peer.batches.slice(2).map(({ ids }) => ids)).toEqual([['1'], ['2']]);

    peer.batches[2]?.kept();
    peer.batches[3]?.failed(taken);
    await settle();
    expect(peer.heard().slice(-2)).toMatchObject([{ cause: '2' }, { type: 'pong', t: 'p' }]);
  });

  it('server refuses the Events of taken sessions at once, and retries the rest together', async () => {
    const peer = await slow();
    const sessions = ['a', 'x', 'b', 'y', 'a', 'x'];
    const events = sessions.map((session, id) => buildWire({ id: String(id), session }).json);
    const { event: routed } = buildWire({ id: 'routed', session: 'x' });
    const exempt = { ...routed, type: 'attention.routed', seq: undefined };
    await peer.say(...events, JSON.stringify(exempt), PING('p'));
    peer.batches[0]?.failed(new HubError('session-taken', 'taken', { sessions: ['x', 'y'] }));
    await settle();
    expect(peer.batches.slice(1).map(({ ids }) => ids)).toEqual([['0', '2', '4', 'routed']]);

    peer.batches[1]?.kept();
    await settle();
    expect(peer.heard()).toMatchObject([
      ...['1', '3', '5'].map((cause) => ({ code: 'session-taken', cause })),
      { type: 'pong', t: 'p' },
    ]);
  });

  it('server limits the number and size of Events in a batch', async () => {
    const peer = await slow();
    await peer.say(...Array.from({ length: 1_500 }, (_, i) => event(String(i))));
    expect(peer.batches.map(({ ids }) => ids.length).every((length) => length <= 1_000)).toBe(true);
    expect(peer.batches.flatMap(({ ids }) => ids)).toEqual(
      Array.from({ length: 1_500 }, (_, i) => String(i)),
    );
    peer.batches.length = 0;
    await peer.say(...Array.from({ length: 5 }, (_, i) => event(String(i), 200_000)));
    expect(peer.batches.map(({ ids }) => ids.length)).toEqual([2, 2, 1]);
  });

  it('server answers a ping after all earlier Events are stored, not before', async () => {
    const peer = await slow();
    await peer.say(PING('at once'), event('1'), PING('a'), event('2'), PING('b'), PING('c'));
    expect(peer.heard()).toEqual([{ type: 'pong', t: 'at once' }]);
    const [first, second] = peer.batches;
    second?.kept();
    await settle();
    expect(peer.heard()).toEqual([]);
    first?.kept();
    await settle();
    expect(peer.heard()).toEqual(['a', 'b', 'c'].map((t) => ({ type: 'pong', t })));
  });

  it('server never answers a ping after an Event that was not stored', async () => {
    for (const code of ['unavailable', 'closing'] as const) {
      const peer = await slow();
      await peer.say(event('1'), PING('a'), event('2'), PING('b'));
      peer.batches[0]?.failed(new HubError(code, 'no'));
      await settle();
      peer.batches[1]?.kept();
      await peer.say(PING('c'), event('3'));
      expect(peer.batches).toHaveLength(2);
      expect(peer.heard().filter(({ type }) => type === 'pong')).toEqual([]);
      expect(peer.wire.closed?.code).toBe(code === 'unavailable' ? 1013 : undefined);
    }
  });

  it('server keeps the order of answers: everything after a ping waits for its pong', async () => {
    const peer = await slow();
    await peer.say(
      event('1'),
      PING('a'),
      { type: 'subscribe', id: 's' },
      event('2'),
      command('c'),
      'odd',
    );
    expect(peer.heard()).toEqual([]);
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1']]);
    peer.batches[0]?.kept();
    await settle();
    expect(peer.heard().map(({ type, cause, code }) => cause ?? code ?? type)).toEqual([
      'pong',
      'subscribed',
      'invalid-message',
    ]);
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1'], ['2'], ['c']]);
  });

  it('server answers a rejected command in order, and continues', async () => {
    const peer = await slow();
    peer.state.error = new HubError('command-refused', 'no', {
      index: 0,
      refusal: { type: 'refused', code: 'no-route', detail: 'none' },
    });
    await peer.say(PING('a'), command('c'), PING('b'));
    expect(peer.heard()).toMatchObject([
      { type: 'pong', t: 'a' },
      { type: 'error', code: 'no-route', cause: 'c' },
      { type: 'pong', t: 'b' },
    ]);
    delete peer.state.error;
    await peer.say(event('1'));
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1']]);
  });

  describe.each<[string, (ingest: IngestFunction) => IngestFunction]>([
    ['an async function', (ingest) => async (events, from) => await ingest(events, from)],
    [
      'a function that waits first',
      (ingest) => async (events, from) => {
        await settle(2);
        return await ingest(events, from);
      },
    ],
    [
      'an async function that does not report accepted batches',
      (ingest) =>
        async (events, { accepted: _, ...from }) =>
          await ingest(events, from),
    ],
  ])('a server with ingest wrapped in %s', (_, wrap) => {
    it('server keeps the order of batches, even after the hub was overloaded', async () => {
      const peer = await slow({ wrap });
      // The hub is ready again for the next call.
      peer.state.rejections = 1;
      await peer.say(event('1'), command('c'));
      await peer.say(event('2'), PING('a'));
      expect(peer.batches).toEqual([]);
      await peer.clock.advance(20);
      for (let kept = 0; kept < 3; kept++) {
        await settle();
        peer.batches[kept]?.kept();
      }
      await settle();
      expect(peer.batches.map(({ ids }) => ids)).toEqual([['1'], ['c'], ['2']]);
      expect(peer.heard()).toEqual([{ type: 'pong', t: 'a' }]);
    });
  });

  it('server does not let a batch overtake one that waits for an overloaded hub', async () => {
    const peer = await slow();
    peer.state.room = false;
    await peer.say(event('1'), command('c'));
    await peer.say(event('2'), PING('a'));
    expect(peer.batches).toEqual([]);
    await peer.clock.advance(100);
    expect(peer.batches).toEqual([]);
    peer.state.room = true;
    await peer.clock.advance(20);
    expect(peer.batches.map(({ ids }) => ids)).toEqual([['1'], ['c'], ['2']]);
    for (const { kept } of peer.batches) kept();
    await settle();
    expect(peer.heard()).toEqual([{ type: 'pong', t: 'a' }]);
  });

  it('server does not let a batch overtake one that is rejected once', async () => {
    for (const together of [true, false]) {
      const peer = await slow();
      // The hub is ready again for the next call.
      peer.state.rejections = 1;
      await peer.say(event('1'), ...(together ? [command('c')] : []));
      if (!together) await peer.say(command('c'));
      expect(peer.batches).toEqual([]);
      await peer.clock.advance(20);
      expect(peer.batches.map(({ ids }) => ids)).toEqual([['1'], ['c']]);
    }
  });

  it('server gives up if the hub is overloaded for too long', async () => {
    const peer = await slow();
    peer.state.room = false;
    await peer.say(event('1'), PING('a'));
    await peer.clock.advance(9_980);
    expect(peer.wire.closed).toBeUndefined();
    await peer.clock.advance(40);
    expect(peer.heard()).toEqual([{ type: 'closing', reason: 'unavailable', delivered: [] }]);
    expect(peer.wire.closed?.code).toBe(1013);
    peer.connection.closed();
    expect(peer.clock.pending()).toBe(0);
  });

  it('server gives up the queue of a disconnected peer when another claims its session', async () => {
    const peer = await slow();
    peer.state.room = false;
    await peer.say(event('1'));
    peer.connection.closed();
    expect(peer.calls.closed).toBe(0);
    peer.probe();
    expect(peer.calls.closed).toBe(1);
  });

  it('server stops waiting soon after the peer has disconnected', async () => {
    const peer = await slow();
    peer.state.room = false;
    await peer.say(event('1'));
    peer.connection.closed();
    await peer.clock.advance(10_000);
    expect(peer.clock.pending()).toBe(0);
  });
});

describe('answers', () => {
  it('answers of one tick are sent together', async () => {
    const peer = await opened();
    peer.wire.writes = 0;
    await peer.say(PING(1), PING(2), 'odd', { type: 'subscribe', id: 's' }, PING(3));
    expect(peer.heard()).toHaveLength(5);
    expect(peer.wire).toMatchObject({ writes: 0, corks: 0 });
    await peer.say(event('e'));
    expect(peer.wire).toMatchObject({ writes: 1, corks: 0 });
  });
});

describe('reading', () => {
  it('server stops reading while too many bytes are uncommitted, and continues at half of that', async () => {
    const peer = await slow({ binding: { maxUncommittedBytes: 10_000 } });
    await peer.say(event('1', 4_000));
    expect(peer.wire.paused).toBe(false);
    await peer.say(event('2', 4_000), event('3', 4_000));
    expect(peer.wire.paused).toBe(true);
    expect(peer.connection.pendingBytes).toBeGreaterThanOrEqual(12_000);
    peer.batches[0]?.kept();
    await settle();
    expect(peer.wire.paused).toBe(true);
    peer.batches[1]?.kept();
    await settle();
    expect(peer.wire.paused).toBe(false);
    expect(peer.connection.pendingBytes).toBe(0);
    expect(peer.wire.pauses).toBe(1);
  });

  it('server stops reading while messages wait for a pong', async () => {
    const peer = await slow({ binding: { maxUncommittedBytes: 10_000 } });
    await peer.say(event('1'), PING('a'), { type: 'later' });
    await peer.say(...Array.from({ length: 10 }, (_, i) => event(`w${String(i)}`, 1_000)));
    expect(peer.wire.paused).toBe(true);
    peer.batches[0]?.kept();
    await settle();
    for (const { kept } of peer.batches) kept();
    await settle();
    expect(peer.wire.paused).toBe(false);
  });

  it('server stops reading and answering while too many answers are unsent', async () => {
    const peer = await opened({ binding: { maxBufferedBytes: 1_000 } });
    peer.wire.stuck = true;
    await peer.say(...Array.from({ length: 500 }, (_, i) => ({ type: 'ping', t: i })));
    expect(peer.wire.paused).toBe(true);
    const said = peer.heard();
    expect(said.length).toBeLessThan(60);
    peer.wire.stuck = false;
    peer.wire.buffered = 999;
    peer.connection.sent();
    await settle();
    expect(peer.heard()).toEqual(
      Array.from({ length: 500 - said.length }, (_, i) => ({ type: 'pong', t: said.length + i })),
    );
    expect(peer.wire.paused).toBe(true);
    peer.wire.buffered = 500;
    peer.connection.sent();
    expect(peer.wire.paused).toBe(false);
  });

  it('server reads again at the end, to receive the close frame', async () => {
    const peer = await slow({ binding: { maxUncommittedBytes: 1_000 } });
    await peer.say(event('1', 2_000));
    expect(peer.wire.paused).toBe(true);
    peer.connection.end('slow-consumer');
    expect(peer.wire.paused).toBe(false);
  });
});

it('no Event overtakes one whose commit to a durable log fails', async () => {
  const commit = Promise.withResolvers<never>();
  const append = vi.fn(() => commit.promise);
  const peer = await opened({
    hub: createHub({ events: { ...memoryLog(), durable: true, append } }),
  });
  await peer.say(event('1'));
  await peer.say(event('2'));
  commit.reject(new Error('the disk is full'));
  await settle();
  expect(append).toHaveBeenCalledOnce();
});
