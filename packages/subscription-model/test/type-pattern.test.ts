import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { compileFilter, FilterError } from '../src/index.js';
import { compilePattern } from '../src/type-pattern.js';
import { message } from './support.js';

/** In a lenient filter, an invalid pattern matches nothing. */
const matchesType = (pattern: string, type: string): boolean =>
  compileFilter({ types: [pattern] }, { lenient: true }).matches({ ...message(), type });

/** The table of §2.1: pattern, type, result. */
const TABLE: readonly (readonly [string, string, boolean])[] = [
  ['*', 'task.progress', true],
  ['*', 'memory.fact.added', true],
  ['memory.*', 'memory.fact.added', true],
  ['memory.*', 'memory.updated', true],
  ['memory.*', 'memory', false],
  ['memory.*', 'memoryx.fact.added', false],
  ['memory.*', 'Memory.fact.added', false],
  ['memory.*', 'context.updated', false],
  ['memory.fact.added', 'memory.fact.added', true],
  ['memory.fact.added', 'memory.fact', false],
  ['memory.fact', 'memory.fact.added', false],
  ['task.progress', 'task.progress', true],
  ['task.progress', 'task.progress.detail', false],
  ['task.progress', 'task.Progress', false],
  ['tool.call.*', 'tool.call.progress', true],
  ['tool.call.*', 'tool.call.cancel.requested', true],
  ['tool.call.*', 'tool.call', false],
  ['tool.call.*', 'tool.callx.progress', false],
  ['tool.*.progress', 'tool.call.progress', true],
  ['tool.*.progress', 'tool.any.progress', true],
  ['tool.*.progress', 'tool.progress', false],
  ['tool.*.progress', 'tool.call.sub.progress', false],
  ['tool.*', 'tool.call.progress', true],
  ['tool.*.*', 'tool.call.progress', true],
  ['tool.*.*', 'tool.call.cancel.requested', true],
  ['tool.*.*', 'tool.call', false],
  ['*.progress', 'task.progress', true],
  ['*.progress', 'tool.call.progress', false],
  ['*.*', 'task.progress', true],
  ['*.*', 'tool.call.progress', true],
  ['*.call.*', 'tool.call.progress', true],
  ['*.*.*', 'task.progress', false],
  ['task.*.requested', 'task.cancel.requested', true],
  ['task.*.requested', 'task.cancelled', false],
  ['tool.call.cancel.*', 'tool.call.cancelled', false],
  ['tool.call.cancel.*', 'tool.call.cancel.requested', true],
  ['TASK.*', 'task.progress', false],
  ['task.timed_*', 'task.timed_out', false],
  ['memory.', 'memory.fact.added', false],
  ['.memory', 'memory.fact.added', false],
  ['a..b', 'a.x.b', false],
  ['', 'memory.fact.added', false],
  ['', '', false],
];

/** The rules of §2.1 in their simplest form, for comparison. */
function byTheRules(pattern: string, type: string): boolean {
  if (pattern === '*') return true;
  const wanted = pattern.split('.');
  const given = type.split('.');
  if (wanted.some((segment) => segment === '' || (segment.includes('*') && segment !== '*'))) {
    return false;
  }
  if (wanted.at(-1) === '*') {
    wanted.pop();
    if (given.length <= wanted.length) return false;
    given.length = wanted.length;
  }
  return (
    wanted.length === given.length &&
    wanted.every((segment, at) => segment === '*' || segment === given[at])
  );
}

