import { requestedSeed } from '@aepkit/testkit/seed';
import { it } from 'vitest';

import { checkModel, UNTIMED } from '../test/model/check.js';

// Unlike our other uses of fast-check, this one tries new cases in every run.
const SEED = requestedSeed() ?? 'random';

it.for([
  ['memory', 1000],
  ['files', 300],
  ['SQLite', 200],
  ['PostgreSQL', 300],
  ['JetStream', 300],
] as const)('the log keeps its promises in random scenarios: %s', UNTIMED, async ([log, count]) => {
  console.log(`${log}: ${await checkModel(log, count, SEED)}`);
});
