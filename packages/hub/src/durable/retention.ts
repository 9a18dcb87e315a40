// A log keeps everything until it's given a limit, and then reports what that limit deletes.
import { formatCount, formatMegabytes, notify } from '@aepkit/utils';

const DAY_MS = 86_400_000;
/** Retention lags a little, so a log that's this far beyond a limit may still be kept under it. */
const TOLERANCE = 1.1;

/** What a limit has deleted, as a log passes it to `onDelete`. An unknown amount is left out. */
export interface Deletion {
  /** The limit: `bytes` for `maxBytes`, or `age` for `retentionMs`. */
  readonly reason: 'bytes' | 'age';
  readonly bytes?: number;
  readonly events?: number;
}

/** The options that limit how much a log keeps. */
export type LimitOption = 'maxBytes' | 'retentionMs';

/** What's known about one limit of a log, in the unit of its option. */
export interface KnownLimits {
  /** The option, if it's set. */
  readonly given: number | undefined;
  /** The limit that the log was last opened with, if it has recorded one. */
  readonly recorded: number | undefined;
  /** The log's size, or the time from its oldest Event to its newest, if that says more. */
  readonly used?: number | undefined;
  /** Called if `given` is lower than what the log had. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/**
 * Returns the limit to open a log with, which is `Infinity` unless the option is set. It warns if
 * that's lower than what the log had.
 *
 * @example
 * ```ts
 * const retentionMs = chooseLimit('retentionMs', { given: options.retentionMs, recorded });
 * ```
 */
export function chooseLimit(option: LimitOption, limits: KnownLimits): number {
  const { given: limit = Infinity, recorded, used = 0, onWarning } = limits;
  const format = (amount: number): string => formatLimit(option, amount);
  /** Returns the evidence that the log was kept under a higher limit, if there is any. */
  function findExcess(): string | undefined {
    if (recorded === Infinity && limit < recorded) return 'had no limit';
    if (recorded !== undefined && limit < recorded) return `had a limit of ${format(recorded)}`;
    return used > limit * TOLERANCE ? `holds ${format(used)} of Events` : undefined;
  }

  const excess = findExcess();
  if (excess !== undefined) {
    notify(onWarning, `deleting Events beyond ${format(limit)}. The log ${excess}`);
  }
  return limit;
}

/** Returns a finite limit for people: `512 MB`, `7 days`. */
export function formatLimit(option: LimitOption, limit: number): string {
  if (option === 'maxBytes') return formatMegabytes(limit);
  return limit < DAY_MS
    ? formatCount(Math.ceil(limit / 1000), 'second')
    : formatCount(Math.ceil(limit / DAY_MS), 'day');
}
