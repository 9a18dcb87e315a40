import { expect, it } from 'vitest';

import { formatTime, visible } from '../src/format.js';

it('visible shows characters that could hide what a command does', () => {
  expect(visible('a\u202eb\u0007\r\nc\td')).toBe('a\\u202eb\\u0007\\u000d\nc\td');
  expect(visible(`e${'\u0301'.repeat(5)}`)).toBe(`e${'\u0301'.repeat(4)}\\u0301`);
  expect(visible('\u061c\u{e0041}')).toBe('\\u061c\\ue0041');
});

it('formatTime names the day only if it is not today, and the date if it is not this week', () => {
  const now = new Date(2026, 10, 12, 18, 30).getTime();
  expect(
    [new Date(2026, 10, 12, 9, 5), new Date(2026, 10, 11, 13, 2), new Date(2026, 10, 3, 13, 2)].map(
      (at) => formatTime(at.getTime(), now),
    ),
  ).toEqual(['09:05', 'Wed 13:02', '3 Nov']);
});
