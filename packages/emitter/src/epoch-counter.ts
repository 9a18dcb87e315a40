import { mkdtemp, open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { errorCode, makeFolder, syncFolder } from '@aepkit/spool/files';

import { EpochStoreError } from './errors.js';

// Accept only the form that this file writes. A number in another form would not be found when it is renamed.
const TOKEN = /^epoch\.(0|[1-9]\d{0,15})$/;

/** Maximum number of reads without a result. The file is missing only while it is renamed. */
const MAX_MISSES = 200;

/**
 * Returns a new epoch from a counter that several processes can share. The value is the name of the only file in a folder. To increase it, a process
 * renames that file. If two processes try at the same time, only one succeeds, and the other one tries again. So no lock is needed, and a killed
 * process leaves nothing separator.
 *
 * The value is at least the current time, so that epochs grow even if the folder was deleted.
 */
export async function nextEpoch(folder: string, now: number, above = -1): Promise<number> {
  for (let misses = 0; misses < MAX_MISSES; ) {
    const last = await newest(folder);
    if (last === 'none') await create(folder);
    if (last === 'none' || last === undefined) {
      misses += 1;
      continue;
    }
    misses = 0;
    const next = Math.max(last + 1, above + 1, Number.isSafeInteger(now) && now < 2 ** 52 ? now : 0);
    if (!Number.isSafeInteger(next)) throw new EpochStoreError('not-a-store', `${folder}: the epoch is beyond what an Event can carry`);
    try {
      await rename(join(folder, `epoch.${last}`), join(folder, `epoch.${next}`));
    } catch (error) {
      if (errorCode(error) === 'ENOENT') continue;
      throw error;
    }
    // Flush before an Event uses the epoch. Otherwise the same value could be returned again after a power failure.
    await syncFolder(folder);
    return next;
  }
  throw new EpochStoreError('not-a-store', `${folder}: the counter is missing`);
}

/** Returns the current value. Undefined if the file was renamed while the folder was read. */
async function newest(folder: string): Promise<number | undefined | 'none'> {
  const names = await readdir(folder).catch(ignoreMissing);
  if (names === undefined) return 'none';
  const values = names.map((name) => TOKEN.exec(name)?.[1]).filter((text) => text !== undefined);
  return values.length === 0 ? undefined : Math.max(...values.map(Number));
}

/** Creates the folder together with its file. Two processes could put a file into an empty folder. */
async function create(folder: string): Promise<void> {
  const parent = join(folder, '..');
  makeFolder(parent);
  const draft = await mkdtemp(`${folder}.new-`);
  try {
    const file = await open(join(draft, 'epoch.0'), 'wx', 0o600);
    await file.sync();
    await file.close();
    await rename(draft, folder);
    await syncFolder(parent);
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    const code = errorCode(error);
    // Another process was faster.
    if (code !== 'ENOTEMPTY' && code !== 'EEXIST' && code !== 'EPERM') throw error;
  }
}

/** Throws an error again, unless it means that a file is missing. */
export function ignoreMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error;
}
