import { expect, it } from 'vitest';

import { example } from '../examples.js';
import { ALL_RULES, type Cut, findStalls } from '../growth.js';

/** A secret without any text before it starts with its own trigger. */
const PREFIX_CHARS = 4;

// slow/growth.test.ts interrupts every example, after each of its words and marks.
it.each(ALL_RULES)('the rule for $finds takes linear work after its trigger', (rule) => {
  const { text, secrets } = example(rule.secret[0]!);
  const start = text.lastIndexOf(secrets.at(-1)!) || PREFIX_CHARS;
  const cut: Cut = [text.slice(0, start), text.slice(start)];
  expect(findStalls(rule, [cut])).toEqual([]);
});
