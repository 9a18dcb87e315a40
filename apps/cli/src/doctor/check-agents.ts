import { AGENTS } from '@aepkit/agents';
import type { HookStatus } from '@aepkit/agents/hooks';

import { readStatuses } from '../agent-hooks.js';
import { type Finding, ok, problem, warning } from './finding.js';

/** Checks the hooks of each agent on this machine, also those of the project in this folder. */
export async function* checkAgents(): AsyncGenerator<Finding> {
  let isConnected = false;
  for (const agent of AGENTS.keys()) {
    const { user, project } = await readStatuses(agent);
    const inProject = project.file !== user.file && project.hooks.length > 0;
    isConnected ||= inProject || user.hooks.length > 0;
    yield* checkHooks(user, `aep hooks install ${agent}`);
    if (inProject) yield* checkHooks(project, `aep hooks install ${agent} --project`);
    if (inProject && user.hooks.length > 0) {
      yield warning(
        `${user.title} reports each call twice: you and this project both have hooks`,
        `Run: aep hooks uninstall ${agent} --project`,
      );
    }
    if (!inProject && user.found && user.hooks.length === 0) {
      yield warning(`${user.title} is not connected`, `Run: aep hooks install ${agent}`);
    }
  }
  if (!isConnected) yield problem('no agent is connected', 'Run: aep setup');
}

function* checkHooks(
  { title, file, hooks, holdS, outdated, problems, notes }: HookStatus,
  command: string,
): Generator<Finding> {
  // Installing without --hold would turn off the wait that the user has chosen.
  const install = holdS === undefined ? command : `${command} --hold ${holdS}`;
  for (const text of problems) {
    // Some problems end with their remedy.
    const [, fact = text, remedy = remedyFor(text, file, install)] =
      /^(.*)\. ((?:Run|Install it): .*)$/.exec(text) ?? [];
    yield problem(fact.includes(title) ? fact : `${title}: ${fact}`, remedy);
  }
  if (outdated) {
    yield warning(
      `${title} lacks some hooks, or has those of an earlier version`,
      `Run: ${install}`,
    );
  } else {
    for (const note of notes) {
      yield warning(note, `In a terminal where ${title} starts, run: ${install}`);
    }
  }
  if (hooks.length > 0 && problems.length === 0) yield ok(`${title} is connected in ${file}`);
}

/** Problems have no codes, so this recognises the sentences that `hookStatus` returns. */
function remedyFor(text: string, file: string, install: string): string {
  if (text.startsWith('your organization')) {
    return 'Ask your administrator to allow the hooks of aepkit.';
  }
  if (text.includes('/hooks there') || text.endsWith('enter /hooks')) {
    return 'In that list, trust the hooks of aepkit and turn them on.';
  }
  if (text.includes('turned off')) return 'Remove this setting, and start the agent again.';
  if (text.startsWith('hooks need')) return `Run: ${install}`;
  if (text.includes('not know the hook')) {
    return `Run: ${install}. If that hook is not one of aepkit, remove it from ${file}, or update the agent.`;
  }
  return `Correct ${/^([/\\].*|\w:.*) is not valid$/.exec(text)?.[1] ?? file}, and start the agent again.`;
}
