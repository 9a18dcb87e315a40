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
  ['keeps its cursor if they bring nothing', [], ['c', 'c', 'c', 'c']],
  ['gives up its cursor if three bring only duplicates', [first!, second!], ['c', 'c', 'c', '']],
])('a subscription whose connections are cut %s', (_, repeats, cursors) => {
  const subscription = new Scripted({});
  subscription.play('c', first!, second!, third!);
  expect(cursors.map(() => subscription.play('c', ...repeats))).toEqual(cursors);
});
