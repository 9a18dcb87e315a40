import { CodedError, errorMessage } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

/**
 * Why logs could not be read or written.
 *
 * - `missing`: the path does not exist, and `live: false` does not wait for it. Or a store
 *   lacks the file after it.
 * - `unreadable`: the file or its folder cannot be read. See `cause`.
 * - `not-followable`: the path is not a log that can be followed. See `cause`.
 * - `not-empty`: the folder to write has files, and `replace` is not set.
 * - `not-replaceable`: the path to write is not a folder of logs, or is the working directory.
 */
export type JsonlLogsErrorCode =
  'missing' | 'unreadable' | 'not-followable' | 'not-empty' | 'not-replaceable';

/** Thrown if logs cannot be read or written. */
export class JsonlLogsError extends CodedError<JsonlLogsErrorCode> {
  override readonly name = 'JsonlLogsError';
  /** The file or folder in question. */
  readonly path: string | undefined;
  /** The system's code for the cause, such as `EACCES`. */
  readonly errno: string | undefined;

  constructor(
    code: JsonlLogsErrorCode,
    message: string,
    options: ErrorOptions & { readonly path?: string | undefined } = {},
  ) {
    super(code, message, options);
    this.path = options.path;
    this.errno = errorCode(options.cause);
  }
}

export function readError(cause: unknown, path: string): JsonlLogsError {
  const message = `cannot read ${path}: ${errorMessage(cause)}`;
  return new JsonlLogsError('unreadable', message, { path, cause });
}
