import { type Agent, describeLimits, findAbilities } from '@aepkit/agents';
import { lostCalls } from '@aepkit/agents/lost-calls';
import { type HookState, ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import { hookFolder } from '@aepkit/config/folders';

import type { Ingest } from '../ingest/index.js';
import type { Reconciler } from '../session/reconciler.js';
import { loadAgents } from '../shared/agents.js';

interface HookSources {
  readonly data: string;
  readonly ingest: Ingest;
  readonly reconciler: Pick<Reconciler, 'describeSignals'>;
}

/**
 * Adds `GET /api/agents`.
 * @param sources undefined if the collector accepts no hook calls
 */
export function agentsRoute(api: AddRoute, sources?: HookSources): void {
  api(
    ROUTES['GET /api/agents'],
    async (_input, caller) => {
      // The hook state would tell a restricted token when other people's agents were active.
      const visible = caller.only === undefined ? sources : undefined;
      const spooled = await visible?.ingest.spools.countByAgent().catch(() => undefined);
      const agents = (await loadAgents()).map(async (agent) => ({
        agent: agent.adapter.agent,
        title: agent.hookSettings.title,
        limits: describeLimits(agent.coverage),
        needsHold: needsHold(agent),
        canStop: sources !== undefined && findAbilities(agent).stops,
        hooks: visible && (await readHookState(agent.adapter.agent, visible, spooled)),
      }));
      const lost = visible && lostCalls(hookFolder(visible.data));
      return {
        agents: await Promise.all(agents),
        lost: lost && { count: lost.count, time: lost.time },
      };
    },
    { obeysSenders: true },
  );
}

/**
 * Some agents only show their own prompt once the hook has exited. Unless their server accepts
 * answers, they won't wait for aepkit without `--hold`.
 */
function needsHold({ adapter, steering }: Agent): boolean {
  const asksAfterHook = adapter.requestHooks.PermissionRequest === 'afterwards';
  return asksAfterHook && steering?.server?.prompts === undefined;
}

async function readHookState(
  agent: string,
  { ingest, reconciler }: HookSources,
  spooled: ReadonlyMap<string, number> | undefined,
): Promise<HookState> {
  const { values } = ingest.adapters.config;
  return {
    ...(await ingest.stats.read(agent)),
    capture: values.capture,
    signals: reconciler.describeSignals(agent),
    waiting: spooled && (spooled.get(agent) ?? 0),
  };
}
