// A server obeys the files in its data folder, and whoever can write there is its owner. If
// `aep` has more rights than the agent, the agent could plant state that imports every transcript,
// or swap a file for a link at any time. So the agent only gets a link to a folder it can't write.
import { randomBytes } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { readdir, rm, rmdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { readOwnerToken } from '@aepkit/access/internal/owner-token';
import { isInFolder } from '@aepkit/agents/folders';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { scratchRoot } from '@aepkit/monitor-commands';
import { ignoreErrors } from '@aepkit/utils';
import { errorCode, makeFolder, readRegularTextFile, realPath } from '@aepkit/utils/files';

/** Each scratch folder records the path of its link in this file. */
const LINK_FILE = 'linked-from';

/** Returns whether {@link openScratch} would have to replace somebody's files. */
export async function isOccupied(data: string): Promise<boolean> {
  const path = realPath(data);
  if (isInFolder(path, scratchRoot())) return false;
  const entries = await readdir(path).catch((error: unknown) =>
    errorCode(error) === 'ENOENT' ? [] : undefined,
  );
  return entries?.length !== 0 && !isSandboxed();
}

/** Returns the real folder of a scratch server, and makes `data` a link to it. */
export async function openScratch(data: string): Promise<string> {
  const link = realPath(data);
  if (isInFolder(link, scratchRoot()) || isSandboxed()) return link;

  await removeAbandoned();
  const folder = join(scratchRoot(), randomBytes(4).toString('hex'));
  makeFolder(dirname(link));
  // It's an empty folder, a link whose target is gone, or missing.
  await rmdir(link).catch(() => rm(link, { force: true }));
  await symlink(folder, link, 'junction');
  makeFolder(folder);
  await writeFile(join(folder, LINK_FILE), link);
  return folder;
}

/** Inside its sandbox, a server can do nothing that the agent couldn't do itself. */
function isSandboxed(): boolean {
  try {
    makeFolder(scratchRoot());
    accessSync(scratchRoot(), constants.W_OK);
    return false;
  } catch (error) {
    if (['EROFS', 'EPERM', 'EACCES'].includes(errorCode(error) ?? '')) return true;
    throw error;
  }
}

async function removeAbandoned(): Promise<void> {
  for (const name of await readdir(scratchRoot())) {
    const folder = join(scratchRoot(), name);
    const link = ignoreErrors(() => readRegularTextFile(join(folder, LINK_FILE)));
    if (link === undefined || realPath(link) === folder) continue;
    if ((await readOwnerToken(ownerTokenFile(folder))) !== undefined) continue;
    await rm(folder, { recursive: true, force: true });
  }
}
