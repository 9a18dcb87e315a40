import { readFileSync } from 'node:fs';

import { forgetBorrowers } from '@aepkit/testkit/commands';
import { trackTest } from '@aepkit/testkit/fake-clock';
import { requestedSeed } from '@aepkit/testkit/seed';
import { guardFetchAgainstResets } from '@aepkit/utils/fetch';
import { afterAll, aroundEach, expect, vi } from 'vitest';

guardFetchAgainstResets();

aroundEach((run) => trackTest(run));

// The next file runs in the same process. Vitest's own cleanup isn't enough: Hono's server replaces
// `Request` and `Response`, and restoring a spy on a fake timer puts the fake back for good.
const globals = Object.getOwnPropertyDescriptors(globalThis);
afterAll(() => {
  forgetBorrowers();
  vi.useRealTimers().restoreAllMocks().unstubAllEnvs().unstubAllGlobals();
  for (const [name, descriptor] of Object.entries(globals)) {
    Reflect.defineProperty(globalThis, name, descriptor);
  }
});

// Property tests use the same cases in every run, so only a change of the code can make them fail.
// For other cases, set AEPKIT_SEED to a number or to `random`. fast-check prints the seed of a
// failure. A file that imports another's property tests has to mention fast-check too.
const seed = requestedSeed() ?? 20261130;
const file = expect.getState().testPath;
if (seed !== 'random' && file !== undefined && readFileSync(file, 'utf8').includes('fast-check')) {
  const { default: fc } = await import('fast-check');
  fc.configureGlobal({ ...fc.readConfigureGlobal(), seed });
}
