import { AGENTS, limitsOf } from '@aepkit/agents';

import type { ApiPlugin } from './api.js';
import { boolean, list, object, string } from './schema.js';

/** Adds `GET /api/agents`. With `needsHold`, aepkit can answer permission prompts only if the hooks were installed with `--hold`. */
export const agentsRoute: ApiPlugin = ({ api }) => {
  const answer = object({ agents: list(object({ agent: string, title: string, limits: list(string), needsHold: boolean })) });
  api('GET /api/agents', { summary: 'the agents that aepkit knows, with their names for people and what aepkit cannot see of them', scope: 'observe', answer }, async () => {
    const agents = await Promise.all([...AGENTS].map(async ([agent, load]) => {
      const { hookSettings, adapter, coverage } = await load();
      return { agent, title: hookSettings.title, limits: limitsOf(coverage), needsHold: adapter.questions.PermissionRequest === 'afterwards' };
    }));
    return { agents };
  });
  return undefined;
};
