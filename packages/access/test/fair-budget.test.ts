import { expect, it } from 'vitest';

import { FairBudget } from '../src/fair-budget.js';
import { OWNER, type Principal } from '../src/index.js';

const caller = (name: string): Principal => ({ name, scopes: new Set(), authenticated: true });

function takeAll(budget: FairBudget, name: string): number {
  let count = 0;
  while (budget.take(caller(name))) count += 1;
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
  budget.release(caller('a'), 75);
  expect(takeAll(budget, 'b')).toBe(75);
});

it('the browsers of a token share its part', () => {
  const budget = new FairBudget(4);
  takeAll(budget, 'laptop');
  expect(budget.take({ ...caller('browser 1'), sender: 'laptop' })).toBe(false);
});

it('a caller can take the minimum share, but never more than the limit', () => {
  const budget = new FairBudget(100, { minShare: 200 });
  expect(budget.take(caller('a'), 101)).toBe(false);
  expect(budget.take(caller('a'), 100)).toBe(true);
});
