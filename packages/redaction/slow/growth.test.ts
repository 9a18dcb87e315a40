import { withoutHanging } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type example, RULES } from '../test/examples.js';
import { type Cut, findStalls } from '../test/growth.js';
import { hostileText, PIECES, redactor } from '../test/hostile.js';

it.each(PIECES)('redaction takes linear time for 1 MB of %j', (piece) => {
  const redacted = withoutHanging(() => redactor.text(hostileText(piece, 1_000_000)));
  expect(redacted.includes('[REDACTED:')).toBe(true);
});

/** Its first example is interrupted at each word and mark, and the others before their secrets. */
function cutsOf({ text, secrets }: ReturnType<typeof example>, index: number): Cut[] {
  const starts =
    index === 0
      ? Array.from(text.matchAll(/[a-z\d]+|\s+|./gi), (match) => match.index)
      : secrets.map((secret) => text.lastIndexOf(secret));
  return starts.map((start) => [text.slice(0, start), text.slice(start)]);
}

it.each(RULES)('the rule for $finds takes linear work, wherever a run is', (rule) => {
  expect(findStalls(rule.secret.flatMap(cutsOf))).toEqual([]);
});
