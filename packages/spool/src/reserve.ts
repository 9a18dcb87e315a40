// The reserve is a filler file. When the disk is full, appends shrink it and use the freed space.
import { appendFile, stat, truncate } from 'node:fs/promises';

import { isDiskFull, orMissing } from '@aepkit/utils/files';

import { BLOCK_BYTES, diskBytes, type Folder, RESERVE } from './folder.js';

/** Another program may grab the freed space first. */
const MAX_TRIES = 5;
/** The filler pattern must be long enough that the file system can't compress it. */
const PATTERN_BYTES = 131_072;

export async function fillReserve(folder: Folder, bytes: number): Promise<void> {
  const path = folder.pathOf(RESERVE);
  const missing = bytes - (await readSize(path));
  if (missing <= 0) return;
  // Use non-ASCII bytes, so that text searches never match the filler.
  const pattern = Buffer.alloc(PATTERN_BYTES).map(() => 128 + Math.random() * 128);
  await appendFile(path, Buffer.alloc(missing, pattern), { mode: 0o600 });
}

/** Runs a write. If the disk is full, frees `bytes` from the reserve and retries. */
export async function writeWithReserve(
  folder: Folder,
  bytes: number,
  write: () => Promise<void>,
): Promise<void> {
  const path = folder.pathOf(RESERVE);
  for (let tries = 1; ; tries += 1) {
    try {
      await write();
      return;
    } catch (error) {
      const size = isDiskFull(error) && tries < MAX_TRIES ? await readSize(path) : 0;
      if (size === 0) throw error;
      // Free an extra block on each retry, because the folder itself may need to grow.
      await truncate(path, Math.max(0, size - diskBytes(bytes) - (tries - 1) * BLOCK_BYTES));
    }
  }
}

async function readSize(path: string): Promise<number> {
  return (await orMissing(stat(path)))?.size ?? 0;
}
