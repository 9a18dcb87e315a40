import { beforeEach, expect, it } from 'vitest';

import { hasClusters, NO_CLUSTERS } from '../test/integration/cluster.js';
import { FLAWLESS, runFaults } from '../test/integration/faults.js';

const KINDS = ['collector', 'server'] as const;
const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);
const RUNS = [
  ...SEEDS.map((seed, index) => [KINDS[index % KINDS.length]!, seed] as const),
  ...SEEDS.map((seed) => ['JetStream collector', seed] as const),
];
const SLOW = { timeout: 300_000 };

beforeEach(({ skip }) => skip(!hasClusters, NO_CLUSTERS));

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
