import { AGENTS, limitsOf } from '@aepkit/agents';
import { KNOWN_AGENT, type KnownAgent, list, object } from '@aepkit/console/schemas';

import type { ApiPlugin } from './api.js';

/** State of the hook calls of a collector. `docs/api.md` explains the members. */
export interface HookState {
  of(agent: string): NonNullable<KnownAgent['hooks']>;
  /** Returns how many calls of each agent wait on disk. Rejects if a spool is unreadable. */
  waiting(): Promise<ReadonlyMap<string, number>>;
}

/**
 * Adds `GET /api/agents`.
 *
 * @param state undefined if the collector accepts no hook calls
 */
export function agentsRoute(state?: HookState): ApiPlugin {
  return ({ api }) => {
    const summary = 'the agents that aepkit knows: their names for people, what aepkit cannot see of them, and the state of their hook calls';
    api('GET /api/agents', { summary, scope: 'observe', answer: object({ agents: list(KNOWN_AGENT) }) }, async () => {
      const waiting = await state?.waiting().catch(() => undefined);
      const agents = await Promise.all([...AGENTS].map(async ([agent, load]) => {
        const { hookSettings, adapter, coverage } = await load();
        const hooks = state && { ...state.of(agent), waiting: waiting && (waiting.get(agent) ?? 0) };
        return { agent, title: hookSettings.title, limits: limitsOf(coverage), needsHold: adapter.questions.PermissionRequest === 'afterwards', hooks };
      }));
      return { agents };
    });
  };
}
