// On Linux, a private terminal's socket is a link to a descriptor that an idle client holds. Once
// that client has ended, a sandboxed process can get its id, and a tmux server can make whoever
// connects to it run commands. So a file beside the link says which process is meant.
import { readlinkSync } from 'node:fs';
import { readFile, rm, symlink, writeFile } from 'node:fs/promises';

import { identifyProcess, isRunning } from '@aepkit/agents/process';
import { ignoreErrors } from '@aepkit/utils';

/** Links to descriptor 3 of a process. */
export async function createLink(link: string, pid: number): Promise<void> {
  await writeFile(`${link}.holder`, identifyProcess(pid));
  await symlink(`/proc/${pid}/fd/3`, link);
}

/** Returns whether a socket is such a link, and its holder has ended. Never rejects. */
export async function isStaleLink(socket: string): Promise<boolean> {
  if (ignoreErrors(() => readlinkSync(socket))?.startsWith('/proc/') !== true) return false;
  return isRunning(await readFile(`${socket}.holder`, 'utf8').catch(() => '')) !== true;
}

/** Removes a socket, or a link and its file. Never rejects. */
export async function removeSocket(socket: string): Promise<void> {
  for (const path of [socket, `${socket}.holder`]) await rm(path).catch(() => undefined);
}
