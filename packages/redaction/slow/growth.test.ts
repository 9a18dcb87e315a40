import { withoutHanging } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { example } from '../test/examples.js';
import { ALL_RULES, type Cut, findStalls } from '../test/growth.js';
import { hostileText, PIECES, redactor } from '../test/hostile.js';

it.each(PIECES)('redaction takes linear time for 1 MB of %j', (piece) => {
  const redacted = withoutHanging(() => redactor.text(hostileText(piece, 1_000_000)));
  expect(redacted.includes('[REDACTED:')).toBe(true);
});

it.each(ALL_RULES.flatMap((rule) => rule.secret.map((line) => [line, rule] as const)))(
  'a long run anywhere in %j takes linear work',
  (line, rule) => {
    const { text } = example(line);
    const starts = Array.from(text.matchAll(/[a-z\d]+|\s+|./gi), ({ index }) => index);
    const cuts = starts.map((start): Cut => [text.slice(0, start), text.slice(start)]);
    expect(findStalls(rule, cuts)).toEqual([]);
  },
);
