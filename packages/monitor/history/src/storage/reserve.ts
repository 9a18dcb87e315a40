// Even opening the history or deleting from it needs to write, so set a little space aside in case
// another program fills the disk.
import { randomBytes } from 'node:crypto';
import { rm, stat, writeFile } from 'node:fs/promises';

import { freeBytes, orMissing, replaceFile } from '@aepkit/utils/files';

import type { History } from '../index.js';
import { historyFile } from './data-folder.js';

const RESERVE_BYTES = 4 * 1024 ** 2;
/** More than SQLite's temporary files take before the first write. */
const OPENING_BYTES = 128 * 1024;

/**
 * Frees the reserve if the disk is nearly full, and restores it once there is room. Never rejects.
 */
export async function balanceReserve(data: string): Promise<void> {
  const file = reserveFile(data);
  try {
    const free = (await freeBytes(data)) ?? 0;
    if (free < RESERVE_BYTES) await rm(file, { force: true });
    else if (free > 4 * RESERVE_BYTES) {
      const isComplete = (await orMissing(stat(file)))?.size === RESERVE_BYTES;
      // Zeros would take no space on a file system that compresses.
      if (!isComplete) await replaceFile(file, randomBytes(RESERVE_BYTES), { sync: false });
    }
  } catch {
    // The history reports what is wrong with the disk.
  }
}

/** Returns a history whose deletions can draw on the reserve. */
export function withReserve(history: History, data: string): History {
  return {
    ...history,
    delete: (sessionIds) => balanceReserve(data).then(() => history.delete(sessionIds)),
    prune: (...request) => balanceReserve(data).then(() => history.prune(...request)),
    // Closing frees the temporary files. Without a reserve, the next start needs that space.
    async close() {
      await history.close();
      const options = { flag: 'wx', mode: 0o600 };
      await writeFile(reserveFile(data), randomBytes(OPENING_BYTES), options).catch(
        () => undefined,
      );
    },
  };
}

function reserveFile(data: string): string {
  return `${historyFile(data)}.reserve`;
}
