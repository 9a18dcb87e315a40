import { randomBytes } from 'node:crypto';
import { type FileHandle, open as openFile, rename } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

import { makeFolder, orMissing, syncFolder } from '@aepkit/utils/files';

import { JsonlWriteError, writeError } from './errors.js';
import { rotatedPath } from './file-names.js';
import { fileId, LF, readRange, statPath } from './file-system.js';
import type { WriterSettings } from './writer-options.js';

/** Maximum size of a write in bytes. A longer line is written alone. */
const MAX_BATCH_BYTES = 262_144;
/** How many times to recheck a growing file before treating its last line as torn. */
const MAX_END_CHECKS = 8;

export interface QueuedLine {
  readonly json: string;
  /** Size in bytes, with the line feed. */
  readonly size: number;
  readonly path: string;
  /** Identifies the `append` call that the line belongs to. */
  readonly call: unknown;
  /** Set if the line may be missing from the file. */
  error?: JsonlWriteError;
}

interface FileEnd {
  readonly size: number;
  /** Whether bytes follow the last line feed. */
  readonly torn: boolean;
}

interface OpenFile {
  readonly file: FileHandle;
  readonly id: string;
  /** Where the file ended after our last complete write. Stale if its size has changed since. */
  end?: FileEnd;
}

/** Writes to the file at one path, whichever file that currently is. Calls must not overlap. */
export class LogFile {
  readonly #path: string;
  readonly #settings: WriterSettings;
  #openFile: OpenFile | undefined;
  #isSynced = true;
  /** Reused across writes to avoid allocations. */
  #buffer = Buffer.alloc(0);
  /** The file size at which to retry a failed rotation. */
  #rotateAgainAt = 0;

  constructor(path: string, settings: WriterSettings) {
    this.#path = path;
    this.#settings = settings;
  }

  /** Writes lines in batches. Instead of rejecting, it sets `error` on the lines that failed. */
  async write(lines: readonly QueuedLine[]): Promise<void> {
    let batch: QueuedLine[] = [];
    let size = 0;
    for (const [index, line] of lines.entries()) {
      if (size > 0 && size + line.size > MAX_BATCH_BYTES) {
        await this.#writeBatch(batch, size);
        batch = [];
        size = 0;
      }
      const previous = lines[index - 1];
      if (previous?.error !== undefined && previous.call === line.call) {
        // Do not write the rest of a failed call: its Events would be out of order after a retry.
        line.error = previous.error;
      } else {
        batch.push(line);
        size += line.size;
      }
    }
    if (size > 0) await this.#writeBatch(batch, size);
  }

