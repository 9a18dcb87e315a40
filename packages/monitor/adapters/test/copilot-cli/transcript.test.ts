import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { transcript } from '../../src/copilot-cli/transcript.js';
import { readUsageEvent, TokenSums } from '../../src/kit/index.js';

// Each recording has a turn, an exit, a resume, another turn, and an exit. The model has billed 12
// tokens of input and 8 of output for each of its three answers.
it.each([
  ['1.0.48', 'start from zero'],
  ['1.0.78', 'continue'],
])('version %s, whose totals %s after a resume, has the tokens of the bill', (version) => {
  const reader = transcript.createReader();
  const steps = readFileSync(
    new URL(`../../recordings/copilot-cli/older/${version}.jsonl`, import.meta.url),
    'utf8',
  )
    .trimEnd()
    .split('\n')
    .flatMap((line) => reader.read(line) ?? expect.fail(line));
  const events = [...steps, ...reader.end()].flatMap((step) => step.events ?? []);
  const { models } = new TokenSums().add(events.flatMap(readUsageEvent));
  expect(models).toMatchObject([{ model: 'gpt-5.4', input: 36, output: 24 }]);
  expect(events.filter(({ type }) => type === 'run.finished')).toHaveLength(2);
});
