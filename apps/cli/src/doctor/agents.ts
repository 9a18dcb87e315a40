import { formatCount, formatDuration } from '@aepkit/activity';
import { AGENTS } from '@aepkit/agents';
import { type HookStatus, lostCalls } from '@aepkit/agents/hooks';
import type { CollectorValues } from '@aepkit/config';
import { hookFolder } from '@aepkit/config/folders';

import { bothStatuses } from '../commands/hooks.js';
import { findSpools, statsOf } from '../commands/spool.js';
import { type Finding, ok, problem, warning } from './finding.js';

/** Checks the hooks of each agent on this machine, also those of the project in this folder. */
export async function* checkAgents(): AsyncGenerator<Finding> {
  let isConnected = false;
  for (const agent of AGENTS.keys()) {
    const [user, project] = await bothStatuses(agent);
    const inProject = project.file !== user.file && project.hooks.length > 0;
    isConnected ||= inProject || user.hooks.length > 0;
    yield* checkHooks(user, `aep hooks install ${agent}`);
    if (inProject) yield* checkHooks(project, `aep hooks install ${agent} --project`);
    if (inProject && user.hooks.length > 0) yield warning(`${user.title} reports each call twice: you and this project both have hooks`, `Run: aep hooks uninstall ${agent} --project`);
    if (!inProject && user.found && user.hooks.length === 0) yield warning(`${user.title} is not connected`, `Run: aep hooks install ${agent}`);
  }
  if (!isConnected) yield problem('no agent is connected', 'Run: aep setup');
}

function* checkHooks({ title, file, hooks, outdated, problems, notes }: HookStatus, command: string): Generator<Finding> {
  // Installing without --hold would turn off the wait that the user has chosen. An hour is the wait that needs no choice.
  const install = command + (/ --hold (?!3600)\d+/.exec(hooks.map((hook) => hook.command).join('\n'))?.[0] ?? '');
  for (const text of problems) {
    const [, fact = text, remedy = remedyFor(text, file, install)] = /^(.*)\. ((?:Run|Install it): .*)$/.exec(text) ?? [];
    yield problem(fact.includes(title) ? fact : `${title}: ${fact}`, remedy);
  }
  if (outdated) yield warning(`${title} lacks some hooks, or has those of an earlier version`, `Run: ${install}`);
  else for (const note of notes) yield warning(note, `In a terminal where ${title} starts, run: ${install}`);
  if (hooks.length > 0 && problems.length === 0) yield ok(`${title} is connected in ${file}`);
}

function remedyFor(text: string, file: string, install: string): string {
  if (text.startsWith('your organization')) return 'Ask your administrator to allow the hooks of aepkit.';
  if (text.includes('/hooks there') || text.endsWith('enter /hooks')) return 'In that list, trust the hooks of aepkit and turn them on.';
  if (text.includes('turned off')) return 'Remove this setting, and start the agent again.';
  if (text.startsWith('hooks need')) return `Run: ${install}`;
  if (text.includes('not know the hook')) return `Run: ${install}. If that hook is not one of aepkit, remove it from ${file}, or update the agent.`;
  return `Correct ${/^([/\\].*|\w:.*) is not valid$/.exec(text)?.[1] ?? file}, and start the agent again.`;
}

/** Checks whether hook calls wait on disk, or were lost. */
export async function* checkCalls({ data }: CollectorValues): AsyncGenerator<Finding> {
  const lost = lostCalls(hookFolder(data));
  if (lost === undefined) yield ok('the collector has counted no lost calls in the last week');
  else yield warning(`${formatCount(lost.count, 'hook call')} got lost, the last one ${formatDuration(Date.now() - lost.time)} ago: ${lost.reason}`, 'To fill gaps from the files of your agents, run: aep import --from all');
  for (const [target, path] of await findSpools(data)) {
    const { lines, dropped } = await statsOf(path);
    const remedy = target === 'collector' ? 'They arrive when the collector runs.' : `Start the collector of ${target}, and run: aep spool flush --url URL. If it is gone, delete that folder.`;
    if (lines > 0) yield warning(`${path} has ${formatCount(lines, 'waiting call')}${dropped > 0 ? `. It is full, and has dropped ${dropped}` : ''}`, remedy);
  }
}
