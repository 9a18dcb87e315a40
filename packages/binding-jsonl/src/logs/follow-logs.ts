import { stat } from 'node:fs/promises';
import { relative } from 'node:path';

import type { WireEvent } from '@aepkit/envelope';
import { defined, delay, systemTimers } from '@aepkit/utils';

import { JsonlFollowError, JsonlLogsError } from '../errors.js';
import { followJsonl } from '../follow-jsonl.js';
import type { FollowItem } from '../follow-options.js';
import { walkLogs } from './find-logs.js';
import { LogCursor, type LogPositionStore } from './log-cursor.js';
import { type Line, readLines, type ReadLinesOptions, STANDARD_INPUT } from './read-lines.js';

/** Minimum time between two checks of a folder, in milliseconds. */
const MIN_INTERVAL_MS = 500;
/** The next check waits this many times as long as the last one searched for changes. */
const REST_FACTOR = 10;

/**
 * An item of a log that is not an Event. `unreadable`: this log or subfolder is left out until it
 * changes.
 */
export type LogNote =
  | Exclude<FollowItem | Line, { readonly type: 'event' }>
  | { readonly type: 'unreadable'; readonly error: JsonlFollowError | JsonlLogsError };

/** Options of {@link followLogs}. */
export interface FollowLogsOptions extends ReadLinesOptions {
  /**
   * Where to start in an existing log that has no stored position. `oldest` includes its rotated
   * files. Default: `start`.
   */
  readonly from?: 'start' | 'oldest' | 'end';
  /** Starts with this many of the last Events. Default: all. */
  readonly last?: number | undefined;
  /** Ends after the existing Events, instead of waiting for more. Default: `false`. */
  readonly once?: boolean;
  /** Selects Events. Only those count for `last`. Default: all. */
  readonly matches?: (event: WireEvent) => boolean;
  /** Lets the next call continue where this one stopped. */
  readonly positions?: LogPositionStore | undefined;
  /** Receives invalid lines, and changes such as a rotation. */
  readonly onNote?: (path: string, note: LogNote) => void;
}

/**
 * Yields the Events of a log, of all logs below a folder, or of standard input (`-`), through
 * rotation and truncation. It checks a folder at most twice a second, and opens one log at a time.
 *
 * @throws {@link JsonlLogsError} `missing`, `unreadable`, `not-followable`; and errors of the store
 */
export async function* followLogs(
  root: string,
  options: FollowLogsOptions = {},
): AsyncGenerator<WireEvent> {
  const store = options.positions;
  const cursor = new LogCursor((await store?.load()) ?? {}, store);
  const follower = new LogsFollower(root, cursor, options);
  try {
    yield* root === STANDARD_INPUT ? follower.readInput() : follower.readPath();
  } catch (cause) {
    if (!(cause instanceof JsonlFollowError)) throw cause;
    const message = `cannot follow ${root}: ${cause.message}`;
    throw new JsonlLogsError('not-followable', message, { path: root, cause });
  } finally {
    await cursor.save();
  }
}

class LogsFollower {
  readonly #root: string;
  readonly #cursor: LogCursor;
  readonly #options: FollowLogsOptions;
  /** Fingerprint of each log when it was last read. */
  #fingerprints = new Map<string, string>();
  /** Where to begin in a log that has no position. */
  #start: 'start' | 'oldest' | 'end';
  /** Time that the latest check of the folder has spent on Events, in milliseconds. */
  #readingMs = 0;

  constructor(root: string, cursor: LogCursor, options: FollowLogsOptions) {
    this.#root = root;
    this.#cursor = cursor;
    this.#options = options;
    this.#start = options.from ?? 'start';
  }

  async *readInput(): AsyncGenerator<WireEvent> {
    const { last } = this.#options;
    const events = this.#selectEvents(STANDARD_INPUT, readLines([STANDARD_INPUT], this.#options));
    yield* last === undefined ? events : await takeLast(events, last, { byTime: false });
  }

