import { AGENTS } from '@aepkit/agents';

import type { ApiPlugin } from './api.js';
import { boolean, list, object, string } from './schema.js';

/** Adds `GET /api/agents`. With `needsHold`, aepkit can answer permission prompts only if the hooks were installed with `--hold`. */
export const agentsRoute: ApiPlugin = ({ api }) => {
  const answer = object({ agents: list(object({ agent: string, title: string, needsHold: boolean })) });
  api('GET /api/agents', { summary: 'the agents that aepkit knows, with their names for people', scope: 'observe', answer }, async () => {
    const agents = await Promise.all([...AGENTS].map(async ([agent, load]) => {
      const { hookSettings, adapter } = await load();
      return { agent, title: hookSettings.title, needsHold: adapter.questions.PermissionRequest === 'afterwards' };
    }));
    return { agents };
  });
  return undefined;
};
