import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';

const HUGE = 'q7Gw2Z'.repeat(1_500_000);

it.each([
  ['ghp_', ''],
  ['Bearer ', 'Bearer '],
])('a token of 9 MB after "%s" is removed, and the rest is redacted as usual', (start, kept) => {
  const text = createRedactor().text(`Use ${start}${HUGE} or pw=tiger-42 here`);
  expect(text.slice(0, 100)).toBe(`Use ${kept}[REDACTED:secret] or pw=[REDACTED:secret] here`);
});

it('a JSON value of 9 MB is judged by its name', () => {
  const { key } = createRedactor().value({ key: `${'a'.repeat(HUGE.length)}1` });
  expect(key.slice(0, 100)).toBe('[REDACTED:secret]');
});

it('a text of short words that overflows a pattern is removed whole', () => {
  const redactor = createRedactor({ patterns: [/BEGIN(.|\n)*END/] });
  const text = redactor.text(`See BEGIN ${`${'a'.repeat(99)} `.repeat(90_000)}END`);
  expect(text.slice(0, 100)).toBe('[REDACTED:secret]');
});
