// The reserve is a file without meaning that takes up room. If the disk is full, appends shorten it
// and use that room.
import { appendFile, stat, truncate } from 'node:fs/promises';

import { errorCode, orMissing } from '@aepkit/utils/files';

import { BLOCK_BYTES, diskBytes, type Folder, RESERVE } from './folder.js';

/** Another program can take the room first, so an append tries this often. */
const MAX_TRIES = 5;
/** Length of the pattern in the file. A file system could compress a shorter one. */
const PATTERN_BYTES = 131_072;

/** Enlarges the reserve to this size. */
export async function fillReserve(folder: Folder, bytes: number): Promise<void> {
  const path = folder.pathOf(RESERVE);
  const missing = bytes - (await readSize(path));
  if (missing <= 0) return;
  // The bytes are above ASCII, so that a search for a word never finds one here.
  const pattern = Buffer.alloc(PATTERN_BYTES).map(() => 128 + Math.random() * 128);
  await appendFile(path, Buffer.alloc(missing, pattern), { mode: 0o600 });
}

/** Runs a write of this many bytes. If the disk is full, it frees room and runs it again. */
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
      const isFull = errorCode(error) === 'ENOSPC' || errorCode(error) === 'EDQUOT';
      const size = isFull && tries < MAX_TRIES ? await readSize(path) : 0;
      if (size === 0) throw error;
      // Each further try frees a block more, because the folder itself may have to grow.
      await truncate(path, Math.max(0, size - diskBytes(bytes) - (tries - 1) * BLOCK_BYTES));
    }
  }
}

async function readSize(path: string): Promise<number> {
  return (await orMissing(stat(path)))?.size ?? 0;
}
