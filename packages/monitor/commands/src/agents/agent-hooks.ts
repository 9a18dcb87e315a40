// Finds and describes the hooks of agents, for `aep agents` and `aep setup`.
import { AGENTS } from '@aepkit/agents';
import { type HookChange, type HookStatus, hookStatus, textDiff } from '@aepkit/agents/hooks';
import { escapeText, paint } from '@aepkit/commands';

/** The hooks of an agent in one settings file. */
export type AgentStatus = HookStatus & { readonly agent: string };

/** Returns the agents on this machine, with the hooks in the settings of the user. */
export async function findAgents(): Promise<AgentStatus[]> {
  const statuses = [...AGENTS.keys()].map(async (agent) => ({
    agent,
    ...(await hookStatus(agent)),
  }));
  const all = await Promise.all(statuses);
  return all.filter(({ found }) => found);
}

/**
 * Returns the lines of a unified diff for people. Characters that a terminal would obey are
 * escaped, except tabs.
 */
export function paintedDiff(change: HookChange): string[] {
  const colours: Record<string, typeof paint.bold> = {
    '+': paint.green,
    '-': paint.red,
    '@': paint.cyan,
  };
  const lines = textDiff(change).trimEnd().split(/\r?\n/);
  return lines.map((line) => {
    const isFileName = /^(---|\+\+\+) /.test(line);
    const colour = isFileName ? paint.bold : (colours[line.charAt(0)] ?? String);
    return colour(line.replace(/[^\t]+/g, escapeText));
  });
}
