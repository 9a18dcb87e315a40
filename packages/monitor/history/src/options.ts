import { REPLAY_LIMITS } from '@aepkit/hub/durable';
import { checkLimit, resolveLimits } from '@aepkit/utils';

const LEAST_MAX_BYTES = 1024 ** 2;

/** How {@link openHistory} opens a store. */
export interface HistoryOptions {
  /**
   * The database file. If it or its folder does not exist, it is created, readable by its owner
   * only.
   */
  readonly path: string;
  /**
   * Events that each session can replay. Default 10,000. At least 1. `Infinity`: all stored Events.
   * Declare it as the capability `replay.buffer`.
   */
  readonly buffer?: number;
  /**
   * Maximum number of sessions in a replay of everything. Those with the latest commits count.
   * Default 1,000. At least 1. `Infinity`: all.
   */
  readonly sessions?: number;
  /**
   * `NORMAL` (default): an acknowledged Event survives the death of the process. `FULL`: it also
   * survives a power cut, at the price of one sync of the disk per commit.
   */
  readonly synchronous?: 'NORMAL' | 'FULL';
  /**
   * Maximum size of the database file. Appends that would exceed it are `unavailable`. At least 1
   * MiB. Default: no limit.
   */
  readonly maxBytes?: number;
}

/** {@link HistoryOptions} with every default filled in. */
export type ResolvedOptions = Required<HistoryOptions>;

/** Checks the options and fills in defaults. Throws RangeError or TypeError. */
export function resolveOptions(options: HistoryOptions): ResolvedOptions {
  const { path, synchronous = 'NORMAL', maxBytes = Infinity } = options;
  // For SQLite, an empty path and `:memory:` mean a temporary database. A `file:` URI or a path
  // with a NUL would open another file than the one named.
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
    maxBytes: checkLimit('maxBytes', maxBytes, LEAST_MAX_BYTES),
  };
}
