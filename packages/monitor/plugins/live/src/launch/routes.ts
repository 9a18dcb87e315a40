import type { Principal } from '@aepkit/access';
import { AGENTS } from '@aepkit/agents';
import { isConnected } from '@aepkit/agents/hooks';
import { type Launch, type LaunchObstacle, ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import { toStoredPath } from '@aepkit/config/folders';
import type { HistoryReader } from '@aepkit/history';
import { readBranch } from '@aepkit/installation/repository';
import { RouteError } from '@aepkit/plugin';
import { describeCaller } from '@aepkit/plugin-core';
import { appendAudit } from '@aepkit/plugin-core/audit-log';

import { requireSummary } from '../shared/summaries.js';
import { listPrivateTerminals } from '../terminal/private-terminal.js';
import type { Ender } from './ender.js';
import type { Interrupted } from './interrupted.js';
import type { Launches, LaunchPlan } from './launches.js';
import { refuse } from './obstacles.js';
import { checkAgent, type Planner } from './planner.js';
import { loadStartableAgents } from './start-agent.js';
import type { Worktree, Worktrees } from './worktrees.js';

interface RouteDeps {
  readonly data: string;
  readonly history: HistoryReader;
  readonly planner: Planner;
  readonly ender: Ender;
  readonly launches: Launches;
  readonly worktrees: Worktrees;
  readonly interrupted: Interrupted;
}

/** Adds the routes that say what can be started. */
export function optionRoutes(api: AddRoute, deps: RouteDeps): void {
  const { data, history, planner, launches, worktrees, interrupted } = deps;

  api(ROUTES['GET /api/launch-options'], async (_input, caller) => {
    const refusal = planner.checkCaller(caller);
    if (refusal !== undefined) {
      return { obstacle: refusal, agents: [], worktrees: [], interrupted: [] };
    }
    const agents = (await loadStartableAgents()).map(async (agent) => ({
      agent: agent.name,
      title: agent.title,
      obstacle: (await checkAgent(agent)) ?? null,
    }));
    const resumable: number[] = [];
    for (const summary of await interrupted.list()) {
      if (!('code' in (await planner.checkResume(summary)))) resumable.push(summary.sessionId);
    }
    const obstacle =
      (await planner.checkMachine(caller)) ??
      launches.checkLimits(await listPrivateTerminals(data));
    return {
      obstacle: obstacle ?? null,
      agents: await Promise.all(agents),
      worktrees: await Promise.all((await worktrees.list()).map(viewWorktree)),
      interrupted: resumable,
    };
  });

  api(ROUTES['DELETE /api/launch-options/interrupted'], async (_input, caller) => {
    refuseIf(planner.checkCaller(caller));
    await interrupted.dismiss();
    return {};
  });

  api(ROUTES['GET /api/sessions/{sessionId}/launch'], async ({ sessionId, agent }, caller) => {
    const summary = await requireSummary(history, sessionId, caller);
    const refusal = planner.checkCaller(caller);
    if (refusal !== undefined) {
      return { resumeObstacle: refusal, canEnd: false, worktree: null };
    }

    const plan = await planner.checkResume(summary);
    const isResumable = !('code' in plan);
    const checkout = await worktrees.ofSession(summary);
    const handoffObstacle =
      agent && checkout && (await planner.checkHandoff(agent, checkout.worktree));
    // Without its hooks, we'd never learn that the successor has started.
    const hasHooks = agent === undefined || (AGENTS.has(agent) && (await isConnected(agent)));
    return {
      resumeObstacle: isResumable ? ((await planner.checkMachine(caller)) ?? null) : plan,
      canEnd: hasHooks && (await deps.ender.canEnd(summary)),
      worktree: checkout?.id ?? null,
      ...(handoffObstacle && { handoffObstacle }),
    };
  });
}

/** Adds the routes that start and end agents. The audit log records starts and refusals. */
export function startRoutes(api: AddRoute, deps: RouteDeps): void {
  const { data, history, planner, launches, interrupted } = deps;
  const start = async (
    id: string,
    caller: Principal,
    plan: () => Promise<LaunchPlan>,
  ): Promise<Launch> => {
    try {
      refuseIf(await planner.checkMachine(caller));
      return await launches.start(id, plan);
    } catch (error) {
      if (error instanceof RouteError) {
        const entry = { by: describeCaller(caller), text: `Starting an agent: ${error.message}` };
        await appendAudit(data, { ...entry, outcome: 'rejected' }).catch(() => undefined);
      }
      throw error;
    }
  };

  api(ROUTES['POST /api/launches'], ({ body }, caller) =>
    start(body.id, caller, async () => {
      if (body.continues !== undefined) await requireSummary(history, body.continues, caller);
      return await planner.planNew(body, caller);
    }),
  );

  api(ROUTES['POST /api/sessions/{sessionId}/launch'], async ({ sessionId, body }, caller) => {
    const launch = await start(body.id, caller, async () =>
      planner.planResume(await requireSummary(history, sessionId, caller), body.prompt, caller),
    );
    // The agent is already running, so a full disk must not keep the start out of the audit log.
    await requireSummary(history, sessionId, caller)
      .then((summary) => interrupted.dismiss(summary))
      .catch(() => undefined);
    return launch;
  });

  api(ROUTES['POST /api/sessions/{sessionId}/end'], async ({ sessionId }, caller) => {
    refuseIf(planner.checkCaller(caller));
    await deps.ender.end(await requireSummary(history, sessionId, caller));
    return {};
  });

  api(ROUTES['GET /api/launches/{id}'], ({ id }, caller) => {
    refuseIf(planner.checkCaller(caller));
    const launch = launches.get(id);
    if (launch !== undefined) return launch;
    throw new RouteError(404, 'unknown-launch', 'aepkit has restarted since. Check your sessions');
  });
}

function refuseIf(obstacle: LaunchObstacle | undefined): void {
  if (obstacle !== undefined) refuse(obstacle);
}

async function viewWorktree({ id, project, worktree, gitDir }: Worktree) {
  const branch = gitDir === undefined ? null : ((await readBranch(gitDir)) ?? null);
  return { id, project: toStoredPath(project), path: toStoredPath(worktree), branch };
}
