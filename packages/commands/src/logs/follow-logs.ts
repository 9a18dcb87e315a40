import type { BigIntStats } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';

import {
  type FollowItem,
  JsonlFollowError,
  type JsonlPosition,
  type ListSiblings,
} from '@aepkit/binding-jsonl/follow';
import { tailJsonl } from '@aepkit/binding-jsonl/internal';
import type { JsonlItem } from '@aepkit/binding-jsonl/reader';
import type { WireEvent } from '@aepkit/envelope';
import { BoundedMap, delay, systemTimers } from '@aepkit/utils';

import { JsonlLogsError } from './errors.js';
import { walkLogs } from './find-logs.js';
import { FolderIndex } from './folder-index.js';
import { LogCursor, type LogPositionStore } from './log-cursor.js';
import {
  type Line,
  readLineBatches,
  type ReadLinesOptions,
  readWholeFile,
  STANDARD_INPUT,
} from './read-lines.js';
import { findEnd, followByLine, isNewestStoreFile, isStoreFile } from './store-files.js';

const MIN_POLL_INTERVAL_MS = 500;
/** The poll interval is at least this many times the duration of the last scan. */
const POLL_BACKOFF_FACTOR = 10;
/** How long to keep a log that a scan no longer finds: it may be behind a symlink, or come back. */
const LINGER_MS = 60_000;
const MIN_TRIM_BATCH = 100;
const MAX_REPORTED_TAILS = 10_000;

/**
 * Anything in a log other than an Event. These two are each reported once:
 *
 * - `unreadable`: a log or subfolder is skipped until it changes, or a store lacks a file.
 * - `left-out`: a file or link in the folder isn't a log.
 */
export type LogNote =
  | Exclude<FollowItem | Line, { readonly type: 'event' }>
  | { readonly type: 'left-out' }
  | { readonly type: 'unreadable'; readonly error: JsonlFollowError | JsonlLogsError };

export interface FollowLogsOptions extends ReadLinesOptions {
  /**
   * Where to start in an existing log with no saved position. `oldest` includes its rotated files.
   *
   * @defaultValue `'start'`
   */
  readonly from?: 'start' | 'oldest' | 'end';
  /**
   * If set, starts this many Events from the end. In a single file, earlier lines may go unread, so
   * their problems aren't reported.
   */
  readonly last?: number | undefined;
  /**
   * Set to `false` to end after the existing Events, instead of waiting for more. A last line then
   * needs no line feed, unless `from` is `'end'`, or a call with `positions` can get it later.
   *
   * @defaultValue true
   */
  readonly live?: boolean;
  /** Filters the Events. Only matching ones count toward `last`. */
  readonly matches?: (event: WireEvent) => boolean;
  /** Lets the next call resume where this one stopped. */
  readonly positions?: LogPositionStore | undefined;
  /** Called for invalid lines, and for changes such as a rotation. */
  readonly onNote?: (path: string, note: LogNote) => void;
}

/**
 * Yields the Events from a log, from every log under a folder, or from standard input (`-`),
 * surviving rotation and truncation. A folder is polled at most twice a second, with one log open
 * at a time. Symlinks are followed, and a log is read only once even if several point to it. Errors
 * from the position store propagate to the caller.
 *
 * @throws {@link JsonlLogsError} `missing`, `unreadable` or `not-followable` if `root` can't be
 * read
 */
export async function* followLogs(
  root: string,
  options: FollowLogsOptions = {},
): AsyncGenerator<WireEvent> {
  const store = options.positions;
  const cursor = new LogCursor((await store?.load()) ?? {}, store);
  const follower = new LogsFollower(root, cursor, options);
  try {
    yield* root === STANDARD_INPUT ? follower.readInput() : await follower.openPath();
  } catch (cause) {
    if (!(cause instanceof JsonlFollowError)) throw cause;
    const message = `cannot follow ${root}: ${cause.message}`;
    throw new JsonlLogsError('not-followable', message, { path: root, cause });
  } finally {
    await cursor.save();
  }
}

type Events = AsyncIterable<WireEvent> | Iterable<WireEvent>;

