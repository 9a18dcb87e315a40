import { describe, expect, it } from 'vitest';

import { byteBudget } from '../src/read-body.js';

describe('byteBudget', () => {
  it('byteBudget reserves up to its limit', () => {
    const budget = byteBudget(10)();
    expect(budget.take(9)).toBe(true);
    expect(budget.take(2)).toBe(false);
    expect(budget.take(1)).toBe(true);
    expect(budget.take(1)).toBe(false);
    budget.close();
    expect(budget.take(1)).toBe(true);
  });

  it('byteBudget has no limit with Infinity', () => {
    expect(byteBudget(Infinity)().take(Number.MAX_SAFE_INTEGER)).toBe(true);
  });

  it('a share of a byteBudget releases everything when it is closed, and only once', () => {
    const budget = byteBudget(10);
    const first = budget();
    const second = budget();
    expect([first.take(4), first.take(4), second.take(4)]).toEqual([true, true, false]);
    first.close();
    first.close();
    expect(second.take(10)).toBe(true);
    expect(second.take(1)).toBe(false);
    second.close();
    expect(budget().take(10)).toBe(true);
  });
});
