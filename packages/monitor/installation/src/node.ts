// The Node that hooks, the service and `aep` run.
import { randomUUID } from 'node:crypto';
import { constants, existsSync } from 'node:fs';
import { copyFile, lstat, rm, stat, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { makeFolder, orMissing, realPath, renameWithRetries } from '@aepkit/utils/files';

import { installPaths, isInNodeModules, isUserPath } from './paths.js';
import { findProgram } from './programs/find.js';
import { runProgram } from './programs/start.js';
import { checkPath, trustedFolders } from './programs/trust.js';

type System = Pick<NodeJS.Process, 'platform' | 'env' | 'execPath'>;

/** Longest wait for the first start of a copy of Node, in milliseconds. */
const MAX_START_MS = 30_000;
/**
 * Paths that the package manager of a system keeps through upgrades: those of Linux, of NixOS, of
 * MacPorts and of Homebrew. Version managers can be anywhere else, such as in `/usr/local/nvm`.
 */
const SYSTEM_PATH =
  /^(?:\/usr|\/run\/current-system\/sw|\/opt\/local|(?:\/usr\/local|\/opt\/homebrew|\/home\/linuxbrew\/\.linuxbrew)(?:\/opt\/[^/]+)?)?\/bin\/[^/]+$/;

/**
 * Returns the path by which other programs should start Node: that of the installed copy if there
 * is one. Otherwise it is this Node, by a path in `PATH` if one leads to it.
 */
export function nodePath(system: System = process): string {
  const { node } = installPaths();
  return existsSync(node) ? node : (findAliases(system)[0] ?? system.execPath);
}

/**
 * Makes this Node that of the installed copy. The Node of the system gets a link, so that its
 * upgrades apply. Any other is copied. Rejects with the errors of the file system.
 */
export async function installNode(system: System = process): Promise<void> {
  const { folder, node } = installPaths();
  const { execPath } = system;
  // Homebrew has the version in the real path, but not in the one in `PATH`.
  const systemPath = [...findAliases(system), execPath].find((path) => SYSTEM_PATH.test(path));
  // Windows has no such path. There, only administrators could create a link.
  const needsCopy = systemPath === undefined || isUserPath(execPath) || isInNodeModules(execPath);
  if (realPath(node) === execPath && !needsCopy) return;
  if (await isCopyOf(node, execPath)) return;

  makeFolder(folder);
  // Windows only runs a file with the right extension.
  const draft = join(dirname(node), `${randomUUID()}-${basename(node)}`);
  try {
    const isCopied = needsCopy && (await copyNode(execPath, draft));
    if (!isCopied) await symlink(systemPath ?? findLinkTarget(system), draft);
    await releaseNode();
    await renameWithRetries(draft, node);
  } finally {
    await rm(draft, { force: true });
  }
}

/**
 * Lets the installed Node be replaced or deleted. Windows refuses both while a program runs, but
 * allows to move it. So a Node that runs ends up in the folder for temporary files.
 */
export async function releaseNode(): Promise<void> {
  if (process.platform !== 'win32') return;
  const moved = join(tmpdir(), `aepkit-${randomUUID()}.exe`);
  // If it cannot be moved, the step that follows says why.
  await renameWithRetries(installPaths().node, moved).catch(() => undefined);
  await rm(moved).catch(() => undefined);
}

/** Hooks run the link outside of any sandbox, so it must not lead into a project. */
function findLinkTarget({ env, execPath }: System): string {
  const problem = checkPath(execPath);
  const target = problem === undefined ? execPath : findProgram('node', env);
  if (target !== undefined) return target;
  throw new Error(`${execPath} ${problem ?? ''}. Install Node.js outside of your projects`);
}

/** Returns the paths in `PATH` that lead to this Node. */
function findAliases({ platform, env, execPath }: System): string[] {
  const name = platform === 'win32' ? 'node.exe' : 'node';
  const candidates = trustedFolders(env).map((folder) => join(folder, name));
  return candidates.filter((file) => realPath(file) === realPath(execPath) && !checkPath(file));
}

/** Comparing 100 MB would slow each start down, and two builds of Node differ in size. */
async function isCopyOf(copy: string, original: string): Promise<boolean> {
  const stats = await orMissing(lstat(copy));
  return stats?.isFile() === true && stats.size === (await stat(original)).size;
}

/**
 * Returns false, and leaves no copy, if Node does not run in its new place. Some builds, such as
 * those of conda, load libraries that lie beside them.
 */
async function copyNode(from: string, to: string): Promise<boolean> {
  await copyFile(from, to, constants.COPYFILE_FICLONE);
  try {
    await runProgram(to, ['--version'], { timeoutMs: MAX_START_MS });
    return true;
  } catch {
    await rm(to);
    return false;
  }
}
