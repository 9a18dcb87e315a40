import { buildSession, buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { type Commands, createHub, type Hub, HubError, type PeerConnection } from '../src/index.js';
import { EVERYTHING, POST, settle, testEndpoint, TestLog, TestSink } from './support.js';

function commandsOf(calls: string[] = []): Commands {
  return {
    hello: ({ id }) => void calls.push(`hello ${id}`),
    seen: () => undefined,
    closed: ({ id }) => void calls.push(`closed ${id}`),
    route: () => ({ type: 'refused', code: 'no-route', detail: '' }),
    roster: () => [{ session: 's1', agent: 'a1' }],
  };
}

function peer(id: string, role: PeerConnection['role'] = 'both'): PeerConnection {
  return { id, principal: EVERYTHING, role, send: () => true };
}

describe('the facts of an endpoint', () => {
  it('hub announces versions, filters, replay depth and replay of everything as configured [B-076, B-104, B-112, B-213, E-089]', () => {
    const { hub } = testEndpoint({ depth: 7, id: 'relay-1', role: 'relay' });
    expect(hub.info()).toEqual({
      id: 'relay-1',
      versions: ['0.1'],
      role: 'relay',
      capabilities: {
        filters: ['attr-match'],
        replay: { buffer: 7, all: true },
        capture: ['none', 'metadata', 'redacted', 'full'],
        experimental: {
          'aepkit.prefixes': {},
          'aepkit.cursor': {},
          'aepkit.memory': { id: expect.any(String) },
        },
      },
    });
  });

  it('hub announces current experimental features, and control only if it routes commands', () => {
    let from = ['a'];
    const control = { accepts: [] };
    const { hub } = testEndpoint({
      commands: commandsOf(),
      control,
      experimental: () => ({ from }),
    });
    expect(hub.info().capabilities).toMatchObject({ control, experimental: { from: ['a'] } });
    from = ['a', 'b'];
    expect(hub.info().capabilities.experimental).toEqual({
      from,
      'aepkit.prefixes': {},
      'aepkit.cursor': {},
      'aepkit.memory': { id: expect.any(String) },
    });
    expect(testEndpoint({ control }).hub.info().capabilities).not.toHaveProperty('control');
  });

  it('hub announces a roster only if it has one', () => {
    const { hub } = testEndpoint({
      commands: commandsOf(),
      experimental: { chain: { id: 'test' } },
    });
    expect(hub.info().role).toBe('collector');
    expect(hub.info().capabilities).toMatchObject({
      roster: {},
      experimental: { chain: { id: 'test' } },
    });
    expect(hub.info().capabilities).not.toHaveProperty('control');
  });
});

describe('connections', () => {
  it('hub accepts up to maxConnections', () => {
    const { hub } = testEndpoint({ maxConnections: 2 });
    const first = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    expect(() => hub.connect({ sink: new TestSink(), principal: EVERYTHING })).toThrow(
      /^limit-exceeded: this caller has too many connections/,
    );
    first.close();
    hub.connect({ sink: new TestSink(), principal: EVERYTHING });
  });

  it('hub reports peers and their end to the command plugin', () => {
    const calls: string[] = [];
    const { hub } = testEndpoint({ commands: commandsOf(calls) });
    const connection = hub.connect({
      sink: new TestSink(),
      principal: EVERYTHING,
      peer: peer('p1', 'emitter'),
    });
    hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    expect(connection.id).toBe('p1');
    expect(() => connection.subscribe({ id: 's' })).toThrow(/^unauthorized/);
    expect(() =>
      hub.connect({ sink: new TestSink(), principal: EVERYTHING, peer: peer('p1') }),
    ).toThrow(TypeError);
    connection.close();
    connection.close();
    expect(calls).toEqual(['hello p1', 'closed p1']);
  });

  it('hub keeps a connection although the command plugin fails', () => {
    const boom = (): never => {
      throw new Error('boom');
    };
    const { hub } = testEndpoint({ commands: { ...commandsOf(), hello: boom, closed: boom } });
    const connection = hub.connect({
      sink: new TestSink(),
      principal: EVERYTHING,
      peer: peer('p1'),
    });
    connection.subscribe({ id: 's' });
    connection.close();
    expect(hub.stats()).toMatchObject({ connections: 0, incidents: 2 });
  });

  it('hub returns the roster to connections that may subscribe, and undefined without a command plugin [B-081]', () => {
    const watch = (hub: Hub) =>
      hub.connect({ sink: new TestSink(), principal: EVERYTHING }).roster();
    expect(watch(testEndpoint({ commands: commandsOf() }).hub)).toEqual([
      { session: 's1', agent: 'a1' },
    ]);
    expect(watch(testEndpoint().hub)).toBeUndefined();
  });

  it('hub resolves `done` of each subscription when the connection ends', async () => {
    const { hub } = testEndpoint();
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    const subscriptions = ['a', 'b'].map((id) => connection.subscribe({ id }));
    connection.close();
    await Promise.all(subscriptions.map(({ done }) => done));
  });
});

describe('close', () => {
  it('hub rejects new batches on close, commits and sends accepted ones, then closes every sink with its last positions', async () => {
    const { hub, log } = testEndpoint();
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 's' });
    const last = buildWire({ session: 'x', seq: 9 });
    const receipt = hub.ingest([last], POST);
    const closed = hub[Symbol.asyncDispose]();
    expect(hub.close()).toBe(closed);
    await expect(hub.ingest([buildWire()], POST)).rejects.toThrow(
      expect.objectContaining({ code: 'closing' }),
    );
    expect(() => hub.connect({ sink, principal: EVERYTHING })).toThrow(/^closing/);
    expect(() => connection.subscribe({ id: 't' })).toThrow(/^closing/);
    await settle();
    expect(sink.seen).toEqual([]);
    log.commit();
    await Promise.all([receipt, closed]);
    expect(sink.seen).toEqual([
      { type: 'event', wire: last },
      {
        type: 'close',
        reason: 'shutdown',
        delivered: [{ sub: 's', session: 'x', epoch: 0, seq: 9 }],
      },
    ]);
    expect(log.listeners).toBe(0);
    expect(hub.stats()).toMatchObject({
      connections: 0,
      subscriptions: 0,
      closed: { shutdown: 1 },
    });
  });

  it('hub sends queued Events before it closes, if the consumer reads', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink(1);
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    await publish(...buildSession(2));
    await publish(...buildSession(2, { session: 'y' }));
    const closed = hub.close();
    await settle();
    expect(sink.closing).toBeUndefined();
    sink.drain(Infinity);
    await closed;
    expect(sink.events).toHaveLength(4);
    expect(sink.closing?.reason).toBe('shutdown');
  });

  it('hub returns the last positions to a binding that ends a connection, and none afterwards', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink(1);
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 's' });
    expect(connection.delivered()).toEqual([]);
    for (const event of buildSession(3)) await publish(event);
    expect(connection.delivered()).toEqual([{ sub: 's', session: 's1', epoch: 0, seq: 0 }]);
    connection.close();
    expect(connection.delivered()).toEqual([]);
    expect(sink.closing).toBeUndefined();
  });

  it('hub waits at most shutdownTimeoutMs for consumers and log', async () => {
    const clock = fakeClock();
    const { hub, publish } = testEndpoint({ shutdownTimeoutMs: 500 });
    const sink = new TestSink(1);
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    for (const event of buildSession(3)) await publish(event);
    void hub.ingest([buildWire()], POST).catch(() => undefined);
    let over = false;
    const closed = hub.close().then(() => (over = true));
    await clock.advance(499);
    expect(over).toBe(false);
    await clock.advance(1);
    await closed;
    expect(sink.events).toHaveLength(1);
    expect(sink.closing).toMatchObject({ reason: 'shutdown', delivered: [{ seq: 0 }] });
    expect(clock.pending()).toBe(0);
  });

  it('hub does not wait for replays when it closes', async () => {
    const clock = fakeClock();
    const { hub, publish } = testEndpoint({ replayWriteBytes: 1 });
    await publish(...buildSession(50));
    const sink = new TestSink(2);
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', from: 'all' });
    await settle();
    await hub.close('unavailable');
    expect(sink.closing?.reason).toBe('unavailable');
    expect(clock.pending()).toBe(0);
  });

  it('hub closes the other sinks if one throws', async () => {
    const { hub } = testEndpoint();
    const bad = new TestSink();
    bad.close = () => {
      throw new Error('boom');
    };
    const good = new TestSink();
    for (const sink of [bad, good]) hub.connect({ sink, principal: EVERYTHING });
    await hub.close();
    expect(good.closing?.reason).toBe('shutdown');
    expect(hub.stats().incidents).toBe(1);
  });
});

