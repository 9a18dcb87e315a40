// The Node that hooks, the service and `aep` run.
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { constants, existsSync } from 'node:fs';
import { copyFile, lstat, rename, rm, stat, symlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

import { makeFolder, orMissing } from '@aepkit/utils/files';

import { isInNodeModules, isUserPath, lastingPaths, realPath, searchFolders } from './places.js';

type System = Pick<NodeJS.Process, 'platform' | 'env' | 'execPath'>;

/** Longest wait for the first start of a copy of Node, in milliseconds. */
const MAX_START_MS = 30_000;

/**
 * Returns the path by which other programs should start Node: that of the lasting copy if there is
 * one. Otherwise it is this Node, by a path in `PATH` if one leads to it.
 */
export function nodePath(system: System = process): string {
  const { node } = lastingPaths();
  return existsSync(node) ? node : (findAliases(system)[0] ?? system.execPath);
}

/**
 * Makes this Node that of the lasting copy. The Node of the system gets a link, so that its
 * upgrades apply. Any other is copied. Rejects with the errors of the file system.
 */
export async function keepNode(system: System = process): Promise<void> {
  const { folder, node } = lastingPaths();
  const { execPath, platform } = system;
  // Homebrew has the version in the real path, but not in the one in `PATH`.
  const target = findAliases(system).find((alias) => !isUserPath(alias)) ?? execPath;
  // On Windows, only administrators can create links.
  const needsCopy = platform === 'win32' || isUserPath(execPath) || isInNodeModules(execPath);
  if (realPath(node) === execPath && !needsCopy) return;
  if (await isCopyOf(node, execPath)) return;

  makeFolder(folder);
  // Windows only runs a file with the right extension.
  const draft = join(dirname(node), `${randomUUID()}-${basename(node)}`);
  try {
    const isCopied = needsCopy && (await copyNode(execPath, draft));
    if (!isCopied) await symlink(target, draft);
    await rename(draft, node);
  } finally {
    await rm(draft, { force: true });
  }
}

/** Returns the paths in `PATH` that lead to this Node. */
function findAliases({ platform, env, execPath }: System): string[] {
  const name = platform === 'win32' ? 'node.exe' : 'node';
  const candidates = searchFolders(env).map((folder) => join(folder, name));
  return candidates.filter((file) => realPath(file) === realPath(execPath));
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
    await promisify(execFile)(to, ['--version'], { timeout: MAX_START_MS, windowsHide: true });
    return true;
  } catch {
    await rm(to);
    return false;
  }
}
