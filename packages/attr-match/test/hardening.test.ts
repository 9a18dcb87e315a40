import { describe, expect, it } from 'vitest';

import { compileValue as compileFilter } from '../src/compile-filter.js';
import { FilterError, FilterIndex, parseFilter } from '../src/index.js';
import { event } from './event.js';

function codeOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof FilterError) return error.code;
    throw error;
  }
  return 'accepted';
}

describe('names of the language as keys', () => {
  it('compileFilter rejects __proto__, operators and other hostile keys [B-118]', () => {
    for (const key of [
      '__proto__',
      '$where',
      'hasOwnProperty',
      'toString',
      '__defineGetter__',
      'a\u0000',
    ]) {
      expect(
        codeOf(() => parseFilter(`{${JSON.stringify(key)}:"x"}`)),
        key,
      ).toBe('invalid-key');
      expect(
        codeOf(() => parseFilter(`{"agent":"a",${JSON.stringify(key)}:{}}`)),
        key,
      ).toBe('invalid-key');
    }
    expect(codeOf(() => parseFilter('{"severity":{"__proto__":"info"}}'))).toBe(
      'invalid-comparison',
    );
    expect(codeOf(() => parseFilter('{"agent":{"__proto__":"a"}}'))).toBe('invalid-predicate');
  });

  it('a filter matches extensions such as `constructor` only by own members [B-137]', () => {
    for (const key of ['constructor', 'valueof', 'tostring']) {
      const index = new FilterIndex<number>();
      const filter = parseFilter(`{"${key}":"x"}`);
      index.add(filter, 1);
      expect(filter.matches(event())).toBe(false);
      expect(index.match(event())).toEqual([]);
      expect(filter.matches(event({ [key]: 'x' }))).toBe(true);
      expect(index.match(event({ [key]: 'x' }))).toEqual([1]);
    }
  });

  it('a filter and an index both ignore inherited attributes', () => {
    const filter = compileFilter({ agent: 'a' });
    const index = new FilterIndex<number>();
    index.add(filter, 1);
    const heir = Object.create({ agent: 'a' }) as object;
    expect(filter.matches(heir)).toBe(false);
    expect(index.match(heir)).toEqual([]);
  });

  it('compileFilter rejects inherited members instead of ignoring them', () => {
    expect(codeOf(() => compileFilter({ __proto__: { agent: 'a' } }))).toBe('not-an-object');
    expect(codeOf(() => compileFilter(Object.create({ agent: 'a' })))).toBe('not-an-object');
    expect(codeOf(() => compileFilter(Object.create(compileFilter({ agent: 'a' }).source)))).toBe(
      'not-an-object',
    );
    expect(
      codeOf(() => compileFilter({ severity: Object.create({ gte: 'error' }) as unknown })),
    ).toBe('invalid-predicate');
    expect(
      compileFilter(Object.assign(Object.create(null) as object, { agent: 'a' })).matches(event()),
    ).toBe(true);
  });

  it('compileFilter rejects symbols and hidden members', () => {
    expect(codeOf(() => compileFilter({ [Symbol('agent')]: 'a' }))).toBe('invalid-key');
    expect(codeOf(() => compileFilter({ severity: { gte: 'info', [Symbol('x')]: 1 } }))).toBe(
      'invalid-comparison',
    );
    const hidden = Object.defineProperty({}, 'agent', { value: 'b', enumerable: false });
    expect(compileFilter(hidden).matches(event())).toBe(false);
  });
});

describe('size and shape', () => {
  it('parseFilter rejects deep nesting without exhausting the stack', () => {
    for (const depth of [3, 100, 20_000]) {
      expect(
        codeOf(() =>
          parseFilter(`{"agent":${'['.repeat(depth)}${']'.repeat(depth)}}`, {
            maxFilterBytes: Infinity,
          }),
        ),
      ).not.toBe('accepted');
      expect(
        codeOf(() =>
          parseFilter('{"a":'.repeat(depth) + '1' + '}'.repeat(depth), {
            maxFilterBytes: Infinity,
          }),
        ),
      ).not.toBe('accepted');
    }
  });

  it('FilterError shortens long keys', () => {
    try {
      parseFilter(`{${JSON.stringify('\ud83d\ude00'.repeat(10_000))}:1}`);
      expect.unreachable();
    } catch (error) {
      expect((error as FilterError).path.length).toBeLessThan(200);
      expect((error as FilterError).message.length).toBeLessThan(300);
      expect((error as FilterError).message.isWellFormed()).toBe(true);
    }
  });

  it('compileFilter checks the length of an array before it reads the array', () => {
    const huge: unknown[] = [];
    huge.length = 2 ** 32 - 1;
    expect(codeOf(() => compileFilter({ agent: huge }))).toBe('too-many-values');
  });

  it('FilterIndex looks up a type in linear time, even if it consists of dots', () => {
    const index = new FilterIndex<number>();
    for (const prefix of ['run', 'run.step', 'x.acme']) {
      index.add(compileFilter({ type: `${prefix}.*` }), 1);
    }
    const lookups = (type: string): number => {
      let cut = 0;
      const original = String.prototype.slice;
      String.prototype.slice = function slice(this: string, ...bounds: [number?, number?]): string {
        cut += 1;
        return original.apply(this, bounds);
      };
      try {
        index.match(event({ type }));
      } finally {
        String.prototype.slice = original;
      }
      return cut;
    };
    expect(lookups(`x${'.a'.repeat(100_000)}`)).toBeLessThan(10);
  });

  it('FilterIndex stores no data about the Events that it has matched', () => {
    const index = new FilterIndex<number>();
    index.add(compileFilter({ type: 'run.*' }), 1);
    index.add(compileFilter({ acmea: 1 }), 2);
    const before = index.stats();
    for (let i = 0; i < 5000; i += 1) {
      index.match(event({ type: `run.t${i}`, [`acme${i}`]: i, session: `s${i}` }));
    }
    expect(index.stats()).toEqual(before);
  });

  it('a filter compares strings by code unit, without normalisation', () => {
    const filter = compileFilter({ session: 'caf\u00e9' });
    expect(filter.matches(event({ session: 'caf\u00e9' }))).toBe(true);
    expect(filter.matches(event({ session: 'cafe\u0301' }))).toBe(false);
    expect(filter.matches(event({ session: 'CAF\u00c9' }))).toBe(false);
    expect(codeOf(() => compileFilter({ session: '\ud83d' }))).toBe('invalid-predicate');
  });
});
