// Only an explicit limit deletes more. A log records the limit that it's kept under, so that a
// forgotten option can't shrink it to the default.
import { formatCount, formatMegabytes, notify } from '@aepkit/utils';

import { LogError } from '../errors.js';

const DAY_MS = 86_400_000;
/** Retention lags a little, so a log that's this far beyond a limit may still be kept under it. */
const TOLERANCE = 1.1;

/** How long a log that's opened by URL keeps Events, unless it's told otherwise: 7 days. */
export const DEFAULT_RETENTION_MS: number = 7 * DAY_MS;

/** The options that limit how much a log keeps. */
export type LimitOption = 'maxBytes' | 'retentionMs';

/** What's known about one limit of a log, in the unit of its option. */
export interface KnownLimits {
  /** The option, if it's set. */
  readonly given: number | undefined;
  /** The option's default. */
  readonly fallback: number;
  /** The limit that the log was last opened with, if it has recorded one. */
  readonly recorded: number | undefined;
  /** The log's size, or the time from its oldest Event to its newest, if that says more. */
  readonly used?: number | undefined;
  /** Called if `given` is lower than what the log had. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** A log wasn't opened, because its default limit would delete Events that it was told to keep. */
export class UnsetLimitError extends LogError {
  /** The option to set. */
  readonly option: LimitOption;
  /** The limit that the log had, which can be `Infinity`. Undefined if it wasn't recorded. */
  readonly recorded: number | undefined;
  /** The message without its remedy, for a program that has its own name for the option. */
  readonly problem: string;

  constructor(option: LimitOption, recorded: number | undefined, problem: string) {
    const remedy = `Set ${option} to ${recorded ?? 'the limit that it had'}, or lower to delete them`;
    super('limit-unset', `${problem}. ${remedy}`);
    this.option = option;
    this.recorded = recorded;
    this.problem = problem;
  }
}

/**
 * Returns the limit to open a log with. Call it before changing anything, and record the result.
 *
 * @throws {@link LogError} `limit-unset` if the option isn't set, and the log was kept under a
 * limit above the default, or `used` exceeds the default by over a tenth.
 * @example
 * ```ts
 * const limits = { given: options.retentionMs, fallback: DEFAULT_RETENTION_MS, recorded };
 * const retentionMs = chooseLimit('retentionMs', limits);
 * ```
 */
export function chooseLimit(option: LimitOption, limits: KnownLimits): number {
  const { given, fallback, recorded, used = 0, onWarning } = limits;
  const format = (limit: number): string => formatLimit(option, limit);
  /** Returns the evidence that the log was kept under more than `limit`, if there is any. */
  function findExcess(limit: number): string | undefined {
    if (recorded === Infinity && limit < recorded) return 'had no limit';
    if (recorded !== undefined && limit < recorded) return `had a limit of ${format(recorded)}`;
    return used > limit * TOLERANCE ? `holds ${format(used)} of Events` : undefined;
  }

  const limit = given ?? fallback;
  const excess = findExcess(limit);
  if (excess === undefined) return limit;
  if (given === undefined) {
    const problem = `the log ${excess}, and the default of ${format(limit)} would delete Events, so it was left unchanged`;
    throw new UnsetLimitError(option, (recorded ?? 0) > limit ? recorded : undefined, problem);
  }
  notify(onWarning, `deleting Events beyond ${format(limit)}. The log ${excess}`);
  return limit;
}

/** Returns a finite limit for people: `512 MB`, `7 days`. */
export function formatLimit(option: LimitOption, limit: number): string {
  if (option === 'maxBytes') return formatMegabytes(limit);
  return limit < DAY_MS
    ? formatCount(Math.ceil(limit / 1000), 'second')
    : formatCount(Math.ceil(limit / DAY_MS), 'day');
}
