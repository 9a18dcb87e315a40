import { CodedError } from '@aepkit/utils';

/**
 * Why aepkit could not install itself.
 *
 * - `copy-failed`: the installed copy cannot be written or removed. Check your rights and the free
 *   space.
 * - `command-taken`: another program is called `aep`. aepkit neither replaces nor hides it.
 * - `command-unwritable`: the file of `aep` or the profile of your shell cannot be changed.
 */
export type InstallationErrorCode = 'copy-failed' | 'command-taken' | 'command-unwritable';

/** Thrown if the installed copy or the command `aep` cannot be changed. */
export class InstallationError extends CodedError<InstallationErrorCode> {
  override readonly name = 'InstallationError';
}

/**
 * Runs `work`. Throws its errors as {@link InstallationError}, with `failure` before the reason.
 */
export async function wrapErrors<T>(
  code: InstallationErrorCode,
  failure: string,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw new InstallationError(code, `${failure}: ${(cause as Error).message}`, { cause });
  }
}

/**
 * Another program has not succeeded. The message names it, but not its arguments, which may be
 * private.
 *
 * - `not-found`: it isn't installed in a trusted place.
 * - `failed`: it couldn't start, or its exit code wasn't 0.
 * - `timeout`: it ran too long, and was killed.
 * - `killed`: a signal ended it.
 */
export class ProgramError extends CodedError<'not-found' | 'failed' | 'timeout' | 'killed'> {
  override readonly name = 'ProgramError';
  #stderr = '';

  /** What it wrote to standard error. A getter, so that loggers leave it out. */
  get stderr(): string {
    return this.#stderr;
  }

  set stderr(text: string) {
    this.#stderr = text;
  }
}
