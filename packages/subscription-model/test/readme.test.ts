import { describe, expect, it } from 'vitest';

import { compilePattern } from '../src/type-pattern.js';

describe('the reference', () => {
  it('the reference describes patterns correctly', () => {
    for (const [pattern, type, verdict] of [
      ['a.*', 'a', false],
      ['a.*', 'a.b', true],
      ['a.*', 'a.b.c', true],
      ['*.b', 'a.b', true],
      ['*.b', 'a.c.b', false],
    ] as const) {
      expect(compilePattern(pattern).matches(type)).toBe(verdict);
    }
  });
});
