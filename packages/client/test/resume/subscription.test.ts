import type { WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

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
