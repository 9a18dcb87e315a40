import { CodedError } from '@aepkit/utils';

/**
 * Why a {@link HistoryError} was thrown. The README explains each code.
 *
 * `locked`, `newer-schema`, `older-schema`, `not-a-history` and `migration-failed` come only from
 * opening, copying or replacing a file.
 */
export type HistoryErrorCode =
  | 'locked'
  | 'newer-schema'
  | 'older-schema'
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

/** A problem that SQLite reports, and for which we know a remedy. */
export type Problem =
  'busy' | 'disk-full' | 'disk-failed' | 'not-writable' | 'no-shared-memory' | 'damaged';

/** Description and remedy of each problem, for people. */
export const ADVICE: Readonly<Record<Problem, string>> = {
  busy: 'another program uses the file. Close it and try again',
  'disk-full': 'the disk is full, or the file has reached its maximum size. Free some space',
  'disk-failed': 'the disk does not work. Use a folder on another disk',
  'not-writable': 'the file cannot be written. Check the permissions of the file and its folder',
  // This occurs on network drives and on some mounts of containers.
  'no-shared-memory':
    'the file system has no shared memory, which SQLite needs. Use a folder on a local disk, or a named volume of a container',
  damaged:
    'the file is damaged. Stop the program that uses it. Then save what is readable with "aep rescue", or restore a backup with "aep restore"',
};

/**
 * Problems by the result codes of SQLite (sqlite.org/rescode.html). SQLite itself calls each IOERR
 * only a "disk I/O error".
 */
const PROBLEMS: Readonly<Record<number, Problem>> = {
  5: 'busy',
  8: 'not-writable', // READONLY
  10: 'disk-failed', // IOERR
  11: 'damaged', // CORRUPT
  13: 'disk-full',
  14: 'not-writable', // CANTOPEN
  26: 'damaged', // NOTADB
  4618: 'no-shared-memory', // IOERR_SHMOPEN
  4874: 'disk-full', // IOERR_SHMSIZE
  5130: 'no-shared-memory', // IOERR_SHMLOCK
  5386: 'no-shared-memory', // IOERR_SHMMAP
};

/** Returns whether `node:sqlite` threw the error. */
export function isSqliteError(error: unknown): error is { readonly errcode: number } {
  return error instanceof Error && 'errcode' in error && typeof error.errcode === 'number';
}

/**
 * Returns the problem that an error of SQLite stands for. Undefined if we have no remedy for it.
 */
export function findProblem(error: unknown): Problem | undefined {
  // The lowest byte of an exact code is the general one.
  return isSqliteError(error)
    ? (PROBLEMS[error.errcode] ?? PROBLEMS[error.errcode & 0xff])
    : undefined;
}

/**
 * Turns an error of SQLite or of the file system into a {@link HistoryError}: `corrupt` for a
 * damaged file, else `unavailable`, since the cause may pass (full disk, permissions).
 */
export function toHistoryError(error: unknown, path: string): HistoryError {
  if (error instanceof HistoryError) return error;
  const text = error instanceof Error ? error.message : String(error);
  const problem = findProblem(error);
  const message =
    problem === undefined ? `${path}: ${text}` : `${path}: ${ADVICE[problem]} (${text})`;
  return new HistoryError(problem === 'damaged' ? 'corrupt' : 'unavailable', message, {
    cause: error,
  });
}

/** Returns the error for a damaged file. */
export function damagedError(path: string): HistoryError {
  return new HistoryError('corrupt', `${path}: ${ADVICE.damaged}`);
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

/** As {@link toHistoryError}, but returns a {@link Failure}. */
export function toFailure(error: unknown, path: string): Failure {
  const { code, message } = toHistoryError(error, path);
  return { code, message };
}

/** Runs a function that works on a file. Throws HistoryError for any error of it. */
export function withFileErrors<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toHistoryError(error, path);
  }
}
