import { setImmediate } from 'node:timers/promises';

import { expect, it, vi } from 'vitest';

import { coalesced, serial, Wakeup } from '../src/index.js';

it('serial starts a task after the one before has ended, even with an error', async () => {
  const run = serial();
  const wakeup = new Wakeup();
  const second = vi.fn();
  const results = Promise.allSettled([
    run(() => wakeup.wait().then(() => Promise.reject(new Error('first')))),
    run(second),
  ]);
  await setImmediate();
  expect(second).not.toHaveBeenCalled();

  wakeup.wake();
  expect(await results).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled' }]);
});

it('coalesced lets all calls during a run share the next run', async () => {
  const firstRun = Promise.withResolvers<string>();
  const task = vi.fn(() => Promise.resolve('second')).mockReturnValueOnce(firstRun.promise);
  const run = coalesced(task);
  const first = run();
  await setImmediate();

  const later = [run(), run()];
  firstRun.resolve('first');
  expect(await Promise.all([first, ...later])).toEqual(['first', 'second', 'second']);
  expect(task).toHaveBeenCalledTimes(2);
});
