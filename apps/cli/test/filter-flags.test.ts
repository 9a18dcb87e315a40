import { describe, expect, it } from 'vitest';

import { CliError } from '../src/command.js';
import { filterOf } from '../src/flags.js';

describe('filterOf', () => {
  it('returns no filter without flags', () => {
    expect(filterOf({})).toBeUndefined();
  });

  it('combines flags with AND', () => {
    expect(JSON.parse(filterOf({ type: ['tool.*', 'run.failed'], session: ['s1'], severity: 'warning' }) ?? '')).toEqual({
      type: ['tool.*', 'run.failed'],
      session: 's1',
      severity: { gte: 'warning' },
    });
  });

  it('returns --filter unchanged, with all digits', () => {
    const text = '{"acmeorder": 9007199254740993}';
    expect(filterOf({ filter: text })).toBe(text);
  });

  it('adds flags to --filter, and rejects two conditions for one attribute', () => {
    expect(JSON.parse(filterOf({ filter: '{"agent":"a"}', type: ['run.*'] }) ?? '')).toEqual({ agent: 'a', type: 'run.*' });
    expect(() => filterOf({ filter: '{"type":"a"}', type: ['run.*'] })).toThrow(CliError);
    expect(() => filterOf({ filter: '[]', type: ['run.*'] })).toThrow(CliError);
    expect(() => filterOf({ filter: '{', type: ['run.*'] })).toThrow(CliError);
  });
});
