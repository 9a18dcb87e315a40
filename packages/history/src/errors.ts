import { CodedError } from '@aepkit/utils';

/**
 * Why a {@link HistoryError} was thrown. The README explains each code.
 *
 * `locked`, `newer-schema`, `not-a-history` and `migration-failed` come only from opening, copying
 * or replacing a file.
 */
export type HistoryErrorCode =
  | 'locked'
  | 'newer-schema'
  | 'not-a-history'
  | 'migration-failed'
  | 'corrupt'
  | 'unavailable'
  | 'replay-evicted'
  | 'closed';

/**
 * An error of this package. Programs match `code`; `message` tells people which file it is and what
 * helps.
 */
export class HistoryError extends CodedError<HistoryErrorCode> {
  override readonly name: string = 'HistoryError';
}

/**
 * Problems that SQLite reports, each with its remedy. Compare them with the result of
 * {@link problemOf}.
 */
export const BUSY = 'another program uses the file. Close it and try again';
const DISK_FULL = 'the disk is full, or the file has reached its maximum size. Free some space';
export const NOT_WRITABLE =
  'the file cannot be written. Check the permissions of the file and its folder';
/** Occurs on network drives and on some mounts of containers. */
export const NO_SHARED_MEMORY =
  'the file system has no shared memory, which SQLite needs. Use a folder on a local disk, or a named volume of a container';
export const DAMAGED =
  'the file is damaged. Stop the program that uses it. Then save what is readable with "aep rescue", or restore a backup with "aep restore"';

/**
 * Problems by the result codes of SQLite (sqlite.org/rescode.html). SQLite itself calls each IOERR
 * only a "disk I/O error".
 */
const PROBLEMS: Readonly<Record<number, string>> = {
  5: BUSY,
  8: NOT_WRITABLE, // READONLY
  10: 'the disk does not work. Use a folder on another disk', // IOERR
  11: DAMAGED, // CORRUPT
  13: DISK_FULL,
  14: NOT_WRITABLE, // CANTOPEN
  26: DAMAGED, // NOTADB
  4618: NO_SHARED_MEMORY, // IOERR_SHMOPEN
  4874: DISK_FULL, // IOERR_SHMSIZE
  5130: NO_SHARED_MEMORY, // IOERR_SHMLOCK
  5386: NO_SHARED_MEMORY, // IOERR_SHMMAP
};

/** Returns whether `node:sqlite` threw the error. */
export function isSqliteError(error: unknown): error is { readonly errcode: number } {
  return error instanceof Error && 'errcode' in error && typeof error.errcode === 'number';
}

/**
 * Returns the problem that an error of SQLite stands for. Undefined if we have no remedy for it.
 */
export function problemOf(error: unknown): string | undefined {
  // The lowest byte of an exact code is the general one.
  return isSqliteError(error)
    ? (PROBLEMS[error.errcode] ?? PROBLEMS[error.errcode & 0xff])
    : undefined;
}

/**
 * Turns an error of SQLite or of the file system into a {@link HistoryError}: `corrupt` for a
 * damaged file, else `unavailable`, since the cause may pass (full disk, permissions).
 */
export function historyError(error: unknown, path: string): HistoryError {
  if (error instanceof HistoryError) return error;
  const text = error instanceof Error ? error.message : String(error);
  const problem = problemOf(error);
  const message = problem === undefined ? `${path}: ${text}` : `${path}: ${problem} (${text})`;
  return new HistoryError(problem === DAMAGED ? 'corrupt' : 'unavailable', message, {
    cause: error,
  });
}

/** Returns the error for a call after `close`. */
export function closedError(path: string): HistoryError {
  return new HistoryError('closed', `${path} is closed. Open it again`);
}

/**
 * Returns the error for a replay whose Events were deleted. A replay must not skip them silently.
 */
export function evictedError(): HistoryError {
  return new HistoryError(
    'replay-evicted',
    'Events of this replay were deleted. Resume from the last position that you received',
  );
}

/** A {@link HistoryError} in a form that can cross to another thread. */
export type Failure = Pick<HistoryError, 'code' | 'message'>;

/** As {@link historyError}, but returns a {@link Failure}. */
export function failureOf(error: unknown, path: string): Failure {
  const { code, message } = historyError(error, path);
  return { code, message };
}

/** Runs a function that works on a file. Throws HistoryError for any error of it. */
export function withFileErrors<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw historyError(error, path);
  }
}