interface ReadLogOptions {
  readonly live: boolean;
  /** Starts this many Events before the end, without reading the rest. */
  readonly last?: number;
  readonly listSiblings?: ListSiblings;
  /** Where to begin if the log has no position. */
  readonly start?: JsonlPosition | undefined;
  /** Keeps its place by line number if the file is replaced. */
  readonly byLine?: boolean;
}

/** A log in the followed folder. */
interface TrackedLog {
  /** Real paths of its files. */
  readonly files: readonly string[];
  /** When a scan last found it. */
  readonly foundAt: number;
  /** The state of its files when it was last read. */
  readonly fingerprint?: string | undefined;
}

class LogsFollower {
  readonly #root: string;
  readonly #cursor: LogCursor;
  readonly #options: FollowLogsOptions;
  /** Keyed by real path. */
  readonly #logs = new Map<string, TrackedLog>();
  /** Paths that the last scan skipped. */
  #skippedPaths = new Set<string>();
  /** Every pass over a log finds the half-written lines of its rotated files again. */
  readonly #reportedTails = new BoundedMap<true>(MAX_REPORTED_TAILS);
  /** Where to begin in a log that has no position. */
  #start: 'start' | 'oldest' | 'end';
  /** Position keys are relative to this path. A symlinked root may be retargeted later. */
  #base = '';
  /** How long the last scan took. */
  #scanMs = 0;

  constructor(root: string, cursor: LogCursor, options: FollowLogsOptions) {
    this.#root = root;
    this.#cursor = cursor;
    this.#options = options;
    this.#start = options.from ?? 'start';
  }

  async *readInput(): AsyncGenerator<WireEvent> {
    const lines = readLineBatches([STANDARD_INPUT], this.#options);
    yield* await this.#keepLast(this.#selectEvents(STANDARD_INPUT, lines));
  }

  /** Returns the Events rather than yielding them, since each generator slows them down. */
  async openPath(): Promise<Events> {
    const path = this.#root;
    const { last, live = true, positions } = this.#options;
    const stats = await stat(path).catch(() => undefined);
    if (stats === undefined && !live) {
      throw new JsonlLogsError('missing', `${path} does not exist`, { path });
    }

    if (stats?.isDirectory() === true) return await this.#openFolder();
    this.#base = path;
    if (stats?.isFile() !== true) return this.#readLog(path, { live });
    if (last === undefined) {
      return this.#readsWholeFiles ? this.#readOnce(path) : this.#readLog(path, { live });
    }
    if (positions !== undefined || this.#start !== 'start') {
      return this.#lastThen(this.#readLog(path, { live: false }), () =>
        this.#readLog(path, { live }),
      );
    }
    if (live) return this.#readLog(path, { live, last });
    // A single pass ignores rotated files, and must work in a folder that can't be listed.
    const listSiblings = () => Promise.resolve([]);
    // A last line without a line feed comes on top of the others.
    return await this.#keepLast(this.#readLog(path, { live, last, listSiblings }));
  }

  async #openFolder(): Promise<Events> {
    this.#base = await resolveParent(this.#root);
    const order = { byTime: true };
    if (this.#readsWholeFiles) return await this.#keepLast(this.#readFolderOnce(), order);
    if (this.#options.last === undefined) return this.#followFolder();
    return this.#lastThen(this.#readChangedLogs(), () => this.#followFolder(), order);
  }

  async #keepLast(events: AsyncIterable<WireEvent>, order = { byTime: false }): Promise<Events> {
    const { last } = this.#options;
    return last === undefined ? events : await takeLast(events, last, order);
  }

