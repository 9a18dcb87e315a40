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
