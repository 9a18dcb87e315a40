import { expect, it } from 'vitest';

import { adaptAdvice } from '../src/advice.js';

const AGENT = { commandName: 'npx aep', mayRun: (words: string) => words === 'doctor' };

it.each([
  ['Run: aep setup', 'Ask your user to run: npx aep setup'],
  ['Run `aep inbox` to answer.', 'Ask your user to run `npx aep inbox` to answer.'],
  [
    'Run: aep doctor. Then run: aep setup',
    'Run: npx aep doctor. Then ask your user to run: npx aep setup',
  ],
  ['Ask its owner to run: aep access move', 'Ask its owner to run: npx aep access move'],
  ['aep: only a person may run aep setup', 'aep: only a person may run aep setup'],
])('an agent that uses npx reads "%s" as "%s"', (text, expected) => {
  expect(adaptAdvice(text, AGENT)).toBe(expected);
});
