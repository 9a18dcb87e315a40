import { describe, expect, it } from 'vitest';

import { memoizeLast } from '../src/request-rules.js';

describe('memoizeLast', () => {
  it('computes the result of a repeated string once, and again after another string', () => {
    const asked: string[] = [];
    const upper = memoizeLast((text) => {
      asked.push(text);
      return text.toUpperCase();
    });
    expect(['a', 'a', 'b', 'a', ''].map(upper)).toEqual(['A', 'A', 'B', 'A', '']);
    expect(asked).toEqual(['a', 'b', 'a', '']);
  });

  it('remembers an undefined result, but not that of a long string', () => {
    let asked = 0;
    const nothing = memoizeLast(() => void (asked += 1));
    nothing('a');
    nothing('a');
    expect(asked).toBe(1);
    nothing('x'.repeat(513));
    nothing('x'.repeat(513));
    expect(asked).toBe(3);
  });
});
