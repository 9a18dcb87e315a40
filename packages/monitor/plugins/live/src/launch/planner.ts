// Decides whether a caller may start an agent, and how. Callers pass ids, never paths or flags.
import { isAbsolute } from 'node:path';

import { type Access, OWNER, type Principal, senderOf } from '@aepkit/access';
import { isPlainId } from '@aepkit/agents';
import { isConnected } from '@aepkit/agents/hooks';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { findAccounts } from '@aepkit/agents/transcripts';
import type { LaunchObstacle } from '@aepkit/api';
import type { SessionSummary } from '@aepkit/history';
import { STARTED_BY_AEPKIT } from '@aepkit/hook-client/protocol';
import { checkPath } from '@aepkit/installation/programs';
import { findProject } from '@aepkit/installation/repository';

import type { SessionName } from '../shared/session-name.js';
import { checkTmux, findPrivateTerminal } from '../terminal/private-terminal.js';
import { checkPrompt } from './first-prompt.js';
import { checkFolder, findResumeFolder } from './folders.js';
import type { LaunchPlan } from './launches.js';
import type { LocalStarts } from './local-starts.js';
import { obstacle, refuse } from './obstacles.js';
import { checkProjectSettings, prepareStart } from './remote-start.js';
import { loadStartableAgents, type StartableAgent } from './start-agent.js';
import { isLocal, type Worktrees } from './worktrees.js';

interface PlannerDeps {
  readonly data: string;
  readonly access: Access;
  readonly worktrees: Worktrees;
  readonly starts: LocalStarts;
  readonly isCentral: boolean;
  readonly isOn: () => boolean;
  readonly isLive: (name: SessionName) => boolean;
}

interface NewSession {
  readonly agent: string;
  readonly worktree: string;
  readonly prompt: string;
  readonly continues?: number | undefined;
}

export class Planner {
  readonly #deps: PlannerDeps;
  /** If an agent ran `aep collector`, it chose the environment that new agents would inherit. */
  readonly #parentAgent = process.argv0 === STARTED_BY_AEPKIT ? undefined : findRunningAgent();

  constructor(deps: PlannerDeps) {
    this.#deps = deps;
  }

  /** Returns why a caller may not even see what could be started. */
  checkCaller(caller: Principal): LaunchObstacle | undefined {
    if (this.#deps.isCentral) return obstacle('central');
    // A token may reply to a session that the owner has started, but that's all.
    return senderOf(caller) === OWNER ? undefined : obstacle('not-owner');
  }

  /** Returns why a caller can't start anything now. */
  async checkMachine(caller: Principal): Promise<LaunchObstacle | undefined> {
    const refusal = this.checkCaller(caller);
    if (refusal !== undefined) return refusal;
    if (!this.#deps.isOn()) return obstacle('starting-off');
    if (this.#parentAgent !== undefined) {
      const message = `aepkit can't start agents because ${this.#parentAgent.title} started the collector. Restart it from your own terminal.`;
      return { code: 'unsupported', message };
    }
    const advice = await checkTmux();
    return advice === undefined ? undefined : obstacle('no-tmux', advice);
  }

  /** @throws {@link RouteError} with the obstacle's code, or `invalid-prompt`. */
  async planNew(request: NewSession, caller: Principal): Promise<LaunchPlan> {
    const agent = await findAgent(request.agent);
    if ('code' in agent) refuse(agent);
    const worktrees = await this.#deps.worktrees.list();
    const { worktree } =
      worktrees.find(({ id }) => id === request.worktree) ?? refuse(obstacle('unknown-project'));
    const plan = { agent, folder: worktree, continues: request.continues };
    return this.#completePlan(plan, request.prompt, caller);
  }

  /** @throws {@link RouteError} with the obstacle's code, or `invalid-prompt`. */
  async planResume(summary: SessionSummary, prompt: string | undefined, caller: Principal) {
    const plan = await this.checkResume(summary);
    if ('code' in plan) refuse(plan);
    // The agent may return to a worktree that the session had moved into.
    const { data, starts } = this.#deps;
    const { worktree: startWorktree } = await findProject(plan.folder);
    for (const reported of [summary.activity?.worktree, summary.activity?.folder]) {
      const folder = (await checkFolder(data, reported ?? null))?.worktree ?? startWorktree;
      const change =
        folder !== startWorktree && (await checkProjectSettings(starts, { ...plan, folder }));
      if (change) refuse(change);
    }
    return await this.#completePlan(plan, prompt, caller);
  }

  /** Returns how a session would be reopened, or why it can't be. */
  async checkResume(
    summary: SessionSummary,
  ): Promise<Pick<LaunchPlan, 'agent' | 'folder' | 'session'> | LaunchObstacle> {
    const { activity, session } = summary;
    if (activity === undefined || !isLocal(summary)) return obstacle('elsewhere');
    if (this.#deps.isLive(summary) || (await findPrivateTerminal(this.#deps.data, summary))) {
      return obstacle('running');
    }
    if (!isPlainId(session)) return obstacle('unsupported', 'this session');
    const agent = await findAgent(summary.agent);
    if ('code' in agent) return agent;
    const folder = await findResumeFolder(this.#deps.data, activity);
    return folder === undefined ? obstacle('unknown-project') : { agent, folder, session };
  }

  /** Returns why an agent shouldn't take over in a folder, even from a terminal. */
  async checkHandoff(name: string, folder: string): Promise<LaunchObstacle | undefined> {
    const agent = (await loadStartableAgents()).find((each) => each.name === name);
    return agent && (await checkProjectSettings(this.#deps.starts, { agent, folder }));
  }

  async #completePlan(
    plan: Pick<LaunchPlan, 'agent' | 'folder' | 'session' | 'continues'>,
    prompt: string | undefined,
    caller: Principal,
  ): Promise<LaunchPlan> {
    const { access, isOn, starts } = this.#deps;
    const isKnown = () => caller.name === OWNER || access.findCaller(caller) !== undefined;
    return {
      ...plan,
      prompt: prompt === undefined ? undefined : checkPrompt(prompt, plan.agent.startup),
      ...(await prepareStart(starts, plan)),
      startedBy: caller.scopes.has('owner') ? undefined : caller.name,
      isStillAllowed: () => isOn() && isKnown(),
    };
  }
}

export async function checkAgent(agent: StartableAgent): Promise<LaunchObstacle | undefined> {
  if (agent.file === undefined) return obstacle('not-installed', agent.title);
  const untrusted = checkSettingsFolder(agent);
  if (untrusted !== undefined) return untrusted;
  // Without hooks, no one could see, answer or stop the session.
  for (const { folder } of await findAccounts(agent.name)) {
    if (await isConnected(agent.name, folder)) return undefined;
  }
  return obstacle('not-connected', agent.title);
}

/** The hook that started the collector passed on this variable, and a project can set it. */
function checkSettingsFolder({ title, hookSettings }: StartableAgent): LaunchObstacle | undefined {
  const { folderVariable = '' } = hookSettings;
  const folder = process.env[folderVariable] ?? '';
  if (folder === '' || (isAbsolute(folder) && checkPath(folder) === undefined)) return undefined;
  const message = `aepkit won't start ${title} because agents can write to the folder in ${folderVariable}. Restart the collector without that variable.`;
  return { code: 'unsupported', message };
}

async function findAgent(name: string): Promise<StartableAgent | LaunchObstacle> {
  const agent = (await loadStartableAgents()).find((each) => each.name === name);
  if (agent === undefined) return obstacle('unsupported', 'this agent');
  return (await checkAgent(agent)) ?? agent;
}
