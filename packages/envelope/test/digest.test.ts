import { createHash } from 'node:crypto';

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { digest, type JsonValue } from '../src/index.js';
import { canonicalJson } from '../src/internal.js';
import { json } from './arbitraries.js';
import { brief, runs, thrownBy } from './support.js';

describe('canonicalJson', () => {
  it.each([
    [{ b: 1, a: { d: [], c: null } }, '{"a":{"c":null,"d":[]},"b":1}'],
    [
      [1.0, -0, 1e21, 1e-7, 333333333.33333329, 4.5, 2e-3, 0.000001],
      '[1,0,1e+21,1e-7,333333333.3333333,4.5,0.002,0.000001]',
    ],
    ['€$\u000f\nA\'B"\\\\"/', '"€$\\u000f\\nA\'B\\"\\\\\\\\\\"/"'],
    [
      { '\u20ac': 1, '\r': 2, '\ufb33': 3, '1': 4, '\u{1f600}': 5, '\u0080': 6, ö: 7 },
      '{"\\r":2,"1":4,"\u0080":6,"ö":7,"\u20ac":1,"\u{1f600}":5,"\ufb33":3}',
    ],
    [JSON.parse('[2e999,-1e400,null]') as JsonValue, '[1e999,-1e999,null]'],
    [true, 'true'],
    [null, 'null'],
    ['', '""'],
    [{ kept: 1, dropped: undefined } as unknown as JsonValue, '{"kept":1}'],
  ])('canonicalJson writes %j', (value, text) => {
    expect(canonicalJson(value)).toBe(text);
  });

  it('canonicalJson rejects values without a JSON form, and names the place', () => {
    const cases: readonly (readonly [unknown, string])[] = [
      [undefined, 'not-json $'],
      [NaN, 'not-json $'],
      [1n, 'not-json $'],
      [{ a: [1n] }, 'not-json $.a[0]'],
      [{ a: NaN }, 'not-json $.a'],
      [[undefined], 'not-json $[0]'],
      [new Date(0), 'not-json $'],
    ];
    for (const [value, outcome] of cases) {
      expect(brief(thrownBy(() => canonicalJson(value as JsonValue)))).toBe(outcome);
      expect(brief(thrownBy(() => digest(value as JsonValue)))).toBe(outcome);
    }
  });

  it('canonicalJson escapes a lone surrogate, so that its digest differs from that of U+FFFD', () => {
    expect(canonicalJson({ '\ude00': '\ud83d' })).toBe(String.raw`{"\ude00":"\ud83d"}`);
    expect(digest('\ud83d')).not.toBe(digest('\ufffd'));
  });

  it('canonicalJson accepts a member named toJSON that is not a function', () => {
    expect(canonicalJson({ toJSON: { virtuals: true } })).toBe('{"toJSON":{"virtuals":true}}');
  });

  it('canonicalJson treats __proto__ as a name', () => {
    expect(canonicalJson(JSON.parse('{"z":1,"__proto__":{"b":1,"a":2}}') as JsonValue)).toBe(
      '{"__proto__":{"a":2,"b":1},"z":1}',
    );
  });
});

describe('digest', () => {
  it('digest returns the first 16 bytes of the SHA-256 of the canonical text, in hex', () => {
    expect(digest({ a: 1 })).toBe('015abd7f5cc57a2dd94b7590f04ad808');
    expect(digest('')).toBe(createHash('sha256').update('""').digest('hex').slice(0, 32));
    fc.assert(
      fc.property(json, (value) => {
        const expected = createHash('sha256')
          .update(canonicalJson(value as JsonValue), 'utf8')
          .digest('hex')
          .slice(0, 32);
        expect(digest(value as JsonValue)).toBe(expected);
        expect(digest(value as JsonValue)).toMatch(/^[0-9a-f]{32}$/);
      }),
      runs(200),
    );
  });

  it('digest ignores the order of members and the form of numbers, but not the order of items', () => {
    expect(digest(JSON.parse('{"b":1.0,"a":[1e2]}') as JsonValue)).toBe(digest({ a: [100], b: 1 }));
    expect(digest([1, 2])).not.toBe(digest([2, 1]));
    expect(digest('1')).not.toBe(digest(1));
  });
});
