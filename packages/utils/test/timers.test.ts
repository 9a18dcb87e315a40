import { getEventListeners } from 'node:events';

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

import {
  abortable,
  after,
  backgroundTimers,
  delay,
  MAX_TIMER_MS,
  systemTimers,
  Wakeup,
  withDeadline,
  within,
} from '../src/index.js';

describe('timers', () => {
  afterEach(() => void vi.useRealTimers());

  it('after calls back once, unless it is cancelled', async () => {
    for (const timers of [systemTimers, backgroundTimers]) {
      await new Promise<void>((resolve) => {
        after(timers, 0, () => expect.fail('was cancelled'))();
        after(timers, 1, resolve);
        // Keeps the process alive for the timers that do not.
        setTimeout(() => undefined, 20);
      });
    }
  });

  it('after never calls back if the delay is too long for a timer', () => {
    vi.useFakeTimers();
    after(systemTimers, MAX_TIMER_MS + 1, () => undefined);
    after(systemTimers, Infinity, () => undefined);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('delay waits until the time has passed or the signal is aborted', async () => {
    vi.useFakeTimers();
    const over = delay(systemTimers, 5, new AbortController().signal);
    vi.advanceTimersByTime(5);
    expect(await over).toBe(true);

    const controller = new AbortController();
    const aborted = delay(systemTimers, 7, controller.signal);
    controller.abort();
    expect([await aborted, await delay(systemTimers, 9, controller.signal)]).toEqual([
      false,
      false,
    ]);
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('deadlines', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('within stops waiting after the time, and with the signal of the caller', async () => {
    const never = new Wakeup().wait();
    const caller = new AbortController();
    const done = vi.fn();
    void within(systemTimers, 100, never).then(done);
    await vi.advanceTimersByTimeAsync(99);
    expect(done).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(1);
    expect(done).toHaveBeenCalled();
    const waiting = abortable(never, caller.signal);
    caller.abort();
    await Promise.all([waiting, abortable(never, caller.signal)]);
  });

  it('within passes on a result or an error, and leaves no timer and no listener', async () => {
    const { signal } = new AbortController();
    expect(await within(systemTimers, 100, Promise.resolve(1), signal)).toBe(1);
    const failing = within(systemTimers, 100, Promise.reject(new Error('no')), signal);
    await expect(failing).rejects.toThrow('no');
    const late = within(systemTimers, 1, new Wakeup().wait(), signal);
    vi.advanceTimersByTime(1);
    expect(await late).toBeUndefined();
    expect([vi.getTimerCount(), getEventListeners(signal, 'abort')]).toEqual([0, []]);
  });

  it('within ignores even a ready result or error once the signal has aborted', async () => {
    const results = [Promise.resolve(1), Promise.reject(new Error('no'))].map((promise) =>
      within(systemTimers, 100, promise, AbortSignal.abort()),
    );
    expect(await Promise.all(results)).toEqual([undefined, undefined]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('withDeadline leaves no timer and no listener', async () => {
    const { signal } = new AbortController();
    expect(await withDeadline(systemTimers, 100, signal, async () => 1)).toBe(1);
    expect([vi.getTimerCount(), getEventListeners(signal, 'abort')]).toEqual([0, []]);
  });
});