  /** Reading `existing` moves the cursor to the end of each log, so `follow` repeats no Events. */
  async *#lastThen(
    existing: AsyncIterable<WireEvent>,
    follow: () => Events,
    order = { byTime: false },
  ): AsyncGenerator<WireEvent> {
    yield* await this.#keepLast(existing, order);
    if (!this.#isSinglePass) yield* follow();
  }

  /** Nothing will continue from here, so a last line counts even without its line feed. */
  get #isSinglePass(): boolean {
    const { live, positions, from } = this.#options;
    return live === false && positions === undefined && from !== 'end';
  }

  get #readsWholeFiles(): boolean {
    return this.#isSinglePass && this.#start === 'start';
  }

  #readOnce(path: string): AsyncGenerator<WireEvent> {
    return this.#selectEvents(path, readWholeFile(path, this.#options));
  }

  async *#readFolderOnce(): AsyncGenerator<WireEvent> {
    await this.#scan(0);
    for (const [path, { files }] of this.#logs) {
      if (this.#options.signal?.aborted === true) return;
      try {
        // A log may consist of rotated files alone.
        if (files.includes(path)) yield* this.#readOnce(path);
      } catch (error) {
        if (!(error instanceof JsonlLogsError)) throw error;
        this.#options.onNote?.(path, { type: 'unreadable', error });
      }
    }
  }

  async *#followFolder(): AsyncGenerator<WireEvent> {
    const { live = true, signal } = this.#options;
    for (;;) {
      yield* this.#readChangedLogs();
      if (!live) return;

      await delay(
        systemTimers,
        Math.max(MIN_POLL_INTERVAL_MS, this.#scanMs * POLL_BACKOFF_FACTOR),
        signal,
      );
      if (signal?.aborted === true) return;
    }
  }

  /** Reads the logs sequentially, so that only one file is open at a time. */
  async *#readChangedLogs(): AsyncGenerator<WireEvent> {
    const changed = await this.#findChangedLogs();
    // The index is built after `stats`, so it's complete for any log that hasn't been replaced or
    // truncated since.
    const index = new FolderIndex();
    for (const [place, { path, stats }] of changed.entries()) {
      if (this.#options.signal?.aborted === true) return;
      const listSiblings: ListSiblings = async (file) =>
        hasOnlyGrown(stats, await statFile(path)) ? await index.findSiblings(file) : undefined;
      try {
        const isGrowing =
          this.#start === 'end' && isNewestStoreFile(path, changed[place + 1]?.path);
        const start = isGrowing ? await findEnd(path, listSiblings) : undefined;
        yield* this.#readLog(path, { live: false, listSiblings, start, byLine: isStoreFile(path) });
      } catch (error) {
        if (!(error instanceof JsonlFollowError)) throw error;
        this.#options.onNote?.(path, { type: 'unreadable', error });
      }
    }
    // A log that appears later is entirely new, including any files already rotated out of it.
    this.#start = 'oldest';
  }

  /** Also forgets the logs that are gone. */
  async #findChangedLogs(): Promise<{ path: string; stats: BigIntStats | undefined }[]> {
    const startedAt = performance.now();
    await this.#scan(startedAt);
    const changed = [];
    for (const [path, log] of this.#logs) {
      if (this.#options.signal?.aborted === true) return [];
      const fileStats = await Promise.all(log.files.map(statFile));
      const fingerprint = fileStats.map(toFingerprint).join('');
      if (log.foundAt < startedAt && startedAt - log.foundAt > LINGER_MS) {
        this.#logs.delete(path);
      } else if (fingerprint !== '' && fingerprint !== log.fingerprint) {
        this.#logs.set(path, { ...log, fingerprint });
        changed.push({ path, stats: fileStats[log.files.indexOf(path)] });
      }
    }

    const { positions } = this.#cursor;
    for (const name of positions.keys()) {
      if (!this.#logs.has(resolve(this.#base, name))) positions.delete(name);
    }
    this.#scanMs = performance.now() - startedAt;
    return changed;
  }

  async #scan(foundAt: number): Promise<void> {
    const reported = this.#skippedPaths;
    this.#skippedPaths = new Set();
    const report = (path: string, note: LogNote): void => {
      this.#skippedPaths.add(path);
      if (!reported.has(path)) this.#options.onNote?.(path, note);
    };
    const onUnreadable = (error: JsonlLogsError): void =>
      report(error.path ?? this.#root, { type: 'unreadable', error });
    const logs = walkLogs(this.#root, {
      onLeftOut: (path) => report(path, { type: 'left-out' }),
      onMissing: onUnreadable,
      onUnreadable,
    });
    for await (const log of logs) {
      if (this.#options.signal?.aborted === true) return;
      const { realPath } = log;
      const files = log.files.map((file) => join(dirname(realPath), basename(file)));
      const fingerprint = this.#logs.get(realPath)?.fingerprint;
      this.#logs.set(realPath, { files, foundAt, fingerprint });
    }
  }

  /** Yields the Events of one log. With `live: false`, it stops at the end of the file. */
  async *#readLog(
    path: string,
    { live, last, listSiblings, start, byLine = false }: ReadLogOptions,
  ): AsyncGenerator<WireEvent> {
    const { signal, maxLineBytes, matches } = this.#options;
    const log = relative(this.#base, path);
    const from = this.#cursor.positions.get(log) ?? start ?? this.#start;
    const follower = tailJsonl(
      path,
      { from, live, watch: live, signal, maxLineBytes, listSiblings },
      {
        last: last === undefined ? undefined : { count: last, matches },
        readsLastLine: this.#isSinglePass,
      },
    );
    const isIgnored = (item: FollowItem): boolean => {
      if (item.type !== 'tail' || this.#options.live === false) return false;
      // While we follow, a later pass gets the rest of the line.
      if (item.file === follower.position()?.file) return true;
      const key = `${item.file} ${item.start} ${item.end} ${log}`;
      const isReported = this.#reportedTails.get(key) === true;
      this.#reportedTails.set(key, true);
      return isReported;
    };
    for await (const item of this.#cursor.track(
      log,
      byLine ? followByLine(follower, from) : follower,
    )) {
      if (isIgnored(item)) continue;
      if (item.type !== 'event') this.#options.onNote?.(path, item);
      else if (matches?.(item) !== false) yield item;
    }
  }

  async *#selectEvents(
    path: string,
    batches: AsyncIterable<readonly (JsonlItem | Line)[]>,
  ): AsyncGenerator<WireEvent> {
    const { matches, onNote, signal } = this.#options;
    for await (const items of batches) {
      for (const item of items) {
        if (signal?.aborted === true) return;
        if (item.type !== 'event') onNote?.(path, { file: path, ...item });
        else if (matches?.(item) !== false) yield item;
      }
    }
  }
}

