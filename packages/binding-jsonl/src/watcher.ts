import { watch } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { after, type Timers, Wakeup } from '@aepkit/envelope/internal';

import { type FileInfo, isMissing, type JsonlFileSystem } from './file-system.js';

/**
 * Watches a folder and returns a function that stops. `changed` gets the name of the changed file, or `undefined` if the system does not
 * report it. `failed` is called at most once, if the folder cannot be watched or watching ends.
 */
export type DirectoryWatch = (directory: string, changed: (name: string | undefined) => void, failed: (error: unknown) => void) => () => void;

export const nodeWatch: DirectoryWatch = (directory, changed, failed) => {
  try {
    // Node closes a watcher before it reports an error.
    const watcher = watch(directory, (_event, name) => changed(name ?? undefined)).once('error', failed);
    return () => watcher.close();
  } catch (error) {
    failed(error);
    return () => undefined;
  }
};

/** Changes since the last check. */
export interface Changes {
  /** Whether a poll is due. Also true for the first check. */
  readonly polled: boolean;
  /** Whether another file in the folder changed, or the changed file is unknown. */
  readonly siblingsChanged: boolean;
}

/** A folder to watch, and the start of the relevant file names. */
export interface WatchedName {
  readonly directory: string;
  readonly base: string;
}

/** A folder that cannot be watched. */
interface WatchFailure {
  readonly directory: string;
  readonly error: unknown;
}

interface WatcherOptions {
  readonly watch: DirectoryWatch | undefined;
  readonly timers: Timers;
  readonly pollMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Wakes the follower when files change. Changes are remembered until the next `take`. To miss none, call `take`, check the files, and then
 * `wait`.
 */
export class Watcher {
  readonly #options: WatcherOptions;
  readonly #watches = new Map<string, { readonly id: string; bases: readonly string[]; readonly stop: () => void }>();
  readonly #failures: WatchFailure[] = [];
  #changes: { polled: boolean; siblingsChanged: boolean } | undefined = { polled: true, siblingsChanged: true };
  #stopTimer = (): void => undefined;
  readonly #wakeup = new Wakeup();
  readonly #onAbort = (): void => this.#wakeup.wake();

  constructor(options: WatcherOptions) {
    this.#options = options;
    options.signal?.addEventListener('abort', this.#onAbort);
    this.#schedulePoll();
  }

  /** Watches exactly these folders. `idOf` detects a folder that was replaced by another one. */
  async watch(names: readonly WatchedName[], idOf: (directory: string) => Promise<string | undefined>): Promise<void> {
    const { watch } = this.#options;
    if (watch === undefined) return;
    const wanted = Map.groupBy(names, ({ directory }) => directory);
    for (const [directory, { id, stop }] of this.#watches) {
      if (wanted.has(directory) && (await idOf(directory)) === id) continue;
      stop();
      this.#watches.delete(directory);
    }
    for (const [directory, inside] of wanted) {
      const bases = inside.map(({ base }) => base);
      const watched = this.#watches.get(directory);
      if (watched !== undefined) {
        watched.bases = bases;
        continue;
      }
      const id = await idOf(directory);
      if (id === undefined) continue;
      const stop = watch(directory, (name) => this.#changed(directory, name), (error) => this.#failures.push({ directory, error }));
      // Also store a folder that cannot be watched, so that it is not tried again.
      this.#watches.set(directory, { id, bases, stop });
      // Check for changes from before the folder was watched.
      this.again();
    }
  }

  /** Returns the folders that could not be watched since the last call. */
  failures(): readonly WatchFailure[] {
    return this.#failures.splice(0);
  }

  /** Requests another check immediately. */
  again(): void {
    this.#notice({ polled: false, siblingsChanged: true });
  }

  /** Returns the changes since the last `take`. */
  take(): Changes {
    const changes = this.#changes ?? { polled: false, siblingsChanged: false };
    this.#changes = undefined;
    return changes;
  }

  /** Waits for a change since the last `take`. Returns `false` if the signal was aborted. */
  async wait(): Promise<boolean> {
    const { signal } = this.#options;
    if (this.#changes === undefined && signal?.aborted !== true) await this.#wakeup.wait();
    return signal?.aborted !== true;
  }

  close(): void {
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    this.#stopTimer();
    for (const { stop } of this.#watches.values()) stop();
    this.#watches.clear();
  }

  #schedulePoll(): void {
    const { timers, pollMs } = this.#options;
    this.#stopTimer = after(timers, pollMs, () => {
      this.#schedulePoll();
      this.#notice({ polled: true, siblingsChanged: true });
    });
  }

  #changed(directory: string, name: string | undefined): void {
    const bases = this.#watches.get(directory)?.bases ?? [];
    if (name === undefined) this.again();
    else if (bases.includes(name)) this.#notice({ polled: false, siblingsChanged: false });
    else if (bases.some((base) => name.startsWith(base))) this.again();
  }

  #notice({ polled, siblingsChanged }: Changes): void {
    this.#changes ??= { polled: false, siblingsChanged: false };
    this.#changes.polled ||= polled;
    this.#changes.siblingsChanged ||= siblingsChanged;
    this.#wakeup.wake();
  }
}

/** A rotated file in the same folder. */
export interface Sibling {
  readonly path: string;
  readonly info: FileInfo;
}

/** Returns the folders that can contain the file and its rotated files: the folder of the path and, for a symbolic link, of its target. */
export async function watchedNames(path: string, fileSystem: JsonlFileSystem): Promise<WatchedName[]> {
  const named = { directory: dirname(path), base: basename(path) };
  try {
    const real = await fileSystem.resolve(path);
    const direct = join(await fileSystem.resolve(named.directory), named.base);
    return real === direct ? [named] : [named, { directory: dirname(real), base: basename(real) }];
  } catch (error) {
    if (isMissing(error)) return [named];
    throw error;
  }
}

/** Returns the rotated files, oldest first. */
export async function siblingsOf(names: readonly WatchedName[], isRotated: (name: string, base: string) => boolean, fileSystem: JsonlFileSystem): Promise<Sibling[]> {
  const siblings = new Map<string, Sibling>();
  for (const { directory, base } of names) {
    for (const name of await fileSystem.list(directory)) {
      if (!isRotated(name, base)) continue;
      const path = join(directory, name);
      const info = siblings.has(path) ? undefined : await fileSystem.info(path);
      if (info?.isFile === true) siblings.set(path, { path, info });
    }
  }
  return [...siblings.values()].sort((a, b) => compareAge(a, b) || compare(a.path, b.path));
}

/**
 * Returns a negative number if `a` is older, and 0 if that is unknown. Compares creation times first, because a late line changes the
 * modification time.
 */
export function compareAge(a: Sibling, b: Sibling): number {
  return compare(a.info.bornNs, b.info.bornNs) || compare(a.info.modifiedNs, b.info.modifiedNs);
}

function compare<T extends bigint | string>(a: T, b: T): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
