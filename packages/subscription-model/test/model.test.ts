import { fakeClock } from '@aepkit/testkit/fake-clock';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import {
  type ConsumerItem,
  type ConsumerSubscription,
  type DeliveryMode,
  type EventItem,
  memoryStream,
  type Message,
  type ProducerConnection,
  SubscriptionConsumer,
  SubscriptionProducer,
} from '../src/index.js';

/**
 * The model: the published events in order, and the events that each subscription has processed. It
 * knows nothing about windows or repetitions, and checks at the end that each mode kept its
 * promise.
 */
const KINDS = ['memory.added', 'memory.fact.added', 'task.progress'] as const;
const FILTERS = ['*', 'memory.*', 'task.*', 'memory.fact.added'] as const;

type Step =
  | { readonly do: 'publish'; readonly kind: (typeof KINDS)[number] }
  | {
      readonly do: 'subscribe';
      readonly types: (typeof FILTERS)[number];
      readonly mode: DeliveryMode;
      readonly fromStart: boolean;
    }
  | { readonly do: 'cancel'; readonly which: number }
  | { readonly do: 'down'; readonly count: number }
  | { readonly do: 'up'; readonly count: number }
  | { readonly do: 'process'; readonly which: number }
  | { readonly do: 'refuse'; readonly which: number }
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'cut' }
  | { readonly do: 'restart' }
  | { readonly do: 'fill' }
  | { readonly do: 'drain' };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant('publish' as const), kind: fc.constantFrom(...KINDS) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('subscribe' as const),
      types: fc.constantFrom(...FILTERS),
      mode: fc.constantFrom(
        'best_effort' as const,
        'at_least_once' as const,
        'replayable' as const,
      ),
      fromStart: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('cancel' as const), which: fc.nat(5) }) },
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant('down' as const),
      count: fc.integer({ min: 1, max: 6 }),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant('up' as const), count: fc.integer({ min: 1, max: 6 }) }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('process' as const), which: fc.nat(5) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('refuse' as const), which: fc.nat(5) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('wait' as const),
      ms: fc.constantFrom(500, 3_000, 40_000),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ do: 'cut' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'restart' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'fill' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'drain' as const }) },
);

interface Watched {
  /** The current process. */
  subscription: ConsumerSubscription;
  readonly mode: DeliveryMode;
  /** Published before the subscription was created, without a request for them. */
  skipped: number;
  created: boolean;
}

