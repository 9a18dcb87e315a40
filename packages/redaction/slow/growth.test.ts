import { seedOfTheDay, withoutHanging } from '@aepkit/testkit';
import { isLinear } from '@aepkit/testkit/steps';
import { expect, it } from 'vitest';

import { findEdits } from '../src/find-edits.js';
import { createPipeline } from '../src/pipeline.js';
import { ALTERNATIVES, RULES } from '../test/examples.js';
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

// A lookalike reaches checks that no secret does, such as the one that spares `Read-Host`.
it.each([
  ...RULES.map(({ finds, secret, harmless }) => [finds, [...secret, ...harmless]] as const),
  ...ALTERNATIVES.map(({ subject, examples }) => [subject, examples] as const),
])('every example of %s takes linear work if its value runs on', (_, examples) => {
  const pipeline = createPipeline({});
  const stalls = examples.filter(({ text, secrets }) => {
    const value = secrets.at(-1) ?? text.replace(/\W+$/, '');
    const [head, tail] = cutAt(text, text.lastIndexOf(value) + value.length);
    return !isLinear(head.at(-1) ?? 'a', (run) => findEdits(`${head}${run}§${tail}`, pipeline));
  });
  expect(stalls.map(({ text }) => text)).toEqual([]);
});
