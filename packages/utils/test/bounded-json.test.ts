import { expect, it, vi } from 'vitest';

import { countJsonValues, parseBoundedJson, tryParseJson } from '../src/bounded-json.js';
import { responseObject } from '../src/http-client.js';

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

it.each([
  ['1', 1],
  ['[]', 1],
  ['[{},{}]', 3],
  ['{"a":[1,2],"b":null}', 5],
  [String.raw`["[{,\",\\", ","]`, 3],
])('counts the values of %s, and nothing inside its strings', (text, count) => {
  expect(countJsonValues(text)).toBe(count);
  expect(parseBoundedJson(text, { maxValues: count })).toEqual(JSON.parse(text));
  expect(tryParseJson(text, { maxValues: count - 1 })).toBeUndefined();
});

it('refuses too many values or levels without parsing them', () => {
  const parse = vi.spyOn(JSON, 'parse');
  const flood = `[${'{},'.repeat(600_000)}{}]`;
  expect(() => parseBoundedJson(flood)).toThrow('more than 524288 values');
  expect(() => parseBoundedJson(nested(257))).toThrow('deeper than 256 levels');
  expect(parse).not.toHaveBeenCalled();
  parse.mockRestore();
  expect(tryParseJson(nested(256))).toBeDefined();
});

it('accepts the densest JSON that fits in 1 MiB', () => {
  expect(tryParseJson(`[${'0,'.repeat(2 ** 19 - 2)}0]`)).toHaveLength(2 ** 19 - 1);
});

it('ignores an error response that is nested too deeply', async () => {
  expect(await responseObject(new Response(`{"a":${nested(300)}}`))).toEqual({});
});
