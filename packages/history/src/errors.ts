/**
 * Why a {@link HistoryError} was thrown. The README explains each code.
 *
 * `locked`, `newer-schema`, `not-a-history` and `migration-failed` come only from opening a file.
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

/** An error of this package. Programs match `code`; `message` tells people which file it is and what helps. */
export class HistoryError extends Error {
  override readonly name: string = 'HistoryError';
  readonly code: HistoryErrorCode;

  constructor(code: HistoryErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

// Result codes of SQLite (sqlite.org/rescode.html).
const BUSY = 5;
const READONLY = 8;
const IOERR = 10;
const CORRUPT = 11;
const FULL = 13;
const CANTOPEN = 14;
const NOTADB = 26;
const IOERR_SHMOPEN = 4618;
const IOERR_SHMSIZE = 4874;
const IOERR_SHMLOCK = 5130;
const IOERR_SHMMAP = 5386;

const DISK_FULL = 'the disk is full, or the file has reached its maximum size. Free some space';
const NOT_WRITABLE = 'the file cannot be written. Check the permissions of the file and its folder';
/** Network drives and some mounts of containers. */
export const NO_SHARED_MEMORY = 'the file system has no shared memory, which SQLite needs. Use a folder on a local disk, or a named volume of a container';
export const DAMAGED = 'the file is damaged. Stop the program that uses it. Then save what is readable with "aep rescue", or restore a backup with "aep restore"';

/** Advice for people, by extended or primary result code. SQLite itself calls most of these a "disk I/O error". */
const ADVICE: Readonly<Record<number, string>> = {
  [BUSY]: 'another program uses the file. Close it and try again',
  [READONLY]: NOT_WRITABLE,
  [CANTOPEN]: NOT_WRITABLE,
  [IOERR]: 'the disk does not work. Use a folder on another disk',
  [IOERR_SHMOPEN]: NO_SHARED_MEMORY,
  [IOERR_SHMLOCK]: NO_SHARED_MEMORY,
  [IOERR_SHMMAP]: NO_SHARED_MEMORY,
  [IOERR_SHMSIZE]: DISK_FULL,
  [FULL]: DISK_FULL,
  [CORRUPT]: DAMAGED,
  [NOTADB]: DAMAGED,
};

/** Returns the extended result code if `node:sqlite` threw the error. */
function resultCode(error: unknown): number | undefined {
  return error instanceof Error && 'errcode' in error && typeof error.errcode === 'number' ? error.errcode : undefined;
}

/** Returns whether `node:sqlite` threw the error. */
export function isSqliteError(error: unknown): boolean {
  return resultCode(error) !== undefined;
}

/** Returns whether another connection has the lock. */
export function isBusy(error: unknown): boolean {
  return primary(resultCode(error)) === BUSY;
}

/** Returns whether a file, or one beside it, could not be opened or created. */
export function isUnopenable(error: unknown): boolean {
  return [CANTOPEN, READONLY].includes(primary(resultCode(error)));
}

function primary(code = 0): number {
  return code & 0xff;
}

/**
 * Turns an error of SQLite or of the file system into a {@link HistoryError}: `corrupt` for a damaged file, else `unavailable`, since the
 * cause may pass (full disk, permissions).
 */
export function historyError(error: unknown, path: string): HistoryError {
  if (error instanceof HistoryError) return error;
  const code = resultCode(error);
  const text = error instanceof Error ? error.message : String(error);
  const advice = ADVICE[code ?? 0] ?? ADVICE[primary(code)];
  return new HistoryError(advice === DAMAGED ? 'corrupt' : 'unavailable', advice === undefined ? `${path}: ${text}` : `${path}: ${advice} (${text})`, { cause: error });
}

/** Returns the error for a call after `close`. */
export function closedError(path: string): HistoryError {
  return new HistoryError('closed', `${path} is closed. Open it again`);
}

/** Returns the error for a replay whose Events were deleted. A replay must not skip them silently. */
export function evictedError(): HistoryError {
  return new HistoryError('replay-evicted', 'Events of this replay were deleted. Resume from the last position that you received');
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
