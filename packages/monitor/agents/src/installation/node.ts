// The Node that hooks, the service and `aep` run.
import { randomUUID } from 'node:crypto';
import { constants, existsSync } from 'node:fs';
import { copyFile, lstat, rm, stat, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import {
  makeFolder,
  orMissing,
  realPath,
  renameWithRetries,
  syncFile,
  syncFolder,
} from '@aepkit/utils/files';

import { installPaths, isInNodeModules, isUserPath } from './paths.js';
import { findProgram } from './programs/find.js';
import { runProgram } from './programs/start.js';
import { checkPath, trustedFolders } from './programs/trust.js';

type System = Pick<NodeJS.Process, 'platform' | 'env' | 'execPath'>;

/** The timeout for test-running a copy of Node. */
const MAX_START_MS = 30_000;
/**
 * Paths that stay valid across upgrades by a system package manager: Linux distributions, NixOS,
 * MacPorts and Homebrew. Anything else, such as `/usr/local/nvm`, may be a version manager's.
 */
const SYSTEM_PATH =
  /^(?:\/usr|\/run\/current-system\/sw|\/opt\/local|(?:\/usr\/local|\/opt\/homebrew|\/home\/linuxbrew\/\.linuxbrew)(?:\/opt\/[^/]+)?)?\/bin\/[^/]+$/;

/**
 * Returns the Node that other programs should run: the installed copy, or else this one, preferably
 * through its entry on the `PATH`.
 */
export function nodePath(system: System = process): string {
  const { node } = installPaths();
  return existsSync(node) ? node : (findAliases(system)[0] ?? system.execPath);
}

/**
 * Installs the running Node. A system Node is linked so that it gets upgrades, others are copied.
 */
export async function installNode(system: System = process): Promise<void> {
  const { folder, node } = installPaths();
  const { execPath } = system;
  // Homebrew's real path contains the version, unlike the one on the `PATH`.
  const systemPath = [...findAliases(system), execPath].find((path) => SYSTEM_PATH.test(path));
  // Windows has no system path, and only administrators could create a link there anyway.
  const needsCopy = systemPath === undefined || isUserPath(execPath) || isInNodeModules(execPath);
  if (realPath(node) === execPath && !needsCopy) return;
  if (await isCopyOf(node, execPath)) return;

  makeFolder(folder);
  // Windows only runs a file with the right extension.
  const tempFile = join(dirname(node), `${randomUUID()}-${basename(node)}`);
  try {
    const isCopied = needsCopy && (await copyNode(execPath, tempFile));
    if (!isCopied) await symlink(systemPath ?? findLinkTarget(system), tempFile);
    await releaseNode();
    await renameWithRetries(tempFile, node);
    await syncFolder(dirname(node));
  } finally {
    await rm(tempFile, { force: true });
  }
}

/**
 * Frees the installed Node's path. Windows can't replace or delete a running executable, but can
 * move it, so one that's in use ends up in the temporary folder.
 */
export async function releaseNode(): Promise<void> {
  if (process.platform !== 'win32') return;
  const tempPath = join(tmpdir(), `aepkit-${randomUUID()}.exe`);
  // If this fails, the caller's next step reports why.
  await renameWithRetries(installPaths().node, tempPath).catch(() => undefined);
  await rm(tempPath).catch(() => undefined);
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

/** Compares sizes, which differ between builds. Reading 100 MB would slow down every start. */
async function isCopyOf(copy: string, original: string): Promise<boolean> {
  const stats = await orMissing(lstat(copy));
  return stats?.isFile() === true && stats.size === (await stat(original)).size;
}

/**
 * Returns false and removes the copy if it doesn't run. Some builds, such as conda's, load
 * libraries relative to their own path.
 */
async function copyNode(from: string, to: string): Promise<boolean> {
  await copyFile(from, to, constants.COPYFILE_FICLONE);
  await syncFile(to);
  try {
    await runProgram(to, ['--version'], { timeoutMs: MAX_START_MS });
    return true;
  } catch {
    await rm(to);
    return false;
  }
}
