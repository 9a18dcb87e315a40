// Only an explicit limit deletes more. A log records the limit that it's kept under, so that a
// forgotten option can't shrink it to the default.
import { formatCount, formatMegabytes } from '@aepkit/utils';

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
  /** The log's size, or the time from its oldest Event to its newest. Stands in for `recorded`. */
  readonly used?: number | undefined;
  /** Called if `given` is below `recorded`. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** A log wasn't opened, because its default limit would delete Events that it was told to keep. */
export class UnsetLimitError extends LogError<'limit-unset'> {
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
 * @throws {@link UnsetLimitError} if the option isn't set, and the log was kept under a limit above
 * the default. Without a record, that's assumed if the log exceeds the default by over a tenth.
 * @example
 * ```ts
 * const limits = { given: options.retentionMs, fallback: DEFAULT_RETENTION_MS, recorded };
 * const retentionMs = chooseLimit('retentionMs', limits);
 * ```
 */
export function chooseLimit(option: LimitOption, limits: KnownLimits): number {
  const { given, fallback, recorded, used = 0, onWarning } = limits;
  const format = (limit: number): string => formatLimit(option, limit);
  const describe = (limit: number): string =>
    limit === Infinity ? 'no limit' : `a limit of ${format(limit)}`;
  if (given !== undefined) {
    if (recorded !== undefined && given < recorded) {
      onWarning?.(`deleting Events beyond ${format(given)}. The log had ${describe(recorded)}`);
    }
    return given;
  }

  if (recorded === undefined ? used <= fallback * TOLERANCE : recorded <= fallback) return fallback;
  const finding =
    recorded === undefined ? `holds ${format(used)} of Events` : `had ${describe(recorded)}`;
  const problem = `the log ${finding}, and the default of ${format(fallback)} would delete Events, so it was left unchanged`;
  throw new UnsetLimitError(option, recorded, problem);
}

/** Returns a finite limit for people: `512 MB`, `7 days`. */
export function formatLimit(option: LimitOption, limit: number): string {
  if (option === 'maxBytes') return formatMegabytes(limit);
  return limit < DAY_MS
    ? formatCount(Math.ceil(limit / 1000), 'second')
    : formatCount(Math.ceil(limit / DAY_MS), 'day');
}
