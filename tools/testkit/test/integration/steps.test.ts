import { expect, it } from 'vitest';

import { isLinear } from '../../src/steps.js';

it.each([/ +$/, /^ * *$/, /(?<=^ *)y/, /( ) *?\1y/])('sees that %s backtracks', (pattern) => {
  expect(isLinear(' ', (run) => `${run}x`.replace(pattern, ''))).toBe(false);
});

it.each([/(?<! ) +$/, /^ *$/, / {1,200}y+/])('accepts %s as linear', (pattern) => {
  expect(isLinear(' ', (run) => pattern.test(`${run}x`))).toBe(true);
});

it('sees a loop that searches the same text again', () => {
  const findLineEnds = (text: string) => Array.from(text, (_, at) => text.indexOf('\n', at));
  expect(isLinear('a', findLineEnds)).toBe(false);
  expect(isLinear('a\n', findLineEnds)).toBe(true);
});

it('restores the built-in methods after an error', () => {
  const exec: unknown = Reflect.get(RegExp.prototype, 'exec');
  expect(() => isLinear('a', () => JSON.parse('{'))).toThrow(SyntaxError);
  expect(Reflect.get(RegExp.prototype, 'exec')).toBe(exec);
});
