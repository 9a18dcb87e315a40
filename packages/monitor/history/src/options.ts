import { REPLAY_LIMITS } from '@aepkit/hub/internal';
import { checkLimit, resolveLimits } from '@aepkit/utils';

import { PAGE_SIZES, type PageSizes } from './page-sizes.js';

const MIN_MAX_BYTES = 1024 ** 2;

export interface HistoryOptions {
  /** The database file. If missing, it and its folder are created with owner-only permissions. */
  readonly path: string;
  /**
   * How many positions of a session a resume reaches, from 1 to `Infinity`. Advertise it as the
   * `replay.buffer` capability.
   *
   * @defaultValue 10_000
   */
  readonly buffer?: number;
  /**
   * With `FULL`, acknowledged Events survive a power failure, at the cost of an fsync per commit.
   * With `NORMAL`, they only survive a process crash.
   *
   * The history can't tell that a power failure has cost commits, so only a consumer whose cursor
   * had passed them gets a gap. After a failed flush, appends reject with `unavailable` until the
   * write-ahead log has been written and flushed again.
   *
   * @defaultValue `FULL`
   */
  readonly synchronous?: 'NORMAL' | 'FULL';
  /**
   * Maximum file size, at least 1 MiB. Appends that would exceed it fail with `unavailable`.
   *
   * @defaultValue Infinity
   */
  readonly maxBytes?: number;
  /** @internal Lets a test spread a few Events over several pages. */
  readonly pageSizes?: PageSizes;
}

export type ResolvedOptions = Required<HistoryOptions>;

/** Validates the options and applies defaults. */
export function resolveOptions(options: HistoryOptions): ResolvedOptions {
  const { path, synchronous = 'FULL', maxBytes = Infinity, pageSizes = PAGE_SIZES } = options;
  // SQLite treats an empty path or `:memory:` as a temporary database, and a `file:` URI or an
  // embedded NUL would open a different file.
  if (
    typeof path !== 'string' ||
    path === '' ||
    path === ':memory:' ||
    path.startsWith('file:') ||
    path.includes('\0')
  ) {
    throw new TypeError('path must be the name of a file');
  }
  if (!['NORMAL', 'FULL'].includes(synchronous)) {
    throw new RangeError('synchronous must be NORMAL or FULL');
  }
  return {
    ...resolveLimits(options, REPLAY_LIMITS),
    path,
    synchronous,
    maxBytes: checkLimit('maxBytes', maxBytes, MIN_MAX_BYTES),
    pageSizes,
  };
}
