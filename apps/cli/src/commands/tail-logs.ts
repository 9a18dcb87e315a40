import { realpath, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { followJsonl, JsonlFollowError, type JsonlPosition } from '@aepkit/binding-jsonl/follow';
import { readJsonl } from '@aepkit/binding-jsonl/reader';
import type { WireEvent } from '@aepkit/envelope';

import { CliError, EXIT, interruptible } from '../command.js';
import { sayNothingShown } from '../event-line.js';
import { logsBelow } from '../logs/import-files.js';
import { LogView, type LogViewOptions } from '../logs/log-view.js';
import { defaultPositionFile, LogPositions } from '../logs/positions.js';
import { say } from '../terminal.js';

/** Minimum time between two checks of a folder, in milliseconds. */
const MIN_INTERVAL_MS = 500;
/** The next check waits this many times as long as the last one took. */
const REST_FACTOR = 10;
/** Maximum length of a line in bytes. */
const MAX_LINE_BYTES = 67_108_864;

type Start = 'start' | 'end';

/** Flags of `aep tail` that say where it starts and ends. */
interface RangeFlags {
  readonly live?: boolean;
  readonly fromStart?: boolean;
  readonly lines?: number;
  readonly follow?: boolean;
  readonly resume?: boolean;
  readonly state?: string;
}

/** Follows a log, or all logs in a folder, through rotation and truncation. Remembers how far each was shown. */
export async function tailLogs(path: string, options: RangeFlags, viewOptions: LogViewOptions): Promise<number> {
  const { follow = true, lines } = options;
  const { filter } = viewOptions;
  const view = new LogView(viewOptions);
  if (path === '-') return await interruptible((signal) => tailStream(view, signal));
  const folder = (await stat(path).catch(() => undefined))?.isDirectory() === true;
  const keep = options.resume !== false && options.live !== true;
  const name = await realpath(path).catch(() => resolve(path));
  const positions = new LogPositions(keep ? (options.state ?? defaultPositionFile(name, filter)) : undefined);
  const anew = options.fromStart === true || lines !== undefined;
  const resumed = !anew && (await positions.load()) > 0;
  if (resumed) say('continuing after the last run (--from-start shows everything)');
  return await interruptible(async (signal) => {
    const logs = new Logs({ path, view, positions, signal, start: options.live === true ? 'end' : 'start' });
    try {
      if (lines !== undefined) await logs.last(folder, lines);
      if (folder) await logs.followFolder(follow);
      else if (follow || lines === undefined) await logs.followFile(follow);
    } catch (error) {
      if (error instanceof JsonlFollowError) throw new CliError(`cannot follow ${path}: ${error.message}`, EXIT.usage);
      throw error;
    } finally {
      await positions.save();
      view.end();
    }
    if (view.empty && !follow && lines !== 0 && !signal.aborted) sayNothingShown({ filtered: filter !== undefined, resumed: resumed || options.live === true });
    return EXIT.ok;
  });
}

interface LogsOptions {
  readonly path: string;
  readonly view: LogView;
  readonly positions: LogPositions;
  readonly signal: AbortSignal;
  /** Start in a log that no run has shown. */
  readonly start: Start;
}

/** Receives each matching Event. Returns `false` to stop. */
type Take = (wire: WireEvent) => Promise<boolean>;

class Logs {
  readonly #options: LogsOptions;
  readonly #show: Take;
  /** State of the files of each log when it was last read. */
  readonly #states = new Map<string, string>();

  constructor(options: LogsOptions) {
    this.#options = options;
    const { view, signal } = options;
    this.#show = async (wire) => {
      await view.show(wire);
      return !view.full && !signal.aborted;
    };
  }

  async followFile(follow: boolean): Promise<void> {
    const { path, start } = this.#options;
    if (!follow && (await stat(path).catch(() => undefined)) === undefined) throw new CliError(`${path} does not exist`, EXIT.usage);
    await this.#read('', path, start, { once: !follow }, this.#show);
  }

  /**
   * Checks the folder again and again, and reads the logs that have changed, one after the other, so that only one file is open. Shows logs that
   * appear later from their beginning.
   */
  async followFolder(follow: boolean): Promise<void> {
    const { path: root, positions, view, signal } = this.#options;
    let { start } = this.#options;
    for (;;) {
      const began = performance.now();
      const seen = new Set<string>();
      for await (const { folder, name, files } of logsBelow(root)) {
        const path = join(folder, name);
        const log = relative(root, path);
        seen.add(log);
        const state = await stateOf(files);
        if (this.#states.get(log) === state) continue;
        this.#states.set(log, state);
        try {
          if (!(await this.#read(log, path, start, { once: true, watch: false }, this.#show))) return;
        } catch (error) {
          if (!(error instanceof JsonlFollowError)) throw error;
          view.unreadable(path, error.message);
        }
      }
      for (const log of this.#states.keys()) if (!seen.has(log)) this.#states.delete(log);
      positions.keepOnly(seen);
      if (!follow || signal.aborted) return;
      start = 'start';
      const rest = Math.max(MIN_INTERVAL_MS, (performance.now() - began) * REST_FACTOR);
      try {
        await pause(rest, undefined, { signal });
      } catch {
        return;
      }
    }
  }

  /** Shows the last `count` Events, and continues after them. */
  async last(folder: boolean, count: number): Promise<void> {
    const { path: root, view } = this.#options;
    let kept: WireEvent[] = [];
    const trim = (): void => {
      // Several logs are merged by time. A single log keeps its order.
      if (folder) kept.sort((a, b) => Date.parse(a.event.time) - Date.parse(b.event.time));
      kept = kept.slice(Math.max(0, kept.length - count));
    };
    const take: Take = (wire) => {
      kept.push(wire);
      if (kept.length >= 2 * count + 100) trim();
      return Promise.resolve(true);
    };
    if (folder) {
      for await (const found of logsBelow(root)) {
        const path = join(found.folder, found.name);
        const log = relative(root, path);
        this.#states.set(log, await stateOf(found.files));
        await this.#read(log, path, 'start', { once: true, watch: false }, take);
      }
    } else if ((await stat(root).catch(() => undefined)) !== undefined) {
      await this.#read('', root, 'start', { once: true, watch: false }, take);
    }
    trim();
    for (const wire of kept) {
      if (view.full) break;
      await view.show(wire);
    }
  }

  /** Reads a log from its stored position on. Returns `false` to stop. */
  async #read(log: string, path: string, start: Start, how: { once: boolean; watch?: false }, take: Take): Promise<boolean> {
    const { positions, view, signal } = this.#options;
    const from: JsonlPosition | Start = positions.get(log) ?? start;
    const follower = followJsonl(path, { ...how, from, signal, maxLineBytes: MAX_LINE_BYTES });
    if (view.full) return false;
    positions.reading(log, () => follower.position());
    let more = true;
    for await (const item of follower) {
      positions.showing();
      if (item.type !== 'event') view.note(path, item);
      else if (view.wants(item.event)) more = await take(item.event);
      positions.shown();
      if (!more) break;
    }
    positions.read();
    return more && !signal.aborted;
  }
}

async function tailStream(view: LogView, signal: AbortSignal): Promise<number> {
  const ended = new Promise<undefined>((resolve) => {
    signal.addEventListener('abort', () => {
      resolve(undefined);
    });
  });
  const items = readJsonl(wholeLines(process.stdin), { maxLineBytes: MAX_LINE_BYTES });
  for (;;) {
    const step = await Promise.race([items.next(), ended]);
    if (step === undefined || step.done === true) break;
    const item = step.value;
    if (item.type !== 'event') view.note('-', { ...item, file: '-' });
    else if (view.wants(item.event)) await view.show(item.event);
    if (view.full) break;
  }
  // An open standard input would keep the process running.
  process.stdin.destroy();
  view.end();
  return EXIT.ok;
}

/** Ends the last line of a pipe. Unlike a file, the pipe cannot grow after its end. */
async function* wholeLines(pipe: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* pipe;
  yield Buffer.from('\n');
}

/** Returns a string that changes when the log is written or rotated. */
async function stateOf(files: readonly string[]): Promise<string> {
  const states = await Promise.all(
    files.map(async (file) => {
      const facts = await stat(file, { bigint: true }).catch(() => undefined);
      return facts === undefined ? '' : `${facts.ino}:${facts.size}:${facts.mtimeNs}`;
    }),
  );
  return states.join(' ');
}
