// A spool is a folder on disk in which lines wait until they can be delivered.
import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

/**
 * Code of a {@link SpoolError}.
 *
 * - `line-too-long`: a line is larger than `maxLineBytes`.
 * - `invalid-line`: a line is empty or contains a line break.
 * - `not-a-spool`: the path is not a folder, contains other files, or belongs to another user.
 * - `no-space`: the disk or the quota of the user is full, or a file exceeds `ulimit -f`. At
 *   `maxBytes`, a spool drops lines and does not throw.
 * - `unavailable`: the file system failed. `cause` has its error. Also if the `label` passed to
 *   `append` cannot be part of a file name.
 * - `closed`: the spool was closed.
 */
export type SpoolErrorCode =
  'line-too-long' | 'invalid-line' | 'not-a-spool' | 'no-space' | 'unavailable' | 'closed';

/** Thrown by a {@link Spool}. Messages name the folder, but never contain a line. */
export class SpoolError extends CodedError<SpoolErrorCode> {
  override readonly name = 'SpoolError';
}

const NO_SPACE = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

/** Wraps an error of the file system. */
export function toSpoolError(path: string, error: unknown): SpoolError {
  if (error instanceof SpoolError) return error;
  const code = errorCode(error) ?? 'unknown error';
  return new SpoolError(
    NO_SPACE.has(code) ? 'no-space' : 'unavailable',
    `cannot use the spool ${path}: ${code}`,
    { cause: error },
  );
}
