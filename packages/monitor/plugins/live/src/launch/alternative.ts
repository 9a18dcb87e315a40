import { rankByQuota, suggestAgent } from '@aepkit/activity';
import type { HistoryReader } from '@aepkit/history';
import type { Alternative } from '@aepkit/plugin-core';

import type { AgentEntry } from '../limits/gauge-store.js';
import { checkTmux } from '../terminal/private-terminal.js';
import { checkAgent } from './planner.js';
import { loadStartableAgents } from './start-agent.js';
import type { Worktrees } from './worktrees.js';

interface AlternativeDeps {
  readonly history: HistoryReader;
  readonly worktrees: Worktrees;
  readonly limits: readonly AgentEntry[];
  /** The `start-sessions` setting. */
  readonly isOn: boolean;
}

/** Among the agents that could take over a session, returns the one with the most quota left. */
export async function findAlternative(
  sessionId: number,
  { history, worktrees, limits, isOn }: AlternativeDeps,
): Promise<Alternative | undefined> {
  const [summary] = await history.sessions({ sessionId });
  if (summary === undefined || (await worktrees.ofSession(summary)) === undefined) return undefined;

  const usableAgents: string[] = [];
  for (const agent of await loadStartableAgents()) {
    if ((await checkAgent(agent)) === undefined) usableAgents.push(agent.name);
  }
  const quota = suggestAgent(rankByQuota(usableAgents, limits, Date.now()), summary.agent);
  if (quota === undefined || (await checkTmux()) !== undefined) return undefined;
  return { agent: quota.agent, usedPercent: quota.usedPercent, canStartFromPage: isOn };
}
