// A gauge is a figure that rises and falls. Only its latest value matters, so it is not an Event.
import { own } from '@aepkit/utils';

/** How much of a subscription is used in one period, such as five hours or a week. */
export interface UsageLimit {
  /** Length of the period in milliseconds. */
  readonly windowMs: number;
  /** From 0 to 100. */
  readonly usedPercent: number;
  /** End of the period, in milliseconds since 1970. */
  readonly resetsAt: number;
}

/** The prompt cache of a session. */
export interface PromptCache {
  /** When it ends unless a request comes, in milliseconds since 1970. */
  readonly endsAt: number;
  /** Whether the agent asks for a cache that lasts an hour. That costs more. */
  readonly lastsAnHour: boolean;
  /** Tokens that the first request after its end has to write again. */
  readonly tokens: number;
  readonly model: string;
}

/** The figures that an agent reports in a session. Never estimate one that is missing. */
export interface Gauges {
  /** When the agent got them, in milliseconds since 1970. Missing if it does not say so. */
  readonly time?: number | undefined;
  /** Empty without a subscription. */
  readonly limits: readonly UsageLimit[];
  /** How full the context is, from 0 to 100, as the terminal of the agent shows it. */
  readonly contextPercent?: number | undefined;
  readonly cache?: PromptCache | undefined;
}

/**
 * Reads the JSON that an agent passes to the command of its status line. The package of an agent
 * can export one as `readStatusLine`. It returns undefined for input without a session.
 */
export type ReadStatusLine = (
  input: unknown,
) => { readonly session: string; readonly gauges: Gauges } | undefined;

/** No vendor has a longer period than a year. */
const MAX_WINDOW_MS = 366 * 86_400_000;
/** The year 2286. A later time has another unit than the adapter expects. */
const MAX_TIME_MS = 1e13;

/** Returns an own member that is a number, or NaN. */
export function ownNumber(value: unknown, name: string): number {
  const member = own(value, name);
  return typeof member === 'number' ? member : NaN;
}

/** Returns a percentage of at most 100. Undefined if it is NaN or negative. */
export function checkPercent(percent: number): number | undefined {
  return percent >= 0 ? Math.min(100, percent) : undefined;
}

/** Returns those limits whose figures are plausible. */
export function checkLimits(limits: readonly UsageLimit[]): UsageLimit[] {
  return limits.flatMap(({ windowMs, usedPercent: given, resetsAt }) => {
    const usedPercent = checkPercent(given);
    const hasWindow = windowMs > 0 && windowMs <= MAX_WINDOW_MS;
    const hasReset = resetsAt > 0 && resetsAt < MAX_TIME_MS;
    if (usedPercent === undefined || !hasWindow || !hasReset) return [];
    return { windowMs, usedPercent, resetsAt };
  });
}
