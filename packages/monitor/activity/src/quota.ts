// Which agent has room for more work. The page, the command and notifications suggest the same one.
import { NEARLY_FULL_PERCENT, roundPercent } from './format-limits.js';

interface ReportedLimits {
  readonly agent: string;
  readonly limits: readonly { readonly usedPercent: number; readonly resetsAt: number }[];
}

/** How much of its subscription an agent has used. */
export interface Quota {
  readonly agent: string;
  /** Of its tightest limit, as a whole number. Undefined if it reports none for this period. */
  readonly usedPercent: number | undefined;
  /** If a limit is used up: when the last such limit resets, in milliseconds since 1970. */
  readonly blockedUntil: number | undefined;
}

/**
 * Returns the quotas of some agents, the one with the most left first. An agent that reports no
 * limit ranks above those that are nearly full, and below the rest. Ties keep their order.
 */
export function rankByQuota(
  agents: readonly string[],
  reported: readonly ReportedLimits[],
  now: number,
): Quota[] {
  const quotas = agents.map((agent): Quota => {
    const all = reported.find((each) => each.agent === agent)?.limits ?? [];
    const running = all.filter(({ resetsAt }) => resetsAt > now);
    const full = running.filter(({ usedPercent }) => usedPercent >= 100);
    return {
      agent,
      usedPercent: findMax(running.map(({ usedPercent }) => roundPercent(usedPercent))),
      blockedUntil: findMax(full.map(({ resetsAt }) => resetsAt)),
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
