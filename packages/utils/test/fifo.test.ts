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

it('an item that is put back into a Fifo comes out first', () => {
  const queue = new Fifo<number>();
  queue.push(2);
  queue.unshift(1);
  expect([queue.first, queue.last, queue.shift(), queue.shift()]).toEqual([1, 2, 1, 2]);
});
