import { randomBytes } from 'node:crypto';
import { rename } from 'node:fs/promises';

import { orMissing, resolveLinks } from '@aepkit/utils/files';

import { JsonlWriteError, writeError } from './errors.js';
import { rotatedPath } from './file-names.js';
import { fileId, LF, statPath } from './file-system.js';
import { type FileEnd, fileEnd, type OpenFile, openForAppend } from './open-file.js';
import { totalSize } from './outgoing.js';
import type { WriterSettings } from './writer-options.js';

/** Maximum size of a write in bytes. A longer line is written alone. */
const MAX_BATCH_BYTES = 262_144;
/** An encoded batch starts with a line feed, which is only written after a torn line. */
const FIRST_LINE_OFFSET = 1;
/** The random part of a rotated file's name. */
const SUFFIX_BYTES = 6;

export interface QueuedLine {
  readonly json: string;
  /** Size in bytes, with the line feed. */
  readonly size: number;
  readonly path: string;
  /** Identifies the `append` call that the line belongs to. */
  readonly callId: symbol;
}

/** The lines that may be missing from their file, each with the reason. */
export type Failures = ReadonlyMap<QueuedLine, JsonlWriteError>;

/** Writes to the file at one path, whichever file that currently is. Calls must not overlap. */
export class LogFile {
  readonly #path: string;
  readonly #settings: WriterSettings;
  #openFile: OpenFile | undefined;
  #isSynced = true;
  /** Set once the current `write` has lines in a file, which it may leave before it ends. */
  #written: { syncFailure?: JsonlWriteError } | undefined;
  /** Reused across writes to avoid allocations. */
  #buffer = Buffer.alloc(0);
  /** The size that the open file must reach before a failed rotation is retried. */
  #rotateAgainAt = 0;

  constructor(path: string, settings: WriterSettings) {
    this.#path = path;
    this.#settings = settings;
  }

