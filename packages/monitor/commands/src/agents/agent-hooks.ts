// Finds and describes the hooks of agents, for `aep agents`, `aep setup` and `aep doctor`.
import { AGENTS } from '@aepkit/agents';
import { type HookChange, type HookStatus, hookStatus, textDiff } from '@aepkit/agents/hooks';
import { escapeText, paint } from '@aepkit/commands';
import { formatCount } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';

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

/** Returns the hooks in the settings of the user, and in those of the project in this folder. */
export async function readStatuses(
  context: MonitorContext,
  agent: string,
): Promise<{ readonly user: HookStatus; readonly project: HookStatus }> {
  // With `folder`, `hookStatus` reads the hooks of the user, and checks whether the project in that
  // folder turns them off.
  const user = await hookStatus(agent, { folder: context.cwd() });
  const project = await hookStatus(agent, { project: context.cwd() });
  return { user, project };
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

/** Returns what is installed, such as `12 hooks`. */
export function describeHooks(hooks: HookStatus['hooks']): string {
  return hooks[0]?.event === 'plugin' ? 'the plugin of aepkit' : formatCount(hooks.length, 'hook');
}
