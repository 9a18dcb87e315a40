import type { AepEvent, Sendable } from '@aepkit/envelope';
import { after, backgroundTimers, groupBy, serial } from '@aepkit/utils';

import { JsonlWriteError, writeError } from './errors.js';
import { type Failures, LogFile, type QueuedLine } from './log-file.js';
import { outgoingLines, totalSize } from './outgoing.js';
import { checkCapacity } from './output-limits.js';
import type { WriterSettings } from './writer-options.js';

/** What a `JsonlWriter` and a `JsonlLog` have in common. */
export interface JsonlAppender extends AsyncDisposable {
  /** Number of bytes that are queued or being written. */
  readonly queuedBytes: number;
  /**
   * Appends one or more Events. Resolves once they've been handed to the operating system or, with
   * `fsync: 'always'`, once they're on disk. An error in one file doesn't affect the others.
   *
   * @throws {@link JsonlWriteError} if a write fails. `failed` lists the Events that may be missing
   * @throws {@link EnvelopeError} if an Event is invalid, in which case nothing is written
   */
  append<const T>(events: Sendable<T>): Promise<void>;
  /**
   * Flushes everything appended so far to disk. With `fsync: 'never'`, this doesn't cover files
   * that have been rotated, or closed because of `maxOpenFiles`.
   *
   * @throws {@link JsonlWriteError} `sync-failed` if a file can't be flushed
   */
  sync(): Promise<void>;
  /**
   * Drains the queue, syncs unless `fsync` is `never`, and closes all files.
   *
   * @throws {@link JsonlWriteError} `sync-failed` if a file can't be flushed
   */
  close(): Promise<void>;
}

interface AppenderSettings extends WriterSettings {
  readonly maxOpenFiles: number;
  readonly pathOf: (event: AepEvent) => string;
}

interface PendingWrite {
  readonly lines: QueuedLine[];
  readonly failures: Promise<Failures>;
}

/** The queue behind a {@link JsonlAppender}, which writes each line to the file for its Event. */
export class Appender {
  /** Open files by path, least recently used first. */
  readonly #files = new Map<string, LogFile>();
  /** Runs writes, syncs and rotations one at a time. */
  readonly #enqueue = serial();
  readonly #settings: AppenderSettings;
  /** The write that new lines join, until it starts. */
  #pendingWrite: PendingWrite | undefined;
  #queuedBytes = 0;
  #cancelSync: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  constructor(settings: AppenderSettings) {
    this.#settings = settings;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  async append<const T>(events: Sendable<T>): Promise<void> {
    this.#checkOpen();
    const { maxLineBytes, maxQueuedBytes, pathOf } = this.#settings;
    const callId = Symbol();
    const lines = outgoingLines(events, maxLineBytes).map(({ event, json, size }) => ({
      json,
      size,
      path: pathOf(event),
      callId,
    }));
    if (lines.length === 0) return;
    const size = totalSize(lines);
    checkCapacity(size, { queuedBytes: this.#queuedBytes, maxQueuedBytes });

    this.#pendingWrite ??= this.#scheduleWrite();
    for (const line of lines) this.#pendingWrite.lines.push(line);
    this.#queuedBytes += size;
    const failures = await this.#pendingWrite.failures;
    this.#queuedBytes -= size;
    if (failures.size > 0) throwIfFailed(lines, failures);
  }

  async rotate(path: string): Promise<string | undefined> {
    this.#checkOpen();
    // Later lines belong in the new file.
    this.#pendingWrite = undefined;
    return this.#enqueue(() => this.#acquireFile(path).rotate());
  }

  sync(): Promise<void> {
    return this.#enqueue(() => settleAll(Array.from(this.#files.values(), (file) => file.sync())));
  }

  close(): Promise<void> {
    this.#closing ??= this.#enqueue(async () => {
      this.#cancelSync?.();
      const closings = Array.from(this.#files.values(), (file) => file.close());
      await settleAll(closings).finally(() => this.#files.clear());
    });
    return this.#closing;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) {
      throw new JsonlWriteError('closed', 'the writer is closed. Create a new one');
    }
  }

  /** Returns the file for a path, and makes it the most recently used one. */
  #acquireFile(path: string): LogFile {
    const file = this.#files.get(path) ?? new LogFile(path, this.#settings);
    this.#files.delete(path);
    this.#files.set(path, file);
    return file;
  }

  #scheduleWrite(): PendingWrite {
    const lines: QueuedLine[] = [];
    const failures = this.#enqueue(() => {
      if (this.#pendingWrite?.lines === lines) this.#pendingWrite = undefined;
      return this.#write(lines);
    });
    return { lines, failures };
  }

  /** Writes to at most `maxOpenFiles` files at a time. */
  async #write(queuedLines: readonly QueuedLine[]): Promise<Failures> {
    const byPath = [...groupBy(queuedLines, ({ path }) => path)];
    const results: Failures[] = [];
    while (byPath.length > 0) {
      const writes = byPath
        .splice(0, this.#settings.maxOpenFiles)
        .map(([path, lines]) => ({ file: this.#acquireFile(path), lines }));
      await this.#releaseExcessFiles();
      results.push(...(await Promise.all(writes.map(({ file, lines }) => file.write(lines)))));
    }
    this.#scheduleSync();
    return new Map(results.flatMap((failures) => [...failures]));
  }

  async #releaseExcessFiles(): Promise<void> {
    for (const [path, file] of this.#files) {
      if (this.#files.size <= this.#settings.maxOpenFiles) return;
      this.#files.delete(path);
      await file.release();
    }
  }

  #scheduleSync(): void {
    const { fsync, onError } = this.#settings;
    if (typeof fsync !== 'number') return;
    // The OS already has the lines, so this timer doesn't have to keep the process alive.
    this.#cancelSync ??= after(backgroundTimers, fsync, () => {
      this.#cancelSync = undefined;
      this.sync().catch((error: unknown) => onError(writeError(error)));
    });
  }
}

/** Several calls can share an error, but each gets a copy that lists its own failed Events. */
function throwIfFailed(lines: readonly QueuedLine[], failures: Failures): void {
  const first = lines.map((line) => failures.get(line)).find((error) => error !== undefined);
  if (first === undefined) return;
  const { code, message, path, cause } = first;
  const failed = lines.flatMap((line, index) => (failures.has(line) ? [index] : []));
  throw new JsonlWriteError(code, message, { path, cause, failed });
}

/** Waits for all tasks, then throws the first error. */
async function settleAll(tasks: readonly Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(tasks);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
