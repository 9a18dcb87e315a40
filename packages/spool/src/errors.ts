import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

/**
 * Why a spool operation failed.
 *
 * - `line-too-long`: a line is larger than `maxLineBytes`. Nothing from the call was stored.
 * - `invalid-line`: a line is empty or contains a line break. Nothing from the call was stored.
 * - `not-a-spool`: the path isn't a folder, contains other files, or belongs to another user.
 * - `no-space`: the disk or quota is full, or a file exceeds `ulimit -f`. Some leading lines may
 *   have been stored, and the rest count as dropped. Reaching `maxBytes` drops lines instead of
 *   throwing.
 * - `unavailable`: a file system call failed (see `cause`).
 * - `closed`: the spool has been closed.
 */
export type SpoolErrorCode =
  'line-too-long' | 'invalid-line' | 'not-a-spool' | 'no-space' | 'unavailable' | 'closed';

/** Thrown by a {@link Spool}. Messages name the folder, but never contain a line. */
export class SpoolError extends CodedError<SpoolErrorCode> {
  override readonly name = 'SpoolError';
}

const NO_SPACE = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

/** Wraps a file system error. */
export function toSpoolError(path: string, error: unknown): SpoolError {
  if (error instanceof SpoolError) return error;
  const code = errorCode(error) ?? 'unknown error';
  return new SpoolError(
    NO_SPACE.has(code) ? 'no-space' : 'unavailable',
    `cannot use the spool ${path}: ${code}`,
    { cause: error },
  );
}
