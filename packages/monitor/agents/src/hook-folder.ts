import type { Stats } from 'node:fs';
import { chmod, readdir, readFile, realpath, rename, rm, stat, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { nodePath } from '@aepkit/installation';
import { cleanPath, runProgram } from '@aepkit/installation/programs';
import { quoteWord } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

import { HookError } from './errors.js';
import { AGENTS } from './list.js';

/** Name of the hook command in the hook folder. */
export const PROGRAM_NAME = 'aep.mjs';
/** Folder with the plugins of all agents that need one. The build bundles them. */
const PLUGINS = new URL('../dist/plugins/', import.meta.url);
/** Longest wait for the name of a group, in milliseconds. */
const MAX_LOOKUP_MS = 5000;

/**
 * Writes the folder that installed hooks run: a launcher, the hook command, the plugins, and a link
 * to Node. They stay there if aepkit is moved or removed. Agents may run them at the same
 * time, so each is replaced in one step. Throws {@link HookError} `unwritable`.
 *
 * @param folder a folder of `hookFolder` in `@aepkit/config/folders`
 * @param program file with the whole hook command
 */
export async function writeHookFolder(folder: string, program: string): Promise<void> {
  try {
    makeFolder(folder);
    // A user who could write here could replace the launcher, and so read hook calls.
    await chmod(folder, 0o700);
    if (process.platform !== 'win32') await rejectShared(folder);
    await replaceFile(join(folder, PROGRAM_NAME), await readFile(program), { sync: true });
    await linkNode(join(folder, 'node'));
    for (const name of await readdir(PLUGINS).catch(() => [])) {
      await replaceFile(join(folder, name), await readFile(new URL(name, PLUGINS)));
    }
    await writeScript(folder, 'status-line');
    // Last: the launcher may need the new hook command.
    await writeScript(folder, 'launch');
  } catch (error) {
    throw new HookError(
      'unwritable',
      `cannot write ${folder}, which hooks need: ${(error as Error).message}`,
      { cause: error },
    );
  }
}

/** Agents run our scripts outside their sandbox, but with a PATH that can include the project. */
async function writeScript(folder: string, name: string): Promise<void> {
  const script = await readFile(new URL(`../dist/scripts/${name}.sh`, import.meta.url), 'utf8');
  // On Windows, the scripts run in Git Bash, which has its programs in /usr/bin.
  const path = process.platform === 'win32' ? '/usr/bin' : `${cleanPath()}:/usr/bin:/bin`;
  await replaceFile(join(folder, name), `aep_path=${quoteWord(path)}\n${script}`, { sync: true });
}

/**
 * Rejects if another user could put a folder of their own at this path: agents would run their
 * launcher. The home folder and its parents are not checked: a user who can change them can also
 * change the settings of the agents.
 */
async function rejectShared(folder: string): Promise<void> {
  // Root, this user, and the owner of the home folder, who may differ under sudo.
  const home = await stat(homedir()).catch(() => undefined);
  const owners = [0, process.getuid?.(), home?.uid];
  const homes = [homedir(), await realpath(homedir()).catch(() => homedir())];
  const containsHome = (path: string): boolean =>
    path === dirname(path) || homes.some((each) => `${each}/`.startsWith(`${path}/`));

  for (const start of [folder, await realpath(folder)]) {
    for (let path = start; !containsHome(path); path = dirname(path)) {
      const stats = await stat(path);
      if (!owners.includes(stats.uid)) {
        throw new Error(
          `other users can change ${path}. Choose a data folder that only you can change`,
        );
      }
      if (await isWritableByOthers(stats)) {
        throw new Error(
          `other users can change ${path}. Choose another data folder, or run: chmod go-w ${path}`,
        );
      }
    }
  }
}

async function isWritableByOthers({ mode, uid, gid }: Stats): Promise<boolean> {
  // With the sticky bit, as in /tmp, users can only rename their own files.
  if ((mode & 0o1000) !== 0) return false;
  return (mode & 0o002) !== 0 || ((mode & 0o020) !== 0 && !(await isPrivateGroup(uid, gid)));
}

/**
 * Returns whether a group is that of root, or the primary group of a user with the same name.
 * Systems with the umask 002 give each user such a group. Node cannot look up groups. `id` can,
 * also those of a directory service: it prints `uid=1000(kim) gid=1000(kim) …`.
 */
async function isPrivateGroup(uid: number, gid: number): Promise<boolean> {
  if (gid === 0) return true;
  const options = { env: { PATH: process.env.PATH }, timeoutMs: MAX_LOOKUP_MS };
  const names = await runProgram('id', [String(uid)], options).catch(() => '');
  return new RegExp(String.raw`^uid=${uid}\((.+?)\) gid=${gid}\(\1\)`).test(names);
}

async function linkNode(path: string): Promise<void> {
  // On Windows, only administrators can create links. The launcher runs there in Git Bash.
  if (process.platform === 'win32') {
    const node = quoteWord(nodePath().replaceAll('\\', '/'));
    return replaceFile(path, `#!/bin/sh\nexec ${node} "$@"\n`);
  }
  const draft = `${path}.${process.pid}.tmp`;
  await rm(draft, { force: true });
  await symlink(nodePath(), draft);
  await rename(draft, path);
}

/**
 * Removes the programs from a hook folder, and nothing else: in a data folder that the user has
 * chosen, `hook` can have other files. A running agent still calls its removed hooks, which then do
 * nothing and can't start the collector again.
 */
export async function removeHookPrograms(folder: string): Promise<void> {
  const plugins = [...AGENTS.keys()].map((name) => `${name}.mjs`);
  const programs = ['launch', 'status-line', 'node', PROGRAM_NAME, ...plugins];
  for (const name of await readdir(folder).catch(() => [])) {
    if (programs.includes(name)) await rm(join(folder, name), { force: true });
  }
}
