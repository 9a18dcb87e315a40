// On Linux, a private terminal's socket is a symlink to a descriptor held by an idle client. After
// that client exits, a sandboxed process could reuse its pid and pose as a tmux server, which can
// make its clients run commands. A file next to the link therefore identifies the real holder.
import { readlinkSync } from 'node:fs';
import { readFile, rm, symlink, writeFile } from 'node:fs/promises';

import { identifyProcess, isRunning } from '@aepkit/agents/process';
import { ignoreErrors } from '@aepkit/utils';

/** Links to descriptor 3 of a process. */
export async function createLink(link: string, pid: number): Promise<void> {
  await writeFile(`${link}.holder`, identifyProcess(pid));
  await symlink(`/proc/${pid}/fd/3`, link);
}

/** Returns whether a socket is a link whose holder has exited. Never rejects. */
export async function isStaleLink(socket: string): Promise<boolean> {
  if (ignoreErrors(() => readlinkSync(socket))?.startsWith('/proc/') !== true) return false;
  return isRunning(await readFile(`${socket}.holder`, 'utf8').catch(() => '')) !== true;
}

/** Removes a socket, or a link and its file. Never rejects. */
export async function removeSocket(socket: string): Promise<void> {
  for (const path of [socket, `${socket}.holder`]) await rm(path).catch(() => undefined);
}
