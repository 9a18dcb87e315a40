import { dataSettings } from '@aepkit/config/internal';
import type { EventLog } from '@aepkit/hub';
import { connect, type SubscribeOptions } from '@aepkit/subscription-model/client';
import { onTestFinished } from 'vitest';

import { subscriptionsPlugin } from '../../../src/plugins/subscriptions/index.js';
import { startPlugins } from '../../../src/testing.js';

/** Serves a log until the test ends. */
export async function serve(events: EventLog & { close?(): Promise<void> }, localRead = 'full') {
  const endpoint = await startPlugins([subscriptionsPlugin], {
    settings: { subscriptions: true, 'local-read': localRead },
    store: {
      settings: dataSettings,
      open: () => ({ id: 'test', events, close: async () => await events.close?.() }),
    },
  });
  onTestFinished(() => endpoint.close());

  function subscribe(options: SubscribeOptions = {}, headers = {}) {
    const client = connect(endpoint.url, { headers, minBackoffMs: 1 });
    onTestFinished(() => client.close());
    return client.subscribe(options);
  }

  /** Returns the session of each Event after a cursor, and `gap` for each gap. */
  async function replay(cursor = 'earliest', options: SubscribeOptions = {}, headers = {}) {
    const subscription = subscribe({ from: { cursor }, live: false, ...options }, headers);
    return (await Array.fromAsync(subscription.items())).flatMap((item) => {
      if (item.type === 'message') return item.message.session_id;
      return item.type === 'open' || item.type === 'closed' ? [] : item.type;
    });
  }

  /** Returns the cursor at the end of the log. */
  async function head(): Promise<string> {
    const subscription = subscribe({ live: false });
    await Array.fromAsync(subscription);
    return subscription.cursor!;
  }

  return { ...endpoint, subscribe, replay, head };
}

export async function take<T>(items: AsyncIterable<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  for await (const item of items) if (taken.push(item) === count) break;
  return taken;
}
