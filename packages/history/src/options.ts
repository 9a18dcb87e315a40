import { checkLimit } from '@aepkit/envelope/internal';

/** Replay depth per session, in Events. Foreign-emitter Events come on top, equally many. */
export const DEFAULT_BUFFER_EVENTS = 10_000;
/** Number of session names that a replay of everything covers: those with the latest commits. */
export const DEFAULT_SESSIONS = 1000;

const LEAST_MAX_BYTES = 1024 ** 2;

/** How {@link openHistory} opens a store. */
export interface HistoryOptions {
  /** The database file. If it or its folder does not exist, it is created, readable by its owner only. */
  readonly path: string;
  /** See {@link DEFAULT_BUFFER_EVENTS}. At least 1. `Infinity`: all stored Events. Advertise it as `replay.buffer`. */
  readonly buffer?: number;
  /** See {@link DEFAULT_SESSIONS}. At least 1. `Infinity`: all. A replay from a position always finds its session. */
  readonly sessions?: number;
  /**
   * `NORMAL` (default): an acknowledged Event survives the death of the process. `FULL`: it also survives a power cut, at the price of one
   * sync of the disk per commit.
   */
  readonly synchronous?: 'NORMAL' | 'FULL';
  /** Maximum size of the database file. Appends that would exceed it are `unavailable`. At least 1 MiB. Default: no limit. */
  readonly maxBytes?: number;
}

/** {@link HistoryOptions} with every default filled in. */
export type ResolvedOptions = Required<HistoryOptions>;

/** Checks the options and fills in defaults. Throws RangeError or TypeError. */
export function resolveOptions(options: HistoryOptions): ResolvedOptions {
  const { path, buffer = DEFAULT_BUFFER_EVENTS, sessions = DEFAULT_SESSIONS, synchronous = 'NORMAL', maxBytes = Infinity } = options;
  // SQLite reads these as "no file" and as a file in another place.
  if (typeof path !== 'string' || path === '' || path === ':memory:' || path.startsWith('file:') || path.includes('\0')) {
    throw new TypeError('path must be the name of a file');
  }
  if (!['NORMAL', 'FULL'].includes(synchronous)) throw new RangeError('synchronous must be NORMAL or FULL');
  return {
    path,
    buffer: checkLimit('buffer', buffer),
    sessions: checkLimit('sessions', sessions),
    synchronous,
    maxBytes: checkLimit('maxBytes', maxBytes, LEAST_MAX_BYTES),
  };
}
