import { AGENTS, describeLimits, findAbilities } from '@aepkit/agents';
import type { LostCalls } from '@aepkit/agents/hooks';
import { type HookState, ROUTES } from '@aepkit/api';
import { type AddRoute } from '@aepkit/api/server';

/** Returns the state of the hook calls of an agent. */
type FindHookState = (agent: string) => Promise<HookState>;

/** What a collector knows about the hook calls that it takes. */
interface HookStates {
  readonly readStates: () => Promise<FindHookState>;
  readonly readLostCalls: () => LostCalls | undefined;
}

/**
 * Adds `GET /api/agents`.
 *
 * @param server undefined if the collector accepts no hook calls
 */
export function agentsRoute(api: AddRoute, server?: HookStates): void {
  api(
    ROUTES['GET /api/agents'],
    async (_input, caller) => {
      // The state of the hooks says when the agents of others have worked.
      const findHookState = caller.only === undefined ? await server?.readStates() : undefined;

      const agents = Array.from(AGENTS, async ([agent, load]) => {
        const loaded = await load();
        const { hookSettings, adapter, coverage } = loaded;
        return {
          agent,
          title: hookSettings.title,
          limits: describeLimits(coverage),
          // `afterwards`: the agent shows its own prompt only after the hook has ended. Unless its
          // server takes answers, it then waits for aepkit only if its hooks have `--hold`.
          needsHold:
            adapter.requestHooks.PermissionRequest === 'afterwards' &&
            loaded.steering?.server?.prompts === undefined,
          untried: coverage.recordedVersion === undefined,
          canStop: server !== undefined && findAbilities(loaded).stops,
          hooks: await findHookState?.(agent),
        };
      });
      const lost = caller.only === undefined ? server?.readLostCalls() : undefined;
      return {
        agents: await Promise.all(agents),
        lost: lost && { count: lost.count, time: lost.time },
      };
    },
    { obeysSenders: true },
  );
}
