import { expect, it } from 'vitest';

import {
  losesDigits,
  parseExactJson,
  parseJsonQuotingLongIds,
  stringifyExactJson,
} from '../src/index.js';

const ID = '1497549923779084301';

it.each([ID, `{"a":[-${ID},1.5,null,"${ID}"],"__proto__":{"b":${ID}}}`, '[9007199254740993]'])(
  '%s is written again digit for digit',
  (text) => {
    expect(stringifyExactJson(parseExactJson(text))).toBe(text);
  },
);

it('only the integers that would be rounded change their type', () => {
  const text = `[${ID}, 9007199254740991, 1e21, 0.1234567890123456789, 1e999]`;
  const others = [9007199254740991, 1e21, 0.12345678901234568];
  expect(parseExactJson(text)).toEqual([BigInt(ID), ...others, Infinity]);
  expect(parseJsonQuotingLongIds(text)).toEqual([ID, ...others, '1e999']);
});

it('a long id that ends in .0 stays exact', () => {
  expect(parseExactJson(`${ID}.0`)).toBe(BigInt(ID));
});

it('losesDigits leaves alone what a number can hold', () => {
  const texts = [ID, '007', '-5', '1e30', '100000000000000000000', ''];
  expect(texts.filter(losesDigits)).toEqual([ID]);
});