  /** Never rejects, but resolves with the lines that failed. They all share one sync. */
  async write(lines: readonly QueuedLine[]): Promise<Failures> {
    this.#written = undefined;
    const failures = await this.#writeInBatches(lines);
    if (this.#settings.fsync !== 'always') return failures;
    // Sync even after a partial write, because its complete lines count as written.
    await this.sync().catch(() => undefined);
    return this.#failUnsynced(lines) ?? failures;
  }

  /**
   * Renames the file, unless it is empty or missing. If another writer has just rotated, this
   * renames the new, small file. No Events are lost, because names of rotated files are unique and
   * every writer checks before each write which file is at the path. A symlink stays where it is,
   * and the next write recreates its target.
   */
  async rotate(): Promise<string | undefined> {
    let newPath: string;
    try {
      const file = await resolveLinks(this.#path);
      const stats = await statPath(file);
      if (stats?.isDirectory() === true) throw new Error('the path must be a regular file');
      if (stats === undefined || stats.size === 0n) return undefined;
      newPath = rotatedPath(file, Date.now(), randomBytes(SUFFIX_BYTES).toString('hex'));
      const isRenamed = await orMissing(rename(file, newPath).then(() => true));
      if (!isRenamed) return undefined;
    } catch (error) {
      throw writeError(error, { path: this.#path, code: 'rotate-failed' });
    }
    await this.release();
    return newPath;
  }

  async sync(): Promise<void> {
    if (this.#isSynced) return;
    try {
      await this.#openFile?.file.datasync();
    } catch (error) {
      const failure = writeError(error, { path: this.#path, code: 'sync-failed' });
      if (this.#written !== undefined) this.#written.syncFailure = failure;
      throw failure;
    }
    this.#isSynced = true;
  }

  async close(): Promise<void> {
    const open = this.#openFile;
    try {
      if (this.#settings.fsync !== 'never') await this.sync();
    } finally {
      this.#openFile = undefined;
      this.#rotateAgainAt = 0;
      await open?.file.close();
    }
  }

  /** Closes the file. Errors go to `onError`, since they're unrelated to the queued calls. */
  release(): Promise<void> {
    return this.close().catch((error: unknown) =>
      this.#settings.onError(writeError(error, { path: this.#path })),
    );
  }

  #failUnsynced(lines: readonly QueuedLine[]): Failures | undefined {
    const failure = this.#written?.syncFailure;
    return failure && new Map(lines.map((line) => [line, failure]));
  }

  async #writeInBatches(lines: readonly QueuedLine[]): Promise<Failures> {
    const failures = new Map<QueuedLine, JsonlWriteError>();
    const failedCalls = new Map<symbol, JsonlWriteError>();
    for (const batch of splitIntoBatches(lines)) {
      const linesToWrite: QueuedLine[] = [];
      for (const line of batch) {
        // Skip the rest of a failed call, or its Events would be out of order after a retry.
        const callError = failedCalls.get(line.callId);
        if (callError === undefined) linesToWrite.push(line);
        else failures.set(line, callError);
      }
      if (linesToWrite.length === 0) continue;
      for (const [line, error] of await this.#writeBatch(linesToWrite)) {
        failures.set(line, error);
        failedCalls.set(line.callId, error);
      }
    }
    return failures;
  }

  async #writeBatch(lines: readonly QueuedLine[]): Promise<Failures> {
    const path = this.#path;
    const size = totalSize(lines);
    const bytes = this.#encodeBatch(lines, size);
    // Every line that ends by this offset in `bytes` is in the file.
    let writtenEnd = 0;
    let failure: JsonlWriteError | undefined;
    try {
      const { open, end } = await this.#openWithCapacity(size);
      const start = end.torn ? 0 : FIRST_LINE_OFFSET;
      writtenEnd = await this.#writeFrom(open, bytes, start);
      if (writtenEnd === bytes.length) {
        open.end = { size: end.size + writtenEnd - start, torn: false };
      } else {
        // After a short write, try once more.
        const retryEnd = await this.#writeFrom(open, bytes, retryStart(bytes, writtenEnd));
        writtenEnd = Math.max(writtenEnd, retryEnd);
      }
      if (writtenEnd < bytes.length) {
        throw new JsonlWriteError('short-write', 'the lines were only partially written', { path });
      }
    } catch (error) {
      failure = writeError(error, { path });
    }
    return failure === undefined ? new Map() : findFailures(lines, failure, writtenEnd);
  }

  /** Returns a line feed, followed by the lines. */
  #encodeBatch(lines: readonly QueuedLine[], size: number): Buffer {
    const length = FIRST_LINE_OFFSET + size;
    const bytes = length <= this.#buffer.length ? this.#buffer : Buffer.allocUnsafe(length);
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
    this.#written ??= {};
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

      // If the size has changed, another process has written, and may have died halfway through.
      const isUnchanged = stats !== undefined && Number(stats.size) === open.end?.size;
      const knownEnd = isUnchanged ? open.end : undefined;
      const end = knownEnd ?? (await fileEnd(open.file));
      const isFull = end.size > 0 && end.size + size > rotateBytes;
      if (!isFull || end.size < this.#rotateAgainAt) return { open, end };
      await this.rotate().catch((error: unknown) => {
        // Storing Events matters more than the size limit, so continue in the old file.
        this.#rotateAgainAt = end.size + rotateBytes;
        onError(writeError(error, { path: this.#path }));
      });
    }
  }
}

/** Groups consecutive lines into writes of up to `MAX_BATCH_BYTES`. */
function* splitIntoBatches(lines: readonly QueuedLine[]): Generator<QueuedLine[]> {
  let batch: QueuedLine[] = [];
  let size = 0;
  for (const line of lines) {
    if (batch.length > 0 && size + line.size > MAX_BATCH_BYTES) {
      yield batch;
      batch = [];
      size = 0;
    }
    batch.push(line);
    size += line.size;
  }
  yield batch;
}

/** Returns the lines that end after `writtenEnd`. */
function findFailures(
  lines: readonly QueuedLine[],
  error: JsonlWriteError,
  writtenEnd: number,
): Failures {
  const failures = new Map<QueuedLine, JsonlWriteError>();
  let lineEnd = FIRST_LINE_OFFSET;
  for (const line of lines) {
    lineEnd += line.size;
    if (lineEnd > writtenEnd) failures.set(line, error);
  }
  return failures;
}

/**
 * Returns where to resume after a short write. A torn line is terminated and rewritten in full,
 * because another process may have appended after it. If only the line feed is missing, only that
 * is written.
 */
function retryStart(bytes: Buffer, writtenEnd: number): number {
  const isBetweenLines = bytes[writtenEnd - 1] === LF;
  // The search includes `writtenEnd`, so it finds the line's own line feed if only that is missing.
  return isBetweenLines ? writtenEnd : bytes.lastIndexOf(LF, writtenEnd);
}
