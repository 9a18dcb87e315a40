import { expect, it } from 'vitest';

import { formatCallDuration, formatCost, formatDuration } from '../src/index.js';

it.each([
  [400, '0 s'],
  [59_000, '59 s'],
  [400_000, '6 min 40 s'],
  [3_120_000, '52 min'],
  [3_600_000, '1 h'],
  [9_000_000, '2 h 30 min'],
  [90_000_000, '1 day'],
  [-5, '0 s'],
])('formatDuration shows %i ms as %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

it('formatCallDuration shows tenths of a second below ten seconds', () => {
  expect([400, 9_940, 9_990, 39_000].map(formatCallDuration)).toEqual([
    '0.4 s',
    '9.9 s',
    '10 s',
    '39 s',
  ]);
});

it('formatCost marks a sum that leaves out tokens without a price', () => {
  const costs = [0.04, 0.001, null].map((usd) => ({ usd, unpricedTokens: 12_700_000 }));
  expect(costs.map(formatCost)).toEqual(['$0.04+', '$0.00+', '–']);
});

it('formatCost shows neither a tiny nor an unknown cost as zero', () => {
  expect([1234.5, 0, 0.001, null].map(formatCost)).toEqual(['$1,234.50', '$0.00', '<$0.01', '–']);
});
