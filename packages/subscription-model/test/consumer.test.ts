import { type FakeClock, fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { wireError } from '../src/errors.js';
import {
  type ConsumerItem,
  type ConsumerOptions,
  type EventItem,
  type Message,
  SubscriptionConsumer,
} from '../src/index.js';
import { errorOf, ids, message } from './support.js';

interface Bench {
  readonly consumer: SubscriptionConsumer;
  readonly clock: FakeClock;
  readonly items: ConsumerItem[];
  /** Messages that the consumer sent since the last call. */
  sent(): Message[];
  /** Sends a message of the producer in the session. */
  say(type: string, payload: unknown, overrides?: Readonly<Record<string, unknown>>): void;
  /** Delivers an event. */
  event(id: string, sequence: number, overrides?: Readonly<Record<string, unknown>>): void;
  ready(): void;
  /** Answers the latest request. */
  created(id: string, extra?: object): void;
  events(): EventItem[];
}

function bench(options: Partial<ConsumerOptions> = {}): Bench {
  const clock = fakeClock();
  const texts: string[] = [];
  const items: ConsumerItem[] = [];
  let read = 0;
  let requests: Message[] = [];
  const consumer = new SubscriptionConsumer({
    source: 'agent:researcher',
    target: 'memory:main',
    send: (text) => texts.push(text),
    onItem: (item) => items.push(item),
    ...options,
  });
  const producerId = ids('p');
  const say: Bench['say'] = (type, payload, overrides) =>
    consumer.receive(
      JSON.stringify(
        message({ id: producerId(), type, payload, session_id: consumer.sessionId, ...overrides }),
      ),
    );
  return {
    consumer,
    clock,
    items,
    sent() {
      const fresh = texts.slice(read).map((text) => JSON.parse(text) as Message);
      read = texts.length;
      requests = [...requests, ...fresh.filter(({ type }) => type === 'subscription.requested')];
      return fresh;
    },
    say,
    event: (id, sequence, overrides) =>
      say(
        'memory.fact.added',
        { id },
        {
          id,
          session_id: undefined,
          delivery: { mode: 'at_least_once', sequence, cursor: `s:${String(sequence)}` },
          ...overrides,
        },
      ),
    ready: () =>
      say('session.ready', {
        session_id: consumer.sessionId,
        capabilities: { protocol: 'aep', aep_version: '0.1', transports: ['test'] },
      }),
    created(id, extra = {}) {
      const waiting = texts.slice(read).map((text) => JSON.parse(text) as Message);
      const request = [...requests, ...waiting]
        .filter(({ type }) => type === 'subscription.requested')
        .at(-1);
      say(
        'subscription.created',
        { subscription_id: id, filter: request?.payload, ...extra },
        { causation_id: request?.id },
      );
    },
    events: () => items.filter((item) => item.type === 'event'),
  };
}

/** A consumer with an active subscription to `memory.*`. */
function active(
  options: Partial<ConsumerOptions> = {},
): Bench & { readonly memory: ReturnType<SubscriptionConsumer['subscribe']> } {
  const one = bench(options);
  one.consumer.open();
  one.ready();
  const memory = one.consumer.subscribe({ types: 'memory.*', delivery_mode: 'replayable' });
  one.created('sub_0001', { delivery_mode: 'replayable', cursor: 's:0' });
  one.sent();
  return { ...one, memory };
}

describe('a consumer', () => {
  it('consumer opens a session, and sends requests only when the producer is ready [S-119, S-120, S-122]', () => {
    const one = bench();
    one.consumer.subscribe({ types: 'a.b' });
    one.consumer.open();
    one.consumer.subscribe({ types: 'c.d' });
    expect(one.sent()).toMatchObject([
      {
        type: 'session.opened',
        session_id: one.consumer.sessionId,
        target: 'memory:main',
        payload: { session_id: one.consumer.sessionId, version: '0.1' },
      },
    ]);
    expect(one.consumer.state).toBe('opened');
    one.ready();
    expect(one.sent().map(({ payload }) => payload)).toEqual([{ types: 'a.b' }, { types: 'c.d' }]);
    expect(one.items).toMatchObject([
      { type: 'ready', sessionId: one.consumer.sessionId, capabilities: { protocol: 'aep' } },
    ]);
    expect(() => one.consumer.open()).toThrow(
      expect.objectContaining({ name: 'ConsumerError', code: 'already-open' }),
    );
  });

  it('consumer sends the filter with mode and cursor as the payload [S-053, S-054, S-082, S-089]', () => {
    const one = bench();
    one.consumer.open();
    one.ready();
    one.sent();
    const filter = {
      types: ['memory.*'],
      target: 'agent:researcher',
      delivery_mode: 'replayable',
      from_cursor: ' opaque 7',
      color: 'red',
    } as const;
    one.consumer.subscribe(filter);
    expect(one.sent()).toMatchObject([
      {
        type: 'subscription.requested',
        source: 'agent:researcher',
        session_id: one.consumer.sessionId,
        payload: filter,
      },
    ]);
    expect(() => one.consumer.subscribe({ session_id: 's' })).toThrow(
      expect.objectContaining({ code: 'no-criterion' }),
    );
    expect(one.sent()).toEqual([]);
  });

  it('consumer finds its subscription by the answer to the request', () => {
    const { items, memory, say, consumer } = active();
    expect(memory).toMatchObject({
      state: 'active',
      id: 'sub_0001',
      mode: 'replayable',
      cursor: 's:0',
    });
    expect(items.at(-1)).toMatchObject({ type: 'created', resumed: false, gap: false });
    const other = consumer.subscribe({ types: '*' });
    say(
      'subscription.created',
      { subscription_id: 'sub_0002', filter: {} },
      { causation_id: 'somebody else' },
    );
    expect([other.state, items.at(-1)?.type]).toEqual(['requested', 'ignored']);
  });

  it('consumer treats a rejection as final, and ignores an id in it [S-051, S-066]', () => {
    const one = bench();
    one.consumer.open();
    one.ready();
    const memory = one.consumer.subscribe({ types: 'memory.*' });
    const request = one.sent().at(-1);
    one.say(
      'subscription.rejected',
      {
        subscription_id: 'sub_0001',
        error: { code: 'subscription_rejected', message: 'no', retryable: false },
      },
      { causation_id: request?.id },
    );
    expect(one.items.at(-1)).toMatchObject({
      type: 'rejected',
      resumed: false,
      error: { code: 'subscription_rejected', message: 'no' },
    });
    expect(memory).toMatchObject({ state: 'rejected', id: undefined });
    expect(() => one.consumer.cancel(memory)).toThrow(
      expect.objectContaining({ code: 'unknown-subscription' }),
    );
    expect(one.sent()).toEqual([]);
    expect(one.consumer.subscriptions).toEqual([]);
  });

  it('consumer treats a rejected request as a rejected subscription, and reports other rejected messages [S-131]', () => {
    const one = bench();
    one.consumer.open();
    one.ready();
    const memory = one.consumer.subscribe({ types: 'memory.*' });
    const request = one.sent().at(-1);
    one.say('event.rejected', {
      acknowledged_event_id: 'x',
      error: { code: 'teapot', message: 'm', retryable: true },
    });
    expect(one.items.at(-1)).toMatchObject({
      type: 'message-rejected',
      messageId: 'x',
      error: { code: 'protocol_error' },
    });
    one.say('event.rejected', {
      acknowledged_event_id: request?.id,
      error: wireError('session_error', 'no'),
    });
    expect(one.items.at(-1)).toMatchObject({
      type: 'rejected',
      subscription: memory,
      error: { code: 'session_error' },
    });
  });

  it('consumer cancels with the id of the subscription [S-067]', () => {
    const { consumer, memory, sent, say, items } = active();
    consumer.cancel(memory);
    expect(sent()).toMatchObject([
      {
        type: 'subscription.cancelled',
        session_id: consumer.sessionId,
        payload: { subscription_id: 'sub_0001' },
      },
    ]);
    expect(memory.state).toBe('cancelled');
    say('subscription.cancelled', { subscription_id: 'sub_0001' });
    expect(items.at(-1)).toMatchObject({ type: 'cancelled', subscription: memory });
    expect(consumer.subscriptions).toEqual([]);
  });

  it('consumer cancels a subscription without id as soon as the id arrives [S-067]', () => {
    const one = bench();
    const never = one.consumer.subscribe({ types: 'task.*' });
    one.consumer.cancel(never);
    one.consumer.open();
    one.ready();
    const memory = one.consumer.subscribe({ types: 'memory.*' });
    one.consumer.cancel(memory);
    one.consumer.cancel(memory);
    expect(one.sent().map(({ type }) => type)).toEqual([
      'session.opened',
      'subscription.requested',
    ]);
    one.created('sub_0007');
    expect(one.sent()).toMatchObject([
      { type: 'subscription.cancelled', payload: { subscription_id: 'sub_0007' } },
    ]);
    expect([memory.state, one.items.some(({ type }) => type === 'created')]).toEqual([
      'cancelled',
      false,
    ]);
  });

  it.each(['cancelled', 'expired'] as const)(
    'consumer acknowledges events that arrive after the subscription was %s [S-070, S-077]',
    (how) => {
      const { consumer, memory, event, say, items, sent, events } = active();
      event('e1', 1);
      if (how === 'cancelled') consumer.cancel(memory);
      else say('subscription.expired', { subscription_id: 'sub_0001', reason: 'events_lost' });
      expect(memory.state).toBe(how);
      sent();
      event('e2', 2);
      event('e3', 3, { delivery: { mode: 'best_effort', sequence: 3 } });
      expect(items.slice(-2)).toMatchObject([
        { type: 'late', message: { id: 'e2' } },
        { type: 'late', message: { id: 'e3' } },
      ]);
      expect(events().map((item) => item.message.id)).toEqual(['e1']);
      expect(sent()).toMatchObject([
        { type: 'event.acknowledged', payload: { acknowledged_event_id: 'e2' } },
      ]);
      if (how === 'expired') {
        expect(items.find(({ type }) => type === 'expired')).toMatchObject({
          subscription: memory,
          reason: 'events_lost',
        });
      }
    },
  );

  it('consumer passes on an event once, and acknowledges it by its id after processing [S-135, S-137, S-139]', () => {
    const { consumer, memory, event, events, items, sent } = active();
    event('e1', 1);
    expect(sent()).toEqual([]);
    // The same event before it is processed is neither passed on nor acknowledged.
    event('e1', 1);
    expect([sent(), items.at(-1)?.type]).toEqual([[], 'duplicate']);
    expect(memory.cursor).toBe('s:0');
    consumer.processed(events()[0]!);
    expect(sent()).toMatchObject([
      {
        type: 'event.acknowledged',
        session_id: consumer.sessionId,
        causation_id: 'e1',
        payload: { acknowledged_event_id: 'e1', cursor: 's:1' },
      },
    ]);
    expect(memory.cursor).toBe('s:1');
    event('e1', 1);
    expect(events()).toHaveLength(1);
    expect(sent()).toMatchObject([
      { type: 'event.acknowledged', payload: { acknowledged_event_id: 'e1' } },
    ]);
    expect(events()[0]).toMatchObject({
      mode: 'at_least_once',
      cursor: 's:1',
      subscriptions: [memory],
    });
  });

  it('consumer does not acknowledge best_effort events [S-136]', () => {
    const { consumer, memory, event, events, sent } = active();
    event('e1', 1, { delivery: { mode: 'best_effort', sequence: 1, cursor: 's:1' } });
    event('e2', 2, { delivery: undefined });
    for (const item of events()) consumer.processed(item);
    consumer.reject(events()[0]!, wireError('internal_error', 'no'));
    event('e1', 1, { delivery: { mode: 'best_effort', sequence: 1, cursor: 's:1' } });
    expect(sent()).toEqual([]);
    expect(events().map(({ mode, cursor }) => [mode, cursor])).toEqual([
      ['best_effort', 's:1'],
      ['best_effort', undefined],
    ]);
    expect(memory.cursor).toBe('s:1');
  });

  it('consumer moves the cursor after an event only if all earlier ones were processed [S-093, S-096]', () => {
    const { consumer, memory, event, events } = active();
    for (const sequence of [1, 2, 3]) event(`e${String(sequence)}`, sequence);
    const [first, second, third] = events();
    consumer.processed(third!);
    consumer.processed(second!);
    expect(memory.cursor).toBe('s:0');
    consumer.processed(first!);
    expect(memory.cursor).toBe('s:3');
    // The cursor does not move back for the same event or older ones from another replay.
    event('e3', 3);
    event('e0', 0);
    consumer.processed(events()[3]!);
    expect(memory.cursor).toBe('s:3');
  });

  it('consumer passes on a rejected event again, and keeps the cursor before it until then', () => {
    const { consumer, memory, event, events, sent, say, items } = active();
    event('e1', 1);
    event('e2', 2);
    consumer.processed(events()[1]!);
    consumer.reject(events()[0]!, wireError('internal_error', 'later'));
    expect(sent().at(-1)).toMatchObject({
      type: 'event.rejected',
      causation_id: 'e1',
      payload: { acknowledged_event_id: 'e1', error: { code: 'internal_error', retryable: true } },
    });
    say('event.redelivered', { original_event_id: 'e1', attempt: 1 });
    expect(items.at(-1)).toEqual({ type: 'redelivered', eventId: 'e1', attempt: 1 });
    event('e1', 1);
    expect(memory.cursor).toBe('s:0');
    consumer.processed(events()[2]!);
    expect(memory.cursor).toBe('s:2');
  });

  it('consumer moves the cursor past a rejected event that arrives again as best_effort', () => {
    const { consumer, memory, event, events, sent } = active();
    event('e1', 1);
    consumer.reject(events()[0]!, wireError('internal_error', 'later'));
    sent();
    event('e1', 1, { delivery: { mode: 'best_effort', sequence: 1, cursor: 's:1' } });
    expect([events().length, memory.cursor, sent()]).toEqual([2, 's:1', []]);
    event('e1', 1);
    expect([events().length, memory.cursor, sent().length]).toEqual([2, 's:1', 1]);
  });

  it('consumer moves the cursor past a dead letter only after it has processed or rejected it', () => {
    const { consumer, memory, event, events, say, items } = active();
    const start = memory.cursor;
    event('e1', 1);
    event('e2', 2);
    consumer.processed(events()[1]!);
    say('event.dead_lettered', {
      original_event_id: 'e1',
      subscription_id: 'sub_0001',
      attempts: 3,
      error: wireError('internal_error', 'x'),
    });
    expect(items.at(-1)).toMatchObject({
      type: 'dead-letter',
      eventId: 'e1',
      subscription: memory,
      error: { code: 'internal_error' },
    });
    expect(memory.cursor).toBe(start);
    consumer.reject(events()[0]!, wireError('internal_error', 'x'));
    expect(memory.cursor).toBe('s:2');

    event('e3', 3);
    consumer.reject(events()[2]!, wireError('internal_error', 'x'));
    expect(memory.cursor).toBe('s:2');
    say('event.dead_lettered', { original_event_id: 'e3', subscription_id: 'sub_0001' });
    expect(memory.cursor).toBe('s:3');
  });

  it.each(['{"aep_version":', { bad: 'line-too-long' }])(
    'consumer keeps the cursor before the unreadable message %j',
    (unreadable) => {
      const { consumer, memory, event, events } = active();
      event('e1', 1);
      consumer.receive(unreadable);
      event('e3', 3);
      for (const item of events()) consumer.processed(item);
      expect([events().length, memory.cursor]).toEqual([2, 's:1']);
    },
  );

  it('consumer moves the cursor past events with equal sequences', () => {
    const { consumer, memory, event, events } = active();
    event('e1', 1);
    event('e2', 1, { delivery: { mode: 'at_least_once', sequence: 1, cursor: 's:1b' } });
    for (const item of events()) consumer.processed(item);
    expect(memory.cursor).toBe('s:1b');
  });

  it('consumer moves the cursor past events that another subscription received first, when its replay has ended', () => {
    const { consumer, event, events, created, say } = active();
    event('e1', 1);
    event('e2', 2);
    consumer.processed(events()[0]!);
    const later = consumer.subscribe({ types: 'memory.*', from_cursor: 's:0' });
    created('sub_0002');
    event('e1', 1);
    event('e2', 2);
    say('event.replayed', { from_cursor: 's:0', to_cursor: 's:2', events_replayed: 2 });
    expect([events().length, later.cursor]).toEqual([2, 's:0']);
    consumer.processed(events()[1]!);
    expect(later.cursor).toBe('s:2');
  });

  it('consumer lists all active subscriptions that match an event, whatever its session', () => {
    const { consumer, memory, event, events, created } = active();
    const all = consumer.subscribe({ types: '*' });
    created('sub_0002');
    consumer.subscribe({ types: 'task.*' });
    event('e1', 1, { session_id: 'sess_of_somebody_else' });
    expect(events()[0]?.subscriptions).toEqual([memory, all]);
  });

  it('consumer postpones events above maxPending, and keeps the cursor before them', () => {
    const { consumer, memory, event, events, items, sent } = active({ maxPending: 2 });
    for (const sequence of [1, 2, 3]) event(`e${String(sequence)}`, sequence);
    expect([events().length, items.at(-1)]).toMatchObject([
      2,
      { type: 'postponed', message: { id: 'e3' } },
    ]);
    for (const item of events()) consumer.processed(item);
    expect([sent().length, memory.cursor]).toEqual([2, 's:2']);
    event('e4', 4);
    consumer.processed(events()[2]!);
    expect(memory.cursor).toBe('s:2');
    event('e3', 3);
    consumer.processed(events()[3]!);
    expect(memory.cursor).toBe('s:4');
  });

  it('consumer forgets the oldest ids first', () => {
    const { consumer, event, events } = active({ maxSeen: 2 });
    for (const sequence of [1, 2, 3]) {
      event(`e${String(sequence)}`, sequence);
      consumer.processed(events().at(-1)!);
    }
    event('e2', 2);
    event('e3', 3);
    expect(events()).toHaveLength(3);
    event('e1', 1);
    expect(events()).toHaveLength(4);
  });

  it('consumer resumes at the last cursor after a reconnect [S-148]', () => {
    const { consumer, memory, event, events, sent, ready, created, items } = active();
    const fresh = consumer.subscribe({ types: 'task.*', from_cursor: 's:0' });
    created('sub_0002');
    const dropped = consumer.subscribe({ types: 'a.b' });
    created('sub_0003');
    consumer.cancel(dropped);
    event('e1', 1);
    event('e2', 2);
    for (const item of events()) consumer.processed(item);
    const before = consumer.sessionId;
    consumer.disconnected();
    expect(items.at(-1)).toMatchObject({ type: 'session-ended', state: 'closed' });
    expect([memory.state, memory.id, fresh.state, dropped.state]).toEqual([
      'ended',
      undefined,
      'ended',
      'cancelled',
    ]);
    sent();
    consumer.open();
    expect(consumer.sessionId).not.toBe(before);
    ready();
    expect(
      sent()
        .slice(1)
        .map(({ payload }) => payload),
    ).toEqual([
      { types: 'memory.*', delivery_mode: 'replayable', from_cursor: 's:2' },
      { types: 'task.*', from_cursor: 's:0' },
    ]);
    created('sub_0001');
    expect(items.at(-1)).toMatchObject({ type: 'created', resumed: true, gap: false });
    // Events processed in the earlier session are not processed again [S-139].
    event('e2', 2);
    expect(events()).toHaveLength(2);
  });

  it('consumer reports a gap if it reconnects without a cursor', () => {
    const one = bench();
    one.consumer.open();
    one.ready();
    one.consumer.subscribe({ types: 'memory.*' });
    one.created('sub_0001');
    one.consumer.disconnected();
    one.consumer.open();
    one.ready();
    one.created('sub_0001');
    expect(one.items.at(-1)).toMatchObject({ type: 'created', resumed: true, gap: true });
  });

  it('consumer reports a gap if its cursor no longer exists', () => {
    const { consumer, memory, ready, sent, say, items } = active();
    consumer.disconnected();
    consumer.open();
    ready();
    say(
      'subscription.rejected',
      { error: wireError('subscription_rejected', 'cursor not available') },
      { causation_id: sent().at(-1)?.id },
    );
    expect(items.at(-1)).toMatchObject({
      type: 'rejected',
      subscription: memory,
      resumed: true,
      error: { message: 'cursor not available' },
    });
  });

  it('consumer ends all subscriptions with the session, whichever side ends it [S-101, S-102, S-103]', () => {
    for (const [type, payload, ended] of [
      [
        'session.closed',
        { reason: 'moved' },
        { type: 'session-ended', state: 'closed', reason: 'moved' },
      ],
      [
        'session.error',
        { error: wireError('session_timeout', 'x') },
        { type: 'session-ended', state: 'error', error: { code: 'session_timeout' } },
      ],
    ] as const) {
      const { consumer, memory, say, items, event, events, sent } = active();
      say(type, payload);
      expect([items.at(-1), memory.state]).toMatchObject([ended, 'ended']);
      event('e1', 1);
      expect([events(), sent()]).toEqual([[], []]);
      consumer.close();
      consumer.disconnected();
      expect(sent()).toEqual([]);
    }
    const { consumer, memory, sent, items } = active();
    consumer.close('done here');
    expect(sent()).toMatchObject([
      { type: 'session.closed', payload: { session_id: consumer.sessionId, reason: 'done here' } },
    ]);
    expect([items.at(-1)?.type, memory.state, consumer.state]).toEqual([
      'session-ended',
      'ended',
      'closed',
    ]);
  });

  it('consumer sends heartbeats if both sides want them, and ends the session after three missing ones [S-127, S-128]', async () => {
    const one = bench({ heartbeatMs: 100 });
    one.consumer.open();
    expect(one.sent()[0]?.payload).toMatchObject({ capabilities: { heartbeat_interval_ms: 100 } });
    one.say('session.ready', {
      session_id: one.consumer.sessionId,
      capabilities: { heartbeat_interval_ms: 200 },
    });
    await one.clock.advance(550);
    expect(one.sent().map(({ type }) => type)).toEqual(['session.heartbeat', 'session.heartbeat']);
    one.say('session.heartbeat', { session_id: one.consumer.sessionId });
    await one.clock.advance(599);
    expect(one.consumer.state).toBe('ready');
    await one.clock.advance(1);
    expect(one.consumer.state).toBe('error');
    expect(one.items.at(-1)).toMatchObject({
      type: 'session-ended',
      state: 'error',
      error: { code: 'session_timeout' },
    });
    expect(one.clock.pending()).toBe(0);
    const quiet = bench();
    quiet.consumer.open();
    quiet.say('session.ready', {
      session_id: quiet.consumer.sessionId,
      capabilities: { heartbeat_interval_ms: 0 },
    });
    await quiet.clock.advance(1e6);
    expect(quiet.sent().map(({ type }) => type)).toEqual(['session.opened']);
  });

  it('consumer reports the progress of a replay', () => {
    const { say, items } = active();
    say('event.replayed', { from_cursor: 's:42', to_cursor: 's:99', events_replayed: 57 });
    expect(items.at(-1)).toEqual({
      type: 'replayed',
      fromCursor: 's:42',
      toCursor: 's:99',
      count: 57,
    });
    say('event.replayed', { events_replayed: 'x' });
    expect(items.at(-1)).toEqual({
      type: 'replayed',
      fromCursor: undefined,
      toCursor: undefined,
      count: undefined,
    });
  });

  it('consumer rejects invalid messages, except rejections', () => {
    const { consumer, items, sent, say } = active();
    consumer.receive('{');
    consumer.receive({ bad: 'too long' });
    say('memory.fact.added', {}, { created_at: 'never' });
    say('event.rejected', {}, { created_at: 'never' });
    expect(items.slice(-4).map((item) => item.type)).toEqual(['bad', 'bad', 'bad', 'bad']);
    expect(sent().map((answer) => [answer.type, errorOf(answer).code])).toEqual([
      ['event.rejected', 'protocol_error'],
      ['event.rejected', 'invalid_envelope'],
    ]);
  });

  it('consumer ignores messages of other sessions and unexpected messages', () => {
    const { consumer, items, say, memory } = active();
    say('subscription.expired', { subscription_id: 'sub_0001' }, { session_id: 'sess_other' });
    say('session.closed', {}, { session_id: 'sess_other' });
    say('subscription.expired', { subscription_id: 'sub_0009' });
    say('subscription.requested', {});
    say('session.ready', { session_id: consumer.sessionId, capabilities: {} });
    expect(items.slice(-5).map(({ type }) => type)).toEqual([
      'ignored',
      'ignored',
      'ignored',
      'ignored',
      'ignored',
    ]);
    expect(memory.state).toBe('active');
  });

  it('consumer rejects invalid options', () => {
    for (const options of [
      { source: '' },
      { heartbeatMs: -1 },
      { maxPending: 0 },
      { maxSeen: 1.5 },
      { maxMessageBytes: -1 },
    ]) {
      expect(() => bench(options)).toThrow();
    }
  });
});

it('consumer does not call a subscription resumed if no earlier session requested it', () => {
  const { consumer, ready, created, items } = bench();
  consumer.subscribe({ types: 'memory.*' });
  consumer.open();
  consumer.disconnected();
  consumer.open();
  ready();
  created('sub_0001');
  expect(items.at(-1)).toMatchObject({ type: 'created', resumed: false });
});
