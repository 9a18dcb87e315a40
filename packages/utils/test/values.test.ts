import fc from 'fast-check';
import { expect, it } from 'vitest';

import { defined, groupAdjacent, lowerBound, utf8Length } from '../src/index.js';

it('defined removes only properties that are undefined', () => {
  expect(defined({ a: undefined, b: null, c: 0 })).toStrictEqual({ b: null, c: 0 });
});

it('utf8Length counts the bytes that TextEncoder writes', () => {
  const piece = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.nat(200).map((n) => 'a'.repeat(n)),
    fc.nat(200).map((n) => '👍é'.repeat(n)),
  );
  fc.assert(
    fc.property(
      fc.array(piece).map((pieces) => pieces.join('')),
      (text) => utf8Length(text) === new TextEncoder().encode(text).length,
    ),
  );
});

it('lowerBound finds the first item that is not before a value', () => {
  const find = (value: number): number => lowerBound([1, 3, 3, 5], (item) => item < value);
  expect([0, 3, 4, 6].map(find)).toEqual([0, 1, 3, 4]);
});

it('groupAdjacent starts a new group whenever an item does not belong to the current one', () => {
  const groups = groupAdjacent([1, 3, 2, 5], (first, item) => first % 2 === item % 2);
  expect(groups).toEqual([[1, 3], [2], [5]]);
});
