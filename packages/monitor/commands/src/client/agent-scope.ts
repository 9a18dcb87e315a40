// When an agent runs a command, it may only reach its own project's files and sessions.
import { existsSync, realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, join, relative, resolve } from 'node:path';

import { isInFolder, isSamePath } from '@aepkit/agents/folders';
import { checkPath } from '@aepkit/agents/installation/programs';
import { findWorktreeSync } from '@aepkit/agents/installation/repository';
import { findAgentFolder, findRunningAgent } from '@aepkit/agents/running-agent';
import { dataFolder, settingsFile, stateFolder } from '@aepkit/config/internal/folders';
import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import type { MonitorContext } from '../context.js';
import { ALL_PROJECTS, type Selection, selectProject } from '../mcp/project.js';
import { readScope, type Scope } from '../mcp/scope.js';

const SYSTEM_FOLDER = /^\/(?:proc|sys|dev|run|(?:private\/)?etc)(?:\/|$)/;

/** Returns the agent's own working folder, since its commands can `cd` anywhere. */
export function agentFolder(context: MonitorContext): string {
  return findAgentFolder() ?? context.findCwd() ?? '/';
}

/** Returns where the servers that agents start for themselves keep their data. */
export function scratchRoot(): string {
  return realPath(join(stateFolder({ home: homedir(), env: {} }), 'scratch'));
}

/** Returns whether a path is in the agent's project, or among its temporary files. */
export function isInWorkspace(context: MonitorContext, path: string): boolean {
  const cwd = context.findCwd() ?? '/';
  // An agent's files don't include other worktrees.
  const root = findWorktreeSync(agentFolder(context));
  const home = realPath(homedir());
  const isInside = (target: string): boolean => {
    if (isProject(root) && isInFolder(target, root)) return true;
    if (isInFolder(target, scratchRoot())) return !isSamePath(target, scratchRoot());
    if (isInFolder(home, target)) return false;
    if (isInFolder(target, home)) return isSamePath(root, home) && !isHiddenInHome(target);
    return [tmpdir(), '/tmp'].some((folder) => isInFolder(target, realPath(folder)));
  };
  // `resolve` removes `link/..` without following the link, but the system follows it.
  const linkTarget = ignoreErrors(() =>
    realpathSync.native(isAbsolute(path) ? path : `${cwd}/${path}`),
  );
  return (
    isInside(realPath(resolve(cwd, path))) && (linkTarget === undefined || isInside(linkTarget))
  );
}

/** Some agents choose the working folder of each command, which mustn't make `~/.ssh` a project. */
function isProject(root: string): boolean {
  if (isInFolder(realPath(homedir()), root)) return false;
  const hasSecrets = isHiddenInHome(root) || SYSTEM_FOLDER.test(root);
  return !hasSecrets || findAgentFolder() !== undefined || existsSync(join(root, '.git'));
}

/**
 * Returns whether only the user could have written a data folder or settings file. An environment
 * variable can point anywhere that a sandbox leaves writable, not just into the current project.
 */
export function isUserOnlyPath(context: MonitorContext, path: string): boolean {
  const user = { ...context.user, env: {} };
  // The defaults are often symlinks into a dotfiles repository.
  const isDefault = [dataFolder(user), settingsFile(user)].some((each) => isSamePath(each, path));
  return !isInWorkspace(context, path) && (isDefault || checkPath(resolve(path)) === undefined);
}

/** Returns whether a path is where programs keep the user's settings and credentials. */
export function isHiddenInHome(path: string): boolean {
  return [homedir(), realPath(homedir())].some(
    (home) => isInFolder(path, home) && /^(?:\.|Library\b|AppData\b)/.test(relative(home, path)),
  );
}

/**
 * Returns what the user lets agents read, ignoring a data folder that the agent could forge. A
 * server that's read with its local key has another data folder, for which this one doesn't speak.
 */
export function readAgentScope(context: MonitorContext, hasLocalKey: boolean): Scope {
  if (hasLocalKey) return 'project';
  const { data } = context.settings();
  const isForgeable = findRunningAgent() !== undefined && !isUserOnlyPath(context, data);
  return isForgeable ? 'project' : readScope(data);
}

/** Returns the sessions that an agent may read, or undefined if a person is running the command. */
export async function findSelection(
  context: MonitorContext,
  hasLocalKey = false,
): Promise<Selection | undefined> {
  if (findRunningAgent() === undefined) return undefined;
  const isAll = readAgentScope(context, hasLocalKey) === 'all';
  return isAll ? ALL_PROJECTS : await selectProject(agentFolder(context));
}
