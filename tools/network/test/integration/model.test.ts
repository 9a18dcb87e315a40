// The setup gives fast-check a fixed seed. `slow/model.test.ts` has the other logs and seeds.
import { it } from 'vitest';

import { checkModel, UNTIMED } from '../model/check.js';

it.for([
  ['memory', 600],
  ['files', 200],
] as const)('a log in %s keeps its promises in %i scenarios', UNTIMED, async ([log, count]) => {
  await checkModel(log, count);
});
