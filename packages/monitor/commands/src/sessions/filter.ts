// The flags that every list shares, and how they become parameters of the API.
import { existsSync } from 'node:fs';

import { AGENTS } from '@aepkit/agents';
import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { folderNames } from '@aepkit/agents/folders';
import { findProject } from '@aepkit/agents/installation/repository';
import {
  checkPeriod,
  clientCommand,
  type CliError,
  type FlagsOf,
  oneLine,
  UsageError,
} from '@aepkit/commands';
import { isProjectNamed, LIST_STATE_NAMES, type ListState } from '@aepkit/model/activity';
import type { Facets, SessionFilter } from '@aepkit/model/api';
import { quoteWord } from '@aepkit/utils';
import { InvalidArgumentError } from '@commander-js/extra-typings';

import type { HistoryClient } from '../client/history-client.js';

const STATES = Object.keys(LIST_STATE_NAMES) as ListState[];
const PATH = /^(?:\.\.?(?:[\\/]|$)|[~\\/]|[a-z]:[\\/])/i;
const MAX_SUGGESTIONS = 12;

/**
 * Creates a command with `--url`, `--json` and the flags that select sessions. Add `--since` and
 * `--until` yourself, since their defaults differ.
 */
export function listCommand(name: string) {
  return clientCommand(name)
    .option('--project <project>', 'Only this project: its name, or a path in it, such as .')
    .option('--branch <name>', 'Only sessions that worked on this Git branch')
    .option('--agent <names>', `Only these agents, such as ${EXAMPLE_AGENT.name}`, commaList)
    .option('--outcome <outcomes>', `Only these: ${STATES.join(', ')}`, parseOutcomes)
    .option('--person <name>', 'Only sessions of this person or token')
    .option(
      '--folder <path>',
      'Only sessions that started in this folder, below it, or in its worktrees',
    );
}

/** The flags of {@link listCommand}, and a period. */
export type FilterFlags = FlagsOf<typeof listCommand> & {
  readonly since?: number | undefined;
  readonly until?: number | undefined;
};

export function commaList(value: string, previous: readonly string[] | undefined): string[] {
  const words = value.split(',').map((word) => word.trim());
  if (words.includes('')) throw new InvalidArgumentError('A name must not be empty.');
  return [...(previous ?? []), ...words];
}

function parseOutcomes(value: string, previous: readonly ListState[] | undefined): ListState[] {
  const states = commaList(value, []).map((word) => {
    const state = STATES.find((each) => [each, LIST_STATE_NAMES[each]].some(looselyEquals(word)));
    if (state !== undefined) return state;
    throw new InvalidArgumentError(`Use one or more of ${STATES.join(', ')}.`);
  });
  return [...(previous ?? []), ...states];
}

/** Lists print `Limit reached` and `Claude Code`, so people type these as well. */
function looselyEquals(word: string): (name: string) => boolean {
  const simplify = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, '');
  return (name) => simplify(name) === simplify(word);
}

/** Returns whether any flag narrows a list. */
export function hasFilter(flags: FilterFlags): boolean {
  const { project, branch, agent, outcome, person, folder, since, until } = flags;
  return (
    (project ?? branch ?? agent ?? outcome ?? person ?? folder ?? since ?? until) !== undefined
  );
}

/**
 * Converts flags to API parameters. With `isExact`, an agent or a project needs its name as it's
 * spelled. A project's path must then be that of its own folder or a worktree.
 *
 * @throws {@link CliError} if no session has the given project, agent or person
 */
export async function toSessionFilter(
  history: HistoryClient,
  flags: FilterFlags,
  { isExact = false } = {},
): Promise<SessionFilter> {
  const { project, branch, agent, outcome, person, folder, since, until } = flags;
  checkPeriod(flags);
  const facets =
    (project ?? agent ?? person) === undefined
      ? undefined
      : await history.call('GET /api/facets').catch((error: unknown) => {
          // Without the list, one name could select several projects.
          if (isExact) throw error;
          return undefined;
        });
  if (person !== undefined) await checkPerson(history, person, facets);
  return {
    project:
      project === undefined ? undefined : await findProjectPaths(history, project, facets, isExact),
    branch: branch === undefined ? undefined : [branch],
    agent: agent?.map((name) => resolveAgentName(name, facets, isExact)),
    folder: folder === undefined ? undefined : folderNames(history.resolvePath(folder)),
    outcome,
    person,
    since,
    until,
  };
}

