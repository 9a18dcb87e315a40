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

/**
 * Ranks agents by remaining quota, most first. One that reports no limit ranks above those that are
 * nearly full and below the rest. Ties keep their order.
 */
export function rankByQuota(
  agents: readonly string[],
  reports: readonly ReportedLimits[],
  now: number,
): Quota[] {
  const quotas = agents.map((agent): Quota => {
    const limits = reports.find((each) => each.agent === agent)?.limits ?? [];
    const activeLimits = limits.filter(({ resetsAt }) => resetsAt > now);
    const exhaustedLimits = activeLimits.filter(({ usedPercent }) => usedPercent >= 100);
    return {
      agent,
      usedPercent: findMax(activeLimits.map(({ usedPercent }) => roundPercent(usedPercent))),
      blockedUntil: findMax(exhaustedLimits.map(({ resetsAt }) => resetsAt)),
    };
  });
  const rank = ({ usedPercent }: Quota): number => usedPercent ?? NEARLY_FULL_PERCENT - 0.5;
  return quotas.sort((a, b) => rank(a) - rank(b));
}

/** Returns the agent to suggest when `current` is at its limit, if any other has room. */
export function suggestAgent(ranked: readonly Quota[], current: string): Quota | undefined {
  return ranked.find(({ agent, blockedUntil }) => agent !== current && blockedUntil === undefined);
}

function findMax(values: readonly number[]): number | undefined {
  return values.length === 0 ? undefined : Math.max(...values);
}
