import type { JsonObject } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/internal';
import { checkLimit, isCount, isObject, resolveLimits } from '@aepkit/utils';

import { JsonlFollowError } from './errors.js';
import type { JsonlItem } from './jsonl-reader.js';
import type { LineReaderOptions } from './line-reader.js';

/** Position in a followed file, as plain JSON. Pass it as `from` to resume there (AEP-0003 §7). */
export interface JsonlPosition {
  /** Device and inode of the file. */
  readonly file: string;
  /** Byte offset after the last complete line that the caller received. */
  readonly offset: number;
  /** Number of the line that starts at `offset`. */
  readonly line: number;
  /** Digest of the bytes before `offset`. Detects truncated files and reused inodes. */
  readonly check: string;
  /** Positions in rotated files that may still receive late lines. */
  readonly late?: readonly JsonlPosition[];
}

/** An item of a reader, with the id of its file. */
export type FollowedLine = JsonlItem & { readonly file: string };

/**
 * A change of the followed file.
 *
 * - `opened`: starts to read `file` at `offset`. `path` differs from the followed path if the file
 *   was rotated.
 * - `rotated`: another file is at the path. `file` was read to its end, at `offset`.
 * - `truncated`: `file` was cut or rewritten after it had been read up to `offset`. Reading starts
 *   again at 0. Unread lines are lost, unless the file was copied before the cut, as log rotation
 *   does, and that copy was found.
 * - `missing`: there is no file at the path.
 * - `lost`: the position to resume at no longer exists. Reading starts with the file at the path.
 *   If `offset` is 0, the note instead means that a rotated file disappeared before it was read.
 * - `polling`: the system cannot watch the folder, so changes are found by polling.
 */
export type FollowNote =
  | {
      readonly type: 'opened';
      readonly file: string;
      readonly path: string;
      readonly offset: number;
      readonly line: number;
    }
  | {
      readonly type: 'rotated' | 'truncated' | 'lost';
      readonly file: string;
      readonly offset: number;
    }
  | { readonly type: 'missing'; readonly path: string }
  | { readonly type: 'polling'; readonly directory: string; readonly errno: string | undefined };

/** An item that a follower yields. */
export type FollowItem = FollowedLine | FollowNote;

/** Options of {@link followJsonl}. */
export interface FollowOptions extends LineReaderOptions {
  /**
   * Where to start: at the beginning (`start`, the default), after the last complete line (`end`),
   * or at a stored position. `oldest` begins with the oldest rotated file. With `end`, line numbers
   * do not count the skipped lines.
   */
  readonly from?: 'start' | 'oldest' | 'end' | JsonlPosition;
  /** Ends the iteration when aborted. */
  readonly signal?: AbortSignal;
  /** Ends the iteration after the existing lines, instead of waiting for more. Default: `false`. */
  readonly once?: boolean;
  /** Poll interval in milliseconds. `Infinity` disables polling. Default: 1 s. */
  readonly pollMs?: number;
  /** How long a rotated file is checked for late lines, in milliseconds. Default: 10 s. */
  readonly lateMs?: number;
  /** Maximum number of rotated files that are checked for late lines. Default: 16. */
  readonly maxLateFiles?: number;
  /**
   * Returns whether a name in the folder belongs to a rotated file. Default: names that start with
   * `base` and a dot or hyphen, except `.jsonl` and compressed files.
   */
  readonly isRotated?: (name: string, base: string) => boolean;
  /**
   * Whether to use file system notifications. With `false`, the follower only polls. Default:
   * `true`.
   */
  readonly watch?: boolean;
}

/** {@link FollowOptions} with defaults. */
export type FollowSettings = FollowOptions &
  Required<Pick<FollowOptions, 'from' | 'maxLineBytes' | 'pollMs' | 'lateMs' | 'maxLateFiles'>> & {
    /** Lists the names that may be a file's rotated files. Default: its whole folder. */
    readonly listSiblings?: ListSiblings | undefined;
  };

/** See {@link FollowSettings}. Undefined makes the follower list the folder itself. */
export type ListSiblings = (path: string) => Promise<readonly string[] | undefined>;

/** Adds defaults. Throws RangeError, or {@link JsonlFollowError} `invalid-position`. */
export function resolveFollowOptions(options: FollowOptions): FollowSettings {
  const { from = 'start', lateMs = 10_000, maxLateFiles = 16 } = options;
  // The type proves nothing here, because a position usually comes from a stored file.
  if (from !== 'start' && from !== 'oldest' && from !== 'end' && !isPosition(from)) {
    throw new JsonlFollowError(
      'invalid-position',
      'from must be start, oldest, end, or a position that a follower returned',
    );
  }
  const limits = resolveLimits(options, { maxLineBytes: DEFAULT_MAX_BYTES, pollMs: 1_000 });
  return {
    ...options,
    ...limits,
    from,
    lateMs: checkLimit('lateMs', lateMs, 0),
    maxLateFiles: checkLimit('maxLateFiles', maxLateFiles, 0),
  };
}

/**
 * Returns whether a value is a {@link JsonlPosition}. Only the outer position can have late ones,
 * so the check does not recurse.
 */
export function isPosition(value: unknown): boolean {
  if (!isFilePosition(value)) return false;
  const { late = [] } = value;
  return (
    Array.isArray(late) &&
    late.every((position) => isFilePosition(position) && position.late === undefined)
  );
}

function isFilePosition(value: unknown): value is JsonObject {
  if (!isObject(value)) return false;
  const { file, offset, line, check } = value;
  return (
    typeof file === 'string' &&
    typeof check === 'string' &&
    isCount(offset) &&
    isCount(line) &&
    line > 0
  );
}
