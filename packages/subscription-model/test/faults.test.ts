import { tick } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import {
  type EventStream,
  runConsumer,
  runProducer,
  type StreamEntry,
  SubscriptionConsumer,
  SubscriptionProducer,
  type TextDuplex,
} from '../src/index.js';
import { errorOf, events, message, Peer, rig } from './support.js';

const DURABLE = { types: '*', delivery_mode: 'at_least_once' };

describe('a transport that throws', () => {
  it('producer closes a connection whose send throws, and the others get every event [S-080]', () => {
    const { producer, publish, incidents } = rig();
    let broken = false;
    const bad: Peer = new Peer(producer, {
      send(text) {
        if (broken) throw new Error('no longer there');
        bad.texts.push(text);
        return true;
      },
      close: () => {
        throw new Error('nor can it be closed');
      },
    });
    bad.open().subscribe(DURABLE);
    const good = new Peer(producer).open();
    good.subscribe(DURABLE);
    broken = true;
    publish('e1');
    publish('e2');
    expect(events(good.all)).toEqual(['e1', 'e2']);
    expect(incidents).toEqual([{ type: 'connection-failed', error: expect.any(Error) }]);
    expect([bad.connection.closed, producer.stats()]).toEqual([
      true,
      expect.objectContaining({ connections: 1, subscriptions: 1 }),
    ]);
  });

  it('producer closes a connection that throws during a replay, a repetition or an answer', async () => {
    for (const course of ['replay', 'redelivery', 'answer'] as const) {
      const { producer, publish, clock, incidents } = rig();
      publish('e1');
      publish('e2');
      let throwAt = Infinity;
      const peer: Peer = new Peer(producer, {
        send(text) {
          if (peer.texts.length >= throwAt) throw new Error('gone');
          peer.texts.push(text);
          return true;
        },
      });
      peer.open();
      throwAt = 1;
      if (course === 'replay') throwAt = 3;
      if (course === 'redelivery') throwAt = 4;
      peer.say('subscription.requested', { ...DURABLE, from_cursor: 'stream_01:0' });
      await clock.advance(100_000);
      expect(incidents.map(({ type }) => type)).toEqual(['connection-failed']);
      expect([
        producer.stats().connections,
        producer.stats().subscriptions,
        clock.pending(),
      ]).toEqual([0, 0, 0]);
    }
  });

  it('producer closes a connection whose visible callback throws, and the others get the event [S-150]', () => {
    const { producer, publish } = rig({
      visible: (_message, { identity }) => {
        if (identity === 'odd') throw new Error('who is that');
        return true;
      },
    });
    const odd = new Peer(producer, { identity: 'odd' }).open();
    odd.subscribe(DURABLE);
    const one = new Peer(producer).open();
    one.subscribe(DURABLE);
    publish('e1');
    expect([events(odd.all), events(one.all), odd.connection.closed]).toEqual([[], ['e1'], true]);
  });

  it('runProducer ends the sessions if the transport fails while it is full', async () => {
    const { producer } = rig();
    const state = { closed: false };
    const duplex: TextDuplex = {
      send: () => false,
      drained: () => Promise.reject(new Error('broken')),
      incoming: (async function* () {
        yield JSON.stringify({
          aep_version: '0.1',
          id: 'm1',
          type: 'session.opened',
          source: 'a',
          created_at: '2026-01-01T00:00:00Z',
          payload: { session_id: 's', version: '0.1' },
        });
        while (!state.closed) await tick();
      })(),
      close: () => void (state.closed = true),
    };
    await runProducer(producer, duplex, { transport: 'test' });
    expect([state.closed, producer.stats().connections]).toEqual([true, 0]);
  });
});

describe('a transport that closes while it takes a message', () => {
  it('closing during a send leaves no heartbeat timer', async () => {
    const { producer, clock } = rig({ heartbeatMs: 1_000 });
    const peer: Peer = new Peer(producer, {
      send: () => {
        peer.connection.close();
        return true;
      },
    });
    peer.say('session.opened', {
      session_id: 'sess_1',
      version: '0.1',
      capabilities: { heartbeat_interval_ms: 1_000 },
    });
    await clock.advance(10_000);
    expect(clock.pending()).toBe(0);
  });

  it('cancelling while another loss is reported prevents a second report [S-051]', () => {
    // A stream that drops all events while the window is full.
    let gone = false;
    const base = rig();
    const stream: EventStream = {
      ...base.stream,
      read: (after) => {
        if (gone) throw Object.assign(new Error('broken'), {});
        return base.stream.read(after);
      },
    };
    const { producer } = rig({ stream, maxUnacknowledged: 1 });
    const peer: Peer = new Peer(producer, {
      send(text) {
        peer.texts.push(text);
        if (text.includes('subscription.expired')) {
          peer.say('subscription.cancelled', { subscription_id: 'sub_0002' });
        }
        return true;
      },
    });
    peer.open();
    peer.subscribe(DURABLE);
    peer.subscribe(DURABLE);
    for (const id of ['e1', 'e2']) {
      base.producer.publish({ id, type: 'memory.fact.added', payload: 1 });
    }
    gone = true;
    peer.take();
    peer.acknowledge('e1');
    expect(
      peer
        .take()
        .map(({ type, payload }) => [
          type,
          (payload as { subscription_id: string }).subscription_id,
        ]),
    ).toEqual([
      ['subscription.expired', 'sub_0001'],
      ['subscription.cancelled', 'sub_0002'],
    ]);
  });
});

