import type { AepEvent } from '@aepkit/envelope';
import { after, backgroundTimers, checkLimit, groupBy, serial } from '@aepkit/utils';

import { JsonlWriteError, writeError } from './errors.js';
import { logPath } from './file-names.js';
import { pathOption } from './file-system.js';
import { checkCapacity, outgoingLines, type Writable } from './jsonl-output.js';
import { LogFile, type QueuedLine } from './log-file.js';
import {
  type JsonlLogOptions,
  type JsonlWriterOptions,
  resolveWriterOptions,
  type WriterSettings,
} from './writer-options.js';

/** Base class that queues appends and writes their lines to one or more files. */
abstract class Appender implements AsyncDisposable {
  /** Open files by path, least recently used first. */
  readonly #files = new Map<string, LogFile>();
  /** Runs writes, syncs and rotations one at a time. */
  protected readonly enqueue: ReturnType<typeof serial> = serial();
  readonly #settings: WriterSettings;
  readonly #maxOpenFiles: number;
  readonly #queuedLines: QueuedLine[] = [];
  /** Resolves once the queued lines have been written or have failed. */
  #pendingWrite: Promise<void> | undefined;
  #queuedBytes = 0;
  #cancelSync: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  constructor({ maxOpenFiles = 64, ...options }: Omit<JsonlLogOptions, 'root'>) {
    this.#settings = resolveWriterOptions(options);
    this.#maxOpenFiles = checkLimit('maxOpenFiles', maxOpenFiles);
  }

  /** Number of bytes that are queued or being written. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /**
   * Appends one or more Events. Resolves once they've been handed to the operating system or, with
   * `fsync: 'always'`, once they're on disk. An error in one file doesn't affect the others.
   *
   * @throws {@link JsonlWriteError} if a write fails. `failed` lists the Events that may be missing
   * @throws {@link EnvelopeError} if an Event is invalid, in which case nothing is written
   */
  async append(events: Writable | readonly Writable[]): Promise<void> {
    this.checkOpen();
    const call = outgoingLines(events, this.#settings.maxLineBytes);
    if (call.length === 0) return;
    const lines = call.map(({ event, json, size }): QueuedLine => ({
      json,
      size,
      path: this.selectPath(event),
      call,
    }));
    const size = checkCapacity(call, this.#queuedBytes, this.#settings.maxQueuedBytes);

    // The first call schedules a write, and later calls join it until it starts.
    if (this.#queuedLines.length === 0) {
      this.#pendingWrite = this.enqueue(() => this.#writeQueuedLines());
    }
    for (const line of lines) this.#queuedLines.push(line);
    this.#queuedBytes += size;
    await this.#pendingWrite;
    this.#queuedBytes -= size;

    const firstError = lines.find(({ error }) => error !== undefined)?.error;
    if (firstError === undefined) return;
    const failed = lines.flatMap(({ error }, index) => (error === undefined ? [] : [index]));
    // Several calls can share an error, but each has its own `failed`.
    throw Object.assign(new JsonlWriteError(firstError.code, firstError.message, firstError), {
      failed,
    });
  }

  /**
   * Flushes everything appended so far to disk. With `fsync: 'never'`, this doesn't cover files
   * that have been rotated, or closed because of `maxOpenFiles`.
   *
   * @throws {@link JsonlWriteError} `sync-failed` if a file can't be flushed
   */
  sync(): Promise<void> {
    return this.enqueue(() => settleAll(Array.from(this.#files.values(), (file) => file.sync())));
  }

  /**
   * Drains the queue, syncs unless `fsync` is `never`, and closes all files.
   *
   * @throws {@link JsonlWriteError} `sync-failed` if a file can't be flushed
   */
  close(): Promise<void> {
    this.#closing ??= this.enqueue(async () => {
      this.#cancelSync?.();
      const closings = Array.from(this.#files.values(), (file) => file.close());
      await settleAll(closings).finally(() => this.#files.clear());
    });
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected abstract selectPath(event: AepEvent): string;

  protected checkOpen(): void {
    if (this.#closing !== undefined) {
      throw new JsonlWriteError('closed', 'the writer is closed. Create a new one');
    }
  }

  /** Returns the file for a path, and makes it the most recently used one. */
  protected acquireFile(path: string): LogFile {
    const file = this.#files.get(path) ?? new LogFile(path, this.#settings);
    this.#files.delete(path);
    this.#files.set(path, file);
    return file;
  }

  /**
   * Writes the waiting lines, to at most `maxOpenFiles` files at a time. All lines for one file
   * share a write.
   */
  async #writeQueuedLines(): Promise<void> {
    const { fsync, onError } = this.#settings;
    const byPath = [...groupBy(this.#queuedLines.splice(0), ({ path }) => path)];
    while (byPath.length > 0) {
      const writes = byPath
        .splice(0, this.#maxOpenFiles)
        .map(([path, lines]) => ({ file: this.acquireFile(path), lines }));
      for (const [path, file] of this.#files) {
        if (this.#files.size <= this.#maxOpenFiles) break;
        this.#files.delete(path);
        await file.release();
      }
      await Promise.all(writes.map(({ file, lines }) => file.write(lines)));
    }

    if (typeof fsync !== 'number') return;
    // The OS already has the lines, so this timer doesn't have to keep the process alive.
    this.#cancelSync ??= after(backgroundTimers, fsync, () => {
      this.#cancelSync = undefined;
      this.sync().catch((error: unknown) => onError(writeError(error)));
    });
  }
}

/**
 * Appends Events to one JSONL file (AEP-0003 §3.1). Opens the file at the first append.
 *
 * Several processes can append to the same file, because each write is one system call with
 * complete lines. Events are written in call order. Calls that arrive during a write are combined
 * into the next one. The writer looks up the path before each write, so it switches to the new file
 * when another process rotates the log.
 * @example
 * ```ts
 * const writer = new JsonlWriter({ path: 'events.jsonl' });
 * await writer.append(event);
 * await writer.close();
 * ```
 */
export class JsonlWriter extends Appender {
  readonly path: string;

  constructor(options: JsonlWriterOptions) {
    super({ ...options, maxOpenFiles: 1 });
    this.path = pathOption('path', options.path);
  }

  /**
   * Renames the file and returns its new path, so that the next append creates a new file. Returns
   * `undefined` if the file is empty or missing, or if another process has just renamed it.
   *
   * @throws {@link JsonlWriteError} `rotate-failed` if the rename fails, or `closed` after
   * `close()`
   */
  async rotate(): Promise<string | undefined> {
    this.checkOpen();
    return this.enqueue(() => this.acquireFile(this.path).rotate());
  }

  protected selectPath(): string {
    return this.path;
  }
}

/**
 * Appends each Event to its session's file, `{root}/{agent}/{session}.jsonl` (AEP-0003 §3.1). See
 * {@link logPath} for the names and {@link JsonlWriter} for the guarantees. Beyond `maxOpenFiles`,
 * the least recently used file is closed.
 *
 * @example
 * ```ts
 * const log = new JsonlLog({ root: 'logs', rotateBytes: 64 * 1024 * 1024 });
 * await log.append(events);
 * await log.close();
 * ```
 */
export class JsonlLog extends Appender {
  readonly root: string;

  constructor(options: JsonlLogOptions) {
    super(options);
    this.root = pathOption('root', options.root);
  }

  protected selectPath(event: AepEvent): string {
    return logPath(this.root, event);
  }
}

/** Waits for all tasks, then throws the first error. */
async function settleAll(tasks: readonly Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(tasks);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
