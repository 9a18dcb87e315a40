import type { WireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/internal';
import {
  checkLimit,
  checkOptionNames,
  checkOptionsObject,
  type OptionNames,
  type Resolved,
  resolveLimits,
} from '@aepkit/utils';

import { JsonlFollowError } from './errors.js';
import type { JsonlReaderOptions } from './jsonl-reader.js';
import { isJsonlPosition, type JsonlPosition } from './position.js';

/** Options of `followJsonl`. */
export interface FollowOptions extends Pick<JsonlReaderOptions, 'maxLineBytes'> {
  /**
   * Where to start: at the beginning of the file (`start`), in the oldest rotated file (`oldest`),
   * after the last complete line (`end`), or at a saved position. With `end`, line numbers don't
   * include the skipped lines.
   * @defaultValue `'start'`
   */
  readonly from?: 'start' | 'oldest' | 'end' | JsonlPosition | undefined;
  /** Ends the iteration when aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Set to `false` to end after the existing lines, instead of waiting for more.
   * @defaultValue true
   */
  readonly live?: boolean | undefined;
  /**
   * Poll interval in milliseconds. `Infinity` disables polling.
   * @defaultValue 1_000
   */
  readonly pollMs?: number | undefined;
  /**
   * How long an idle rotated file is checked for late lines, in milliseconds.
   * @defaultValue 10_000
   */
  readonly lateMs?: number | undefined;
  /**
   * Maximum number of rotated files that are checked for late lines.
   * @defaultValue 16
   */
  readonly maxLateFiles?: number | undefined;
  /**
   * Whether to use file system notifications. With `false`, the follower only polls.
   * @defaultValue true
   */
  readonly watch?: boolean | undefined;
  /**
   * Lists the candidates for a log's rotated files, compressed or not. If you follow many logs in
   * one folder, this saves each follower from reading all of it.
   */
  readonly listSiblings?: ListSiblings | undefined;
}

const OPTIONS: OptionNames<FollowOptions> = {
  from: true,
  signal: true,
  live: true,
  watch: true,
  pollMs: true,
  lateMs: true,
  maxLateFiles: true,
  maxLineBytes: true,
  listSiblings: false,
};

/** What `aep tail` needs. With either option, the follower's position is no use for resuming. */
export interface TailOptions {
  /**
   * Starts this many matching Events before the end of the file, in place of `from: 'start'`. Only
   * problems then have their true line numbers.
   */
  readonly last?:
    | { readonly count: number; readonly matches?: ((event: WireEvent) => boolean) | undefined }
    | undefined;
  /** Yields a file's last line as an Event if it only lacks the line feed. */
  readonly readsLastLine?: boolean;
}

export type FollowSettings = FollowOptions &
  TailOptions &
  Resolved<Pick<FollowOptions, 'from' | 'maxLineBytes' | 'pollMs' | 'lateMs' | 'maxLateFiles'>>;

/** Returns file names in a log's folder, or `undefined` to have the follower list it instead. */
export type ListSiblings = (path: string) => Promise<readonly string[] | undefined>;

export function resolveFollowOptions(options: FollowOptions): FollowSettings {
  checkOptionsObject(options, "{ from: 'end' }");
  checkOptionNames('followJsonl', options, OPTIONS);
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
