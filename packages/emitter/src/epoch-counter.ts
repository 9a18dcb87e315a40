// An epoch is a number that grows each time a session is opened, so that `seq` can start at 0 again.
import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { errorCode, orMissing, replaceFile, syncFolder } from '@aepkit/spool/files';

import { EpochStoreError } from './errors.js';

// Accept only the form that this file writes. A number in another form would not be found when it is renamed.
const COUNTER_FILE = /^epoch\.(0|[1-9]\d{0,15})$/;

/** Maximum number of reads without a result. The file is missing only while it is renamed. */
const MAX_MISSES = 200;

/**
 * Returns a new epoch from a counter that several processes can share. The value is the name of the only file in a folder. To increase it, a process
 * renames that file. If two processes try at the same time, only one succeeds, and the other one tries again. So no lock is needed, and a killed
 * process cannot block others.
 *
 * The value is at least the current time, so that epochs grow even if the folder was deleted.
 */
export async function nextEpoch(folder: string, above = -1): Promise<number> {
  for (;;) {
    const last = await readCounter(folder);
    const next = Math.max(last + 1, above + 1, Date.now());
    if (!Number.isSafeInteger(next)) throw new EpochStoreError('not-a-store', `the counter in ${folder} has reached its maximum. Use another folder`);
    const isRenamed = await orMissing(rename(join(folder, `epoch.${last}`), join(folder, `epoch.${next}`)).then(() => true));
    if (!isRenamed) continue;
    // Flush before an Event uses the epoch. Otherwise the same value could be returned again after a power failure.
    await syncFolder(folder);
    return next;
  }
}

async function readCounter(folder: string): Promise<number> {
  for (let misses = 0; misses < MAX_MISSES; misses += 1) {
    const names = await orMissing(readdir(folder));
    if (names === undefined) await create(folder);
    const values = names?.flatMap((name) => COUNTER_FILE.exec(name)?.[1] ?? []) ?? [];
    if (values.length > 0) return Math.max(...values.map(Number));
  }
  throw new EpochStoreError('not-a-store', `${folder} does not contain a counter. Remove it, or use another folder`);
}

/** Creates the folder together with its file. Two processes could put a file into an empty folder. */
async function create(folder: string): Promise<void> {
  const draft = await mkdtemp(`${folder}.new-`);
  try {
    await replaceFile(join(draft, 'epoch.0'), '', { sync: true });
    await rename(draft, folder);
    await syncFolder(dirname(folder));
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    // With these codes, another process was faster.
    if (!['ENOTEMPTY', 'EEXIST', 'EPERM'].includes(errorCode(error) ?? '')) throw error;
  }
}
