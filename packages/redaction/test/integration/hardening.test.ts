import { withoutHanging } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { hostileText, PIECES, redactor } from '../hostile.js';

// slow/growth.test.ts uses strings that are long enough to rule out quadratic time too.
it('never backtracks catastrophically, whatever a string repeats', () => {
  for (const piece of PIECES) {
    const redacted = withoutHanging(() => redactor.text(hostileText(piece, 32_000)));
    expect(redacted.includes('[REDACTED:'), JSON.stringify(piece)).toBe(true);
  }
});

it('redacts hostile and cut strings without an error', () => {
  for (const piece of PIECES) {
    for (const text of [
      piece.slice(0, -1),
      piece.slice(1),
      `${piece}\0`,
      piece + piece,
      JSON.stringify(piece).slice(0, -1),
    ]) {
      expect(typeof redactor.text(text)).toBe('string');
    }
  }
  expect(redactor.text('['.repeat(100_000))).toHaveLength(100_000);
});

it('redacts a line of a megabyte', () => {
  const text = `{"a":"${'x'.repeat(1_000_000)}","token":"hunter2"}`;
  expect(redactor.text(text)).toBe(text.replace('hunter2', '[REDACTED:secret]'));
});

it('redacts a string with 140,000 e-mail addresses', () => {
  expect(redactor.text('a@b.io '.repeat(140_000)) === '[REDACTED:pii] '.repeat(140_000)).toBe(true);
});

it('hides a string whose JSON is nested too deeply across several strings', () => {
  const nest = (text: string, times: number): string =>
    times === 0 ? text : nest('['.repeat(499) + JSON.stringify(text) + ']'.repeat(499), times - 1);
  expect(redactor.text(nest('token=hunter2', 13))).toBe(nest('[REDACTED:secret]', 2));
});

it('ignores members of Object.prototype', () => {
  Object.defineProperty(Object.prototype, 'password', {
    value: 'x',
    configurable: true,
    enumerable: true,
    writable: true,
  });
  try {
    expect(redactor.value({ a: 'token=x' })).toEqual({ a: 'token=[REDACTED:secret]' });
    expect(redactor.text('constructor: toString')).toBe('constructor: toString');
  } finally {
    Reflect.deleteProperty(Object.prototype, 'password');
  }
});
