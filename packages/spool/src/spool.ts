import { checkOptionNames, groupBy, type OptionNames } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import { appendLines, type AppendOutcome, type SpoolLine } from './append-lines.js';
import {
  drainLines,
  type DrainOptions,
  type DrainOutcome,
  filterLines,
  peekLine,
} from './drain-lines.js';
import { withDrainLock } from './drain-lock.js';
import { SpoolError, toSpoolError } from './errors.js';
import { Flusher } from './flusher.js';
import { Folder, type SpoolOptions, totalOf } from './folder.js';
import { fillReserve } from './reserve.js';

const OPTIONS: OptionNames<SpoolOptions> = {
  path: true,
  fsync: true,
  maxBytes: true,
  maxLineBytes: true,
};

/** Current size of a spool. */
export interface SpoolStats {
  /** Number of queued lines. */
  readonly lines: number;
  /** Their size on disk in bytes, in whole blocks of 4,096. */
  readonly bytes: number;
  /** Number of lines dropped since the last {@link Spool.takeDropped}. */
  readonly dropped: number;
}

/** A queue of lines on disk. Any number of processes can append, and one at a time can drain. */
export class Spool {
  readonly #folder: Folder;
  readonly #flusher: Flusher;
  #isClosed = false;
  /** Serializes this process's appends. */
  #appends: Promise<unknown> = Promise.resolve();
  #draining: Promise<DrainOutcome | undefined> | undefined;

  /** @internal */
  constructor(folder: Folder) {
    this.#folder = folder;
    this.#flusher = new Flusher(folder);
  }

  /**
   * Appends lines to the queue. Once the promise resolves, they survive a process crash and a power
   * failure. If one append resolves before another starts, its lines are delivered first.
   *
   * When the spool is full, the oldest `expendable` lines are dropped to make room for lines that
   * aren't expendable. New lines that still don't fit are dropped and counted.
   *
   * @throws {@link SpoolError} `line-too-long` or `invalid-line` if a line is rejected, in which
   * case none are stored
   * @throws {@link SpoolError} `no-space`, `unavailable` or `closed` if the write fails. Some lines
   * may have been stored, and with `no-space` the rest count as dropped
   */
  append(lines: readonly SpoolLine[]): Promise<AppendOutcome>;
  /** @internal `label` is a name for {@link Spool.linesByLabel}: letters, digits, `_` and `-`. */
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- only the first is public
  append(lines: readonly SpoolLine[], label?: string): Promise<AppendOutcome>;
  async append(lines: readonly SpoolLine[], label = ''): Promise<AppendOutcome> {
    const outcome = await this.write(lines, label);
    await this.flush();
    return outcome;
  }

  /** @internal The first half of `append`. Several writes can share one {@link Spool.flush}. */
  write(lines: readonly SpoolLine[], label = ''): Promise<AppendOutcome> {
    // The caller may change its list while this append waits.
    const copy = lines.map((line) => ({ ...line }));
    const outcome = this.#appends.then(() => this.#guard(() => this.#append(copy, label)));
    this.#appends = outcome.catch(() => undefined);
    return outcome;
  }

  /** @internal Resolves once the finished writes are on the disk. */
  flush(): Promise<void> {
    const { path } = this.#folder.options;
    return this.#flusher
      .flush()
      .catch((error: unknown) => Promise.reject(toSpoolError(path, error)));
  }

