import { fakeClock, fakeRandom } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { Reconnector } from '../../src/resume/reconnector.js';

it('Reconnector doubles its delay from 500 ms to 30 s, until a connection was useful', () => {
  fakeClock();
  fakeRandom(1);
  const reconnector = new Reconnector({}, vi.fn());
  expect(Array.from({ length: 8 }, () => reconnector.schedule())).toEqual([
    500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000,
  ]);
  reconnector.reset();
  expect(reconnector.schedule()).toBe(500);
});

it('Reconnector obeys Retry-After for up to five minutes, and can be cancelled', async () => {
  const [clock, connect] = [fakeClock(), vi.fn()];
  fakeRandom(0);
  const reconnector = new Reconnector({}, connect);
  expect(reconnector.schedule(86_400_000)).toBe(300_000);
  await clock.advance(300_000);
  reconnector.schedule();
  reconnector.cancel();
  await clock.advance(300_000);
  expect(connect).toHaveBeenCalledOnce();
});
