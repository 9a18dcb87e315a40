import fc from 'fast-check';
import { expect, it } from 'vitest';

import { detachString, restoreText, storeText } from '../src/stored-text.js';

const pair = (json: string) => ({ event: {} as never, json });

it('storeText and detached keep every string as it is', () => {
  const text = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 300 }),
    fc.string({ unit: 'grapheme', maxLength: 300 }),
    fc.json(),
    fc.constantFrom('\ufeff{}', '\ud83d', 'x\ude00…', `"${'…x'.repeat(40_000)}"`),
  );
  fc.assert(
    fc.property(text, fc.boolean(), (json, copy) => {
      expect(restoreText(storeText(pair(json), { copy }).text)).toBe(json);
      expect(detachString(json)).toBe(json);
    }),
    { numRuns: 2000, seed: 8 },
  );
});

it('storeText stores wide characters as UTF-8', () => {
  const ascii = `{"a":"${'x'.repeat(600)}"}`;
  expect(storeText(pair(ascii), { copy: true })).toEqual({ text: ascii, bytes: ascii.length });
  expect(storeText(pair(`${ascii}…`), { copy: true }).text).toHaveLength(ascii.length + 3);
});
