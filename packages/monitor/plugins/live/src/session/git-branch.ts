// Finds the branch of a working folder from the files of Git. It never starts `git`, which would
// obey the settings of a repository that an agent can write.
import { readFile, stat } from 'node:fs/promises';
import { dirname, isAbsolute, join, resolve } from 'node:path';

const MAX_FILE_BYTES = 4096;
const SHORT_HASH_LENGTH = 7;

/** Returns the path of the file `HEAD` for a folder. Undefined outside of a repository. */
export async function findHeadFile(folder: string): Promise<string | undefined> {
  if (!isAbsolute(folder)) return undefined;
  const marker = join(folder, '.git');
  const stats = await stat(marker).catch(() => undefined);
  if (stats === undefined) {
    return dirname(folder) === folder ? undefined : await findHeadFile(dirname(folder));
  }
  if (stats.isDirectory()) return join(marker, 'HEAD');

  // In a worktree or a submodule, a file names the real folder.
  const target = /^gitdir: (.+)/.exec(await readSmallFile(marker))?.[1];
  return target === undefined ? undefined : resolve(folder, target, 'HEAD');
}

/** Returns the branch that a file `HEAD` names, or the short hash of a detached head. */
export async function readBranch(headFile: string): Promise<string | undefined> {
  const head = (await readSmallFile(headFile)).trimEnd();
  if (/^(?:[\da-f]{40}|[\da-f]{64})$/.test(head)) return head.slice(0, SHORT_HASH_LENGTH);
  // No branch starts with a dot. A repository with a reftable has `.invalid` here.
  return /^ref: refs\/heads\/([^.\s]\S*)$/.exec(head)?.[1];
}

/** Returns an empty string unless the path is a small file. A named pipe would block the read. */
async function readSmallFile(path: string): Promise<string> {
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isFile() !== true || stats.size > MAX_FILE_BYTES) return '';
  return await readFile(path, 'utf8').catch(() => '');
}