describe('a clock that is set back', () => {
  it('setting the clock back delays heartbeats, repetitions and expiry by at most one timer [S-074, S-127, S-138]', async () => {
    const { producer, publish, clock } = rig({
      heartbeatMs: 10_000,
      retry: { maxAttempts: Infinity },
      lifetimeMs: 120_000,
    });
    const peer = new Peer(producer);
    peer.say('session.opened', {
      session_id: 'sess_1',
      version: '0.1',
      capabilities: { heartbeat_interval_ms: 10_000 },
    });
    peer.subscribe(DURABLE);
    publish('e1');
    peer.take();
    await clock.advance(5_000);
    vi.setSystemTime(Date.now() - 3_600_000);
    const types = new Set<string>();
    for (let at = 0; at < 30; at += 1) {
      await clock.advance(5_000);
      peer.say('session.heartbeat', { session_id: 'sess_1' });
      for (const { type } of peer.take()) types.add(type);
    }
    expect([...types].toSorted()).toEqual([
      'event.redelivered',
      'memory.fact.added',
      'session.heartbeat',
      'subscription.expired',
    ]);
    producer.close();
    expect(clock.pending()).toBe(0);
  });
});

describe('what a peer chooses', () => {
  it("producer limits the length of a peer's source like that of its session id", () => {
    const { peer } = rig({ maxIdLength: 20 });
    const one = peer();
    one.say('session.opened', { session_id: 'sess_1', version: '0.1' }, { source: 'x'.repeat(21) });
    expect(errorOf(one.take()[0])).toMatchObject({
      code: 'session_error',
      message: 'the source is too long',
    });
    one.say('session.opened', { session_id: 'sess_1', version: '0.1' }, { source: 'x'.repeat(20) });
    expect(one.take()[0]?.type).toBe('session.ready');
  });

  it('producer counts filters, ids and requests while their cursors are being opened', () => {
    const base = rig();
    const stream: EventStream = { ...base.stream, open: () => new Promise(() => undefined) };
    const { peer } = rig({ stream, maxFilterBytesPerConnection: 10_000, maxSubscriptions: 5 });
    const one = peer().open();
    const ask = (overrides: Readonly<Record<string, unknown>>): unknown => {
      one.say('subscription.requested', { types: '*', from_cursor: 'a' }, overrides);
      return one.take().map((answer) => errorOf(answer).details?.reason);
    };
    expect(ask({ correlation_id: 'c'.repeat(10_000) })).toEqual([]);
    expect(ask({})).toEqual(['limit']);
    const [two, three] = [peer().open(), peer().open()];
    for (const each of [two, two, three, three]) {
      each.say('subscription.requested', { types: '*', from_cursor: 'a' });
    }
    expect([...two.take(), ...three.take()]).toEqual([]);
    three.say('subscription.requested', { types: '*' });
    expect(errorOf(three.take()[0])).toMatchObject({
      code: 'subscription_rejected',
      details: { reason: 'limit' },
    });
  });
});

