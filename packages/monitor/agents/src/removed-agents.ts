// Earlier versions had adapters for these editors. Their hooks do nothing, and can be uninstalled.
import type { HookSettings } from '@aepkit/adapters/kit';

import { type Agent, loadAgent } from './list.js';

/** What it takes to find aepkit's entries in an agent's settings. */
export interface AgentSettings extends Pick<Agent, 'hookSettings' | 'readStatusLine'> {
  readonly adapter: Pick<Agent['adapter'], 'agent'>;
}

export const REMOVED_AGENTS: ReadonlyMap<string, HookSettings> = new Map<string, HookSettings>([
  [
    'cursor',
    {
      title: 'Cursor',
      file: '.cursor/hooks.json',
      mcp: { file: ({ folder }) => `${folder}/mcp.json`, member: 'mcpServers', entry: () => ({}) },
    },
  ],
  [
    'vscode',
    {
      title: 'VS Code',
      file: '.copilot/hooks/aepkit-vscode.json',
      projectFile: '.github/hooks/aepkit-vscode.json',
    },
  ],
]);

/** Like {@link loadAgent}, but also knows the removed agents. Use it only to uninstall. */
export async function loadAgentSettings(agent: string): Promise<AgentSettings> {
  const hookSettings = REMOVED_AGENTS.get(agent);
  return hookSettings === undefined ? await loadAgent(agent) : { adapter: { agent }, hookSettings };
}
