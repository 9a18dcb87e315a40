import { errorMessage, isInstance, systemTimers, within } from '@aepkit/utils';

import { EndpointError, type EndpointErrorCode } from './errors.js';

/**
 * Errors that already name the setting and the fix. They're matched by name, since a plugin may
 * have its own copy of the class.
 */
const USER_FACING_ERRORS: ReadonlySet<string> = new Set([
  'EndpointError',
  'ConfigError',
  'AccessConfigError',
]);

/** Generous, because it only has to catch hangs, and a busy machine can take minutes to start. */
const STEP_TIMEOUT_MS = 600_000;

/** Runs plugin code with a timeout, and wraps unexpected errors in a one-line EndpointError. */
export async function callPlugin<T>(
  code: EndpointErrorCode,
  problem: string,
  step: () => T | Promise<T>,
  timeoutMs: number = STEP_TIMEOUT_MS,
): Promise<T> {
  const run = async () => ({ result: await step() });
  try {
    // The timer also keeps the process alive. Without it, a step that never settles would end the
    // program silently, with exit code 0.
    const outcome = await within(systemTimers, timeoutMs, run());
    if (outcome === undefined) throw new Error(`it took more than ${timeoutMs / 1000} seconds`);
    return outcome.result;
  } catch (error) {
    if (isInstance(error, Error) && USER_FACING_ERRORS.has(error.name)) throw error;
    const [firstLine = ''] = errorMessage(error).trim().split('\n', 1);
    throw new EndpointError(code, `${problem}: ${firstLine}`, { cause: error });
  }
}
