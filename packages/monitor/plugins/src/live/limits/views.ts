// Formats usage limits for the API and for notifications.
import type { PromptCache, UsageLimit } from '@aepkit/adapters/kit';
import { formatReset, formatWindow, roundPercent } from '@aepkit/model/activity';
import type { AgentLimits, Limits, SessionGauges } from '@aepkit/model/api';

import type { Announcement, Prices } from '../../core/index.js';
import { tryLoadAgent } from '../shared/agents.js';
import type { AgentEntry, GaugeState, SessionEntry } from './gauge-store.js';

/** Returns the response of `GET /api/limits`. */
export async function viewLimits(
  { agents, sessions }: GaugeState,
  prices: Prices,
): Promise<Limits> {
  return {
    now: Date.now(),
    agents: await Promise.all(agents.map(viewAgent)),
    sessions: await Promise.all(sessions.map((entry) => viewSession(entry, prices))),
  };
}

async function viewAgent({ agent, updatedAt, limits }: AgentEntry): Promise<AgentLimits> {
  return {
    agent,
    title: await agentTitle(agent),
    updatedAt,
    limits: limits.map(({ windowMs, usedPercent, resetsAt }) => ({
      windowMs,
      usedPercent,
      resetsAt,
    })),
  };
}

async function viewSession(
  { agent, session, gauges }: SessionEntry,
  prices: Prices,
): Promise<SessionGauges> {
  const { contextPercent = null, cache } = gauges;
  return { agent, session, contextPercent, cache: cache ? await viewCache(cache, prices) : null };
}

/** Once the cache expires, the same tokens are billed as cache writes instead of reads. */
async function viewCache(cache: PromptCache, prices: Prices): Promise<SessionGauges['cache']> {
  const { endsAt, lastsAnHour, tokens, model } = cache;
  const estimate = await prices();
  const request = { model, time: Date.now(), requests: 1, inputTokens: tokens, outputTokens: 0 };
  const warm = estimate({ ...request, cacheReadTokens: tokens });
  const cacheWrite1hTokens = lastsAnHour ? tokens : 0;
  const cold = estimate({ ...request, cacheWriteTokens: tokens, cacheWrite1hTokens });
  const extraUsd = warm === undefined || cold === undefined ? null : cold.usd - warm.usd;
  const guessedUsd = cold?.pricedLike === undefined ? 0 : (extraUsd ?? 0);
  return { endsAt, tokens, extraUsd, guessedUsd };
}

/** Returns the notification for a limit that is nearly or fully used. */
export async function createWarning(agent: string, limit: UsageLimit): Promise<Announcement> {
  const title = await agentTitle(agent);
  const percent = roundPercent(limit.usedPercent);
  const window = formatWindow(limit.windowMs);
  const name = `${window === 'Week' ? 'weekly' : window} limit`;
  const reset = formatReset(limit.resetsAt, Date.now());
  return {
    reason: 'limit',
    agent,
    title: percent === 100 ? `${title}: limit reached` : `${title}: ${percent}% of the ${name}`,
    text: `${title} has used ${percent}% of its ${name}. It resets at ${reset}.`,
  };
}

async function agentTitle(agent: string): Promise<string> {
  return (await tryLoadAgent(agent))?.hookSettings.title ?? agent;
}