/** Returns the last `count` Events, using bounded memory. With `byTime`, they're sorted by time. */
async function takeLast(
  events: AsyncIterable<WireEvent>,
  count: number,
  { byTime }: { readonly byTime: boolean },
): Promise<WireEvent[]> {
  let buffer: WireEvent[] = [];
  const trimBuffer = (): WireEvent[] => {
    // A repeated line mustn't take another Event's place.
    buffer = [...new Map(buffer.map((wire) => [wire.json, wire])).values()];
    if (byTime) buffer.sort((a, b) => Date.parse(a.event.time) - Date.parse(b.event.time));
    return buffer.slice(Math.max(0, buffer.length - count));
  };
  for await (const wire of events) {
    buffer.push(wire);
    // Trimming involves a sort, so do it in batches.
    if (buffer.length >= 2 * count + MIN_TRIM_BATCH) buffer = trimBuffer();
  }
  return trimBuffer();
}

/** Resolves the symlinks in a path, except for its last segment. */
async function resolveParent(path: string): Promise<string> {
  const absolute = resolve(path);
  return join(await realpath(dirname(absolute)), basename(absolute));
}

function statFile(path: string): Promise<BigIntStats | undefined> {
  return stat(path, { bigint: true }).catch(() => undefined);
}

/** Returns a string that changes when a file is written or replaced. Empty if it is missing. */
function toFingerprint(stats: BigIntStats | undefined): string {
  return stats === undefined ? '' : `${stats.ino}:${stats.size}:${stats.mtimeNs} `;
}

/** Whether a file is unchanged or has only grown. */
function hasOnlyGrown(before: BigIntStats | undefined, now: BigIntStats | undefined): boolean {
  return before?.ino === now?.ino && (before?.size ?? 0n) <= (now?.size ?? 0n);
}