describe('a window', () => {
  it('window repeats events in the mode of the remaining subscriptions [S-084, S-085]', async () => {
    const { peer, publish, clock } = rig();
    const one = peer().open();
    const strong = one.subscribe({ types: '*', delivery_mode: 'replayable' });
    one.subscribe(DURABLE);
    publish('e1');
    one.say('subscription.cancelled', { subscription_id: strong });
    one.take();
    await clock.advance(31_000);
    expect(one.take().flatMap(({ delivery }) => delivery?.mode ?? [])).toEqual(['at_least_once']);
  });

  it('window counts deliveries separately for a subscription that gets an event later [S-141, S-144]', async () => {
    const { peer, publish, clock, producer } = rig({ retry: { maxAttempts: 2 } });
    const one = peer().open();
    one.subscribe({ types: ['memory.*', 'task.*'], delivery_mode: 'replayable' });
    publish('e1', { type: 'task.progress' });
    publish('e2');
    await clock.advance(31_000);
    // An older event keeps it in the window.
    one.acknowledge('e2');
    const late = one.subscribe({
      types: 'memory.*',
      delivery_mode: 'at_least_once',
      from_cursor: 'stream_01:0',
    });
    one.take();
    one.acknowledge('e1');
    await clock.advance(31_000);
    expect(one.take().map(({ type }) => type)).toEqual(['event.redelivered', 'memory.fact.added']);
    await clock.advance(31_000);
    expect(
      one
        .take()
        .map(({ type, payload }) => [
          type,
          (payload as { subscription_id?: string }).subscription_id,
        ]),
    ).toEqual([['event.dead_lettered', late]]);
    expect(producer.subscriptions().map(({ acknowledgedCursor }) => acknowledgedCursor)).toEqual([
      'stream_01:2',
      undefined,
    ]);
  });

  it('window repeats immediately if backoffMs is 0', async () => {
    const { peer, publish, clock } = rig({ retry: { backoffMs: 0, maxAttempts: Infinity } });
    const one = peer().open();
    one.subscribe(DURABLE);
    publish('e1');
    for (let attempt = 0; attempt < 1_100; attempt += 1) {
      one.say('event.rejected', {
        acknowledged_event_id: 'e1',
        error: { code: 'internal_error', message: '', retryable: true },
      });
      await clock.advance(1);
    }
    expect(events(one.all)).toHaveLength(1_101);
  });
});

describe('a slow session', () => {
  it('slow session does not delay another one of its connection', () => {
    const { peer, publish } = rig();
    for (let at = 1; at <= 20; at += 1) publish(`e${String(at)}`);
    const one = peer();
    one.open('sess_1').open('sess_2');
    one.free = false;
    for (const session of ['sess_1', 'sess_2']) {
      one.say(
        'subscription.requested',
        { ...DURABLE, from_cursor: 'stream_01:0' },
        { session_id: session },
      );
    }
    one.take();
    for (let at = 0; at < 6; at += 1) one.connection.drained();
    const counts = events(one.take()).toSorted();
    // One event at a time: both have received the first three.
    expect(counts).toEqual(['e1', 'e1', 'e2', 'e2', 'e3', 'e3']);
  });
});

describe('events that the stream does not replay', () => {
  it('events that cannot be replayed have no cursor, which would skip undelivered ones [S-080, S-148]', () => {
    const listeners: ((entries: readonly StreamEntry[]) => void)[] = [];
    const base = rig();
    const stream: EventStream = {
      ...base.stream,
      onAppend(listener) {
        listeners.push(listener);
        return base.stream.onAppend(listener);
      },
    };
    const producer = new SubscriptionProducer({ source: 'm', stream, maxUnacknowledged: 1 });
    const given: string[] = [];
    const consumer: SubscriptionConsumer = new SubscriptionConsumer({
      source: 'a',
      send: (text) => connection.receive(text),
      onItem: (item) => {
        if (item.type !== 'event') return;
        given.push(item.message.id);
        if (item.message.id === 'e1') first = item;
      },
    });
    let first: Parameters<typeof consumer.processed>[0] | undefined;
    const connection = producer.connect({
      transport: 't',
      send(text) {
        consumer.receive(text);
        return true;
      },
    });
    consumer.open();
    const all = consumer.subscribe(DURABLE as { types: string; delivery_mode: 'at_least_once' });
    const say = (id: string): void =>
      void producer.publish({ id, type: 'memory.fact.added', payload: 1 });
    say('e1');
    say('e2');
    say('e3');
    const head = stream.head();
    const ahead = { ...head, sequence: head.order, bytes: 1, stored: false };
    for (const listener of listeners) listener([{ ...ahead, message: message({ id: 'x' }) }]);
    expect(given).toEqual(['e1', 'x']);
    if (first !== undefined) consumer.processed(first);
    // e2 was sent but not processed, so a restart from here receives it.
    expect([given, all.cursor]).toEqual([['e1', 'x', 'e2'], 'stream_01:1']);
  });
});

