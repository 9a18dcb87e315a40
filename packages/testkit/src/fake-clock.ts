import { onTestFinished, vi } from 'vitest';

import { tick } from './waiting.js';

/** Moves and counts the fake timers of vitest. */
export interface FakeClock {
  /** Returns `performance.now()`. */
  now(): number;
  /** Moves the time, and runs the timers that are due. */
  advance(ms: number): Promise<void>;
  /** Returns the number of timers that wait. */
  pending(): number;
}

/** Replaces `setTimeout`, `Date` and `performance` until the end of the test. The date is 2026-01-01. All calls in one test share the clock. */
export function fakeClock(): FakeClock {
  if (!vi.isFakeTimers()) vi.useFakeTimers({ now: Date.UTC(2026, 0, 1), toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  return { now: () => performance.now(), advance: (ms) => vi.advanceTimersByTimeAsync(ms).then(tick), pending: () => vi.getTimerCount() };
}

/** Makes `Math.random` return one value until the end of the test. */
export function fakeRandom(value: number): void {
  const random = vi.spyOn(Math, 'random').mockReturnValue(value);
  onTestFinished(() => random.mockRestore());
}
