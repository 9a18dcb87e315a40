import { expect, it } from 'vitest';

import { loadCases, selectCases } from '../lib/cases.mjs';

// This throws if core.txt or known-failures.txt names a case that no longer exists.
const cases = await loadCases();
const select = (names, flags = {}) => selectCases(cases, names, flags).map(({ name }) => name);

it('only the core runs by default, and everything runs with --all', () => {
  expect(select([])).toContain('claude/reply');
  expect(select([])).not.toContain('kimi/reply');
  expect(select([], { all: true })).toHaveLength(cases.length);
});

it('a named case runs even if it is outside the core', () => {
  expect(select(['kimi/reply'])).toEqual(['kimi/reply']);
});

it('a name that matches no case is an error', () => {
  expect(() => select(['claude/nothing'])).toThrow('no case has the name claude/nothing');
});
