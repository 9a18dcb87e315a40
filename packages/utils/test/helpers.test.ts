import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { backoffMs, parseRetryAfter } from '../src/http.js';
import {
  after,
  backgroundTimers,
  checkDuration,
  checkInteger,
  checkLimit,
  delay,
  MAX_TIMER_MS,
  resolveLimits,
  systemTimers,
  utf8Length,
} from '../src/index.js';

describe('numeric options', () => {
  it('checkLimit and checkInteger accept whole numbers, and Infinity if the limit can be turned off', () => {
    expect([checkLimit('n', 1), checkLimit('n', 0, 0), checkLimit('n', Infinity)]).toEqual([
      1,
      0,
      Infinity,
    ]);
    expect([checkDuration('n', MAX_TIMER_MS), checkDuration('n', Infinity)]).toEqual([
      MAX_TIMER_MS,
      Infinity,
    ]);
    expect([checkInteger('n', 0), checkInteger('n', 5, 5, 5)]).toEqual([0, 5]);
  });

  it.each([
    () => checkLimit('maxThings', 0),
    () => checkLimit('maxThings', 1.5),
    () => checkLimit('maxThings', Number.NaN),
    () => checkLimit('maxThings', -Infinity),
    () => checkLimit('maxThings', '7' as unknown as number),
    () => checkDuration('maxThings', MAX_TIMER_MS + 1),
    () => checkInteger('maxThings', Infinity),
    () => checkInteger('maxThings', 6, 0, 5),
    () => resolveLimits({ maxThings: 0 }, { maxThings: 3 }),
  ])('invalid options throw a RangeError that names the option: %s', (check) => {
    expect(check).toThrow(RangeError);
    expect(check).toThrow(/^maxThings must be /);
  });

  it('resolveLimits fills in defaults, and treats names with Ms as durations', () => {
    const defaults = { maxBytes: 10, waitMs: 20 };
    expect(resolveLimits({}, defaults)).toEqual(defaults);
    expect(resolveLimits({ maxBytes: 2 ** 40, waitMs: undefined }, defaults)).toEqual({
      maxBytes: 2 ** 40,
      waitMs: 20,
    });
    expect(() => resolveLimits({ waitMs: 2 ** 40 }, defaults)).toThrow(RangeError);
  });
});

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

describe('retries', () => {
  it('backoffMs doubles the delay up to the maximum, and randomises its upper half', () => {
    const range = (failures: number): number[] =>
      [0, 1].map((random) => {
        using _random = vi.spyOn(Math, 'random').mockReturnValue(random);
        return backoffMs(failures, { minMs: 500, maxMs: 30_000 });
      });
    expect([0, 1, 2, 5, 6, 7, 5_000].map(range)).toEqual([
      [250, 500],
      [500, 1_000],
      [1_000, 2_000],
      [8_000, 16_000],
      [15_000, 30_000],
      [15_000, 30_000],
      [15_000, 30_000],
    ]);
  });

  const NOW = Date.parse('2026-01-01T00:00:00Z');
  it.each([
    ['0', 0],
    ['7', 7_000],
    [' 120 ', 120_000],
    ['Thu, 01 Jan 2026 00:00:30 GMT', 30_000],
    ['Thu, 01 Jan 2025 00:00:00 GMT', 0],
  ])('parseRetryAfter reads %s as %i ms', (header, ms) => {
    using _now = vi.spyOn(Date, 'now').mockReturnValue(NOW);
    expect(parseRetryAfter(header)).toBe(ms);
  });

  it.each([
    [null],
    [''],
    ['-1'],
    ['1.5'],
    ['1e3'],
    ['soon'],
    ['Soon, 99'],
    ['2026-01-01'],
    ['9'.repeat(13)],
  ])('parseRetryAfter ignores %s', (header) => {
    expect(parseRetryAfter(header)).toBeUndefined();
  });
});

it('utf8Length counts the bytes that TextEncoder writes', () => {
  fc.assert(
    fc.property(
      fc.string({ unit: 'binary' }),
      (text) => utf8Length(text) === new TextEncoder().encode(text).length,
    ),
  );
});
