import { expect, it, vi } from 'vitest';

import { fakeClock, trackTest } from '../src/fake-clock.js';

it('a fake clock gets the timers of its test, but not those of a finished one', async () => {
  const wakeup = Promise.withResolvers<undefined>();
  await trackTest(async () => void wakeup.promise.then(() => setTimeout(vi.fn(), 1)));
  const clock = fakeClock();
  wakeup.resolve(undefined);
  await wakeup.promise;
  setTimeout(vi.fn(), 1);
  expect(clock.pending()).toBe(1);
});
