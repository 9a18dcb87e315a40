import { expect, it } from 'vitest';

import { toStreamRequest } from '../src/client-input.js';

const encode = (filter: unknown) => toStreamRequest({ filter: filter as never }).filter;

it.each<[unknown, string]>([
  [{ session: undefined }, 'filter.session is undefined. To match any value, leave it out'],
  [{ session: ['kim', undefined] }, 'filter.session[1] is undefined'],
  [{ severity: { gte: undefined, lte: 'error' } }, 'filter.severity.gte is undefined'],
  [{ session: () => 'kim' }, 'filter.session must be a string'],
  [{ session: Promise.resolve('kim') }, 'filter.session must be a string'],
  [Promise.resolve({ session: 'kim' }), 'Await it'],
  [new Map([['session', 'kim']]), 'must be an object'],
  [Object.create({ session: 'kim' }), 'must be an object'],
])('the filter %o is refused, since JSON would lose a part of it', (filter, message) => {
  expect(() => encode(filter)).toThrow(message);
});

it('a valid filter is sent whole, including a bigint', () => {
  const filter = { type: ['a.*', 'b."'], severity: { gte: 'info' }, paid: true, epoch: 0 };
  expect(encode(filter)).toBe(JSON.stringify(filter));
  expect(encode({ order: 9007199254740993n })).toBe('{"order":9007199254740993}');
  expect([encode({}), encode(undefined)]).toEqual(['{}', undefined]);
});
