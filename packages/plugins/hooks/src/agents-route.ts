import { AGENTS, describeLimits } from '@aepkit/agents';
import { type HookState, ROUTES } from '@aepkit/api';
import { type AddRoute } from '@aepkit/api/server';

/** Returns the state of the hook calls of an agent. */
type FindHookState = (agent: string) => Promise<HookState>;

/**
 * Adds `GET /api/agents`.
 *
 * @param readHookStates undefined if the collector accepts no hook calls
 */
export function agentsRoute(api: AddRoute, readHookStates?: () => Promise<FindHookState>): void {
  api(
    ROUTES['GET /api/agents'],
    async (_input, caller) => {
      // The state of the hooks says when the agents of others have worked.
      const findHookState = caller.only === undefined ? await readHookStates?.() : undefined;

      const agents = Array.from(AGENTS, async ([agent, load]) => {
        const { hookSettings, adapter, coverage } = await load();
        return {
          agent,
          title: hookSettings.title,
          limits: describeLimits(coverage),
          // `afterwards`: the agent shows its own prompt only after the hook has ended. So it waits
          // for aepkit only if its hooks were installed with `--hold`.
          needsHold: adapter.questions.PermissionRequest === 'afterwards',
          hooks: await findHookState?.(agent),
        };
      });
      return { agents: await Promise.all(agents) };
    },
    { obeysSenders: true },
  );
}
