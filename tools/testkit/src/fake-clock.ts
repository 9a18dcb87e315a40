import { AsyncLocalStorage } from 'node:async_hooks';

import { onTestFinished, vi } from 'vitest';

import { tick } from './waiting.js';

/** The test that started the running code. */
const origin = new AsyncLocalStorage<{ isOver: boolean }>();

/**
 * Wraps each test. Tests share a process, so what one leaves running, such as a heartbeat, would
 * otherwise set its next timer on the fake clock of another.
 */
export async function trackTest(run: () => Promise<void>): Promise<void> {
  const test = { isOver: false };
  try {
    await origin.run(test, run);
  } finally {
    test.isOver = true;
  }
}

/** Like `vi.useFakeTimers`, except that whatever earlier tests left running keeps real timers. */
export function fakeTimers(options: Parameters<typeof vi.useFakeTimers>[0]): void {
  vi.useRealTimers();
  const real = { setTimeout, setInterval, setImmediate };
  vi.useFakeTimers(options);
  for (const name of ['setTimeout', 'setInterval', 'setImmediate'] as const) {
    if (globalThis[name] === real[name]) continue;
    const timer = new Proxy(globalThis[name], {
      apply: (fake, self, values): unknown =>
        Reflect.apply(origin.getStore()?.isOver === true ? real[name] : fake, self, values),
    });
    Object.assign(globalThis, { [name]: timer });
  }
}

/** Result of {@link fakeClock}. */
export type FakeClock = ReturnType<typeof fakeClock>;

/**
 * Replaces `setTimeout`, `Date` and `performance` until the end of the test. The date is
 * 2026-01-01. A second `fakeClock()` in a test uses the same clock. `advance` moves the time and
 * runs the timers that are due. `pending` returns the number of timers that wait. `now` is the time
 * of `performance`, not the date. `setImmediate` and `setInterval` stay real.
 */
export function fakeClock() {
  if (!vi.isFakeTimers()) {
    fakeTimers({
      now: Date.UTC(2026, 0, 1),
      toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'],
    });
  }
  onTestFinished(() => {
    vi.useRealTimers();
  });
  return {
    now: () => performance.now(),
    advance: (ms: number) => vi.advanceTimersByTimeAsync(ms).then(tick),
    pending: () => vi.getTimerCount(),
  };
}

/** Makes `Math.random` return one value until the end of the test. */
export function fakeRandom(value: number): void {
  const random = vi.spyOn(Math, 'random').mockReturnValue(value);
  onTestFinished(() => random.mockRestore());
}
