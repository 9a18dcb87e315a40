// Formats usage limits for the API and for notifications.
import type { UsageLimit } from '@aepkit/adapters/kit';
import { formatReset, formatWindow, roundPercent } from '@aepkit/model/activity';
import type { AgentLimits, Limits, SessionGauges } from '@aepkit/model/api';

import type { Announcement } from '../../core/index.js';
import { tryLoadAgent } from '../shared/agents.js';
import type { AgentEntry, GaugeState, SessionEntry } from './gauge-store.js';

/** Returns the response of `GET /api/limits`. */
export async function viewLimits({ agents, sessions }: GaugeState): Promise<Limits> {
  return {
    now: Date.now(),
    agents: await Promise.all(agents.map(viewAgent)),
    sessions: sessions.map(viewSession),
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

function viewSession({ agent, session, gauges }: SessionEntry): SessionGauges {
  return { agent, session, contextPercent: gauges.contextPercent ?? null };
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
