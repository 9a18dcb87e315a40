// Shared by `aep agents` and `aep setup`.
import { AGENTS } from '@aepkit/agents';
import { type HookChange, type HookStatus, hookStatus, textDiff } from '@aepkit/agents/hooks';
import { escapeText, paint } from '@aepkit/commands';

import type { MonitorContext } from '../context.js';
import { choose } from '../prompts.js';

export type AgentStatus = HookStatus & { readonly agent: string };

/** Returns the agents installed on this machine, with the hooks in their user-level settings. */
export async function findAgents(): Promise<AgentStatus[]> {
  const lookups = [...AGENTS.keys()].map(async (agent) => ({
    agent,
    ...(await hookStatus(agent)),
  }));
  const statuses = await Promise.all(lookups);
  return statuses.filter(({ found }) => found);
}

/** Returns a change as a colored unified diff, escaping control characters other than tabs. */
export function renderDiff(change: HookChange): string[] {
  const colors: Record<string, typeof paint.bold> = {
    '+': paint.green,
    '-': paint.red,
    '@': paint.cyan,
  };
  const lines = textDiff(change).trimEnd().split(/\r?\n/);
  return lines.map((line) => {
    const isFileName = /^(---|\+\+\+) /.test(line);
    const color = isFileName ? paint.bold : (colors[line.charAt(0)] ?? String);
    return color(line.replace(/[^\t]+/g, escapeText));
  });
}

/** Asks before changing an agent's settings, and shows the diff from `dryRun` on request. */
export async function confirmChange(
  context: MonitorContext,
  question: string,
  dryRun: () => Promise<HookChange>,
): Promise<boolean> {
  const labels = { y: 'Yes', n: 'No', s: 'Show the change first' };
  for (;;) {
    const answer = await choose(context, question, labels, 'y');
    if (answer !== 's') return answer === 'y';
    await context.print(renderDiff(await dryRun()));
  }
}