async function play(steps: readonly Step[], window: number): Promise<void> {
  const clock = fakeClock();
  const producer = new SubscriptionProducer({
    source: 'memory:main',
    stream: memoryStream({ id: 's' }),
    maxUnacknowledged: window,
    retry: { maxAttempts: Infinity },
  });
  const published: Message[] = [];
  const watched: Watched[] = [];
  const given: EventItem[] = [];
  /** In processing order, with the delivery mode and the process. */
  let processed: EventItem[] = [];
  const processes: EventItem[][] = [processed];
  let up: string[] = [];
  let down: string[] = [];
  let full = false;
  let connection: ProducerConnection | undefined;

  const onItem = (item: ConsumerItem): void => {
    if (item.type === 'created') {
      const one = watched.find(({ subscription }) => subscription === item.subscription);
      if (one !== undefined && !one.created) {
        one.created = true;
        const cursor = Number((one.subscription.cursor ?? 's:0').slice(2));
        one.skipped = one.subscription.filter.fromCursor === undefined ? cursor : 0;
      }
      expect(item.gap).toBe(false);
    } else if (item.type === 'event') {
      if (item.mode === 'best_effort') processed.push(item);
      else given.push(item);
    } else {
      // Without limits, nothing may be lost, rejected or given up.
      expect([
        'rejected',
        'expired',
        'message-rejected',
        'dead-letter',
        'bad',
        'postponed',
        'ignored',
      ]).not.toContain(item.type);
    }
  };
  const begin = (): SubscriptionConsumer =>
    new SubscriptionConsumer({ source: 'agent:a', send: (text) => up.push(text), onItem });
  let consumer = begin();
  const connect = (): void => {
    up = [];
    down = [];
    full = false;
    connection = producer.connect({
      transport: 'model',
      send: (text) => {
        down.push(text);
        return !full;
      },
    });
    consumer.open();
  };
  const drain = (): void => {
    full = false;
    connection?.drained();
  };
  const carry = (count: number, from: 'up' | 'down'): void => {
    for (let left = count; left > 0; left -= 1) {
      const text = (from === 'up' ? up : down).shift();
      if (text === undefined) return;
      if (from === 'up') connection?.receive(text);
      else consumer.receive(text);
    }
  };
  const publish = (type: string): void => {
    const id = `e${String(published.length + 1)}`;
    producer.publish({ id, type, payload: null });
    published.push({ type, source: 'memory:main', id } as Message);
  };
  connect();

  /** The process ends with its unprocessed events. The next one starts with the stored cursors. */
  const restart = (): void => {
    connection?.close();
    consumer.disconnected();
    given.length = 0;
    processed = [];
    processes.push(processed);
    consumer = begin();
    for (const one of watched) {
      const { cursor, state, filter } = one.subscription;
      if (state !== 'ended') continue;
      const stored = cursor === undefined ? {} : { from_cursor: cursor };
      one.subscription = consumer.subscribe({ ...filter.source, ...stored });
      one.created &&= cursor !== undefined;
    }
    connect();
  };
  const perform = async (now: Step): Promise<void> => {
    switch (now.do) {
      case 'publish':
        publish(now.kind);
        break;
      case 'subscribe': {
        const { types, mode } = now;
        const subscription = consumer.subscribe({
          types,
          delivery_mode: mode,
          ...(now.fromStart ? { from_cursor: 's:0' } : {}),
        });
        watched.push({ subscription, mode, skipped: 0, created: false });
        break;
      }
      case 'cancel': {
        const one = watched[now.which % Math.max(1, watched.length)];
        if (one !== undefined && consumer.subscriptions.includes(one.subscription)) {
          consumer.cancel(one.subscription);
        }
        break;
      }
      case 'up':
      case 'down':
        carry(now.count, now.do);
        break;
      case 'process':
      case 'refuse': {
        const [item] = given.splice(now.which % Math.max(1, given.length), 1);
        if (item === undefined) break;
        if (now.do === 'refuse') {
          consumer.reject(item, { code: 'internal_error', message: 'later', retryable: true });
        } else {
          processed.push(item);
          consumer.processed(item);
        }
        break;
      }
      case 'wait':
        await clock.advance(now.ms);
        break;
      case 'cut':
        // Everything in flight is lost, in both directions.
        connection?.close();
        consumer.disconnected();
        connect();
        break;
      case 'restart':
        restart();
        break;
      case 'fill':
        full = true;
        break;
      case 'drain':
        drain();
        break;
    }
  };
  for (const now of steps) await perform(now);

  // From here on nothing is lost, everything is processed, and time passes for rejected events.
  for (let quiet = 0; quiet < 4;) {
    drain();
    const busy = up.length + down.length + given.length > 0;
    carry(Infinity, 'up');
    carry(Infinity, 'down');
    for (const item of given.splice(0)) {
      processed.push(item);
      consumer.processed(item);
    }
    if (!busy) {
      quiet += 1;
      // A cursor can stay before events that were ambiguous during a replay. The next event must
      // move it.
      if (quiet === 2) KINDS.forEach(publish);
      await clock.advance(40_000);
    }
  }

  expectPromisesKept(published, watched, processes);
  // The producer waits for no acknowledgement.
  for (const info of producer.subscriptions()) expect(info.pending).toBe(0);
  consumer.close();
  connection?.close();
  producer.close();
  expect(clock.pending()).toBe(0);
}

/** `processes` has the events that each process of the consumer has handled. */
function expectPromisesKept(
  published: readonly Message[],
  watched: readonly Watched[],
  processes: readonly EventItem[][],
): void {
  // A process handles an id once, whatever the mode and the number of subscriptions (C4).
  for (const of of processes) {
    expect(of.map(({ message }) => message.id).toSorted()).toEqual(
      [...new Set(of.map(({ message }) => message.id))].toSorted(),
    );
  }
  const all = processes.flat();
  const done = new Set(all.map(({ message }) => message.id));
  for (const { subscription, mode, skipped, created } of watched) {
    const mine = published.slice(skipped).filter((event) => subscription.filter.matches(event));
    // Only requested events may arrive.
    for (const { message, subscriptions } of all) {
      if (subscriptions.includes(subscription)) {
        expect(subscription.filter.matches(message)).toBe(true);
      }
    }
    if (subscription.state !== 'active' || mode === 'best_effort' || !created) continue;
    // In durable modes, all events since the subscription was created, or since the start if
    // requested, were processed.
    expect(mine.filter(({ id }) => !done.has(id))).toEqual([]);
    // The cursor is after the last event, whether or not that matched.
    expect(subscription.cursor).toBe(`s:${published.length}`);
  }
  for (const { mode, message } of all) expect(message.delivery?.mode).toBe(mode);
}

describe('any course of events', () => {
  it('all delivery modes keep their promises for random sequences of actions [S-079, S-080, S-081, S-097, S-139]', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(step, { minLength: 10, maxLength: 120 }),
        fc.constantFrom(1, 2, 5, 256),
        (steps, window) => play(steps, window),
      ),
      { numRuns: Number(process.env.MODEL_RUNS ?? 150) },
    );
  });
});
