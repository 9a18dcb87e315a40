import { AGENTS } from '@aepkit/agents';
import { hookFolder } from '@aepkit/agents/folders';
import {
  describeHooks,
  type HookProblem,
  type HookStatus,
  hookStatuses,
} from '@aepkit/agents/hooks';
import { createClient } from '@aepkit/model/api/client';
import { nodeFetch } from '@aepkit/model/api/node';
import { type DoctorContext, type Finding, ok, problem, warning } from '@aepkit/plugin/doctor';

import { checkArrival } from './check-arrival.js';

const TIMEOUT_MS = 10_000;

/** Checks the hooks of each agent on this machine, including those of the current project. */
export async function* checkAgents(
  data: string | undefined,
  context: DoctorContext,
): AsyncGenerator<Finding> {
  const api = connect(context);
  let isConnected = false;
  for (const agent of AGENTS.keys()) {
    const { user, project } = await hookStatuses(agent, context.cwd);
    const inProject = project.file !== user.file && project.hooks.length > 0;
    isConnected ||= inProject || user.hooks.length > 0;
    yield* checkHooks(user, `aep agents connect ${agent}`);
    if (inProject) yield* checkHooks(project, `aep agents connect ${agent} --project`);
    const isOfProject = inProject && !isWorking(user);
    const status = isOfProject ? project : user;
    if (isWorking(status)) {
      yield* checkArrival(api, { agent, status, isOfProject, ownFolder: hookFolder(data) });
    }
    if (inProject && user.hooks.length > 0) {
      yield warning(
        `${user.title} reports everything twice, because both you and this project have hooks`,
        `Run: aep agents disconnect ${agent} --project`,
      );
    }
    if (!inProject && user.found && user.hooks.length === 0) {
      yield warning(`${user.title} is not connected`, `Run: aep agents connect ${agent}`);
    }
  }
  if (!isConnected) yield warning('no agent is connected', 'Run: aep setup');
}

/** Returns a client for the monitor that hooks send to, if there is one. */
function connect({ monitor, remote }: DoctorContext) {
  const target = remote ?? monitor;
  if (target === undefined) return undefined;
  return createClient({
    ...target,
    fetch: (url, init) => nodeFetch(url, { ...init, timeoutMs: TIMEOUT_MS }),
  });
}

function isWorking({ hooks, problems }: HookStatus): boolean {
  return hooks.length > 0 && problems.length === 0;
}

function* checkHooks(status: HookStatus, command: string): Generator<Finding> {
  const { title, file, holdS, outdated, problems, notes } = status;
  // Reinstalling without --hold would discard the user's choice.
  const install = holdS === undefined ? command : `${command} --hold ${holdS}`;
  for (const hookProblem of problems) {
    const { message } = hookProblem;
    const text = message.includes(title) ? message : `${title}: ${message}`;
    yield problem(text, hookProblem.remedy ?? suggestRemedy(hookProblem, file, install));
  }
  if (outdated) {
    yield warning(`${title} has missing or outdated hooks`, `Run: ${install}`);
  } else {
    for (const note of notes) {
      yield warning(note, `Once aepkit can start ${title} from your PATH, run: ${install}`);
    }
  }
  if (isWorking(status)) yield ok(`${title} has ${describeHooks(status.hooks)} in ${file}`);
}

function suggestRemedy({ code, file }: HookProblem, hooksFile: string, install: string): string {
  switch (code) {
    case 'managed-only':
      return "Ask your administrator to allow aepkit's hooks.";
    case 'untrusted':
      return "In that list, trust aepkit's hooks and turn them on.";
    case 'old-version':
      return 'Update the agent.';
    case 'turned-off':
      return 'Remove this setting and restart the agent.';
    case 'missing-program':
    case 'wrong-timeout':
      return `Run: ${install}`;
    case 'unknown-hook':
      return `Run: ${install}. If that hook isn't aepkit's, remove it from ${hooksFile}, or update the agent.`;
    case 'invalid-settings':
      return `Fix ${file ?? hooksFile} and restart the agent.`;
  }
}
