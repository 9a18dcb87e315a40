// Finds the agent with the most quota left, for the page, the CLI and notifications.
import { NEARLY_FULL_PERCENT, roundPercent } from './format-limits.js';

interface ReportedLimits {
  readonly agent: string;
  readonly limits: readonly { readonly usedPercent: number; readonly resetsAt: number }[];
}

/** How much of its subscription an agent has used. */
export interface Quota {
  readonly agent: string;
  /** The rounded usage of its tightest limit. Undefined if it reports none for this period. */
  readonly usedPercent: number | undefined;
  /** When the last of its exhausted limits resets, if any, in Unix milliseconds. */
  readonly blockedUntil: number | undefined;
}

/** Returns the fullest limit that hasn't reset. Among used-up ones, the last to reset wins. */
export function findFullestLimit<Limit extends ReportedLimits['limits'][number]>(
  limits: readonly Limit[],
  now: number,
): Limit | undefined {
  const usage = ({ usedPercent }: Limit): number => Math.min(usedPercent, 100);
  return limits
    .filter(({ resetsAt }) => resetsAt > now)
    .sort((a, b) => usage(b) - usage(a) || b.resetsAt - a.resetsAt)[0];
}

/** Returns an agent's quota at `now`, in Unix milliseconds. */
export function findQuota(agent: string, reports: readonly ReportedLimits[], now: number): Quota {
  const limit = findFullestLimit(reports.find((each) => each.agent === agent)?.limits ?? [], now);
  const usedPercent = limit && roundPercent(limit.usedPercent);
  return { agent, usedPercent, blockedUntil: usedPercent === 100 ? limit?.resetsAt : undefined };
}

/**
 * Ranks agents by remaining quota, most first. One that reports no limit ranks above those that are
 * nearly full and below the rest. Ties keep their order.
 */
export function rankByQuota(
  agents: readonly string[],
  reports: readonly ReportedLimits[],
  now: number,
): Quota[] {
  const quotas = agents.map((agent) => findQuota(agent, reports, now));
  const rank = ({ usedPercent }: Quota): number => usedPercent ?? NEARLY_FULL_PERCENT - 0.5;
  return quotas.sort((a, b) => rank(a) - rank(b));
}

/** Returns the first agent that still has room. */
export function suggestAgent(ranked: readonly Quota[]): Quota | undefined {
  return ranked.find(({ blockedUntil }) => blockedUntil === undefined);
}
