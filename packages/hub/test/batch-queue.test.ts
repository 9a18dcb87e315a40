import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { BatchQueue } from '../src/durable/batch-queue.js';

function add(queue: BatchQueue, name: string, id: string, count: number): void {
  const events = Array.from({ length: count }, () => buildWire({ id }));
  void queue.add(events, { name, mayAdopt: false, isExempt: () => false });
}

it('a batch does not wait for the whole flood of another sender, which keeps its order', () => {
  const queue = new BatchQueue();
  for (const id of ['a', 'b', 'c', 'd', 'e']) add(queue, 'greedy', id, 400);
  add(queue, 'owner', 'hook', 1);

  const takeIds = () => queue.takeGroup().map(({ events }) => events[0]?.event.id);
  expect([takeIds(), takeIds(), takeIds()]).toEqual([['a', 'b', 'hook'], ['c', 'd'], ['e']]);
  expect(queue.events).toBe(0);
});
