// Only a gauge's latest value matters, so gauges aren't stored as Events.
import type { Optional } from '@aepkit/utils';

/** How much of a subscription has been used in one window, such as five hours or a week. */
export interface UsageLimit {
  readonly windowMs: number;
  /** From 0 to 100. */
  readonly usedPercent: number;
  /** When the window resets, in milliseconds since 1970. */
  readonly resetsAt: number;
}

/** The readings that an agent reports for a session. Never estimate a missing one. */
export interface Gauges {
  /** When the agent took the readings, if known, in milliseconds since 1970. */
  readonly time?: number | undefined;
  /** Empty without a subscription. */
  readonly limits: readonly UsageLimit[];
  /** How full the context window is, from 0 to 100, as shown in the agent's terminal. */
  readonly contextPercent?: number | undefined;
}

/**
 * Parses the JSON that an agent passes to its status line command, or returns undefined if it has
 * no session. Adapters can export this as `readStatusLine`.
 */
export type ReadStatusLine = (
  input: unknown,
) => { readonly session: string; readonly gauges: Gauges } | undefined;

/** No vendor has a window longer than a year. */
const MAX_WINDOW_MS = 366 * 86_400_000;
/** The year 2286. Anything later must be in the wrong unit. */
const MAX_TIME_MS = 1e13;

/** Caps a percentage at 100. Returns undefined if it's missing or negative. */
export function clampPercent(percent: number | undefined): number | undefined {
  return percent !== undefined && percent >= 0 ? Math.min(100, percent) : undefined;
}

/** Filters out limits with missing or implausible values. */
export function sanitizeLimits(limits: readonly Optional<UsageLimit>[]): UsageLimit[] {
  return limits.flatMap(({ windowMs, usedPercent: rawPercent, resetsAt }) => {
    const usedPercent = clampPercent(rawPercent);
    const hasWindow = windowMs !== undefined && windowMs > 0 && windowMs <= MAX_WINDOW_MS;
    const hasReset = resetsAt !== undefined && resetsAt > 0 && resetsAt < MAX_TIME_MS;
    if (usedPercent === undefined || !hasWindow || !hasReset) return [];
    return { windowMs, usedPercent, resetsAt };
  });
}