  /**
   * Delivers all lines in order, batch by batch. Removes each batch after its delivery resolves. If
   * a delivery rejects, the drain rejects with the same error, and the batch stays. If the process
   * dies during a delivery, that batch is redelivered, so receivers have to handle duplicates.
   *
   * If another drain is in progress, it resolves with `busy: true`. A drain whose process has died
   * is taken over at once, or on another machine, after a minute of silence. Files that another
   * user owns are never read, but renamed to `odd-…`.
   */
  async drain(
    deliver: (lines: readonly string[]) => Promise<void>,
    { maxLines = 500, maxBytes = 1_048_576, signal, onLost }: DrainOptions = {},
  ): Promise<DrainOutcome> {
    checkLimits({ maxLines, maxBytes });
    const busy = { delivered: 0, left: true, busy: true };
    // If the spool is closed, fall through so that `#guard` throws.
    if (this.#draining !== undefined && !this.#isClosed) return busy;
    const limits = {
      maxLines,
      maxBytes,
      onLost,
      isStopped: () => this.#isClosed || signal?.aborted === true,
    };
    try {
      this.#draining = this.#withLock(deliver, (lock, track) =>
        drainLines(this.#folder, lock, track, limits),
      );
      return (await this.#draining) ?? busy;
    } finally {
      this.#draining = undefined;
    }
  }

  /**
   * Passes all lines to `select`, a file at a time, and keeps only those that it returns. Returns
   * false if another process is draining.
   * @internal
   */
  async filter(
    select: (lines: readonly string[]) => Promise<readonly string[]>,
    onLost: DrainOptions['onLost'],
  ): Promise<boolean> {
    const isDone = await this.#withLock(select, (lock, track) =>
      filterLines(this.#folder, lock, track, onLost),
    );
    return isDone === true;
  }

  /** @internal Returns the line at a zero-based index, without removing it. */
  peek(index: number): Promise<string | undefined> {
    return this.#guard(() => peekLine(this.#folder, index));
  }

  /**
   * Sets this many bytes of disk space aside, which any process can append into once the disk is
   * full. Call it again to top it up.
   * @throws {@link SpoolError} `no-space`, `unavailable` or `closed`
   */
  reserve(bytes: number): Promise<void> {
    return this.#guard(() => fillReserve(this.#folder, bytes));
  }

  /** Returns the current size. */
  async stats(): Promise<SpoolStats> {
    const { entries, counters } = await this.#guard(() => this.#folder.list());
    return { ...totalOf(entries), dropped: counters.reduce((sum, { number }) => sum + number, 0) };
  }

  /**
   * Returns the number of queued lines per label, without reading them. Unlabelled lines are
   * counted under the empty string.
   * @internal
   */
  async linesByLabel(): Promise<ReadonlyMap<string, number>> {
    const { entries } = await this.#guard(() => this.#folder.list());
    const groups = groupBy(entries, ({ label }) => label);
    return new Map(Array.from(groups, ([label, group]) => [label, totalOf(group).lines]));
  }

  /** Returns the number of dropped lines and resets it to 0. */
  takeDropped(): Promise<number> {
    return this.#guard(() => this.#folder.takeDropped());
  }

  /**
   * Stops any running drain after its current delivery. A spool keeps no files open, so that's the
   * only reason to call this. Appends that haven't started reject with `closed`, so await them
   * first.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([this.#appends.then(() => this.flush()), this.#draining]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #append(lines: readonly SpoolLine[], label: string): Promise<AppendOutcome> {
    try {
      return await appendLines(this.#folder, this.#flusher, lines, label);
    } catch (error) {
      if (errorCode(error) !== 'ENOENT') throw error;
      // The folder was deleted along with anything this call had written, so start over.
      await this.#folder.prepare();
      return appendLines(this.#folder, this.#flusher, lines, label);
    }
  }

  /** Runs a task that calls `deliver`, or returns undefined if another process has the lock. */
  async #withLock<Delivered, Result>(
    deliver: (lines: readonly string[]) => Promise<Delivered>,
    task: (lock: string, track: typeof deliver) => Promise<Result>,
  ): Promise<Result | undefined> {
    let delivery: Promise<Delivered> | undefined;
    const track: typeof deliver = (lines) => {
      delivery = Promise.resolve(lines).then(deliver);
      return delivery;
    };
    try {
      return await this.#guard(() => withDrainLock(this.#folder, (lock) => task(lock, track)));
    } catch (error) {
      // `#guard` wraps every error in a SpoolError. If `deliver` failed, rethrow its own error.
      await delivery;
      throw error;
    }
  }

  /** Runs a task if the spool is open, and wraps file system errors. */
  async #guard<T>(task: () => Promise<T>): Promise<T> {
    const { path } = this.#folder.options;
    if (this.#isClosed) {
      throw new SpoolError('closed', `the spool ${path} is closed. Open it again`);
    }
    return task().catch((error: unknown) => Promise.reject(toSpoolError(path, error)));
  }
}

/**
 * Opens a spool, creating it if necessary.
 *
 * @throws {@link SpoolError} `not-a-spool`, `no-space` or `unavailable` if the folder is unusable
 * @throws RangeError if an option is invalid
 *
 * @example
 * ```ts
 * const spool = await openSpool({ path: '/var/lib/me/spool' });
 * await spool.append([{ text: '{"n":1}' }]);
 * await spool.drain(async (lines) => { await send(lines); });
 * ```
 */
export async function openSpool(options: SpoolOptions): Promise<Spool> {
  checkOptionNames('openSpool', options, OPTIONS);
  const { path, maxBytes = 67_108_864, maxLineBytes = 1_048_576, fsync = true } = options;
  if (path === '') throw new RangeError('path must not be empty');
  checkLimits({ maxBytes, maxLineBytes });
  const folder = new Folder({ path, maxBytes, maxLineBytes, fsync });
  await folder.prepare().catch((error: unknown) => Promise.reject(toSpoolError(path, error)));
  return new Spool(folder);
}

/** @throws RangeError unless each value is at least 1 */
function checkLimits(limits: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(limits)) {
    if (!(value >= 1)) throw new RangeError(`${name} must be at least 1`);
  }
}
