// Decides which sessions an agent may read.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

import { isTrusted } from '@aepkit/access/principal';
import type { Session } from '@aepkit/api';
import { folderNames, isInFolder, isSamePath, withTilde } from '@aepkit/config/folders';

/** The sessions that a tool may return. */
export interface Selection {
  /** For the parameter `folder` of the API. It narrows a query, but `includes` decides. */
  readonly folders: readonly string[] | undefined;
  /** For the model. */
  readonly description: string;
  readonly includes: (session: Session) => boolean;
}

/** All projects. Anyone could be behind an untrusted sender, so its text never reaches a model. */
export const ALL_PROJECTS: Selection = {
  folders: undefined,
  description: 'all projects',
  includes: ({ sender }) => isTrusted(sender),
};

/** Returns the project around a folder: its Git repository, or else the folder itself. */
export function selectProject(folder: string): Selection {
  const root = findProjectRoot(folder);
  const folders = folderNames(root);
  // An agent that starts in the home folder would otherwise get all projects.
  const isInside = containsHome(root) ? isSamePath : isInFolder;
  const isInProject = (path: string | null): boolean =>
    folders.some((each) => isInside(path ?? '', each));
  return {
    folders,
    description: `only the project ${withTilde(root)}. Only the user can widen this`,
    // An agent can pose as a hook, and report that any session now continues in its project.
    includes: (session) =>
      ALL_PROJECTS.includes(session) &&
      isInProject(session.folder) &&
      isInProject(session.firstFolder ?? session.folder),
  };
}

/** Returns the top folder of the project around a folder. */
export function findProjectRoot(folder: string): string {
  return findRepository(resolve(folder)) ?? resolve(folder);
}

/** The content of `.git` is not read: an agent could make it point to another project. */
function findRepository(folder: string): string | undefined {
  for (let path = folder; !containsHome(path); path = dirname(path)) {
    if (existsSync(join(path, '.git'))) return path;
  }
  return undefined;
}

function containsHome(path: string): boolean {
  return path === dirname(path) || isInFolder(homedir(), path);
}