describe('stats', () => {
  it('hub counts accepted, delivered and waiting Events', async () => {
    const { hub, log, publish } = testEndpoint({ depth: 2 });
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 'a' });
    connection.subscribe({ id: 'b', filter: { value: { agent: 'nobody' } } });
    const [old, ...events] = buildSession(4);
    await publish(
      ...events,
      events[0]!,
      old!,
      buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
    );
    await expect(hub.ingest([undefined as never], POST)).rejects.toThrow(HubError);
    const waiting = buildWire();
    void hub.ingest([waiting], POST);
    expect(hub.stats()).toEqual({
      ingested: 6,
      admitted: 3,
      duplicates: 1,
      late: 1,
      unbuffered: 1,
      rejected: 1,
      delivered: 6,
      catchUps: 0,
      behind: 0,
      dropped: 0,
      replays: 0,
      gaps: 0,
      closed: {
        revoked: 0,
        'internal-error': 0,
        peer: 0,
        'replay-complete': 0,
        'replay-evicted': 0,
        'replay-stalled': 0,
        shutdown: 0,
        'slow-consumer': 0,
        unavailable: 0,
      },
      incidents: 0,
      connections: 1,
      subscriptions: 2,
      queuedBytes: 0,
      uncommittedBytes: waiting.json.length,
    });
    log.commit();
  });
});

