import { existsSync } from 'node:fs';
import { access, constants, lstat, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

/** The sticky and world-writable bits, as on /tmp. */
const STICKY_AND_OPEN = 0o1002;

/**
 * Rejects unless this user can safely write in a folder, or create it. It changes nothing, so it
 * suits a store's `check`.
 */
export async function checkFolder(folder: string): Promise<void> {
  let existing = resolve(folder);
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  if (!(await stat(existing)).isDirectory()) throw new Error(`${existing} is not a folder`);
  await access(existing, constants.W_OK);
  await rejectSquatted(existing);
}

/**
 * In a folder such as /tmp, another user can create ours first, with files that they can read.
 * Elsewhere a foreign owner is normal, as with the volumes of containers.
 */
async function rejectSquatted(folder: string): Promise<void> {
  const owners = [0, process.getuid?.() ?? 0];
  for (let path = folder; path !== dirname(path); path = dirname(path)) {
    const isShared = ((await stat(dirname(path))).mode & STICKY_AND_OPEN) === STICKY_AND_OPEN;
    if (isShared && !owners.includes((await lstat(path)).uid)) {
      throw new Error(`${path} belongs to another user`);
    }
  }
}
