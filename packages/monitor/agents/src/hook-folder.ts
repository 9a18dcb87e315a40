import type { Stats } from 'node:fs';
import { chmod, readdir, readFile, realpath, rename, rm, stat, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { errorMessage, quoteWord } from '@aepkit/utils';
import { makeFolder, orMissing, replaceFile } from '@aepkit/utils/files';

import { HookError } from './errors.js';
import { nodePath } from './installation/index.js';
import { cleanPath, runProgram } from './installation/programs/index.js';
import { AGENTS } from './list.js';

export const PROGRAM_NAME = 'aep.mjs';
/** The agent plugins, bundled at build time. */
const PLUGINS = new URL('../dist/plugins/', import.meta.url);
const GROUP_LOOKUP_TIMEOUT_MS = 5000;
const STICKY_BIT = 0o1000;
const GROUP_WRITE = 0o020;
const WORLD_WRITE = 0o002;

/**
 * Writes everything that installed hooks run: the launcher, hook command, plugins and a link to
 * Node. These keep working if aepkit is moved or removed. Agents may be running them, so each file
 * is replaced atomically.
 *
 * @param folder the result of `hookFolder`
 * @param program the path of the bundled hook command
 * @throws {@link HookError} `unwritable` if the folder can't be written, or others can change it
 */
export async function writeHookFolder(folder: string, program: string): Promise<void> {
  try {
    makeFolder(folder);
    // A user who could write here could replace the launcher, and so read hook calls.
    await chmod(folder, 0o700);
    if (process.platform !== 'win32') await assertNotShared(folder);
    await replaceFile(join(folder, PROGRAM_NAME), await readFile(program));
    await linkNode(join(folder, 'node'));
    for (const name of (await orMissing(readdir(PLUGINS))) ?? []) {
      await replaceFile(join(folder, name), await readFile(new URL(name, PLUGINS)));
    }
    await writeScript(folder, 'status-line');
    // The launcher goes last, since it may depend on the new hook command.
    await writeScript(folder, 'launch');
  } catch (error) {
    throw new HookError(
      'unwritable',
      `cannot write ${folder}, which hooks need: ${errorMessage(error)}`,
      { cause: error },
    );
  }
}

/** Agents run our scripts outside their sandbox, but with a PATH that can include the project. */
async function writeScript(folder: string, name: string): Promise<void> {
  const script = await readFile(new URL(`../dist/scripts/${name}.sh`, import.meta.url), 'utf8');
  // On Windows, the scripts run in Git Bash, which has its programs in /usr/bin.
  const path = process.platform === 'win32' ? '/usr/bin' : `${cleanPath()}:/usr/bin:/bin`;
  await replaceFile(join(folder, name), `aep_path=${quoteWord(path)}\n${script}`);
}

/**
 * Throws if another user could swap in their own folder, and so their own launcher. The home folder
 * and its ancestors are exempt, since anyone who controls those controls the agents' settings too.
 */
async function assertNotShared(folder: string): Promise<void> {
  // Root, this user, and the owner of the home folder, who may differ under sudo.
  const home = await stat(homedir()).catch(() => undefined);
  const owners = [0, process.getuid?.(), home?.uid];
  const homes = [homedir(), await realpath(homedir()).catch(() => homedir())];
  const containsHome = (path: string): boolean =>
    path === dirname(path) || homes.some((each) => `${each}/`.startsWith(`${path}/`));

  for (const start of [folder, await realpath(folder)]) {
    for (let path = start; !containsHome(path); path = dirname(path)) {
      const stats = await stat(path);
      const isOwned = owners.includes(stats.uid);
      if (isOwned && !(await isWritableByOthers(stats))) continue;
      const advice = isOwned
        ? `Choose another data folder, or run: chmod go-w ${quoteWord(path)}`
        : 'Choose a data folder that only you can change';
      throw new Error(`other users can change ${path}. ${advice}`);
    }
  }
}

async function isWritableByOthers({ mode, uid, gid }: Stats): Promise<boolean> {
  // With the sticky bit, as in /tmp, users can only rename their own files.
  if ((mode & STICKY_BIT) !== 0) return false;
  if ((mode & WORLD_WRITE) !== 0) return true;
  return (mode & GROUP_WRITE) !== 0 && !(await isPrivateGroup(uid, gid));
}

/**
 * Returns whether a group is root's, or a user private group, as on systems with umask 002. Node
 * can't look up groups, so we parse `uid=1000(kim) gid=1000(kim) …` from `id`, which also covers
 * directory services.
 */
async function isPrivateGroup(uid: number, gid: number): Promise<boolean> {
  if (gid === 0) return true;
  const options = { env: { PATH: process.env.PATH }, timeoutMs: GROUP_LOOKUP_TIMEOUT_MS };
  const names = await runProgram('id', [String(uid)], options).catch(() => '');
  return new RegExp(String.raw`^uid=${uid}\((.+?)\) gid=${gid}\(\1\)`).test(names);
}

async function linkNode(path: string): Promise<void> {
  // Symlinks need admin rights on Windows, so write a wrapper script for Git Bash instead.
  if (process.platform === 'win32') {
    const node = quoteWord(nodePath().replaceAll('\\', '/'));
    return replaceFile(path, `#!/bin/sh\nexec ${node} "$@"\n`);
  }
  const tempPath = `${path}.${process.pid}.tmp`;
  await rm(tempPath, { force: true });
  await symlink(nodePath(), tempPath);
  await rename(tempPath, path);
}

/**
 * Removes only our programs, since a custom data folder's `hook` may contain other files. Running
 * agents keep calling their hooks, which then do nothing and can't restart the monitor.
 */
export async function removeHookPrograms(folder: string): Promise<void> {
  const plugins = [...AGENTS.keys()].map((name) => `${name}.mjs`);
  const programs = ['launch', 'status-line', 'node', PROGRAM_NAME, ...plugins];
  for (const name of (await orMissing(readdir(folder))) ?? []) {
    if (programs.includes(name)) await rm(join(folder, name), { force: true });
  }
}
