import type { WireEvent } from '@aepkit/envelope';
import { buildWire, tick } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { SubscribeOptions } from '../../src/resume/subscribe-options.js';
import { Subscription } from '../../src/resume/subscription.js';

class Scripted extends Subscription {
  /** Plays one connection that is cut, and returns the cursor that it asked for. */
  play(...messages: (string | WireEvent)[]): string {
    const request = this.firstRequest()!;
    const { cursor } = this;
    this.accept(request);
    for (const message of messages) {
      if (typeof message === 'string') this.receiveCursor(message);
      else this.receive(message);
    }
    return cursor;
  }

  protected connect(): void {
    // The test calls `play` instead.
  }

  protected disconnect(): void {
    // There's no connection.
  }

  protected fit(): number {
    return Infinity;
  }
}

const [first, second, third] = [0, 1, 2].map((seq) => buildWire({ seq }));

it.each([
  ['nothing', []],
  ['only duplicates', [first!, second!]],
])('a subscription keeps its cursor through connections that bring %s', (_, repeats) => {
  const cursors = ['c', 'c', 'c', 'c', 'c'];
  const subscription = new Scripted({});
  subscription.play('c', first!, second!, third!);
  expect(cursors.map(() => subscription.play('c', ...repeats))).toEqual(cursors);
});

it('a subscription takes a new Event without a position, though its last one is never repeated', async () => {
  const routed = (id: string) => buildWire({ id, type: 'attention.routed', seq: undefined });
  const subscription = new Scripted({});
  subscription.play('c', routed('evicted'));
  subscription.play('c', '', routed('new'), 'd', first!);
  const ids = [];
  for await (const { id, seq } of subscription) {
    if (seq === 0) break;
    ids.push(id);
  }
  expect(ids).toEqual(['evicted', 'new']);
});

/** Starts as a real subscription does, with a memory of two ids. */
class Forgetful extends Scripted {
  readonly stats = this.counts;

  constructor(options: SubscribeOptions) {
    super({ ...options, maxSeen: 2 });
    this.start();
  }
}

const saved = { source: first!.event.source, session: first!.event.session!, epoch: 0, seq: 1 };
const positions = { load: () => [saved], save: () => undefined };

it('a first subscription to everything gets a late Event, however many came before it', () => {
  const subscription = new Forgetful({ from: 'all' });
  subscription.play(...[1, 2, 3, 4, 0].map((seq) => buildWire({ seq })));
  expect(subscription.stats).toMatchObject({ events: 5, duplicates: 0 });
});

it('saved positions skip the Events of a replay, but not a late one that follows it', async () => {
  const subscription = new Forgetful({ from: 'all', positions });
  await tick();
  subscription.play(second!, 'end', first!);
  expect(subscription.stats).toMatchObject({ events: 1, duplicates: 1 });
});

it.each([
  ['ignores the checkpoints of its replay', ['c~1', second!], ''],
  ["uses a catch-up's checkpoints", [second!, 'c', third!, 'd~3'], 'd~3'],
])('a subscription that starts from saved positions %s', async (_, messages, cursor) => {
  const subscription = new Forgetful({ from: 'all', positions });
  await tick();
  subscription.play(...messages);
  expect(subscription.play()).toBe(cursor);
});

it('an error from onStatus ends the loop, even if saving positions has failed too', async () => {
  const subscription = new Forgetful({
    positions: { load: () => [], save: () => Promise.reject(new Error('disk full')) },
    onStatus({ type }) {
      if (type === 'gap') throw new Error('a gap');
    },
  });
  await tick();
  subscription.play(first!, '');
  await expect(Array.fromAsync(subscription)).rejects.toThrow('a gap');
});
