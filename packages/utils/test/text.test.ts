import { expect, it } from 'vitest';

import { cutText, formatCount } from '../src/index.js';

it.each(['🛒', '👍🏽', '🇩🇪', '👩‍👩‍👧', 'e\u0301'])(
  'cutText keeps %s whole, or leaves it out',
  (character) => {
    const text = `ab${character}cd`;
    for (let length = 2; length < 2 + character.length; length++) {
      expect(cutText(text, length)).toBe('ab');
    }
    expect(cutText(text, 2 + character.length)).toBe(`ab${character}`);
    expect(cutText(text, text.length)).toBe(text);
  },
);

it('formatCount uses the plural except for one', () => {
  expect([0, 1, 2].map((n) => formatCount(n, 'call'))).toEqual(['0 calls', '1 call', '2 calls']);
});
