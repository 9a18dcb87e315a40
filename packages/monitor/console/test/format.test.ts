// @vitest-environment happy-dom
import { expect, it } from 'vitest';

import { sentence, visible } from '../src/lib/format.js';
import { withQuery } from '../src/lib/route.js';

it('visible shows characters that could hide what a command does', () => {
  expect(visible('a\u202eb\u0007\r\nc\td')).toBe('a\\u202eb\\u0007\\u000d\nc\td');
  expect(visible(`e${'\u0301'.repeat(5)}`)).toBe(`e${'\u0301'.repeat(4)}\\u0301`);
  expect(visible('\u061c\u{e0041}')).toBe('\\u061c\\ue0041');
});

it('withQuery repeats a list, and removes empty values', () => {
  expect(withQuery('sessions?q=a&days=7', { project: ['x', 'y'], days: null, q: '' })).toBe(
    'sessions?project=x&project=y',
  );
});

it('a message gets a capital, unless it begins with our name', () => {
  expect(['no session', "aepkit won't"].map(sentence)).toEqual(['No session', "aepkit won't"]);
});
