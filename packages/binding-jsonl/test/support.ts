import fs from 'node:fs';
import { join } from 'node:path';

import { replaceBuiltins } from '@aepkit/testkit/system';
import { build } from 'esbuild';

import {
  type FollowItem,
  followJsonl,
  type FollowOptions,
  type JsonlFollower,
} from '../src/follow.js';
import type { JsonlItem } from '../src/reader.js';

/** Ids of the Events in a list of items. */
export function ids(items: readonly (JsonlItem | FollowItem)[]): string[] {
  return items.flatMap((item) => (item.type === 'event' ? [item.event.id] : []));
}

/** Types of the items that are not Events. */
export function others(items: readonly (JsonlItem | FollowItem)[]): string[] {
  return items.flatMap((item) => (item.type === 'event' ? [] : [item.type]));
}

/** A follower that runs in the background. */
export interface Probe extends AsyncDisposable {
  readonly follower: JsonlFollower;
  readonly items: FollowItem[];
  /** Waits until the items match a condition. Rejects if the follower ends first. */
  until(fulfilled: (items: readonly FollowItem[]) => boolean): Promise<void>;
  /** Waits for this number of Events. */
  events(count: number): Promise<string[]>;
  /** Waits for an item of this type. */
  seen(type: FollowItem['type'], count?: number): Promise<void>;
  stop(): Promise<void>;
}

export function probe(path: string, options: FollowOptions = {}): Probe {
  const control = new AbortController();
  const follower = followJsonl(path, { ...options, signal: control.signal });
  const items: FollowItem[] = [];
  const watchers = new Set<() => void>();
  let failure: unknown;
  let ended = false;
  const changed = (): void => {
    for (const watcher of watchers) watcher();
  };
  const run = (async () => {
    try {
      for await (const item of follower) {
        items.push(item);
        changed();
      }
    } catch (error) {
      failure = error;
    }
    ended = true;
    changed();
  })();
  const until: Probe['until'] = (fulfilled) =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        if (fulfilled(items)) resolve();
        else if (ended) {
          reject(failure instanceof Error ? failure : new Error('the follower ended'));
        } else return;
        watchers.delete(look);
      };
      watchers.add(look);
      look();
    });
  const stop = async (): Promise<void> => {
    control.abort();
    await run;
  };
  return {
    follower,
    items,
    until,
    events: async (count) => {
      await until((all) => ids(all).length >= count);
      return ids(items);
    },
    seen: (type, count = 1) =>
      until((all) => all.filter((item) => item.type === type).length >= count),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Errors of a {@link faultyFileSystem}. */
export interface Faults {
  /**
   * For each write: the number of bytes that it may write, an error code, or `undefined` for a
   * complete write.
   */
  readonly writes: (number | string | undefined)[];
  readonly log: string[];
  /** For each function: an error code for its next call. */
  readonly fail: Partial<Record<'sync' | 'rename' | 'open', string>>;
  open: number;
  mostOpen: number;
  syncs: number;
  bytesRead: number;
}

const real = { ...fs.promises };

/** Calls back after each `stat` of a path. The callback can change the result. */
export function afterStat(path: string, callback: (stats: fs.BigIntStats) => void): void {
  replaceBuiltins(fs.promises, {
    async stat(name: string) {
      const stats = await real.stat(name, { bigint: true });
      if (name === path) callback(stats);
      return stats;
    },
  });
}

/** Adds counts and simulated errors to the real file system, until the end of the test. */
export function faultyFileSystem(): Faults {
  const faults: Faults = {
    writes: [],
    log: [],
    fail: {},
    open: 0,
    mostOpen: 0,
    syncs: 0,
    bytesRead: 0,
  };
  const check = (name: keyof Faults['fail']): void => {
    const code = faults.fail[name];
    if (code !== undefined) throw systemError(code);
  };
  const wrap = (file: fs.promises.FileHandle, path: string): object => ({
    stat: file.stat.bind(file),
    async read(into: Buffer, at: number, length: number, position: number) {
      const result = await file.read(into, at, length, position);
      faults.bytesRead += result.bytesRead;
      return result;
    },
    async write(bytes: Buffer) {
      const fault = faults.writes.shift();
      if (typeof fault === 'string') throw systemError(fault);
      faults.log.push(bytes.subarray(0, fault).toString());
      return file.write(bytes.subarray(0, fault));
    },
    sync: async () => faults.log.push(`dir ${path}`),
    async datasync() {
      check('sync');
      faults.syncs += 1;
      await file.datasync();
    },
    async close() {
      faults.open -= 1;
      await file.close();
    },
  });
  replaceBuiltins(fs.promises, {
    async open(path: string, flags: string, mode: number) {
      check('open');
      const file = await real.open(path, flags, mode);
      faults.mostOpen = Math.max(faults.mostOpen, ++faults.open);
      return wrap(file, path);
    },
    async rename(from: string, to: string) {
      check('rename');
      await real.rename(from, to);
    },
  });
  return faults;
}

export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: says the system`), { code });
}

/** Bundles a file of this folder with our sources, to run it as a child process. */
export async function program(name: string, folder: string): Promise<string> {
  const outfile = join(folder, `${name}.mjs`);
  await build({
    entryPoints: [join(import.meta.dirname, `${name}.ts`)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node22',
    logLevel: 'silent',
  });
  return outfile;
}

/** Reverses `encodeName`, or returns `undefined` for a hashed name. */
export function decodeName(name: string): string | undefined {
  return name.startsWith('%+') ? undefined : decodeURIComponent(name.replace(/%=.*/, ''));
}
