import { chmod, readdir, readFile, realpath, rename, rm, stat, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { makeFolder, replaceFile } from '@aepkit/spool/files';

import { HookError } from './errors.js';
import { nodePath } from './node-path.js';

/** Name of the hook command in the hook folder. */
export const PROGRAM_NAME = 'aep.mjs';
/** Folder with the plugins of all agents that need one. The build bundles them. */
const PLUGINS = new URL('../dist/plugins/', import.meta.url);

/**
 * Writes the folder that installed hooks run: a launcher, the hook command, the plugins, and a link to this Node. Their paths last, whatever happens to the
 * program that wrote them. Agents may run them at the same time, so each is replaced in one step. Throws {@link HookError} `unwritable`.
 *
 * @param folder a folder of `hookFolder` in `@aepkit/config/folders`
 * @param program file with the whole hook command
 */
export async function writeHookFolder(folder: string, program: string): Promise<void> {
  try {
    makeFolder(folder);
    // Who can write here can read hook calls.
    await chmod(folder, 0o700);
    if (process.platform !== 'win32') await rejectShared(folder);
    await replaceFile(join(folder, PROGRAM_NAME), await readFile(program), { sync: true });
    if (process.platform !== 'win32') await replaceLink(join(folder, 'node'), nodePath());
    for (const name of await readdir(PLUGINS).catch(() => [])) await replaceFile(join(folder, name), await readFile(new URL(name, PLUGINS)));
    // Last: the launcher may need the new hook command.
    await replaceFile(join(folder, 'launch'), await readFile(new URL('../src/launch.sh', import.meta.url)), { sync: true });
  } catch (error) {
    throw new HookError('unwritable', `cannot write ${folder}, which hooks need: ${(error as Error).message}`);
  }
}

/**
 * Rejects if another user could put a folder of their own at this path: agents would run their launcher. The home folder and those around it do
 * not count, since they also protect the settings of the agents.
 */
async function rejectShared(folder: string): Promise<void> {
  const owners = [0, process.getuid?.(), (await stat(homedir()).catch(() => undefined))?.uid];
  const homes = [homedir(), await realpath(homedir()).catch(() => homedir())];
  const containsHome = (path: string): boolean => path === dirname(path) || homes.some((home) => `${home}/`.startsWith(`${path}/`));
  for (const start of [folder, await realpath(folder)]) {
    for (let path = start; !containsHome(path); path = dirname(path)) {
      const { uid, mode } = await stat(path);
      // With the sticky bit, as in /tmp, users can only rename their own files.
      const isOpen = (mode & 0o1002) === 0o002;
      if (isOpen || !owners.includes(uid)) throw new Error(`other users can change ${path}. Choose a data folder that only you can change`);
    }
  }
}

async function replaceLink(path: string, target: string): Promise<void> {
  const draft = `${path}.${process.pid}.tmp`;
  await rm(draft, { force: true });
  await symlink(target, draft);
  await rename(draft, path);
}
