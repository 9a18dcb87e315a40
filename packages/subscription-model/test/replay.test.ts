import { describe, expect, it } from 'vitest';

import { type EventStream, memoryStream, StreamError } from '../src/index.js';
import { errorOf, events, message, modes, part, type Peer, rig } from './support.js';

describe('from_cursor', () => {
  it('producer replays events after the cursor, followed by live events [S-081, S-089, S-095, S-097]', () => {
    const { peer, publish } = rig();
    for (const id of ['e1', 'e2', 'e3', 'e4']) {
      publish(id, id === 'e3' ? { type: 'task.progress' } : {});
    }
    const one = peer().open();
    one.subscribe({ types: 'memory.*', delivery_mode: 'replayable', from_cursor: 'stream_01:1' });
    publish('e5');
    expect(events(one.all)).toEqual(['e2', 'e4', 'e5']);
    expect(modes(one.all)).toEqual(['replayable', 'replayable', 'replayable']);
    expect(one.all.map(({ type }) => type).slice(1, 5)).toEqual([
      'subscription.created',
      'memory.fact.added',
      'memory.fact.added',
      'event.replayed',
    ]);
  });

  it.each([
    ['earliest', ['e3', 'e4']],
    ['earliest:stream_01:1', ['e3', 'e4']],
    ['earliest:stream_01:3', ['e4']],
    ['earliest:restarted:3', ['e3', 'e4']],
  ])('producer replays what it still has from %s', (cursor, expected) => {
    const { peer, publish } = rig({ stream: memoryStream({ id: 'stream_01', maxEvents: 2 }) });
    for (const id of ['e1', 'e2', 'e3', 'e4']) publish(id);
    const one = peer().open();
    one.subscribe({ types: '*', from_cursor: cursor });
    expect(events(one.all)).toEqual(expected);
  });

  it('producer reports the end of a replay [S-142]', () => {
    const { peer, publish } = rig();
    for (let at = 1; at <= 99; at += 1) publish(`e${String(at)}`);
    const one = peer().open();
    const answers = (): unknown[] =>
      one.all.filter(({ type }) => type === 'event.replayed').map(({ payload }) => payload);
    one.subscribe({ types: 'memory.*', from_cursor: 'stream_01:42' });
    expect(answers()).toEqual([
      {
        subscription_id: 'sub_0001',
        from_cursor: 'stream_01:42',
        to_cursor: 'stream_01:99',
        events_replayed: 57,
      },
    ]);
    one.subscribe({ types: 'memory.*', from_cursor: 'stream_01:99' });
    expect(answers()[1]).toEqual({
      subscription_id: 'sub_0002',
      from_cursor: 'stream_01:99',
      to_cursor: 'stream_01:99',
      events_replayed: 0,
    });
  });

  it('producer without replay rejects a cursor [S-090, S-091, S-092]', () => {
    const { peer, publish, producer } = rig();
    publish('e1');
    const one = peer({ replay: false }).open();
    for (const delivery_mode of ['best_effort', 'at_least_once', 'replayable']) {
      const answer = one.request({ types: '*', from_cursor: 'stream_01:0', delivery_mode });
      expect(answer.type).toBe('subscription.rejected');
      expect(errorOf(answer)).toMatchObject({
        code: 'subscription_rejected',
        message: 'replay not supported',
        retryable: false,
        details: { reason: 'replay not supported' },
      });
    }
    expect(producer.stats().subscriptions).toBe(0);
    publish('e2');
    expect(one.take()).toEqual([]);
  });

  it.each([
    'stream_01:100',
    'stream_01:01',
    'stream_01:-1',
    'stream_01:',
    'stream_01:1e0',
    'stream_02:1',
    'e1',
    '',
    'stream_01:1 ',
    'stream_01:9007199254740993',
  ])('producer rejects the invalid cursor %j [S-098, S-092]', (cursor) => {
    const { peer, publish, producer } = rig();
    publish('e1');
    const one = peer().open();
    const answer = one.request({ types: '*', from_cursor: cursor });
    expect(answer.type).toBe('subscription.rejected');
    expect(errorOf(answer)).toMatchObject({
      code: 'subscription_rejected',
      message: 'cursor not available',
      retryable: false,
    });
    expect(producer.stats().subscriptions).toBe(0);
  });

  it('producer rejects cursors on stdio unless replay is enabled [S-146]', () => {
    const { peer } = rig();
    expect(
      errorOf(
        peer({ transport: 'stdio' }).open().request({ types: '*', from_cursor: 'stream_01:0' }),
      ),
    ).toMatchObject({
      code: 'subscription_rejected',
      message: 'replay not supported',
    });
    expect(
      peer({ transport: 'stdio', replay: true })
        .open()
        .request({ types: '*', from_cursor: 'stream_01:0' }).type,
    ).toBe('subscription.created');
  });

  it('producer rejects a cursor if an event after it was dropped [S-098]', () => {
    const { peer, publish } = rig({ stream: memoryStream({ id: 'stream_01', maxEvents: 2 }) });
    for (const id of ['e1', 'e2', 'e3', 'e4']) publish(id);
    const one = peer().open();
    expect(errorOf(one.request({ types: '*', from_cursor: 'stream_01:1' })).message).toBe(
      'cursor not available',
    );
    one.subscribe({ types: '*', from_cursor: 'stream_01:2' });
    expect(events(one.all)).toEqual(['e3', 'e4']);
  });

  it('replay works in all modes and does not drop events [S-089]', () => {
    const { peer, publish, producer } = rig();
    for (let at = 1; at <= 5; at += 1) publish(`e${String(at)}`);
    const one = peer().open();
    one.free = false;
    one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
    expect(events(one.all)).toEqual([]);
    publish('e6');
    one.free = true;
    one.connection.drained();
    expect(events(one.all)).toEqual(['e1', 'e2', 'e3', 'e4', 'e5', 'e6']);
    expect(new Set(modes(one.all))).toEqual(new Set(['best_effort']));
    one.free = false;
    publish('e7');
    publish('e8');
    expect(producer.stats().dropped).toBe(1);
  });

  it('other events of the session wait in order until the replay is complete [S-097]', () => {
    const { peer, publish } = rig({ maxUnacknowledged: 2 });
    for (const id of ['e1', 'e2', 'e3']) publish(id);
    const one = peer().open();
    one.subscribe({ types: 'task.*', delivery_mode: 'at_least_once' });
    one.subscribe({ types: 'memory.*', delivery_mode: 'replayable', from_cursor: 'stream_01:0' });
    publish('t1', { type: 'task.progress' });
    publish('e4');
    expect(events(one.all)).toEqual(['e1', 'e2']);
    for (const id of ['e1', 'e2', 'e3', 't1', 'e4']) one.acknowledge(id);
    expect(events(one.all)).toEqual(['e1', 'e2', 'e3', 't1', 'e4']);
  });

  it('replays run one after the other, only for the subscription that requested them', () => {
    const { peer, publish } = rig();
    for (const id of ['e1', 'e2']) publish(id);
    const one = peer().open();
    one.subscribe({ types: '*', delivery_mode: 'at_least_once' });
    publish('e3');
    one.acknowledge('e3');
    one.free = false;
    one.say('subscription.requested', {
      types: '*',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:1',
    });
    one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:2' });
    publish('e4');
    one.free = true;
    one.connection.drained();
    expect(
      one.all
        .filter(({ delivery }) => delivery !== undefined)
        .map(({ id, delivery }) => `${id} ${delivery?.mode ?? ''}`),
    ).toEqual([
      'e3 at_least_once',
      'e2 replayable',
      'e3 replayable',
      'e3 best_effort',
      'e4 replayable',
    ]);
  });

  it('new replay does not interrupt a session that is catching up', () => {
    const { peer, publish } = rig({ maxUnacknowledged: 2 });
    const one = peer().open();
    one.subscribe({ types: 'task.*', delivery_mode: 'at_least_once' });
    for (const id of ['t1', 't2', 't3', 't4']) publish(id, { type: 'task.progress' });
    one.acknowledge('t1');
    publish('e5');
    one.say('subscription.requested', {
      types: '*',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:2',
    });
    publish('t6', { type: 'task.progress' });
    for (const id of ['t2', 't3', 't4', 't3', 't4', 'e5', 't6']) one.acknowledge(id);
    expect(events(one.all)).toEqual(['t1', 't2', 't3', 't4', 't3', 't4', 'e5', 't6']);
    expect(
      one.all
        .filter(({ type }) => type === 'event.replayed')
        .map(({ payload }) => (payload as { events_replayed: number }).events_replayed),
    ).toEqual([3]);
  });

  it('replay ends with its subscription, session and transport', () => {
    const { peer, publish } = rig();
    for (let at = 1; at <= 3; at += 1) publish(`e${String(at)}`);
    for (const end of ['cancel', 'session', 'transport'] as const) {
      const one = peer().open();
      one.free = false;
      one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
      if (end === 'cancel') one.say('subscription.cancelled', { subscription_id: 'sub_0001' });
      if (end === 'session') one.say('session.closed', { session_id: 'sess_1' });
      if (end === 'transport') one.connection.close();
      one.free = true;
      one.connection.drained();
      expect(events(one.all)).toEqual([]);
    }
  });

  it('consumer resumes at the last received cursor after a reconnect [S-089, S-095, S-097]', () => {
    const { peer, publish } = rig();
    const one = peer().open();
    one.subscribe({ types: '*', delivery_mode: 'replayable' });
    publish('e1');
    publish('e2');
    const cursor = one.all.at(-1)?.delivery?.cursor;
    one.connection.close();
    publish('e3');
    const two = peer().open();
    two.subscribe({ types: '*', delivery_mode: 'replayable', from_cursor: cursor });
    publish('e4');
    expect(events(two.all)).toEqual(['e3', 'e4']);
  });

  it('consumer gets a cursor before its first event', () => {
    const { peer, publish } = rig();
    publish('e1');
    expect(part(peer().open().request({ types: '*' }), 'cursor')).toBe('stream_01:1');
    expect(peer({ replay: false }).open().request({ types: '*' }).payload).not.toHaveProperty(
      'cursor',
    );
  });
});