  async *readPath(): AsyncGenerator<WireEvent> {
    const path = this.#root;
    const { last, once = false } = this.#options;
    const stats = await stat(path).catch(() => undefined);
    if (stats === undefined && once) {
      throw new JsonlLogsError('missing', `${path} does not exist`, { path });
    }

    const isFolder = stats?.isDirectory() === true;
    // `takeLast` reads the logs to their ends, and so moves the cursor there. The second `yield*`
    // therefore repeats no Event.
    if (last !== undefined && stats !== undefined) {
      const existing = isFolder ? this.#readChangedLogs() : this.#readLog(path, { once: true });
      yield* await takeLast(existing, last, { byTime: isFolder });
    }
    yield* isFolder ? this.#followFolder() : this.#readLog(path, { once });
  }

  async *#followFolder(): AsyncGenerator<WireEvent> {
    const { once = false, signal } = this.#options;
    for (;;) {
      const began = performance.now();
      yield* this.#readChangedLogs();
      if (once) return;

      // Otherwise a minute of old Events would delay the next new one by ten minutes.
      const searchMs = performance.now() - began - this.#readingMs;
      await delay(systemTimers, Math.max(MIN_INTERVAL_MS, searchMs * REST_FACTOR), signal);
      if (signal?.aborted === true) return;
    }
  }

  /** Reads one log after the other, so that only one file is open. */
  async *#readChangedLogs(): AsyncGenerator<WireEvent> {
    const before = this.#fingerprints;
    this.#fingerprints = new Map();
    this.#readingMs = 0;
    const onUnreadable = (error: JsonlLogsError): void =>
      this.#options.onNote?.(error.path ?? this.#root, { type: 'unreadable', error });
    for await (const { path, files } of walkLogs(this.#root, { onUnreadable })) {
      if (this.#options.signal?.aborted === true) return;
      const log = relative(this.#root, path);
      const fingerprint = await readFingerprint(files);
      this.#fingerprints.set(log, fingerprint);
      if (fingerprint === before.get(log)) continue;
      const began = performance.now();
      try {
        yield* this.#readLog(path, { once: true });
      } catch (error) {
        if (!(error instanceof JsonlFollowError)) throw error;
        this.#options.onNote?.(path, { type: 'unreadable', error });
      }
      this.#readingMs += performance.now() - began;
    }

    const { positions } = this.#cursor;
    for (const log of positions.keys()) if (!this.#fingerprints.has(log)) positions.delete(log);
    // All Events in a log that appears later are new, even if it was rotated since.
    this.#start = 'oldest';
  }

  /** Yields the Events of one log. With `once`, it stops at the end of the file. */
  #readLog(path: string, { once }: { readonly once: boolean }): AsyncGenerator<WireEvent> {
    const { signal, maxLineBytes } = this.#options;
    const log = relative(this.#root, path);
    const from = this.#cursor.positions.get(log) ?? this.#start;
    const follower = followJsonl(path, defined({ from, once, watch: !once, signal, maxLineBytes }));
    return this.#selectEvents(path, this.#cursor.track(log, follower));
  }

  async *#selectEvents(
    path: string,
    items: AsyncIterable<FollowItem | Line>,
  ): AsyncGenerator<WireEvent> {
    const { matches = () => true, onNote } = this.#options;
    for await (const item of items) {
      if (item.type !== 'event') onNote?.(path, item);
      else if (matches(item.event)) yield item.event;
    }
  }
}

/**
 * Returns the last Events, and never has many more in memory. Several logs are sorted by time. A
 * single log keeps its order.
 */
async function takeLast(
  events: AsyncIterable<WireEvent>,
  count: number,
  { byTime }: { readonly byTime: boolean },
): Promise<WireEvent[]> {
  let kept: WireEvent[] = [];
  const last = (): WireEvent[] => {
    if (byTime) kept.sort((a, b) => Date.parse(a.event.time) - Date.parse(b.event.time));
    return kept.slice(Math.max(0, kept.length - count));
  };
  for await (const wire of events) {
    kept.push(wire);
    // Cut the list only now and then, because that sorts it.
    if (kept.length >= 2 * count + 100) kept = last();
  }
  return last();
}

/** Returns a string that changes when the log is written or rotated. */
async function readFingerprint(files: readonly string[]): Promise<string> {
  const parts = files.map(async (file) => {
    const stats = await stat(file, { bigint: true }).catch(() => undefined);
    return stats === undefined ? '' : `${stats.ino}:${stats.size}:${stats.mtimeNs}`;
  });
  return (await Promise.all(parts)).join(' ');
}
