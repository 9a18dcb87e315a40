import { expect, it } from 'vitest';

import { rankByQuota, suggestAgent } from '../../src/activity/index.js';

const NOW = 1000;
const AGENTS = ['a', 'b', 'c'];

type Limit = readonly [usedPercent: number, resetsAt?: number];

function rank(reports: Readonly<Record<string, readonly Limit[]>>) {
  const reported = Object.entries(reports).map(([agent, limits]) => ({
    agent,
    limits: limits.map(([usedPercent, resetsAt = 2000]) => ({ usedPercent, resetsAt })),
  }));
  return rankByQuota(AGENTS, reported, NOW);
}

it.each([
  ['the most quota left comes first', { a: [[100]], b: [[60]], c: [[22]] }, 'cba'],
  ['the tightest limit counts', { a: [[5], [70]], b: [[60]], c: [[65]] }, 'bca'],
  ['no report ranks between roomy and nearly full', { a: [[80]], c: [[79]] }, 'cba'],
  ['a period that has ended says nothing', { a: [[100, NOW]], b: [[90]] }, 'acb'],
] as const)('ranking agents: %s', (_rule, reports, order) => {
  expect(rank(reports).map(({ agent }) => agent)).toEqual([...order]);
});

it('an agent is blocked until the last of its full limits resets', () => {
  const full: Limit[] = [
    [100, 3000],
    [104, 2000],
    [99.9, 4000],
  ];
  expect(rank({ a: full }).at(-1)).toEqual({ agent: 'a', usedPercent: 100, blockedUntil: 3000 });
});

it('never suggests an agent at its limit', () => {
  expect(suggestAgent(rank({ a: [[100]], b: [[100]], c: [[99.9]] }))?.agent).toBe('c');
  expect(suggestAgent(rank({ a: [[100]], b: [[100]], c: [[100]] }))).toBeUndefined();
});
