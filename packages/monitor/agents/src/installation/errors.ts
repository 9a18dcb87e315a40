import { CodedError, errorMessage } from '@aepkit/utils';

/**
 * Why aepkit couldn't install itself.
 *
 * - `copy-failed`: the installed copy can't be written or removed. Check permissions and free
 *   space.
 * - `command-taken`: another program is called `aep`, and aepkit won't replace or shadow it.
 * - `command-unwritable`: the `aep` script or the shell profile can't be changed.
 */
export type InstallationErrorCode = 'copy-failed' | 'command-taken' | 'command-unwritable';

/** Thrown if the installed copy or the `aep` command can't be changed. */
export class InstallationError extends CodedError<InstallationErrorCode> {
  override readonly name = 'InstallationError';
}

/** Rethrows errors from `work` as {@link InstallationError}, prefixed with `failure`. */
export async function wrapErrors<T>(
  code: InstallationErrorCode,
  failure: string,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw new InstallationError(code, `${failure}: ${errorMessage(cause)}`, { cause });
  }
}

/**
 * Thrown if another program fails. The message omits its arguments, which may be private.
 *
 * - `not-found`: it isn't installed in a trusted place.
 * - `failed`: it couldn't start, or exited with a nonzero code.
 * - `timeout`: it ran too long and was killed.
 * - `killed`: it was cancelled, or terminated by a signal.
 */
export class ProgramError extends CodedError<'not-found' | 'failed' | 'timeout' | 'killed'> {
  override readonly name = 'ProgramError';
  #stderr = '';

  /** The program's standard error. This is a getter so that loggers don't serialize it. */
  get stderr(): string {
    return this.#stderr;
  }

  set stderr(text: string) {
    this.#stderr = text;
  }
}
