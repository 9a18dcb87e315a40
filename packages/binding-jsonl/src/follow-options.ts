import type { JsonObject } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/helpers';
import { checkLimit, isCount, isObject, resolveLimits } from '@aepkit/utils';

import { JsonlFollowError } from './errors.js';
import type { JsonlItem, JsonlReaderOptions } from './jsonl-reader.js';

/** Position in a followed file, as plain JSON. Pass it as `from` to resume there (AEP-0003 §7). */
export interface JsonlPosition {
  /** The file's device and inode. */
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

/** A reader item, tagged with the id of the file it came from. */
export type FollowedLine = JsonlItem & { readonly file: string };

/**
 * A change in the followed file.
 *
 * - `opened`: reading of `file` starts at `offset`. For a rotated file, `path` differs from the
 *   followed path.
 * - `rotated`: a new file has taken the path, and `file` has been read to its end at `offset`.
 * - `truncated`: `file` was truncated or rewritten after being read up to `offset`, so reading
 *   restarts at 0. Unread lines are lost unless the follower finds a copy made by log rotation.
 * - `missing`: there is no file at the path.
 * - `lost`: the position to resume at no longer exists, so reading starts with the file at the
 *   path. If `offset` is 0, a rotated file disappeared before it could be read.
 * - `polling`: the folder can't be watched, so the follower has fallen back to polling.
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

export type FollowItem = FollowedLine | FollowNote;

export interface FollowOptions extends Pick<JsonlReaderOptions, 'maxLineBytes'> {
  /**
   * Where to start: at the beginning of the file (`start`), in the oldest rotated file (`oldest`),
   * after the last complete line (`end`), or at a saved position. With `end`, line numbers don't
   * include the skipped lines.
   *
   * @defaultValue `'start'`
   */
  readonly from?: 'start' | 'oldest' | 'end' | JsonlPosition;
  /** Ends the iteration when aborted. */
  readonly signal?: AbortSignal;
  /**
   * Ends the iteration after the existing lines, instead of waiting for more.
   *
   * @defaultValue false
   */
  readonly once?: boolean;
  /**
   * Poll interval in milliseconds. `Infinity` disables polling.
   *
   * @defaultValue 1_000
   */
  readonly pollMs?: number;
  /**
   * How long a rotated file is checked for late lines, in milliseconds.
   *
   * @defaultValue 10_000
   */
  readonly lateMs?: number;
  /**
   * Maximum number of rotated files that are checked for late lines.
   *
   * @defaultValue 16
   */
  readonly maxLateFiles?: number;
  /**
   * Whether to use file system notifications. With `false`, the follower only polls.
   *
   * @defaultValue true
   */
  readonly watch?: boolean;
  /**
   * Lists the candidates for a log's rotated files. If you follow many logs in one folder, this
   * saves each follower from reading all of it.
   */
  readonly listSiblings?: ListSiblings | undefined;
}

export type FollowSettings = FollowOptions &
  Required<Pick<FollowOptions, 'from' | 'maxLineBytes' | 'pollMs' | 'lateMs' | 'maxLateFiles'>>;

/** Resolve to `undefined` to have the follower list the folder itself. */
export type ListSiblings = (path: string) => Promise<readonly string[] | undefined>;

export function resolveFollowOptions(options: FollowOptions): FollowSettings {
  const { from = 'start', lateMs = 10_000, maxLateFiles = 16 } = options;
  // Positions are usually loaded from disk, so the static type can't be trusted.
  if (from !== 'start' && from !== 'oldest' && from !== 'end' && !isJsonlPosition(from)) {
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
export function isJsonlPosition(value: unknown): boolean {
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
