// The one filter that the session list, search, usage and insights share.
import type { Principal } from '@aepkit/access';
import { isTrusted } from '@aepkit/access/internal/principal';
import { isInFolder, isSamePath, withTilde } from '@aepkit/agents/folders';
import { isInScope, isProjectNamed } from '@aepkit/model/activity';
import type { SessionFilter } from '@aepkit/model/api';
import { NO_PROJECT } from '@aepkit/model/api/client';

import { getOrCreate } from '../aggregate.js';
import { requireContentAccess } from '../views.js';
import type { CatalogReader, Entry } from './catalog.js';

type Predicate = (entry: Entry) => boolean;

/** A predicate per filter parameter, except `person`, which restricts the history itself. */
export type Predicates = Partial<Record<keyof SessionFilter, Predicate>>;

/** Returns the sessions that pass a filter. Rejects with `key-needed`. */
export async function selectSessions(
  history: CatalogReader,
  filter: SessionFilter,
  caller: Principal,
): Promise<readonly Entry[]> {
  const predicates = toPredicates(filter, caller);
  return matchAll(await history.catalog.entries(), predicates);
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
  const predicates = toPredicates({ ...filter, since: undefined, until: undefined }, caller);
  if (Object.keys(predicates).length === 0) return undefined;
  return matchAll(await history.catalog.entries(), predicates).map(({ sessionId }) => sessionId);
}

export function matchAll(entries: readonly Entry[], predicates: Predicates): readonly Entry[] {
  return Object.values(predicates).reduce((rest, test) => rest.filter(test), entries);
}

/** Path and branch filters need content access, since even a match count would reveal them. */
export function toPredicates(filter: SessionFilter, caller: Principal): Predicates {
  const { project, folder, branch, agent, outcome, since, until } = filter;
  if ((project ?? folder ?? branch ?? filter.scope) !== undefined) requireContentAccess(caller);

  const predicates: Predicates = toScopePredicates(filter);
  if (project !== undefined) {
    const matchesProject = pathPredicate(
      project,
      (path, pattern) => isSamePath(path, pattern) || isProjectName(path, pattern),
    );
    predicates.project = (entry) =>
      entry.project === null ? project.includes(NO_PROJECT) : matchesProject(entry.project);
  }
  if (folder !== undefined) {
    // Only where a session began counts. An agent could report that any session has moved here.
    const isInside = pathPredicate(folder, isInFolder);
    predicates.folder = (entry) =>
      isInside(entry.project) || isInside(entry.earlierFolders?.[0] ?? entry.folder);
  }
  if (branch !== undefined) {
    predicates.branch = ({ branches }) => branches.some((name) => branch.includes(name));
  }
  if (agent !== undefined) predicates.agent = (entry) => agent.includes(entry.agent);
  if (outcome !== undefined) {
    predicates.outcome = ({ state }) => state !== null && outcome.includes(state);
  }
  if (filter.trusted === true) predicates.trusted = ({ sender }) => isTrusted(sender);
  if (since !== undefined) predicates.since = ({ lastAt }) => lastAt >= since;
  if (until !== undefined) predicates.until = ({ startedAt }) => startedAt < until;
  return predicates;
}

function toScopePredicates({ scope, scopeWorktree, scopeAlone }: SessionFilter): Predicates {
  if (scope === undefined) return {};
  const normalize = (paths: readonly string[] = []): string[] => [...new Set(paths.map(withTilde))];
  const project = { scope: normalize(scope), scopeWorktree: normalize(scopeWorktree), scopeAlone };
  return { scope: (entry) => isInScope(entry, project, isInFolder) };
}

/** A whole path means only that project, even if another one's path ends in the same way. */
function isProjectName(project: string, name: string): boolean {
  return !/^(?:[~\\/]|[a-z]:[\\/])/i.test(name) && isProjectNamed(project, name);
}

/** Memoized, since comparing paths is slow and most sessions share theirs. */
function pathPredicate(
  patterns: readonly string[],
  matches: (path: string, pattern: string) => boolean,
): (path: string | null) => boolean {
  const normalized = patterns.map(withTilde);
  const results = new Map<string, boolean>();
  return (path) => {
    if (path === null) return false;
    return getOrCreate(results, path, () => normalized.some((each) => matches(path, each)));
  };
}
