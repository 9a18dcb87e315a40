// What a command may reach if an agent runs it: the files and sessions of the agent's project.
import { realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, relative, resolve } from 'node:path';

import { findAgentFolder, findRunningAgent } from '@aepkit/agents/running-agent';
import { isInFolder, isSamePath } from '@aepkit/config/folders';
import {
  ALL_PROJECTS,
  findProjectRoot,
  readScope,
  type Scope,
  type Selection,
  selectProject,
} from '@aepkit/mcp/scope';
import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import type { MonitorContext } from '../context.js';

/** Returns the folder in which the agent works. Its commands can `cd` anywhere. */
export function agentFolder(context: MonitorContext): string {
  return findAgentFolder() ?? context.findCwd() ?? '/';
}

/** Returns whether a path is in the agent's project, or among the temporary files. */
export function isInWorkspace(context: MonitorContext, path: string): boolean {
  const cwd = context.findCwd() ?? '/';
  const root = realPath(findProjectRoot(agentFolder(context)));
  const home = realPath(homedir());
  const isInside = (real: string): boolean => {
    if (!isInFolder(home, root) && isInFolder(real, root)) return true;
    if (isInFolder(home, real)) return false;
    if (isInFolder(real, home)) return isSamePath(root, home) && !isHiddenInHome(real);
    return [tmpdir(), '/tmp'].some((folder) => isInFolder(real, realPath(folder)));
  };
  // `resolve` removes `link/..` without following the link, but the system follows it.
  const followed = ignoreErrors(() =>
    realpathSync.native(isAbsolute(path) ? path : `${cwd}/${path}`),
  );
  return isInside(realPath(resolve(cwd, path))) && (followed === undefined || isInside(followed));
}

/** Returns whether a path is where programs keep the user's settings and credentials. */
export function isHiddenInHome(path: string): boolean {
  return [homedir(), realPath(homedir())].some(
    (home) => isInFolder(path, home) && /^(?:\.|Library\b|AppData\b)/.test(relative(home, path)),
  );
}

/** Returns what the user lets agents read. In a folder of its own, the agent could forge that. */
export async function readAgentScope(context: MonitorContext): Promise<Scope> {
  const { data } = context.settings();
  const isAgents = findRunningAgent() !== undefined && isInWorkspace(context, data);
  return isAgents ? 'project' : await readScope(data);
}

/** Returns the sessions that this command may read. Undefined if a person runs it. */
export async function findSelection(context: MonitorContext): Promise<Selection | undefined> {
  if (findRunningAgent() === undefined) return undefined;
  const isAll = (await readAgentScope(context)) === 'all';
  return isAll ? ALL_PROJECTS : selectProject(agentFolder(context));
}
