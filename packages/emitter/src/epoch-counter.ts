import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { errorCode, orMissing, replaceFile, syncFolder } from '@aepkit/utils/files';

import { EpochStoreError } from './errors.js';

// Only the canonical form matches, since `nextEpoch` rebuilds the name from the number and couldn't
// rename `epoch.007`.
const COUNTER_FILE = /^epoch\.(0|[1-9]\d{0,15})$/;

/** A listing can miss the counter while another process renames it, so retry this many times. */
const MAX_MISSES = 200;

/**
 * Increments a counter that's shared between processes. Its value is the name of the folder's only
 * file, and renaming that file acts as a compare-and-swap, so there's no lock for a killed process
 * to leave behind.
 *
 * The value is at least the current time, so epochs keep increasing even if the folder is deleted.
 */
export async function nextEpoch(folder: string, above = -1): Promise<number> {
  for (;;) {
    const last = await readCounter(folder);
    const next = Math.max(last + 1, above + 1, Date.now());
    if (!Number.isSafeInteger(next)) {
      throw new EpochStoreError(
        'not-a-store',
        `the counter in ${folder} has reached its maximum. Use another folder`,
      );
    }
    const isRenamed = await orMissing(
      rename(join(folder, `epoch.${last}`), join(folder, `epoch.${next}`)).then(() => true),
    );
    if (!isRenamed) continue;
    // Flush before an Event uses the epoch. Otherwise the same value could be returned again after
    // a power failure.
    await syncFolder(folder);
    return next;
  }
}

async function readCounter(folder: string): Promise<number> {
  for (let misses = 0; misses < MAX_MISSES; misses += 1) {
    const names = await orMissing(readdir(folder));
    if (names === undefined) await createCounter(folder);
    const values = names?.flatMap((name) => COUNTER_FILE.exec(name)?.[1] ?? []) ?? [];
    if (values.length > 0) return Math.max(...values.map(Number));
  }
  throw new EpochStoreError(
    'not-a-store',
    `${folder} does not contain a counter. Remove it, or use another folder`,
  );
}

/**
 * Creates the folder together with its file, in one rename. If the folder were empty at first, two
 * processes could each put a counter into it.
 */
async function createCounter(folder: string): Promise<void> {
  const tempFolder = await mkdtemp(`${folder}.new-`);
  try {
    await replaceFile(join(tempFolder, 'epoch.0'), '');
    await rename(tempFolder, folder);
    await syncFolder(dirname(folder));
  } catch (error) {
    await rm(tempFolder, { recursive: true, force: true });
    // These codes mean that another process got there first.
    if (!['ENOTEMPTY', 'EEXIST', 'EPERM'].includes(errorCode(error) ?? '')) throw error;
  }
}
