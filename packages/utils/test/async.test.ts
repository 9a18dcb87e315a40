import { getEventListeners } from 'node:events';

import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { defined, Fifo, serial, systemTimers, Wakeup, withDeadline, within } from '../src/index.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('Fifo returns items in order while others are added', () => {
  const queue = new Fifo<number>();
  for (const item of [1, 2]) queue.push(item);
  expect([queue.first, queue.shift()]).toEqual([1, 1]);
  queue.push(3);
  expect([queue.length, queue.first, queue.shift(), queue.shift(), queue.shift()]).toEqual([
    2,
    2,
    2,
    3,
    undefined,
  ]);
});

it('serial starts a task after the one before has ended, even with an error', async () => {
  const [run, wakeup, second] = [serial(), new Wakeup(), vi.fn()];
  const results = Promise.allSettled([
    run(() => wakeup.wait().then(() => Promise.reject(new Error('first')))),
    run(second),
  ]);
  await vi.runAllTimersAsync();
  expect(second).not.toHaveBeenCalled();
  wakeup.wake();
  expect(await results).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled' }]);
});

it('within stops waiting after the time, and with the signal of the caller', async () => {
  const [never, caller, done] = [new Wakeup().wait(), new AbortController(), vi.fn()];
  void within(systemTimers, 100, never).then(done);
  await vi.advanceTimersByTimeAsync(99);
  expect(done).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(done).toHaveBeenCalled();
  const waiting = within(systemTimers, Infinity, never, caller.signal);
  caller.abort();
  await Promise.all([waiting, within(systemTimers, Infinity, never, caller.signal)]);
});

it('withDeadline leaves no timer and no listener', async () => {
  const { signal } = new AbortController();
  expect(await withDeadline(systemTimers, 100, signal, async () => 1)).toBe(1);
  expect([vi.getTimerCount(), getEventListeners(signal, 'abort')]).toEqual([0, []]);
});

it('defined removes only members that are undefined', () => {
  expect(defined({ a: undefined, b: null, c: 0 })).toStrictEqual({ b: null, c: 0 });
});
