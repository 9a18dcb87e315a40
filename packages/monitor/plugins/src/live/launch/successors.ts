// Finds the agents that `aep resume --in` could hand a session to.
import { isConnected } from '@aepkit/agents/hooks';
import { findAccounts } from '@aepkit/agents/transcripts';
import type { SessionSummary } from '@aepkit/history';
import { rankByQuota, suggestAgent } from '@aepkit/model/activity';

import type { Alternative } from '../../core/index.js';
import type { AgentEntry } from '../limits/gauge-store.js';
import { checkTmux } from '../terminal/private-terminal.js';
import { findHandoffFolder } from './folders.js';
import { loadStartableAgents } from './start-agent.js';

/** Returns the other agents that are installed and connected. */
export async function listSuccessors(current: string): Promise<string[]> {
  const successors: string[] = [];
  for (const { name, file } of await loadStartableAgents()) {
    if (name !== current && file !== undefined && (await hasHooks(name))) successors.push(name);
  }
  return successors;
}

async function hasHooks(agent: string): Promise<boolean> {
  for (const { folder } of await findAccounts(agent)) {
    if (await isConnected(agent, folder)) return true;
  }
  return false;
}

/** Returns the successor with the most quota left. */
export async function findAlternative(
  data: string,
  summary: SessionSummary,
  limits: readonly AgentEntry[],
): Promise<Alternative | undefined> {
  if ((await findHandoffFolder(data, summary)) === undefined) return undefined;
  const quota = suggestAgent(rankByQuota(await listSuccessors(summary.agent), limits, Date.now()));
  return quota && (await checkTmux()) === undefined ? quota : undefined;
}
