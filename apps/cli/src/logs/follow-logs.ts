import { stat } from 'node:fs/promises';
import { relative } from 'node:path';

import { formatCount } from '@aepkit/activity';
import { type FollowItem, followJsonl, JsonlFollowError } from '@aepkit/binding-jsonl/follow';
import type { WireEvent } from '@aepkit/envelope';
import { delay, systemTimers } from '@aepkit/utils';

import { CliError, EXIT } from '../command.js';
import { issueText } from '../event-text.js';
import { say, sayOnce } from '../terminal.js';
import { logsBelow } from './find-logs.js';
import { logPositions, type PositionFile } from './positions.js';
import { type Line, localFilter, MAX_LINE_BYTES, readLines } from './read-lines.js';

/** Minimum time between two checks of a folder, in milliseconds. */
const MIN_INTERVAL_MS = 500;
/** The next check waits this many times as long as the last one took. */
const REST_FACTOR = 10;

/** Selects the Events of `aep tail`. */
export interface TailOptions {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  /** Whether to skip all Events that exist. */
  readonly live?: boolean;
  /** Number of the last Events to start with. Default: all. */
  readonly lines?: number;
  /** Whether to wait for more Events. */
  readonly follow: boolean;
  readonly positionFile: PositionFile | undefined;
  readonly signal: AbortSignal;
}

/**
 * Yields the Events of a log, of all logs in a folder, or of standard input (`-`), through rotation
 * and truncation. Reports invalid lines on standard error. Throws CliError.
 */
export async function* followLogs(
  root: string,
  { filter, live, lines, follow, positionFile, signal }: TailOptions,
): AsyncGenerator<WireEvent> {
  const matches = localFilter(filter);
  const { positions, track, save } = await logPositions(positionFile);
  /** State of the files of each log when it was last read. */
  let states = new Map<string, string>();
  /** Where to begin in a log that has no entry in `positions`. */
  let start: 'start' | 'end' = live === true ? 'end' : 'start';
  let invalidLines = 0;

  async function* eventsOf(
    path: string,
    items: AsyncIterable<FollowItem | Line>,
  ): AsyncGenerator<WireEvent, void> {
    for await (const item of items) {
      if (item.type === 'bad') invalidLines += 1;
      if (item.type !== 'event') report(path, item);
      else if (matches(item.event)) yield item.event;
    }
  }

  /** Yields the Events of one log. With `once`, it stops at the end of the file. */
  function readLog(path: string, { once }: { readonly once: boolean }): AsyncGenerator<WireEvent> {
    const log = relative(root, path);
    const follower = followJsonl(path, {
      once,
      ...(once && { watch: false }),
      from: positions.get(log) ?? start,
      signal,
      maxLineBytes: MAX_LINE_BYTES,
    });
    return eventsOf(path, track(log, follower));
  }

  /** Reads one log after the other, so that only one file is open. */
  async function* readChangedLogs(): AsyncGenerator<WireEvent> {
    const before = states;
    states = new Map();
    for await (const { path, files } of logsBelow(root)) {
      if (signal.aborted) return;
      const log = relative(root, path);
      states.set(log, await stateOf(files));
      try {
        if (states.get(log) !== before.get(log)) yield* readLog(path, { once: true });
      } catch (error) {
        if (!(error instanceof JsonlFollowError)) throw error;
        sayOnce(error.message);
      }
    }
    for (const log of positions.keys()) if (!states.has(log)) positions.delete(log);
    // All Events in a log that appears later are new.
    start = 'start';
  }

  async function* followFolder(): AsyncGenerator<WireEvent> {
    let began: number;
    do {
      began = performance.now();
      yield* readChangedLogs();
    } while (
      follow &&
      (await delay(
        systemTimers,
        Math.max(MIN_INTERVAL_MS, (performance.now() - began) * REST_FACTOR),
        signal,
      ))
    );
  }

  try {
    if (root === '-') {
      const events = eventsOf(root, readLines([root], MAX_LINE_BYTES, signal));
      return yield* lines === undefined ? events : await lastOf(events, lines, { byTime: false });
    }
    const stats = await stat(root).catch(() => undefined);
    if (stats === undefined && !follow) {
      throw new CliError(
        `${root} does not exist. To wait for it, leave out --no-follow`,
        EXIT.usage,
      );
    }
    const isFolder = stats?.isDirectory() === true;
    // `lastOf` reads the logs to their ends and so moves `positions` there. The second `yield*`
    // therefore repeats no Event.
    if (lines !== undefined && stats !== undefined) {
      yield* await lastOf(isFolder ? readChangedLogs() : readLog(root, { once: true }), lines, {
        byTime: isFolder,
      });
    }
    yield* isFolder ? followFolder() : readLog(root, { once: !follow });
  } catch (error) {
    throw error instanceof JsonlFollowError
      ? new CliError(
          `cannot follow ${root}: ${error.message}. Name a log file that you can read`,
          EXIT.usage,
        )
      : error;
  } finally {
    await save();
    if (invalidLines > 0) say(formatCount(invalidLines, 'invalid line'));
  }
}

/**
 * Returns the last Events, and never has many more in memory. Several logs are sorted by time. A
 * single log keeps its order.
 */
async function lastOf(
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
async function stateOf(files: readonly string[]): Promise<string> {
  const found = await Promise.all(
    files.map((file) => stat(file, { bigint: true }).catch(() => undefined)),
  );
  return found.map((stats) => stats && `${stats.ino}:${stats.size}:${stats.mtimeNs}`).join(' ');
}

function report(log: string, item: FollowItem | Line): void {
  if (item.type === 'bad') say(`${log}:${item.line}: invalid Event: ${issueText(item)}`);
  if (item.type === 'skipped-version') {
    sayOnce(
      `${log}:${item.line}: unknown protocol version ${JSON.stringify(item.version)}. Its lines are skipped`,
      `${log}\n${item.version}`,
    );
  }
  if (item.type === 'missing') say(`waiting for ${log}`);
  if (item.type === 'truncated') say(`${log} was truncated. Continuing from its beginning`);
  if (item.type === 'lost' && item.offset > 0) {
    say(
      `${log} was replaced since the last run. Continuing from its beginning. Earlier Events may be missing`,
    );
  }
  if (item.type === 'lost' && item.offset === 0) {
    say(`a rotated file of ${log} was removed before it was read. Its Events are missing`);
  }
  if (item.type === 'polling') {
    sayOnce(`the system does not report changes in ${item.directory}. Checking it every second`);
  }
}
