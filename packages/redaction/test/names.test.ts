import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';

const redactor = createRedactor();
const WORDS = 'pin pw pwd psk otp pat pk api sig salt cookie token passcode path spin'.split(' ');

it.each(WORDS)('names with "%s" mean the same in text as in JSON', (word) => {
  for (const name of [word, `user_${word}2`, `${word}_prod`, `${word}s`, `x-${word}`]) {
    for (const value of ['8471', 'Zx81kq0Lm3Vb7Tn2Ws9Ry4Ue']) {
      const inJson = redactor.value({ [name]: value })[name];
      expect(redactor.text(`${name}=${value}`)).toBe(`${name}=${inJson}`);
    }
  }
});
