// Decides which sessions an agent may read. An agent can write to its own folders and pose as a
// hook, so this trusts only where a session began, and what the collector has recorded.
import type { SessionActivity } from './activity.js';

/** An agent's project. */
interface ProjectScope {
  /** The names of its top folder. */
  readonly scope: readonly string[];
  /** Its worktrees outside of that folder, as far as they and the repository name each other. */
  readonly scopeWorktree?: readonly string[] | undefined;
  /** Leaves out the subfolders, as for the home folder. Default false. */
  readonly scopeAlone?: boolean | undefined;
}

interface Place extends Pick<
  SessionActivity,
  'project' | 'worktree' | 'isProjectRecorded' | 'folder'
> {
  readonly earlierFolders?: readonly (string | null)[] | undefined;
}

/**
 * Returns whether a session has begun in a project, and has stayed there. An inferred project never
 * adds a session by itself.
 *
 * @param isInFolder tells whether a path is a folder or lies below it, by the rules of this system
 */
export function isInScope(
  { project, worktree, isProjectRecorded, folder, earlierFolders = [] }: Place,
  { scope, scopeWorktree = [], scopeAlone = false }: ProjectScope,
  isInFolder: (path: string, folder: string) => boolean,
): boolean {
  const isInAny = (path: string | null, folders: readonly string[]): boolean =>
    path !== null && folders.some((each) => isInFolder(path, each));
  const isTop = (path: string | null): boolean =>
    path !== null && scope.some((top) => isInFolder(path, top) && isInFolder(top, path));
  const isInside = (path: string | null): boolean =>
    scopeAlone ? isTop(path) : isInAny(path, scope);

  const first = earlierFolders[0] ?? folder;
  // An agent can create a worktree at a path that another project used before.
  const hasBegunHere = isProjectRecorded
    ? isInside(project)
    : isInside(first) || (isTop(project) && isInAny(first, scopeWorktree));

  const recorded = isProjectRecorded && worktree !== null ? [worktree] : [];
  const isHere = (path: string | null): boolean =>
    path === first || isInside(path) || isInAny(path, [...scopeWorktree, ...recorded]);
  return hasBegunHere && [...earlierFolders, folder].every(isHere);
}
