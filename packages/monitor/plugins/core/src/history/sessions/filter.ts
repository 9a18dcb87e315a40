// The one filter that the session list, search, usage and insights share.
import type { Principal } from '@aepkit/access';
import { isTrusted } from '@aepkit/access/principal';
import { isInScope, isProjectNamed } from '@aepkit/activity';
import type { SessionFilter } from '@aepkit/api';
import { NO_PROJECT } from '@aepkit/api/client';
import { isInFolder, isSamePath, withTilde } from '@aepkit/config/folders';

import { requireContentRight } from '../views.js';
import type { CatalogReader, Entry } from './catalog.js';

type Test = (entry: Entry) => boolean;

/** A predicate per filter parameter, except `person`, which restricts the history itself. */
export type Tests = Partial<Record<keyof SessionFilter, Test>>;

/** Returns the sessions that pass a filter. Rejects with `key-needed`. */
export async function selectSessions(
  history: CatalogReader,
  filter: SessionFilter,
  caller: Principal,
): Promise<readonly Entry[]> {
  const tests = toTests(filter, caller);
  return passing(await history.catalog.entries(), tests);
}

/**
 * Resolves a filter to `sessionIds` for a store query, or undefined for all sessions. `since` and
 * `until` are left to the store. Rejects with a `key-needed` RouteError, like `toPredicates`.
 */
export async function selectSessionIds(
  history: CatalogReader,
  filter: SessionFilter,
  caller: Principal,
): Promise<readonly number[] | undefined> {
  const tests = toTests({ ...filter, since: undefined, until: undefined }, caller);
  if (Object.keys(tests).length === 0) return undefined;
  return passing(await history.catalog.entries(), tests).map(({ sessionId }) => sessionId);
}

export function passing(entries: readonly Entry[], tests: Tests): readonly Entry[] {
  return Object.values(tests).reduce((rest, test) => rest.filter(test), entries);
}

/** Throws RouteError `key-needed`: even the number of matches would reveal a path or a branch. */
export function toTests(filter: SessionFilter, caller: Principal): Tests {
  const { project, folder, branch, agent, outcome, since, until } = filter;
  if ((project ?? folder ?? branch ?? filter.scope) !== undefined) requireContentRight(caller);

  const tests: Tests = toScopeTests(filter);
  if (project !== undefined) {
    const isWanted = testPaths(
      project,
      (path, wanted) => isSamePath(path, wanted) || isProjectName(path, wanted),
    );
    tests.project = (entry) =>
      entry.project === null ? project.includes(NO_PROJECT) : isWanted(entry.project);
  }
  if (folder !== undefined) {
    // Only where a session began counts. An agent could report that any session has moved here.
    const isInside = testPaths(folder, isInFolder);
    tests.folder = (entry) =>
      isInside(entry.project) || isInside(entry.earlierFolders?.[0] ?? entry.folder);
  }
  if (branch !== undefined) {
    tests.branch = ({ branches }) => branches.some((name) => branch.includes(name));
  }
  if (agent !== undefined) tests.agent = (entry) => agent.includes(entry.agent);
  if (outcome !== undefined) {
    tests.outcome = ({ state }) => state !== null && outcome.includes(state);
  }
  if (filter.trusted === true) tests.trusted = ({ sender }) => isTrusted(sender);
  if (since !== undefined) tests.since = ({ lastAt }) => lastAt >= since;
  if (until !== undefined) tests.until = ({ startedAt }) => startedAt < until;
  return tests;
}

function toScopeTests({ scope, scopeWorktree, scopeAlone }: SessionFilter): Tests {
  if (scope === undefined) return {};
  const shorten = (paths: readonly string[] = []): string[] => [...new Set(paths.map(withTilde))];
  const project = { scope: shorten(scope), scopeWorktree: shorten(scopeWorktree), scopeAlone };
  return { scope: (entry) => isInScope(entry, project, isInFolder) };
}

/** A whole path means only that project, even if another one's path ends in the same way. */
function isProjectName(project: string, name: string): boolean {
  return !/^(?:[~\\/]|[a-z]:[\\/])/i.test(name) && isProjectNamed(project, name);
}

/** Memoized, since comparing paths is slow and most sessions share theirs. */
function testPaths(
  given: readonly string[],
  matches: (path: string, wanted: string) => boolean,
): (path: string | null) => boolean {
  const wanted = given.map(withTilde);
  const results = new Map<string, boolean>();
  return (path) => {
    if (path === null) return false;
    const result = results.get(path) ?? wanted.some((each) => matches(path, each));
    results.set(path, result);
    return result;
  };
}
