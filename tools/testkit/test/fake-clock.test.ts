import { expect, it, onTestFinished, vi } from 'vitest';

import { fakeClock, fakeTimers, trackTest } from '../src/fake-clock.js';

it('a fake clock gets the timers of its test, but not those of a finished one', async () => {
  const wakeup = Promise.withResolvers<undefined>();
  await trackTest(async () => void wakeup.promise.then(() => setTimeout(vi.fn(), 1)));
  const clock = fakeClock();
  wakeup.resolve(undefined);
  await wakeup.promise;
  setTimeout(vi.fn(), 1);
  expect(clock.pending()).toBe(1);
});

it('fake timers leave out the immediates of a finished test too', async () => {
  const wakeup = Promise.withResolvers<undefined>();
  await trackTest(async () => void wakeup.promise.then(() => setImmediate(vi.fn())));
  fakeTimers({ toFake: ['setImmediate'] });
  onTestFinished(() => void vi.useRealTimers());
  wakeup.resolve(undefined);
  await wakeup.promise;
  setImmediate(vi.fn());
  expect(vi.getTimerCount()).toBe(1);
});
