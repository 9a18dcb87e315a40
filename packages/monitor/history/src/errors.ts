import { LogError, type LogErrorCode } from '@aepkit/hub/durable';
import { CodedError, errorMessage, ownString } from '@aepkit/utils';

/**
 * Why a {@link HistoryError} was thrown.
 *
 * - `locked`: the history is already open for writing. Close it there, or use `readHistory`.
 * - `newer-schema`: a newer version wrote the file, which is left unchanged. Update, or restore the
 *   copy from before the upgrade.
 * - `older-schema`: the file is too old to upgrade, and is left unchanged. Export its Events with
 *   the version that wrote it.
 * - `not-a-history`: the file is empty or belongs to another program, and is left unchanged. Choose
 *   another path.
 * - `migration-failed`: an upgrade failed and was rolled back, so the file is unchanged. Please
 *   report it.
 * - `corrupt`: the file is damaged, so `append` and `stats` reject from now on. Close it, and then
 *   call `rescueHistory` or restore a backup.
 * - `replaced`: the file was replaced or removed while open, so all changes and `stats` reject from
 *   now on. Close it, and open it again.
 * - `unavailable`: the disk is full, `maxBytes` is reached, or the file can't be written. Read the
 *   message, and append the batch again.
 * - `replay-evicted`: Events that a replay needs have been deleted. Resume from the last position
 *   that you received.
 * - `closed`: the history has been closed. Open it again.
 */
export type HistoryErrorCode = LogErrorCode | 'not-a-history' | 'migration-failed' | 'replaced';

/** Match on `code`. The `message` names the file and tells the user what to do. */
export class HistoryError extends CodedError<HistoryErrorCode> {
  override readonly name: string = 'HistoryError';
  /** As in a `LogError`, it names no file, so any client may see it. */
  readonly advice: string | undefined;

  constructor(
    code: HistoryErrorCode,
    message: string,
    options?: ErrorOptions & { readonly advice?: string | undefined },
  ) {
    super(code, message, options);
    this.advice = options?.advice;
  }
}

/** An SQLite or file system failure that we have advice for. */
export type Problem =
  | 'busy'
  | 'disk-full'
  | 'disk-failed'
  | 'not-writable'
  | 'no-shared-memory'
  | 'no-locks'
  | 'no-memory'
  | 'no-descriptors'
  | 'replaced'
  | 'damaged';

export const ADVICE: Readonly<Record<Problem, string>> = {
  busy: 'another program is using the file. Close it and try again',
  'disk-full': 'the disk is full, or the file has reached its maximum size. Free some space',
  'disk-failed': 'the disk reported an I/O error. Use a folder on another disk',
  'not-writable': 'the file cannot be written. Check the permissions of the file and its folder',
  // Happens on network drives and some container mounts.
  'no-shared-memory':
    'the file system has no shared memory, which SQLite needs. Use a folder on a local disk, or a named container volume',
  'no-locks': 'the file system cannot lock files. Use a folder on a local disk',
  'no-memory': 'there is not enough memory. Raise the limit of the program or its container',
  'no-descriptors': 'too many files are open. Raise the limit with ulimit -n',
  replaced:
    'the file was replaced or removed while it was open, so new Events would be lost. Restart the program that uses it, and keep its folder out of Dropbox, iCloud and other synced folders',
  damaged:
    'the file is damaged. Stop the program that uses it. Then save what is readable with "aep history repair", or restore a backup with "aep history restore"',
};

/**
 * Keyed by SQLite result code (sqlite.org/rescode.html) or Node.js error code. SQLite's own message
 * for every IOERR is just "disk I/O error".
 */
const PROBLEMS: Readonly<Record<number | string, Problem>> = {
  3: 'not-writable', // PERM
  5: 'busy',
  7: 'no-memory',
  8: 'not-writable', // READONLY
  10: 'disk-failed', // IOERR
  11: 'damaged', // CORRUPT
  13: 'disk-full',
  14: 'not-writable', // CANTOPEN
  15: 'no-locks', // PROTOCOL
  26: 'damaged', // NOTADB
  1032: 'replaced', // READONLY_DBMOVED
  3082: 'no-memory', // IOERR_NOMEM
  3850: 'no-locks', // IOERR_LOCK
  4618: 'no-shared-memory', // IOERR_SHMOPEN
  4874: 'disk-full', // IOERR_SHMSIZE
  5130: 'no-shared-memory', // IOERR_SHMLOCK
  5386: 'no-shared-memory', // IOERR_SHMMAP
  EACCES: 'not-writable',
  EPERM: 'not-writable',
  EROFS: 'not-writable',
  ENOSPC: 'disk-full',
  EDQUOT: 'disk-full',
  EFBIG: 'disk-full',
  EIO: 'disk-failed',
  EBUSY: 'busy',
  EMFILE: 'no-descriptors',
  ENFILE: 'no-descriptors',
};

export function isSqliteError(error: unknown): error is { readonly errcode: number } {
  return error instanceof Error && 'errcode' in error && typeof error.errcode === 'number';
}

export function classifyError(error: unknown): Problem | undefined {
  // The low byte of an extended result code is the primary code.
  return isSqliteError(error)
    ? (PROBLEMS[error.errcode] ?? PROBLEMS[error.errcode & 0xff])
    : PROBLEMS[ownString(error, 'code') ?? ''];
}

/**
 * Wraps an SQLite or file system error. The code is `corrupt` for a damaged file, and otherwise
 * `unavailable`, since causes such as a full disk may be temporary.
 */
export function toHistoryError(error: unknown, path: string): HistoryError {
  if (error instanceof HistoryError) return error;
  if (error instanceof LogError) return fromFailure(error);
  const text = errorMessage(error);
  const problem = classifyError(error);
  const advice = problem === undefined ? undefined : ADVICE[problem];
  const message = advice === undefined ? `${path}: ${text}` : `${path}: ${advice} (${text})`;
  return new HistoryError(problem === 'damaged' ? 'corrupt' : 'unavailable', message, {
    cause: error,
    advice,
  });
}

export function damagedError(path: string): HistoryError {
  return new HistoryError('corrupt', `${path}: ${ADVICE.damaged}`, { advice: ADVICE.damaged });
}

export function replacedError(path: string): HistoryError {
  return new HistoryError('replaced', `${path}: ${ADVICE.replaced}`, { advice: ADVICE.replaced });
}

export function closedError(path: string): HistoryError {
  return new HistoryError('closed', `${path} is closed. Open it again`);
}

/** A {@link HistoryError} that can be sent between threads. */
export type Failure = Pick<HistoryError, 'code' | 'message'> &
  Partial<Pick<HistoryError, 'advice'>>;

export function toFailure(error: unknown, path: string): Failure {
  const { code, message, advice } = toHistoryError(error, path);
  return { code, message, advice };
}

export function fromFailure({ code, message, advice }: Failure): HistoryError {
  return new HistoryError(code, message, { advice });
}

/** Runs `work`, converting anything it throws to a {@link HistoryError}. */
export function withFileErrors<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toHistoryError(error, path);
  }
}
