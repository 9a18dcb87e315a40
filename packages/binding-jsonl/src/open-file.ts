import { type FileHandle, open as openFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

import { makeFolder, orMissing, resolveLinks, syncFolder } from '@aepkit/utils/files';

import { JsonlWriteError } from './errors.js';
import { fileId, LF, readRange } from './file-system.js';
import type { WriterSettings } from './writer-options.js';

/** How many times to recheck a growing file before treating its last line as torn. */
const MAX_END_CHECKS = 8;

export interface FileEnd {
  readonly size: number;
  /** Whether bytes follow the last line feed. */
  readonly torn: boolean;
}

export interface OpenFile {
  readonly file: FileHandle;
  readonly id: string;
  /** Where the file ended after our last complete write. Stale if its size has changed since. */
  end?: FileEnd;
}

/** Opens a file, creating it and its parent folders if needed. */
export async function openForAppend(
  path: string,
  { fileMode, directoryMode, fsync }: WriterSettings,
): Promise<OpenFile> {
  const opened = await orMissing(openFile(path, 'a+', fileMode));
  const newFolder = opened === undefined ? makeFolder(dirname(path), directoryMode) : undefined;
  const file = opened ?? (await openFile(path, 'a+', fileMode));
  try {
    const stats = await file.stat({ bigint: true });
    if (!stats.isFile()) {
      throw new JsonlWriteError('unwritable', 'the path must be a regular file', { path });
    }
    if (fsync !== 'never' && (stats.size === 0n || newFolder !== undefined)) {
      await syncParents(resolve(await resolveLinks(path)), newFolder);
    }
    return { file, id: fileId(stats) };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/**
 * A new file or folder isn't durable until its parent has been synced.
 *
 * @param topmost the outermost folder that was created for the file
 */
async function syncParents(file: string, topmost = file): Promise<void> {
  // `topmost` is `file` or one of its ancestors, so a shorter path is above it.
  for (let created = file; created.length >= topmost.length; created = dirname(created)) {
    await syncFolder(dirname(created));
  }
}

/**
 * Checks whether a file ends in a torn line. Another process may be mid-write, so a missing line
 * feed only counts once the file stops growing. A false positive just costs a blank line, because
 * the OS never interleaves two writes.
 */
export async function fileEnd(file: FileHandle): Promise<FileEnd> {
  let previousSize: number | undefined;
  for (let checks = 1; ; checks += 1) {
    const { size } = await file.stat();
    const torn = size > 0 && (await readRange(file, size - 1, size))[0] !== LF;
    if (!torn || size === previousSize || checks === MAX_END_CHECKS) return { size, torn };
    previousSize = size;
  }
}
