// The setup gives fast-check a fixed seed. `slow/model.test.ts` has the other logs and seeds.
import { expect, it, onTestFinished, vi } from 'vitest';

import { checkModel, UNTIMED } from '../model/check.js';

it.for([
  ['memory', 600],
  ['files', 200],
] as const)('a log in %s keeps its promises in %i scenarios', UNTIMED, async ([log, count]) => {
  await checkModel(log, count);
});

it('a late first Event hides no hole behind it in a replay of all', UNTIMED, async () => {
  const steps = [
    { do: 'late', session: 'a', replica: 0 },
    { do: 'lag', count: 20, replica: 0 },
  ];
  const scenario = {
    limits: { depth: 5, room: 100, hours: 100, maxQueuedBytes: 1_000_000, isCrowded: false },
    consumer: {
      resumesBy: 'positions',
      from: 'all',
      filter: 'none',
      window: 1,
      isForgetful: false,
    },
    steps: [...steps, ...steps],
  };
  vi.stubEnv('AEPKIT_SCENARIO', JSON.stringify(scenario));
  vi.stubEnv('AEPKIT_GAPS', 'count');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await checkModel('memory', 1)).toMatch(/^1 scenarios/);
});
