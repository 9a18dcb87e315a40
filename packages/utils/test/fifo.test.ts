import { expect, it } from 'vitest';

import { Fifo } from '../src/index.js';

it('Fifo returns items in order while others are added', () => {
  const queue = new Fifo<number>();
  for (const item of [1, 2]) queue.push(item);
  expect([queue.first, queue.shift()]).toEqual([1, 1]);
  expect(queue.last).toBe(2);
  queue.push(3);
  expect(queue.last).toBe(3);
  expect([queue.length, queue.first, queue.shift(), queue.shift(), queue.shift()]).toEqual([
    2,
    2,
    2,
    3,
    undefined,
  ]);
});
