import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { ItemQueue } from '../../src/resume/item-queue.js';
import { eventItem } from '../../src/resume/items.js';

it('a queue that drops its Events keeps the statuses in order, and counts only them', () => {
  const queue = new ItemQueue();
  queue.push({ type: 'withheld' });
  queue.push(eventItem(buildWire({ seq: 0 }), 'new'));
  queue.push({ type: 'cursor', cursor: 'c' });
  queue.push({ type: 'gap', reason: 'dropped' });
  queue.dropEvents();
  expect([queue.shift()?.type, queue.shift()?.type, queue.shift(), queue.bytes]).toEqual([
    'withheld',
    'gap',
    undefined,
    0,
  ]);
});