describe('a producer that does not accept acknowledgements', () => {
  it('consumer limits its memory if acknowledgements are ignored, and moves no cursor past untracked events', () => {
    let texts: string[] = [];
    const consumer = new SubscriptionConsumer({
      source: 'a',
      send: (text) => texts.push(text),
      onItem: () => undefined,
      maxSeen: 3,
      maxPending: 2,
    });
    const send = (type: string, payload: unknown, more: object = {}): void =>
      consumer.receive(
        JSON.stringify({
          aep_version: '0.1',
          id: `p${String(Math.random())}`,
          type,
          source: 'm',
          created_at: '2026-01-01T00:00:00Z',
          payload,
          ...more,
        }),
      );
    const begin = (): void => {
      texts = [];
      consumer.open();
      send('session.ready', { session_id: consumer.sessionId, capabilities: {} });
      const request = JSON.parse(texts.at(-1) ?? '') as { id: string };
      send(
        'subscription.created',
        { subscription_id: 'sub_1', filter: {}, delivery_mode: 'replayable' },
        { causation_id: request.id },
      );
    };
    const event = (at: number, mode: string): void =>
      send('memory.x', 1, {
        id: `e${String(at)}`,
        delivery: { mode, sequence: at, cursor: `s:${String(at)}` },
      });
    const all = consumer.subscribe({ types: '*', delivery_mode: 'replayable' });
    begin();
    event(1, 'replayable');
    for (let at = 2; at <= 10; at += 1) event(at, 'best_effort');
    consumer.processed({ type: 'event', message: { id: 'e1' }, mode: 'replayable' } as never);
    // Three events were tracked, the later ones were not.
    expect(all.cursor).toBe('s:3');
    event(11, 'best_effort');
    expect(all.cursor).toBe('s:3');
    consumer.disconnected();
    begin();
    for (let at = 4; at <= 12; at += 1) event(at, 'best_effort');
    expect(all.cursor).toBe('s:12');
  });
});

describe('serving a consumer', () => {
  it('runProducer reads acknowledgements from a full transport, until its responses pile up', async () => {
    const { producer, publish } = rig();
    const text = (type: string, payload: object) => JSON.stringify(message({ type, payload }));
    let isFull = false;
    let requests = 0;
    async function* incoming() {
      yield text('subscription.requested', DURABLE);
      publish('e1');
      isFull = true;
      publish('e2');
      for (const id of ['e1', 'e2']) {
        yield text('event.acknowledged', { acknowledged_event_id: id });
      }
      for (; requests < 1000; requests += 1) yield text('capabilities.requested', {});
    }
    const drained = () => new Promise<void>(() => undefined);
    const duplex = { send: () => !isFull, drained, incoming: incoming(), close: vi.fn() };
    void runProducer(producer, duplex, { transport: 'test' });
    await tick();
    expect(producer.subscriptions()).toMatchObject([{ acknowledgedCursor: 'stream_01:2' }]);
    expect(requests).toBeLessThan(1000);
  });

  it('runConsumer does not leak memory per message', async () => {
    const consumer = new SubscriptionConsumer({
      source: 'a',
      send: () => true,
      onItem: () => undefined,
    });
    let reactions = 0;
    const over = consumer.whenEnded.bind(consumer);
    consumer.whenEnded = () => {
      const promise = over();
      const then = promise.then.bind(promise);
      // Each wait for the end of the session would add a promise reaction that is never removed.
      promise.then = ((...args: Parameters<typeof then>) => {
        reactions += 1;
        const next = then(...args);
        const nextThen = next.then.bind(next);
        next.then = ((...more: Parameters<typeof nextThen>) => {
          reactions += 1;
          return nextThen(...more);
        }) as typeof next.then;
        return next;
      }) as typeof promise.then;
      return promise;
    };
    const duplex: TextDuplex = {
      send: () => true,
      drained: () => Promise.resolve(),
      incoming: (async function* () {
        for (let at = 0; at < 100; at += 1) {
          await tick();
          yield 'x';
        }
      })(),
      close: () => undefined,
    };
    await runConsumer(consumer, duplex);
    expect(reactions).toBeLessThan(5);
  });
});

describe('an event that just fits into its producer', () => {
  it('consumer accepts the largest event of a producer, which would otherwise be repeated forever [S-080]', () => {
    const producer = new SubscriptionProducer({ source: 'm' });
    const types: string[] = [];
    const consumer: SubscriptionConsumer = new SubscriptionConsumer({
      source: 'a',
      send: (text) => connection.receive(text),
      onItem: ({ type }) => types.push(type),
    });
    const connection = producer.connect({
      transport: 't',
      send(text) {
        consumer.receive(text);
        return true;
      },
    });
    consumer.open();
    consumer.subscribe({ types: '*', delivery_mode: 'at_least_once' });
    const text = (padding: string): string => JSON.stringify(message({ payload: padding }));
    const room = 1_048_576 - text('').length;
    expect(() => producer.publish(text('x'.repeat(room + 1)))).toThrow(
      expect.objectContaining({ code: 'too-large' }),
    );
    producer.publish(text('x'.repeat(room)));
    expect(types).toEqual(['ready', 'created', 'event']);
    producer.close();
  });
});
