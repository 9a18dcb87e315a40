import { CodedError, errorMessage } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

/**
 * Why Events were not written.
 *
 * - `not-one-line`: the JSON text of an Event contains a CR or LF.
 * - `too-large`: an Event exceeds `maxLineBytes`.
 * - `invalid-name`: an agent or session id is empty or contains a lone surrogate.
 * - `no-space`: the disk or quota is full, or the file has its maximum size.
 * - `short-write`: the system wrote only a part, twice, without an error.
 * - `unwritable`: the file or its folder cannot be opened for writing, or is not a regular file.
 * - `sync-failed`: the file could not be flushed, so its latest lines may not be on disk.
 * - `rotate-failed`: the file could not be renamed. Writing continues in it.
 * - `io`: another system error. See `cause`.
 * - `queue-full`: too many bytes are waiting. No Event of this call was written.
 * - `broken-pipe`: the reader of the stream has closed it.
 * - `closed`: the writer or its stream is already closed.
 */
export type JsonlWriteErrorCode =
  | 'not-one-line'
  | 'too-large'
  | 'invalid-name'
  | 'no-space'
  | 'short-write'
  | 'unwritable'
  | 'sync-failed'
  | 'rotate-failed'
  | 'io'
  | 'queue-full'
  | 'broken-pipe'
  | 'closed';

interface JsonlErrorOptions {
  readonly path?: string | undefined;
  readonly cause?: unknown;
}

abstract class JsonlError<Code extends string> extends CodedError<Code> {
  /** Path of the file, if the error concerns one. */
  readonly path: string | undefined;
  /** The system error code, such as `ENOSPC`. */
  readonly errno: string | undefined;

  constructor(code: Code, message: string, { path, cause }: JsonlErrorOptions = {}) {
    super(code, message, { cause });
    this.path = path;
    this.errno = errorCode(cause);
  }
}

/** Thrown if Events cannot be written. */
export class JsonlWriteError extends JsonlError<JsonlWriteErrorCode> {
  override readonly name = 'JsonlWriteError';
  /**
   * Zero-based indexes of the Events that may be missing from the file; all others were written.
   * `undefined` if the whole call was rejected. Some of these Events can be in the file even so,
   * especially with `sync-failed`, so a retry may repeat them.
   */
  readonly failed: readonly number[] | undefined;

  constructor(
    code: JsonlWriteErrorCode,
    message: string,
    options: JsonlErrorOptions & { readonly failed?: readonly number[] } = {},
  ) {
    super(code, message, options);
    this.failed = options.failed;
  }
}

/**
 * Why a follower stopped.
 *
 * - `not-a-file`: the path is a folder, a pipe or a device. Read pipes with `readJsonl`.
 * - `unreadable`: the file or its folder cannot be read. See `cause`.
 * - `invalid-position`: `from` is not a position that a follower returned.
 */
export type JsonlFollowErrorCode = 'not-a-file' | 'unreadable' | 'invalid-position';

/** Thrown if a file cannot be followed. */
export class JsonlFollowError extends JsonlError<JsonlFollowErrorCode> {
  override readonly name = 'JsonlFollowError';
}

/** Wraps a system error, and returns any other error as it is. */
export function followError(cause: unknown, path: string): unknown {
  const errno = errorCode(cause);
  if (cause instanceof JsonlFollowError || errno === undefined) return cause;
  return new JsonlFollowError('unreadable', `cannot read ${path}: ${errno}`, { path, cause });
}

const CODES_BY_ERRNO: ReadonlyMap<string, JsonlWriteErrorCode> = new Map([
  ['ENOSPC', 'no-space'],
  ['EDQUOT', 'no-space'],
  ['EFBIG', 'no-space'],
  ['EACCES', 'unwritable'],
  ['EPERM', 'unwritable'],
  ['EROFS', 'unwritable'],
  ['EISDIR', 'unwritable'],
  ['ENOENT', 'unwritable'],
  ['ENOTDIR', 'unwritable'],
  ['ELOOP', 'unwritable'],
  ['ENAMETOOLONG', 'unwritable'],
  ['EPIPE', 'broken-pipe'],
  ['ECONNRESET', 'broken-pipe'],
  ['ERR_STREAM_DESTROYED', 'closed'],
  ['ERR_STREAM_WRITE_AFTER_END', 'closed'],
]);

/** Wraps a system error. Omit `path` for stream errors. `code` overrides the errno mapping. */
export function writeError(
  cause: unknown,
  { path, code }: { readonly path?: string; readonly code?: JsonlWriteErrorCode } = {},
): JsonlWriteError {
  if (cause instanceof JsonlWriteError) return cause;
  const errno = errorCode(cause);
  const mappedCode = errno === undefined ? undefined : CODES_BY_ERRNO.get(errno);
  const message = `${path ?? 'cannot write to the stream'}: ${errno ?? errorMessage(cause)}`;
  return new JsonlWriteError(code ?? mappedCode ?? 'io', message, { path, cause });
}