/** A memory stream that reads and opens asynchronously and can fail, controlled by the test. */
function slowStream(): {
  readonly stream: EventStream;
  readonly go: (failure?: Error) => Promise<void>;
  readonly waiting: () => number;
} {
  const inner = memoryStream({ id: 'stream_01' });
  const latches: { readonly pass: () => void; readonly fail: (error: Error) => void }[] = [];
  const latch = (): Promise<void> => new Promise((pass, fail) => latches.push({ pass, fail }));
  const slow = (reader: ReturnType<EventStream['read']>): ReturnType<EventStream['read']> => ({
    ...reader,
    next: async () => {
      await latch();
      return reader.next();
    },
  });
  const stream: EventStream = {
    ...inner,
    open: async (cursor) => {
      // Read up to the current end, and return the result later.
      const reader = inner.open(cursor);
      await latch();
      return reader instanceof Promise || reader === undefined ? undefined : slow(reader);
    },
    read: (after) => slow(inner.read(after)),
  };
  return {
    stream,
    waiting: () => latches.length,
    go: async (failure) => {
      const next = latches.shift();
      if (failure === undefined) next?.pass();
      else next?.fail(failure);
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
}

describe('a stream that takes its time', () => {
  it('no events are lost or duplicated between request and answer [S-049, S-052, S-097]', async () => {
    const { stream, go, waiting } = slowStream();
    const { peer, publish } = rig({ stream });
    publish('e1');
    publish('e2');
    const one = peer().open();
    one.subscribe({ types: 'task.*', delivery_mode: 'at_least_once' });
    one.say('subscription.requested', {
      types: 'memory.*',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:1',
    });
    publish('e3');
    publish('t1', { type: 'task.progress' });
    expect(events(one.take())).toEqual(['t1']);
    await go();
    expect(one.take().map(({ type }) => type)).toEqual(['subscription.created']);
    publish('e4');
    while (waiting() > 0) await go();
    publish('e5');
    while (waiting() > 0) await go();
    expect(events(one.take())).toEqual(['e2', 'e3', 'e4', 'e5']);
  });

  it('producer counts pending cursors, and sends no answer after the session has ended', async () => {
    const { stream, go } = slowStream();
    const { peer, producer } = rig({ stream, maxSubscriptionsPerSession: 2 });
    const one = peer().open();
    for (let at = 0; at < 3; at += 1) {
      one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
    }
    expect(one.take().map((answer) => errorOf(answer).details?.reason)).toEqual(['limit']);
    one.say('session.closed', { session_id: 'sess_1' });
    await go();
    await go();
    expect(one.take()).toEqual([]);
    expect(producer.stats().subscriptions).toBe(0);
  });

  it('producer rejects the request if a cursor cannot be opened, and ends the subscription if reading fails', async () => {
    const { stream, go } = slowStream();
    const { peer, publish, incidents, producer } = rig({ stream });
    publish('e1');
    const one = peer().open();
    one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
    await go(new Error('disk'));
    const [answer] = one.take();
    expect([answer?.type, errorOf(answer)]).toMatchObject([
      'subscription.rejected',
      { code: 'internal_error', retryable: true },
    ]);
    one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
    await go();
    await go(new Error('disk'));
    expect(one.take()).toMatchObject([
      { type: 'subscription.created' },
      { type: 'subscription.expired', payload: { reason: 'stream_failed' } },
    ]);
    expect(incidents).toMatchObject([
      { type: 'stream-failed', sessionId: 'sess_1' },
      { type: 'stream-failed', sessionId: 'sess_1' },
    ]);
    one.say('subscription.requested', { types: '*', from_cursor: 'stream_01:0' });
    await go();
    await go(new StreamError('evicted', 'gone'));
    expect(one.take().at(-1)).toMatchObject({
      type: 'subscription.expired',
      payload: { reason: 'events_lost' },
    });
    expect(producer.stats().subscriptions).toBe(0);
  });

  it('producer handles synchronous errors of a stream too', () => {
    const { peer } = rig({
      stream: {
        ...memoryStream({ id: 'stream_01' }),
        open: () => {
          throw new Error('disk');
        },
      },
    });
    expect(errorOf(peer().open().request({ types: '*', from_cursor: 'stream_01:0' })).code).toBe(
      'internal_error',
    );
  });

  it('other replays continue if the current one is cancelled', async () => {
    const { stream, go, waiting } = slowStream();
    const { peer, publish } = rig({ stream });
    publish('e1');
    const one = peer().open();
    one.subscribe({ types: 'task.*', delivery_mode: 'at_least_once' });
    one.say('subscription.requested', { types: 'memory.*', from_cursor: 'stream_01:0' });
    await go();
    publish('t1', { type: 'task.progress' });
    expect(waiting()).toBe(1);
    one.say('subscription.cancelled', { subscription_id: 'sub_0002' });
    while (waiting() > 0) await go();
    expect(events(one.take())).toEqual(['t1']);
  });
});

it('replay starts when the replay before it has lost its events', () => {
  const { peer, publish } = rig({ stream: memoryStream({ id: 's', maxEvents: 2 }) });
  const one = peer().open();
  publish('e1');
  publish('e2');
  one.free = false;
  one.subscribe({ types: '*', from_cursor: 's:0' });
  one.subscribe({ types: '*', from_cursor: 's:1' });
  publish('e3');
  one.free = true;
  one.connection.drained();
  expect(events(one.take())).toEqual(['e2', 'e3']);
});

it.each([
  [{}, ['new']],
  [{ from_cursor: 'stream_01:0' }, ['old', 'new']],
])(
  'subscription with %j gets an event that is published while its consumer handles subscription.created',
  (options, expected) => {
    const { peer, publish } = rig();
    const one = peer({
      send(text) {
        one.texts.push(text);
        if (text.includes('subscription.created')) publish('new');
        return true;
      },
    });
    publish('old');
    one.open().subscribe({ types: '*', delivery_mode: 'replayable', ...options });
    expect(events(one.all)).toEqual(expected);
  },
);

it('memoryStream rejects all cursors before an event that was too large to store', () => {
  const stream = memoryStream({ maxBytes: 2_000 });
  const positions = [
    stream.head(),
    stream.append(message()),
    stream.append(message({ payload: 'x'.repeat(2_000) })),
  ];
  expect(positions.map(({ cursor }) => stream.open(cursor) !== undefined)).toEqual([
    false,
    false,
    true,
  ]);
});

describe('a filter that rarely matches', () => {
  const OTHER = { type: 'task.progress' };
  const cursors = (one: Peer) => one.take().flatMap((each) => part(each, 'to_cursor') ?? []);

  it('an idle subscription gets the current cursor while the stream moves, and at the close', async () => {
    const { peer, publish, clock, producer } = rig();
    const [rare, all, pipe] = [peer().open(), peer().open(), peer({ transport: 'stdio' }).open()];
    for (const one of [rare, pipe]) one.subscribe({ types: 'memory.*' });
    all.subscribe({ types: '*' });
    for (const id of ['e1', 'e2']) publish(id, OTHER);
    await clock.advance(60_000);
    publish('e3', OTHER);
    producer.close();
    expect([rare, all, pipe].map(cursors)).toEqual([['stream_01:2', 'stream_01:3'], [], []]);
    expect(clock.pending()).toBe(0);
  });

  it('a new cursor waits for an unacknowledged event', async () => {
    const { peer, publish, clock } = rig();
    const one = peer().open();
    one.subscribe({ types: 'memory.*', delivery_mode: 'replayable' });
    publish('e1');
    publish('e2', OTHER);
    await clock.advance(10_000);
    expect(cursors(one)).toEqual([]);
    one.acknowledge('e1');
    await clock.advance(5_000);
    expect(cursors(one)).toEqual(['stream_01:2']);
  });

  it('a new cursor overtakes neither a slow replay nor the notice of dropped events', async () => {
    const stream = memoryStream();
    const reader = {
      ...stream.read(stream.head()),
      next: () => new Promise<never>(() => undefined),
    };
    const { peer, publish, clock } = rig({ stream: { ...stream, open: () => reader } });
    const [replaying, full] = [peer().open(), peer().open()];
    replaying.subscribe({ types: '*', from_cursor: 'earliest' });
    full.free = false;
    full.subscribe({ types: '*' });
    publish('e1');
    await clock.advance(10_000);
    expect([replaying, full].map(cursors)).toEqual([[], []]);
  });
});
