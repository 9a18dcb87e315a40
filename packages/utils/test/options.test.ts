import { describe, expect, it } from 'vitest';

import {
  checkDuration,
  checkInteger,
  checkLimit,
  MAX_TIMER_MS,
  resolveLimits,
} from '../src/index.js';

describe('numeric options', () => {
  it('checkLimit and checkInteger accept integers, and Infinity if the limit can be turned off', () => {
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
