import { CodedError, ownString, systemTimers, within } from '@aepkit/utils';

/**
 * Why an endpoint did not start.
 *
 * - `config-unreadable`: the program cannot use the value of a setting, or the setting names a file
 *   that cannot be read.
 * - `token-file-unusable`: a file of tokens cannot be read, or other users can read it.
 * - `tls-unusable`: certificate or key are missing, unreadable, or do not belong together.
 * - `data-unusable`: the data folder cannot be created or opened, for example because another
 *   collector uses it.
 * - `address-unusable`: the server cannot listen at its address, most often because the port is in
 *   use.
 * - `owner-token-unusable`: the file for the owner token cannot be written.
 * - `plugin-unusable`: a plugin is missing, has the wrong shape, or does not fit the other plugins.
 * - `plugin-failed`: a plugin has thrown an error, or has not started in time.
 * - `upstream-unusable`: the URL of an upstream or its token cannot be used.
 *
 * A setting of the wrong type or range is a `ConfigError`. An address that needs a token or TLS is
 * an `AccessConfigError`.
 */
export type EndpointErrorCode =
  | 'config-unreadable'
  | 'token-file-unusable'
  | 'tls-unusable'
  | 'data-unusable'
  | 'address-unusable'
  | 'owner-token-unusable'
  | 'plugin-unusable'
  | 'plugin-failed'
  | 'upstream-unusable';

/** An endpoint could not start. The message suggests a fix. */
export class EndpointError extends CodedError<EndpointErrorCode> {
  override readonly name = 'EndpointError';
}

/**
 * Returns the result of a step. If the step throws or rejects, its error becomes an EndpointError
 * with the message `problem: reason`.
 *
 * @param describe returns the reason for people. Default: the message of the error
 */
export function wrapErrors<T>(
  code: EndpointErrorCode,
  problem: string,
  step: () => T,
  describe: (error: Error) => string = errorMessage,
): T {
  const fail = (error: unknown): never => {
    throw error instanceof EndpointError
      ? error
      : new EndpointError(code, `${problem}: ${describe(error as Error)}`, { cause: error });
  };
  try {
    const result = step();
    return result instanceof Promise ? (result.catch(fail) as T) : result;
  } catch (error) {
    return fail(error);
  }
}

/** Returns the message of an error. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Errors whose message already names the setting and the remedy. A plugin may have its own copy of
 * their class.
 */
const READABLE_ERRORS: ReadonlySet<string> = new Set([
  'EndpointError',
  'ConfigError',
  'AccessConfigError',
]);

/**
 * Timeout for one step of one plugin, in milliseconds. It only has to catch a step that hangs: a
 * busy machine can take minutes to start, and giving up would not help it.
 */
const MAX_STEP_MS = 600_000;

/**
 * Runs code of a plugin within its time limit. An unexpected error becomes an EndpointError of one
 * line that names the plugin.
 */
export async function callPlugin<T>(
  code: EndpointErrorCode,
  problem: string,
  step: () => T | Promise<T>,
  timeoutMs: number = MAX_STEP_MS,
): Promise<T> {
  const run = async () => ({ result: await step() });
  try {
    // The timer also keeps the process alive. Without it, a step that never settles would end the
    // program silently, with exit code 0.
    const finished = await within(systemTimers, timeoutMs, run());
    if (finished === undefined) throw new Error(`it took more than ${timeoutMs / 1000} seconds`);
    return finished.result;
  } catch (error) {
    if (error instanceof Error && READABLE_ERRORS.has(error.name)) throw error;
    const [firstLine = ''] = errorMessage(error).trim().split('\n', 1);
    throw new EndpointError(code, `${problem}: ${firstLine}`, { cause: error });
  }
}

/**
 * Describes an error of the store for callers without a token. Its message can name files and
 * hosts, so they get only its `advice`, if it has one.
 */
export function describeStoreError(what: string, error: unknown): string {
  const advice = ownString(error, 'advice');
  return advice === undefined ? `${what}. Check the disk and the log` : `${what}: ${advice}`;
}
