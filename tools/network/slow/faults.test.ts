import { seedOfTheDay } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { FLAWLESS, runFaults } from '../test/integration/faults.js';

// A seed decides the order and timing of the faults, and every run has all of them.
// `replicas.test.ts` runs both collectors with seed 0.
const RUNS = [
  ['server', 0],
  ['server', seedOfTheDay()],
  ['collector', seedOfTheDay()],
  ['JetStream collector', seedOfTheDay()],
] as const;
const SLOW = { timeout: 300_000 };

it.each(RUNS)(
  'two %ss keep every promise through the faults of seed %i',
  SLOW,
  async (kind, seed) => {
    expect(await runFaults(kind, seed)).toEqual(FLAWLESS);
  },
);

it('without the cursor, consumers miss Events', SLOW, async () => {
  expect((await runFaults('server without cursors', 1)).missed).toBeGreaterThan(0);
});
