import { errorMessage, systemTimers, within } from '@aepkit/utils';

import type { CheckResult } from '../endpoint/target.js';
import { ACCESS_CHECKS } from './access-checks.js';
import type { Binding } from './binding.js';
import { SEND_CHECKS, SUBSCRIBE_CHECKS } from './delivery-checks.js';
import { Testbed } from './testbed.js';
import { type BindingCheck, BindingTrial } from './trial.js';

const CHECKS = [...SEND_CHECKS, ...SUBSCRIBE_CHECKS, ...ACCESS_CHECKS];
const DEFAULT_TIMEOUT_MS = 60_000;
/** Failure details can quote large Events, so they're truncated. */
const MAX_DETAIL_CHARS = 2000;

/**
 * Starts the binding's server on a backend in memory, runs every check through its client, and
 * yields the results. Errors from `serve` are rethrown.
 *
 * @throws TypeError if `skip` names an unknown check
 * @example
 * ```ts
 * const serve = (backend, port) => serveMqtt(backend, { port });
 * const results = checkBinding({ serve, connect });
 * for await (const { name, result, detail } of results) console.log(name, result, detail ?? '');
 * ```
 */
export async function* checkBinding(binding: Binding): AsyncGenerator<CheckResult> {
  const skip = new Map(Object.entries(binding.skip ?? {}));
  const unknownName = [...skip.keys()].find((name) => !CHECKS.some((check) => check.name === name));
  if (unknownName !== undefined) throw new TypeError(`skip: unknown check ${unknownName}`);

  const testbed = await Testbed.open(binding);
  try {
    for (const { run, ...check } of CHECKS) {
      const reason = skip.get(check.name);
      if (reason !== undefined) {
        yield { ...check, result: 'skipped', detail: reason };
        continue;
      }
      yield { ...check, ...(await runCheck(run, testbed)) };
    }
  } finally {
    await testbed.close();
  }
}

async function runCheck(
  run: BindingCheck['run'],
  testbed: Testbed,
): Promise<Pick<CheckResult, 'result' | 'detail'>> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = testbed.binding;
  const trial = new BindingTrial(testbed);
  try {
    const finished = run(trial).then(() => true);
    if (await within(systemTimers, timeoutMs, finished)) return { result: 'passed' };
    return { result: 'failed', detail: `waited ${timeoutMs} ms, last for ${trial.waitingFor}` };
  } catch (error) {
    return { result: 'failed', detail: errorMessage(error).slice(0, MAX_DETAIL_CHARS) };
  } finally {
    await within(systemTimers, timeoutMs, trial.close());
  }
}