describe('options', () => {
  it.each([
    'maxConnections',
    'maxSubscriptions',
    'maxPositions',
    'maxUncommittedBytes',
    'maxQueuedBytes',
    'replayStallMs',
    'replayWriteBytes',
  ])('hub accepts a whole number above 0 or Infinity for %s', (name) => {
    const make = (value: unknown) => createHub({ events: new TestLog(), id: 'x', [name]: value });
    for (const bad of [0, -1, 1.5, NaN, '5', null]) expect(() => make(bad)).toThrow(RangeError);
    for (const good of [1, 2 ** 30, Infinity, undefined]) make(good);
  });

  it('a hub without options stores Events in memory, and has an id of its own', async () => {
    const hub = createHub();
    const event = buildWire();
    expect(await hub.ingest([event, event], POST)).toEqual({
      admissions: ['admitted', 'duplicate'],
    });
    expect(hub.info().id).not.toBe(createHub().info().id);
  });

  it('hub rejects an empty id', () => {
    for (const id of ['', 7]) {
      expect(() => createHub({ events: new TestLog(), id: id as never })).toThrow(TypeError);
    }
  });

  it('hub rejects waits that no timer can count', () => {
    for (const name of ['replayStallMs', 'shutdownTimeoutMs']) {
      expect(() => createHub({ events: new TestLog(), id: 'x', [name]: 2 ** 31 })).toThrow(
        RangeError,
      );
    }
  });

  it('hub sets no timers if its waits are Infinity', async () => {
    const clock = fakeClock();
    const { hub, publish } = testEndpoint({ replayStallMs: Infinity, shutdownTimeoutMs: Infinity });
    await publish(...buildSession(2));
    hub
      .connect({ sink: new TestSink(1), principal: EVERYTHING })
      .subscribe({ id: 's', from: 'all' });
    await settle();
    const closed = hub.close();
    expect(clock.pending()).toBe(0);
    await closed;
  });

  it('hub closes without waiting for slow consumers if shutdownTimeoutMs is 0', async () => {
    const { hub, publish } = testEndpoint({ shutdownTimeoutMs: 0 });
    const sink = new TestSink(1);
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    for (const event of buildSession(2)) await publish(event);
    await hub.close();
    expect(sink.closing?.reason).toBe('shutdown');
  });
});
