import { expect, it } from 'vitest';

import { cutText } from '../src/index.js';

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