  /**
   * Renames the file, unless it is empty or missing. If another writer has just rotated, this
   * renames the new, small file. No Events are lost, because names of rotated files are unique and
   * every writer checks before each write which file is at the path.
   */
  async rotate(): Promise<string | undefined> {
    const newPath = rotatedPath(this.#path, Date.now(), randomBytes(6).toString('hex'));
    try {
      const size = (await statPath(this.#path))?.size ?? 0;
      if (size <= 0) return undefined;
      const isRenamed = await orMissing(rename(this.#path, newPath).then(() => true));
      if (!isRenamed) return undefined;
    } catch (error) {
      throw writeError(error, this.#path, 'rotate-failed');
    }
    this.#rotateAgainAt = 0;
    await this.release();
    return newPath;
  }

  async sync(): Promise<void> {
    if (this.#isSynced) return;
    try {
      await this.#openFile?.file.datasync();
    } catch (error) {
      throw writeError(error, this.#path, 'sync-failed');
    }
    this.#isSynced = true;
  }

  async close(): Promise<void> {
    const open = this.#openFile;
    try {
      if (this.#settings.fsync !== 'never') await this.sync();
    } finally {
      this.#openFile = undefined;
      await open?.file.close();
    }
  }

  /** Closes the file. Errors go to `onError`, since they're unrelated to the queued calls. */
  release(): Promise<void> {
    return this.close().catch((error: unknown) =>
      this.#settings.onError(writeError(error, this.#path)),
    );
  }

  async #writeBatch(lines: readonly QueuedLine[], size: number): Promise<void> {
    const bytes = this.#encodeBatch(lines, size);
    let writtenEnd = 0;
    let failure: JsonlWriteError | undefined;
    try {
      const { open, end } = await this.#openWithCapacity(size);
      // The first byte is a line feed, which terminates an incomplete last line of the file.
      writtenEnd = await this.#writeFrom(open, bytes, end.torn ? 0 : 1);
      if (writtenEnd === bytes.length) {
        open.end = { size: end.size + size + (end.torn ? 1 : 0), torn: false };
      } else {
        // After a short write, try once more.
        const retryEnd = await this.#writeFrom(open, bytes, retryStart(bytes, writtenEnd));
        writtenEnd = Math.max(writtenEnd, retryEnd);
      }
      if (writtenEnd < bytes.length) {
        throw new JsonlWriteError('short-write', 'the lines were only partially written', {
          path: this.#path,
        });
      }
    } catch (error) {
      failure = writeError(error, this.#path);
    }

    // Sync even after a partial write, because its complete lines count as written.
    if (this.#settings.fsync === 'always' && writtenEnd > 0) {
      await this.sync().catch((error: unknown) => {
        failure = writeError(error, this.#path);
      });
    }
    if (failure !== undefined) markFailed(lines, failure, writtenEnd);
  }

  /** Returns a line feed, followed by the lines. */
  #encodeBatch(lines: readonly QueuedLine[], size: number): Buffer {
    const bytes = size < this.#buffer.length ? this.#buffer : Buffer.allocUnsafe(size + 1);
    if (size <= MAX_BATCH_BYTES) this.#buffer = bytes;
    let offset = bytes.writeUInt8(LF);
    for (const { json } of lines) {
      offset += bytes.write(json, offset);
      offset = bytes.writeUInt8(LF, offset);
    }
    return bytes.subarray(0, offset);
  }

  /** Makes one system call. Returns the offset in `bytes` that it reached. */
  async #writeFrom({ file }: OpenFile, bytes: Buffer, start: number): Promise<number> {
    const { bytesWritten } = await file.write(bytes.subarray(start));
    this.#isSynced = false;
    return start + bytesWritten;
  }

  /** Returns the file that is at the path now, with room for `size` more bytes. */
  async #openWithCapacity(
    size: number,
  ): Promise<{ readonly open: OpenFile; readonly end: FileEnd }> {
    const { rotateBytes, onError } = this.#settings;
    // After a rotation, the next round opens the new file.
    for (;;) {
      const stats = await statPath(this.#path);
      const id = stats === undefined ? undefined : fileId(stats);
      // The file was renamed or deleted, so continue in a new one.
      if (id !== this.#openFile?.id) await this.release();
      this.#openFile ??= await openForAppend(this.#path, this.#settings);
      const open = this.#openFile;

      // Another process may have died while writing.
      const end = open.end?.size === Number(stats?.size) ? open.end : await fileEnd(open.file);
      if (end.size === 0 || end.size + size <= rotateBytes || end.size < this.#rotateAgainAt) {
        return { open, end };
      }
      await this.rotate().catch((error: unknown) => {
        // Storing Events matters more than the size limit, so continue in the old file.
        this.#rotateAgainAt = end.size + rotateBytes;
        onError(writeError(error, this.#path));
      });
    }
  }
}

/**
 * Marks the lines that end after `writtenEnd` as failed, or all of them if the sync failed.
 */
function markFailed(
  lines: readonly QueuedLine[],
  failure: JsonlWriteError,
  writtenEnd: number,
): void {
  // Every batch starts with a line feed.
  let lineEnd = 1;
  for (const line of lines) {
    lineEnd += line.size;
    if (lineEnd > writtenEnd || failure.code === 'sync-failed') line.error = failure;
  }
}

/**
 * Checks whether a file ends in a torn line. Another process may be mid-write, so a missing line
 * feed only counts once the file stops growing. A false positive just costs a blank line, because
 * the OS never interleaves two writes.
 */
export async function fileEnd(file: FileHandle): Promise<FileEnd> {
  let previousSize = -1;
  for (let checks = 1; ; checks += 1) {
    const { size } = await file.stat();
    const torn = size > 0 && (await readRange(file, size - 1, size))[0] !== LF;
    if (!torn || size === previousSize || checks === MAX_END_CHECKS) return { size, torn };
    previousSize = size;
  }
}

/**
 * Returns where to resume after a short write. A torn line is terminated and rewritten in full,
 * because another process may have appended after it. If only the line feed is missing, only that
 * is written.
 */
function retryStart(bytes: Buffer, writtenEnd: number): number {
  return bytes[writtenEnd - 1] === LF ? writtenEnd : bytes.lastIndexOf(LF, writtenEnd);
}

/** Opens a file, creating it and its parent folders if needed. */
async function openForAppend(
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
      await syncParents(resolve(path), newFolder);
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
  for (let created = file; created.length >= topmost.length; created = dirname(created)) {
    await syncFolder(dirname(created));
  }
}
