import { assertLog } from '@aepkit/hub/internal';
import { errorMessage, systemTimers, within } from '@aepkit/utils';

import type { CheckResult } from '../endpoint/target.js';
import { CATCH_UP_CHECKS } from './catch-up-checks.js';
import { CHECKS } from './checks.js';
import { ERASE_CHECKS } from './erase-checks.js';
import { FOLLOW_CHECKS } from './follow-checks.js';
import { KEEP_CHECKS } from './keep-checks.js';
import { NAME_CHECKS } from './name-checks.js';
import { POSITION_CHECKS } from './position-checks.js';
import { SENDER_CHECKS } from './sender-checks.js';
import { SHARED_CHECKS } from './shared-checks.js';
import { type LogCheck, type LogTarget, LogTrial } from './trial.js';

export const ALL_CHECKS: readonly LogCheck[] = [
  CHECKS,
  POSITION_CHECKS,
  SHARED_CHECKS,
  KEEP_CHECKS,
  SENDER_CHECKS,
  CATCH_UP_CHECKS,
  FOLLOW_CHECKS,
  NAME_CHECKS,
  ERASE_CHECKS,
].flat();
const DEFAULT_TIMEOUT_MS = 60_000;

type Outcome = Pick<CheckResult, 'result' | 'detail'>;

/**
 * Tests an `EventLog` of `@aepkit/hub`, and yields a result for each rule. Rules about `durable`,
 * `deduplicatesAll`, `shared`, `names`, `findTime` and `erase` are skipped for a log that doesn't
 * promise them. A log that lacks a required member fails every rule.
 *
 * @example
 * ```ts
 * for await (const { name, result, detail } of checkLog({ open: () => openMyLog(url) })) {
 *   console.log(name, result, detail ?? '');
 * }
 * ```
 */
export async function* checkLog(target: LogTarget): AsyncGenerator<CheckResult> {
  for (const check of ALL_CHECKS) yield await runTrial(check, target);
}

/** Runs one check within the timeout, and closes the logs that it opened. */
export async function runTrial(check: LogCheck, target: LogTarget): Promise<CheckResult> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = target;
  const timedOut: Outcome = { result: 'failed', detail: `it didn't finish in ${timeoutMs} ms` };
  const trial = new LogTrial(target);
  const outcome = (await within(systemTimers, timeoutMs, runCheck(check, trial))) ?? timedOut;
  await within(systemTimers, timeoutMs, trial.close());
  return { name: check.name, rule: check.rule, section: 'aepkit', ...outcome };
}

async function runCheck({ needs, run }: LogCheck, trial: LogTrial): Promise<Outcome> {
  try {
    const log = await trial.open();
    assertLog(log);
    if (needs !== undefined && (log[needs] ?? false) === false) {
      return { result: 'skipped', detail: `the log doesn't promise ${needs}` };
    }
    await run(log, trial);
    return { result: 'passed' };
  } catch (error) {
    return { result: 'failed', detail: errorMessage(error) };
  }
}
