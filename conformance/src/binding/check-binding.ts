import { systemTimers, within } from '@aepkit/utils';

import type { CheckResult } from '../endpoint/target.js';
import { ACCESS_CHECKS } from './access-checks.js';
import type { Binding } from './binding.js';
import { SEND_CHECKS, SUBSCRIBE_CHECKS } from './delivery-checks.js';
import { Testbed } from './testbed.js';
import { type BindingCheck, Trial } from './trial.js';

const CHECKS = [...SEND_CHECKS, ...SUBSCRIBE_CHECKS, ...ACCESS_CHECKS];
const DEFAULT_TIMEOUT_MS = 60_000;
/** Maximum length of the explanation of a failure. It can quote large Events. */
const MAX_DETAIL_CHARS = 2000;

/**
 * Starts a collector with a binding, runs all checks through the client of that binding, and yields
 * their results. The collector has a temporary folder, which is removed at the end.
 *
 * @throws {@link ConformanceError} `not-advertised`; TypeError if `skip` names an unknown check;
 *   and the error of `start`
 *
 * @example
 * const results = checkBinding({
 *   name: 'mqtt',
 *   start: (settings, port) => startCollector({ ...settings, plugins: [mqtt], 'mqtt-port': port }),
 *   connect,
 * });
 * for await (const { name, result, detail } of results) console.log(name, result, detail ?? '');
 */
export async function* checkBinding(binding: Binding): AsyncGenerator<CheckResult> {
  const skip = new Map(Object.entries(binding.skip ?? {}));
  const unknown = [...skip.keys()].find((name) => !CHECKS.some((check) => check.name === name));
  if (unknown !== undefined) throw new TypeError(`skip: there is no check ${unknown}`);

  const testbed = await Testbed.open(binding);
  try {
    for (const { run, ...check } of CHECKS) {
      const reason = skip.get(check.name);
      if (reason !== undefined) {
        yield { ...check, result: 'skipped', detail: reason };
        continue;
      }
      const detail = await findFailure(run, testbed);
      yield detail === undefined
        ? { ...check, result: 'passed' }
        : { ...check, result: 'failed', detail };
    }
  } finally {
    await testbed.close();
  }
}

/** Runs a check, and returns why it has failed. */
async function findFailure(
  run: BindingCheck['run'],
  testbed: Testbed,
): Promise<string | undefined> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = testbed.binding;
  const trial = new Trial(testbed);
  try {
    const hasEnded = await within(
      systemTimers,
      timeoutMs,
      run(trial).then(() => true),
    );
    return hasEnded === true ? undefined : `waited ${timeoutMs} ms, last for ${trial.waitingFor}`;
  } catch (error) {
    return (error instanceof Error ? error.message : String(error)).slice(0, MAX_DETAIL_CHARS);
  } finally {
    await within(systemTimers, timeoutMs, trial.close());
  }
}
