// Selects the sessions that an agent may read.
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';

import { isTrusted } from '@aepkit/access/internal/principal';
import { folderNames, isInFolder, toStoredPath, withTilde } from '@aepkit/agents/folders';
import { findProject, listWorktrees } from '@aepkit/agents/installation/repository';
import { isInScope } from '@aepkit/model/activity';
import type { Session, SessionFilter } from '@aepkit/model/api';
import { realPath } from '@aepkit/utils/files';

/** The most that one request can list. Sessions with a recorded project match without them. */
const MAX_WORKTREES = 40;

/** The sessions that a tool may return. */
export interface Selection {
  /** The API parameters that select them, which also apply to totals. */
  readonly filter: Pick<SessionFilter, 'trusted' | 'scope' | 'scopeWorktree' | 'scopeAlone'>;
  /** Tells the model what was searched. */
  readonly description: string;
  readonly includes: (session: Session) => boolean;
}

/** All projects. Anyone could be behind an untrusted sender, so its text never reaches a model. */
export const ALL_PROJECTS: Selection = {
  filter: { trusted: true },
  description: 'all projects',
  includes: ({ sender }) => isTrusted(sender),
};

/**
 * Selects the project that contains a folder: its Git repository with all worktrees, or else the
 * folder itself. Never rejects.
 */
export async function selectProject(folder: string): Promise<Selection> {
  const { project } = await findProject(resolve(folder));
  const filter = {
    trusted: true,
    scope: folderNames(project),
    scopeWorktree: await confirmWorktrees(project),
    // An agent that starts in the home folder would otherwise get all projects.
    scopeAlone: project === dirname(project) || isInFolder(realPath(homedir()), project),
  };
  const contains = (path: string, outer: string): boolean =>
    isInFolder(withTilde(path), withTilde(outer));
  return {
    filter,
    description: `only the project ${toStoredPath(project)}. Only the user can widen this`,
    includes: (session) => ALL_PROJECTS.includes(session) && isInScope(session, filter, contains),
  };
}

/** An agent can list any folder as a worktree, but can't make that folder point back. */
async function confirmWorktrees(project: string): Promise<string[] | undefined> {
  const worktrees: string[] = [];
  for (const path of await listWorktrees(project)) {
    if (worktrees.length === MAX_WORKTREES) break;
    const checkout = isInFolder(path, project) ? undefined : await findProject(path);
    if (checkout?.project === project && checkout.worktree === path) {
      worktrees.push(toStoredPath(path));
    }
  }
  return worktrees.length === 0 ? undefined : worktrees;
}
