import { constants, type FileHandle, open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import { after, backgroundTimers } from '@aepkit/utils';
import { syncFolder } from '@aepkit/utils/files';

/** A check costs as much as a write, so a busy log doesn't make one for each commit. */
const CHECK_INTERVAL_MS = 100;

export interface SegmentWriterOptions {
  readonly fsync: 'always' | number;
  /** Gets the error of a flush that no write was waiting for. */
  readonly onFlushError: (error: unknown) => void;
}

/** Creates a log file and writes to it. No other process does, and calls must not overlap. */
export class SegmentWriter {
  readonly #path: string;
  readonly #options: SegmentWriterOptions;
  /**
   * With `O_DSYNC`, a write and its flush share a trip to the thread pool. On other systems, such
   * as macOS, that flag would leave the data in the drive's cache.
   */
  readonly #writeFlushes: boolean;
  #file: FileHandle | undefined;
  #checkedAt = -Infinity;
  /** Set while there are writes that no flush has started for. */
  #cancelFlush: (() => void) | undefined;
  #flushing: Promise<void> = Promise.resolve();

  constructor(path: string, options: SegmentWriterOptions) {
    this.#path = path;
    this.#options = options;
    this.#writeFlushes = options.fsync === 'always' && process.platform === 'linux';
  }

  /** Resolves once the bytes are flushed, or if `fsync` is a number, once the system has them. */
  async write(bytes: Buffer): Promise<void> {
    const { fsync } = this.#options;
    // Otherwise, a disk that can't keep up would put ever more Events at risk.
    if (fsync !== 'always') await this.#flushing;
    const file = this.#file ?? (await this.#create());
    for (let done = 0; done < bytes.length;) {
      const { bytesWritten } = await file.write(bytes, done, bytes.length - done);
      if (bytesWritten === 0) throw new Error(`${this.#path} takes no more bytes`);
      done += bytesWritten;
    }

    if (fsync !== 'always') {
      this.#cancelFlush ??= after(backgroundTimers, fsync, () => this.#flushInBackground());
    } else if (!this.#writeFlushes) {
      await file.datasync();
    }
  }

  get isCheckDue(): boolean {
    return performance.now() - this.#checkedAt >= CHECK_INTERVAL_MS;
  }

  /** Writes still succeed after another program has deleted, replaced or truncated the file. */
  async isIntact(size: number): Promise<boolean> {
    // On FAT, a file's id changes with its first write, and on NTFS it can exceed 2^53.
    const options = { bigint: true } as const;
    const reads = Promise.all([this.#file?.stat(options), stat(this.#path, options)]);
    const [own, atPath] = await reads.catch((): undefined[] => []);
    this.#checkedAt = performance.now();
    return own !== undefined && atPath?.ino === own.ino && own.size === BigInt(size);
  }

  /** Flushes what's left, and closes the file. Never rejects. */
  async close(): Promise<void> {
    if (this.#cancelFlush !== undefined) this.#flushInBackground();
    await this.#flushing;
    await this.#file?.close().catch(this.#options.onFlushError);
  }

  async #create(): Promise<FileHandle> {
    const { O_WRONLY, O_CREAT, O_EXCL, O_APPEND, O_DSYNC } = constants;
    const flags = O_WRONLY | O_CREAT | O_EXCL | O_APPEND | (this.#writeFlushes ? O_DSYNC : 0);
    this.#file = await open(this.#path, flags, 0o600);
    await syncFolder(dirname(this.#path));
    return this.#file;
  }

  #flushInBackground(): void {
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    this.#flushing = this.#flushing
      .then(() => this.#file?.datasync())
      .catch(this.#options.onFlushError);
  }
}
