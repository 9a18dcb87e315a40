import { isAbsolute } from 'node:path';

import { isInFolder } from '@aepkit/agents/folders';
import { findProject, listWorktrees } from '@aepkit/agents/installation/repository';
import { guessProject } from '@aepkit/model/activity';

/**
 * Returns whether a session's folder is in a project or one of its worktrees, even a deleted one.
 * This is a heuristic for selecting transcripts, and must not be used to grant access.
 * @param names the project's `folderNames`
 */
export async function isInProject(folder: string, names: readonly string[]): Promise<boolean> {
  const isInside = (path: string): boolean => names.some((name) => isInFolder(path, name));
  if (isInside(folder) || isInside(guessProject(folder).project)) return true;
  if (!isAbsolute(folder)) return false;

  const { project, exists } = await findProject(folder);
  const root = names.find((name) => isAbsolute(name));
  if (exists || root === undefined) return isInside(project);
  return (await listWorktrees(root)).some((worktree) => isInFolder(folder, worktree));
}
