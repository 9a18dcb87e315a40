import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { compileValue as compileFilter } from '../src/compile-filter.js';
import { FilterError, type FilterErrorCode } from '../src/index.js';
import { event } from './event.js';

function thrownBy(filter: unknown): { code: FilterErrorCode; path: string } | undefined {
  try {
    compileFilter(filter);
  } catch (error) {
    if (error instanceof FilterError) return { code: error.code, path: error.path };
    throw error;
  }
  return undefined;
}

describe('compileFilter', () => {
  it.each<[string, unknown, FilterErrorCode, string]>([
    ['a bound', { severity: { gte: 'fatal' } }, 'invalid-comparison', '$.severity.gte'],
    [
      'an operator',
      { severity: { gte: 'info', 'a b': 'info' } },
      'invalid-comparison',
      '$.severity["a b"]',
    ],
    ['an element', { agent: ['a', null] }, 'invalid-predicate', '$.agent[1]'],
    ['a nested array', { agent: [['a']] }, 'invalid-predicate', '$.agent[0]'],
    [
      'an object in an array',
      { severity: ['info', { lte: 'info' }] },
      'comparison-not-allowed',
      '$.severity[1]',
    ],
    ['a key', { 'a.b': 1 }, 'invalid-key', '$["a.b"]'],
    ['a long key', { ['k'.repeat(100)]: 1 }, 'invalid-key', `$["${'k'.repeat(64)}…"]`],
    ['the whole', [], 'not-an-object', '$'],
    ['a pattern', { type: ['a.*', 'b*'] }, 'invalid-pattern', '$.type[1]'],
    ['a core attribute', { data: { a: 1 } }, 'not-filterable', '$.data'],
  ])('compileFilter names the place of the problem: %s', (_, filter, code, path) => {
    expect(thrownBy(filter)).toEqual({ code, path });
  });

  it.each<[string, unknown]>([
    ['undefined', undefined],
    ['a function', () => true],
    ['a symbol', Symbol('x')],
    ['a date', new Date(0)],
    ['a map', new Map()],
    ['an infinite number', Infinity],
    ['no number', NaN],
    ['a boxed string', new String('a')],
  ])('compileFilter rejects %s as a predicate, an element and a filter', (_, value) => {
    expect(thrownBy({ agent: value })?.code).toBe('invalid-predicate');
    expect(thrownBy({ agent: ['a', value] })?.code).toBe('invalid-predicate');
    expect(thrownBy(value)?.code).toBe('not-an-object');
  });

  it('compileFilter rejects a hole in an array, even if the prototype of arrays has an element there', () => {
    expect(thrownBy({ agent: ['a', , 'b'] })).toEqual({
      code: 'invalid-predicate',
      path: '$.agent[1]',
    });
  });

  it('compileFilter reads 1.0 and 1e0 as the integer 1, and -0 as 0', () => {
    const filter = compileFilter(JSON.parse('{"acmecount":[1.0,-0.0],"epoch":1e0}'));
    expect(filter.text).toBe('{"acmecount":[0,1],"epoch":1}');
    expect(filter.matches(event({ acmecount: 1, epoch: 1 }))).toBe(true);
    expect(filter.matches(event({ acmecount: 0, epoch: 1 }))).toBe(true);
    expect(filter.matches(event({ acmecount: -0, epoch: 1 }))).toBe(true);
  });

  it('compileFilter compares integers beyond 2^53 exactly, and rejects a number that may have been rounded [B-223]', () => {
    const filter = compileFilter({ acmecount: 9007199254740993n });
    expect(filter.matches(event({ acmecount: 9007199254740993n }))).toBe(true);
    expect(filter.matches(event({ acmecount: 9007199254740992n }))).toBe(false);
    expect(filter.matches(event({ acmecount: 2 ** 53 }))).toBe(false);
    expect(
      compileFilter({ acmecount: 9007199254740992n }).matches(event({ acmecount: 2 ** 53 })),
    ).toBe(true);
    expect(thrownBy(JSON.parse('{"acmecount":9007199254740993}'))).toEqual({
      code: 'inexact-integer',
      path: '$.acmecount',
    });
    expect(thrownBy({ acmecount: 2 ** 53 - 1 })).toBeUndefined();
    expect(thrownBy({ acmecount: 2 ** 53 })?.code).toBe('inexact-integer');
  });

  it('compileFilter treats a small bigint like the same number', () => {
    expect(compileFilter({ epoch: 2n }).matches(event({ epoch: 2 }))).toBe(true);
    expect(compileFilter({ epoch: [2n, 2] }).text).toBe('{"epoch":2}');
  });

  it('compileFilter accepts a predicate that can never match', () => {
    for (const filter of [
      { epoch: 'one' },
      { severity: 'fatal' },
      { capture: 'partial' },
      { agent: 5 },
      { type: true },
      { session: '' },
    ]) {
      expect(compileFilter(filter).matches(event())).toBe(false);
    }
  });

  it('a filter never reads the payload [B-120]', () => {
    const given = event({ data: { acmeregion: 'eu', step: 's1', severity: 'error' } });
    for (const filter of [{ acmeregion: 'eu' }, { step: 's1' }, { severity: 'error' }]) {
      expect(compileFilter(filter).matches(given)).toBe(false);
    }
    expect(thrownBy({ 'data.step': 's1' })?.code).toBe('invalid-key');
  });

  it('a filter compares JSON type and value, for every pair of scalars [B-121]', () => {
    const scalars = [
      0,
      1,
      1n << 60n,
      true,
      false,
      '0',
      '1',
      'true',
      'false',
      '',
      '1152921504606846976',
    ];
    for (const wanted of scalars) {
      const filter = compileFilter({ acmeattr: wanted });
      for (const given of scalars) {
        expect(filter.matches(event({ acmeattr: given }))).toBe(wanted === given);
      }
    }
  });

  it('a filter orders severities debug, info, notice, warning, error, critical in both bounds [B-131, B-132, E-091]', () => {
    const order = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];
    for (const [low, gte] of order.entries()) {
      for (const [high, lte] of order.entries()) {
        for (const [rank, severity] of order.entries()) {
          const given = event({ severity });
          expect(compileFilter({ severity: { gte } }).matches(given)).toBe(rank >= low);
          expect(compileFilter({ severity: { lte } }).matches(given)).toBe(rank <= high);
          expect(compileFilter({ severity: { gte, lte } }).matches(given)).toBe(
            rank >= low && rank <= high,
          );
        }
      }
    }
  });

  it('a filter treats an undefined attribute as absent', () => {
    const given = { ...event(), epoch: undefined, severity: undefined, step: undefined } as never;
    expect(compileFilter({ epoch: 0, severity: 'info' }).matches(given)).toBe(true);
    expect(compileFilter({ step: 's1' }).matches(given)).toBe(false);
  });

  it('compileFilter reads each member once and keeps no reference to its argument', () => {
    const list = ['a'];
    let reads = 0;
    const filter = compileFilter({
      agent: list,
      get session() {
        reads += 1;
        return 's1';
      },
    });
    list.push('b');
    list[0] = 'c';
    expect(reads).toBe(1);
    expect(filter.matches(event({ agent: 'a' }))).toBe(true);
    expect(filter.matches(event({ agent: 'b' }))).toBe(false);
  });

  it('compileFilter returns a filter or throws a FilterError for any value', () => {
    fc.assert(
      fc.property(
        fc.anything({
          withBigInt: true,
          withMap: true,
          withSparseArray: true,
          withNullPrototype: true,
        }),
        (value) => {
          for (const filter of [value, { agent: value }, { severity: value }, { type: [value] }]) {
            try {
              expect(compileFilter(filter).matches(event())).toBeTypeOf('boolean');
            } catch (error) {
              expect(error).toBeInstanceOf(FilterError);
            }
          }
        },
      ),
    );
  });
});