describe('a type pattern', () => {
  it.each(TABLE)('pattern %j matches type %j: %j', (pattern, type, verdict) => {
    expect(matchesType(pattern, type)).toBe(verdict);
    expect(byTheRules(pattern, type)).toBe(verdict);
  });

  it('pattern compares whole segments [S-023, S-036]', () => {
    expect(matchesType('memory.*', 'memory.x')).toBe(true);
    expect(matchesType('memory.*', 'memoryx.y')).toBe(false);
    expect(matchesType('memory.fact', 'memory.fac')).toBe(false);
    expect(matchesType('tool.call.cancel.*', 'tool.call.cancelled')).toBe(false);
  });

  it('pattern * matches types of any length [S-024]', () => {
    for (const type of ['a.b', 'a.b.c', 'a.b.c.d.e.f']) expect(matchesType('*', type)).toBe(true);
  });

  it('pattern with a * before the end matches exactly one segment there [S-025, S-032, S-033, S-037]', () => {
    expect(matchesType('tool.*.progress', 'tool.call.progress')).toBe(true);
    expect(matchesType('tool.*.progress', 'tool.any.progress')).toBe(true);
    expect(matchesType('tool.*.progress', 'tool.progress')).toBe(false);
    expect(matchesType('tool.*.progress', 'tool.call.sub.progress')).toBe(false);
    expect(matchesType('*.progress', 'task.progress')).toBe(true);
    expect(matchesType('*.progress', 'tool.call.progress')).toBe(false);
  });

  it('pattern with a final .* matches one or more segments [S-026, S-029, S-030, S-031, S-038]', () => {
    expect(matchesType('memory.*', 'memory.fact.added')).toBe(true);
    expect(matchesType('memory.*', 'memory.episode.stored')).toBe(true);
    expect(matchesType('memory.*', 'memory')).toBe(false);
    expect(matchesType('memory.*', 'memoryx.fact.added')).toBe(false);
    expect(matchesType('tool.call.*', 'tool.call.progress')).toBe(true);
    expect(matchesType('tool.call.*', 'tool.call.cancel.requested')).toBe(true);
    expect(matchesType('tool.*.*', 'tool.call')).toBe(false);
    expect(matchesType('tool.*.*', 'tool.call.x')).toBe(true);
    expect(matchesType('tool.*.*', 'tool.call.x.y')).toBe(true);
  });

  it('pattern without wildcard matches only the same type [S-027, S-034]', () => {
    expect(matchesType('task.progress', 'task.progress')).toBe(true);
    expect(matchesType('task.progress', 'task.progress.detail')).toBe(false);
    expect(matchesType('task.progress.detail', 'task.progress')).toBe(false);
  });

  it('pattern is case-sensitive [S-028, S-035]', () => {
    expect(matchesType('TASK.*', 'task.progress')).toBe(false);
    expect(matchesType('task.progress', 'task.Progress')).toBe(false);
    expect(matchesType('tool.*.Progress', 'tool.call.progress')).toBe(false);
  });

  it.each([
    '',
    '.',
    'memory.',
    '.memory',
    'a..b',
    'mem*',
    'task.timed_*',
    '**',
    'a.**',
    'a.*b.c',
    '*a.b',
    '*.',
  ])('compilePattern rejects %j [S-039]', (text) => {
    expect(() => compilePattern(text)).toThrow(
      expect.objectContaining({ name: 'FilterError', code: 'invalid-pattern' }),
    );
  });

  it('pattern has a maximum number of segments', () => {
    expect(compilePattern('a.b.*', { maxSegments: 3 }).open).toBe(true);
    expect(() => compilePattern('a.b.c.*', { maxSegments: 3, path: '$.types[2]' })).toThrow(
      expect.objectContaining({ code: 'too-many-segments', path: '$.types[2]' }),
    );
  });

  it('pattern gives the same results as the rules for random patterns and types', () => {
    const segment = fc.constantFrom('a', 'b', 'aa', '*', 'A', '', 'a*');
    const pattern = fc
      .array(segment, { minLength: 1, maxLength: 5 })
      .map((parts) => parts.join('.'));
    const type = fc
      .array(fc.constantFrom('a', 'b', 'aa', 'A'), { minLength: 1, maxLength: 6 })
      .map((parts) => parts.join('.'));
    fc.assert(
      fc.property(pattern, type, (text, of) => {
        expect(matchesType(text, of)).toBe(byTheRules(text, of));
        try {
          expect(compilePattern(text).matches(of)).toBe(byTheRules(text, of));
        } catch (error) {
          expect(error).toBeInstanceOf(FilterError);
        }
      }),
      { numRuns: 1_000 },
    );
  });
});

it('a prefix pattern does not match its prefix alone', () => {
  expect(matchesType('tool.*', 'tool.')).toBe(false);
});
