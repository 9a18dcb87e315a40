import { describe, expect, it } from 'vitest';

import { parseFilter } from '../src/index.js';
import { event } from './event.js';

describe('the README', () => {
  it('README shows the result of explain as it is', () => {
    const clauses = parseFilter('{"severity":{"gte":"error"},"step":"s1"}').explain(
      event(),
    ).clauses;
    expect(clauses).toEqual([
      {
        key: 'severity',
        matches: false,
        reason: 'out-of-range',
        expected: { gte: 'error' },
        actual: 'info',
        defaulted: true,
      },
      {
        key: 'step',
        matches: false,
        reason: 'absent',
        expected: 's1',
        actual: undefined,
        defaulted: false,
      },
    ]);
  });
});
