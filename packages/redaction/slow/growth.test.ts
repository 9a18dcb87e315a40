import { seedOfTheDay, withoutHanging } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { RULES } from '../test/examples.js';
import { type Cut, findStalls } from '../test/growth.js';
import { hostileText, PIECES, redactor } from '../test/hostile.js';

it.each(PIECES)('redaction takes linear time for 1 MB of %j', (piece) => {
  const redacted = withoutHanging(() => redactor.text(hostileText(piece, 1_000_000)));
  expect(redacted.includes('[REDACTED:')).toBe(true);
});

const SEED = seedOfTheDay();
/** There are over a thousand words and marks, at a second each, so they take turns. */
const DAYS_PER_ROUND = 7;

const cutAt = (text: string, start: number): Cut => [text.slice(0, start), text.slice(start)];

it.each(RULES)(
  `the rule for $finds takes linear work, wherever a run is (seed ${SEED})`,
  (rule) => {
    const { text } = rule.secret[0]!;
    const atWordsAndMarks = [...text.matchAll(/[a-z\d]+|\s+|./gi)]
      .filter((_, index) => (index + SEED) % DAYS_PER_ROUND === 0)
      .map(({ index }) => cutAt(text, index));
    const beforeOtherSecrets = rule.secret
      .slice(1)
      .flatMap((other) =>
        other.secrets.map((secret) => cutAt(other.text, other.text.lastIndexOf(secret))),
      );
    expect(findStalls([...atWordsAndMarks, ...beforeOtherSecrets])).toEqual([]);
  },
);
