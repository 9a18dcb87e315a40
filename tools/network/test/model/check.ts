import { requestedSeed, resolveSeed } from '@aepkit/testkit/seed';
import { errorMessage } from '@aepkit/utils';
import fc from 'fast-check';

import type { LogName } from './history.js';
import { judge, type Violation } from './oracle.js';
import { type Scenario, scenarios } from './scenario.js';
import { LOGS } from './stores.js';
import { Timeline } from './timeline.js';
import { TOLERATED, TOLERATED_AT_RANDOM } from './tolerated.js';
import { play } from './world.js';

/** Only ends a scenario that hangs. */
const SCENARIO_TIMEOUT_MS = 120_000;

/** For `it`. A run takes as long as its scenarios do, and each of them has a limit. */
export const UNTIMED = { timeout: 0 };

/**
 * Plays random scenarios on a log. Returns a summary of the faults that were tolerated.
 *
 * `AEPKIT_SCENARIOS` overrides `count`, and `AEPKIT_SCENARIO` is the JSON of the only one to play.
 * With a random seed or `AEPKIT_GAPS=count`, a needless gap after a deletion is only counted.
 *
 * @param seed a number or `random`. Without one, it's fast-check's global seed
 * @throws an error with the shrunk scenario, if one breaks a promise
 */
export async function checkModel(
  log: LogName,
  count: number,
  seed = requestedSeed(),
): Promise<string> {
  const { AEPKIT_SCENARIO: only, AEPKIT_SCENARIOS: numRuns = count } = process.env;
  if (!/^[1-9]\d*$/.test(String(numRuns))) {
    throw new TypeError(`AEPKIT_SCENARIOS isn't a positive integer: ${numRuns}`);
  }
  const countsGaps =
    process.env.AEPKIT_GAPS === 'count' || (seed === 'random' && only === undefined);
  const excuses = Object.entries(countsGaps ? TOLERATED_AT_RANDOM : TOLERATED);
  const createStore = await LOGS[log].start();
  const tolerated = new Map<string, number>();

  async function check(scenario: Scenario): Promise<void> {
    const timeline = new Timeline();
    try {
      await using store = await createStore(scenario.limits);
      const history = await play(scenario, store, timeline);
      const names = judge(history).map((violation) => {
        const excuse = excuses.find(([, applies]) => applies(violation, history));
        if (excuse === undefined) throw new Error(describe(violation));
        return excuse[0];
      });
      for (const name of new Set(names)) tolerated.set(name, (tolerated.get(name) ?? 0) + 1);
    } catch (cause) {
      const setting = JSON.stringify({ ...scenario.limits, ...scenario.consumer });
      throw new Error([errorMessage(cause), `  ${setting}`, ...timeline.trace].join('\n'), {
        cause,
      });
    }
  }

  const arbitrary =
    only === undefined ? scenarios(LOGS[log].faults) : fc.constant(JSON.parse(only) as Scenario);
  const run = await fc.check(fc.asyncProperty(arbitrary, check), {
    ...(seed !== undefined && { seed: resolveSeed(seed) }),
    numRuns: only === undefined ? Number(numRuns) : 1,
    timeout: SCENARIO_TIMEOUT_MS,
    // Otherwise many of the first scenarios would be trivial.
    unbiased: true,
  });
  if (run.failed) throw failure(log, run, countsGaps);
  const counts = Array.from(tolerated, ([name, times]) => `${name} (${times})`);
  return `${run.numRuns} scenarios with seed ${run.seed}. Tolerated: ${counts.join(', ') || 'none'}`;
}

function describe(violation: Violation): string {
  return 'event' in violation ? `${violation.event.id}: ${violation.rule}` : violation.rule;
}

function failure(log: LogName, run: fc.RunDetails<[Scenario]>, countsGaps: boolean): Error {
  const { message, cause } = run.errorInstance as Error;
  const gaps = countsGaps ? 'AEPKIT_GAPS=count ' : '';
  const command = `${gaps}npm run test:slow -- tools/network/slow/model -t ${log}`;
  const lines = [
    `Scenario ${run.numRuns} of seed ${run.seed} failed on ${log}. After shrinking:`,
    message,
    'To play these steps again:',
    `  AEPKIT_SCENARIO='${JSON.stringify(run.counterexample?.[0])}' ${command}`,
    'To repeat the run:',
    `  AEPKIT_SEED=${run.seed} AEPKIT_SCENARIOS=${run.numRuns} ${command}`,
  ];
  return new Error(lines.join('\n'), { cause });
}
