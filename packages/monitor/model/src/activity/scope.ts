// Decides which sessions an agent may read. An agent can write to its own folders and pose as a
// hook, so this trusts only where a session began, and what the monitor has recorded.
import type { SessionActivity } from './activity.js';

/** An agent's project. */
interface ProjectScope {
  /** The paths that its root folder goes by. */
  readonly scope: readonly string[];
  /**
   * Its worktrees outside that folder, provided that they and the repository link to each other.
   */
  readonly scopeWorktree?: readonly string[] | undefined;
  /** Excludes subfolders, as needed for the home folder. */
  readonly scopeAlone?: boolean | undefined;
}

interface SessionLocation extends Pick<
  SessionActivity,
  'project' | 'worktree' | 'isProjectRecorded' | 'folder'
> {
  readonly earlierFolders?: readonly (string | null)[] | undefined;
}

/**
 * Returns whether a session began in a project and stayed there. An inferred project is never
 * enough on its own.
 *
 * @param isInFolder tests whether a path is at or below a folder, by this platform's rules
 */
export function isInScope(
  { project, worktree, isProjectRecorded, folder, earlierFolders = [] }: SessionLocation,
  { scope, scopeWorktree = [], scopeAlone = false }: ProjectScope,
  isInFolder: (path: string, folder: string) => boolean,
): boolean {
  const isInAny = (path: string | null, folders: readonly string[]): boolean =>
    path !== null && folders.some((each) => isInFolder(path, each));
  const isRoot = (path: string | null): boolean =>
    path !== null && scope.some((root) => isInFolder(path, root) && isInFolder(root, path));
  const isInside = (path: string | null): boolean =>
    scopeAlone ? isRoot(path) : isInAny(path, scope);

  const startFolder = earlierFolders[0] ?? folder;
  // An agent can create a worktree at a path that another project used before.
  const startedInScope = isProjectRecorded
    ? isInside(project)
    : isInside(startFolder) || (isRoot(project) && isInAny(startFolder, scopeWorktree));

  const recordedWorktrees = isProjectRecorded && worktree !== null ? [worktree] : [];
  const isAllowed = (path: string | null): boolean =>
    path === startFolder ||
    isInside(path) ||
    isInAny(path, [...scopeWorktree, ...recordedWorktrees]);
  return startedInScope && [...earlierFolders, folder].every(isAllowed);
}
