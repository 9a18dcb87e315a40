import { expect, it } from 'vitest';

import { OWNER } from '../src/fair-budget.js';
import { FairBudget } from '../src/index.js';

function takeAll(budget: FairBudget, name: string): number {
  let count = 0;
  while (budget.take(name)) count += 1;
  return count;
}

it('a caller that takes all it can leaves room for the next', () => {
  const budget = new FairBudget(100);
  expect(['a', 'b', 'c'].map((name) => takeAll(budget, name))).toEqual([75, 19, 5]);
});

it('the owner has room even if others have taken everything', () => {
  const budget = new FairBudget(8);
  expect(['a', 'b', 'c'].map((name) => takeAll(budget, name))).toEqual([6, 2, 0]);
  expect(takeAll(budget, OWNER)).toBe(8);
});

it('a released amount can be taken again', () => {
  const budget = new FairBudget(100);
  takeAll(budget, 'a');
  budget.release('a', 75);
  expect(takeAll(budget, 'b')).toBe(75);
});

it('a caller can take the minimum share, but never more than the limit', () => {
  const budget = new FairBudget(100, { minShare: 200 });
  expect(budget.take('a', 101)).toBe(false);
  expect(budget.take('a', 100)).toBe(true);
});