/** Returns the paths under which sessions may have stored the project that contains `path`. */
export async function findProjectAround(path: string): Promise<readonly string[]> {
  return folderNames((await findProject(path)).project);
}

/** Like {@link findProjectAround}, but a folder inside a project doesn't stand for all of it. */
async function findProjectAt(path: string): Promise<readonly string[]> {
  const { project, worktree } = await findProject(path);
  if (folderNames(path).includes(worktree)) return folderNames(project);
  throw new UsageError(
    `${quoteWord(path)} is only a part of the project ${quoteWord(project)}. Give that path, or use --folder`,
  );
}

async function findProjectPaths(
  history: HistoryClient,
  input: string,
  facets: Facets | undefined,
  isExact: boolean,
): Promise<readonly string[]> {
  const projects = facets?.project ?? [];
  // A teammate's project isn't on this disk.
  if (projects.some(({ value }) => value === input)) return [input];
  const path = history.resolvePath(input);
  if (PATH.test(input)) return await (isExact ? findProjectAt(path) : findProjectAround(path));

  const matches = projects.filter(({ value }) => isProjectNamed(value, input));
  const names = matches.map(({ name }) => name);
  if (matches.length > 1) {
    const problem = `${matches.length} projects are named ${quoteWord(input)}`;
    throw new UsageError(oneLine(`${problem}. Use one of: ${formatSuggestions(names)}`));
  }
  if (isExact) {
    const only = matches.find(({ value }) => hasSpelling(value, input));
    if (only !== undefined) return [only.value];
  } else {
    if (matches.length === 0 && existsSync(path)) return await findProjectAround(path);
    if (matches.length === 1 || projects.length === 0) return [input];
  }
  const knownNames = projects.map(({ name }) => name);
  throw notFound('project', input, knownNames);
}

/** `isProjectNamed` ignores case. */
function hasSpelling(project: string, name: string): boolean {
  return project.normalize().replaceAll('\\', '/').includes(name.normalize());
}

function resolveAgentName(input: string, facets: Facets | undefined, isExact: boolean): string {
  const usedAgents = facets?.agent.map(({ value }) => value) ?? [];
  const knownNames = [...new Set([...usedAgents, ...AGENTS.keys()])];
  if (knownNames.includes(input)) return input;
  const guess = isExact ? undefined : guessAgentName(input, knownNames);
  if (guess !== undefined) return guess;
  if (usedAgents.length === 0) return input;
  throw notFound('agent', input, usedAgents);
}

function guessAgentName(input: string, names: readonly string[]): string | undefined {
  const longer = names.filter((name) => name.startsWith(`${input.toLowerCase()}-`));
  return names.find(looselyEquals(input)) ?? (longer.length === 1 ? longer[0] : undefined);
}

/** A person's sessions can also be selected by the name of their token. */
async function checkPerson(
  history: HistoryClient,
  person: string,
  facets: Facets | undefined,
): Promise<void> {
  const people = facets?.person.map(({ value }) => value) ?? [];
  if (people.length === 0 || people.includes(person)) return;
  const { senders } = await history.call('GET /api/senders');
  if (senders.some((each) => each.sender === person || each.person === person)) return;
  throw notFound('person', person, people);
}

function notFound(kind: string, input: string, values: readonly string[]): CliError {
  const problem = `no session has the ${kind} ${quoteWord(input)}`;
  const advice = values.length === 0 ? '' : `. Use one of: ${formatSuggestions(values)}`;
  return new UsageError(oneLine(problem + advice));
}

function formatSuggestions(values: readonly string[]): string {
  const rest = values.length - MAX_SUGGESTIONS;
  return values.slice(0, MAX_SUGGESTIONS).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** Suggests what to try when a filter matches nothing. */
export async function adviseOnFilter(
  history: HistoryClient,
  { branch, ...filter }: SessionFilter,
): Promise<string> {
  const facets = branch && (await history.call('GET /api/facets', filter).catch(() => undefined));
  const branches = facets?.branch.map(({ value }) => value) ?? [];
  return branches.length === 0
    ? 'Try fewer filters.'
    : oneLine(`Try one of these branches: ${formatSuggestions(branches)}`);
}
