import { describe, expect, it } from 'vitest';

import { compileValue as compileFilter } from '../src/compile-filter.js';
import { parseFilter } from '../src/index.js';

const keys = (count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${i}`, 'v']));
const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `id${i}`);

describe('the limits of a filter', () => {
  it.each([0, -1, 1.5, NaN, -Infinity, '5'])('parseFilter rejects %j as a limit', (value) => {
    for (const name of ['maxFilterBytes', 'maxValues']) {
      expect(() => compileFilter({}, { [name]: value })).toThrow(RangeError);
    }
  });

  it('compileFilter accepts 64 keys, but not one more', () => {
    expect(compileFilter(keys(64)).matches).toBeTypeOf('function');
    expect(() => compileFilter(keys(65))).toThrow(
      expect.objectContaining({ code: 'too-many-keys', path: '$', wireCode: 'limit-exceeded' }),
    );
  });

  it('compileFilter accepts maxValues values in all members together, but not one more', () => {
    expect(compileFilter({ id: ids(999), agent: 'a' }).source.agent).toBe('a');
    expect(() => compileFilter({ id: ids(1001) })).toThrow(
      expect.objectContaining({ code: 'too-many-values', path: '$.id' }),
    );
    expect(() => compileFilter({ id: ids(1000), agent: 'a' })).toThrow(
      expect.objectContaining({ code: 'too-many-values', path: '$.agent' }),
    );
    expect(compileFilter({ id: ids(5000) }, { maxValues: Infinity }).source.id).toHaveLength(5000);
  });

  it('compileFilter counts a repeated value each time', () => {
    expect(() => compileFilter({ agent: ['a', 'a', 'a'] }, { maxValues: 2 })).toThrow(
      expect.objectContaining({ code: 'too-many-values' }),
    );
  });

  it('parseFilter accepts maxFilterBytes bytes, but not one more', () => {
    const text = '{"agent":"aé"}';
    expect(new TextEncoder().encode(text)).toHaveLength(15);
    expect(parseFilter(text, { maxFilterBytes: 15 }).source.agent).toBe('aé');
    expect(() => parseFilter(text, { maxFilterBytes: 14 })).toThrow(
      expect.objectContaining({ code: 'too-large', path: '$', wireCode: 'limit-exceeded' }),
    );
    expect(
      parseFilter(`{"agent":"${'a'.repeat(100_000)}"}`, { maxFilterBytes: Infinity }).sessions,
    ).toBeUndefined();
  });

  it('compileFilter counts keys, strings and long integers in bytes if there is no text', () => {
    expect(compileFilter({ agent: 'aé' }, { maxFilterBytes: 8 }).source.agent).toBe('aé');
    for (const filter of [{ agent: 'aé' }, { abcde: ['é'] }, { abc: 100_000n ** 4n }]) {
      expect(() => compileFilter(filter, { maxFilterBytes: 6 })).toThrow(
        expect.objectContaining({ code: 'too-large' }),
      );
    }
  });
});
