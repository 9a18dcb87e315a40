import { watch } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import { after, systemTimers, Wakeup } from '@aepkit/utils';
import { errorCode, orMissing } from '@aepkit/utils/files';

import { isArchive } from './archives.js';
import { isRotatedName, uncompressedName } from './file-names.js';
import {
  compareAge,
  type FileEntry,
  fileId,
  modifiedMs,
  stableId,
  statPath,
} from './file-system.js';
import type { FollowSettings } from './follow-options.js';
import type { FollowNote } from './items.js';

/** Without a limit, a dangling symlink would make a scan start over forever. */
const MAX_RESCANS = 3;

export type WakeReason = 'poll' | 'change';

/** Detects changes to a log and its rotated files, using `fs.watch` and polling. */
export class Watcher {
  /** The latest modification time among the rotated files of the last scan, or 0. */
  rotatedMs = 0;
  readonly #path: string;
  readonly #settings: FollowSettings;
  readonly #wakeup = new Wakeup();
  readonly #failures: FollowNote[] = [];
  /** The path and, for a symlink, its target. Rotated files can be next to either. */
  #paths: readonly string[];
  /** File ids from the last two scans, since a single scan can miss a file that's being renamed. */
  #recentScans: ReadonlySet<string>[] = [];
  /** Ids of the known files that no archive accounts for yet. */
  readonly #unarchived = new Set<string>();
  /** The watched paths and their folder ids, used to detect a replaced folder or symlink. */
  #watchKey: string | undefined;
  #unwatch = new AbortController();

  constructor(path: string, settings: FollowSettings) {
    this.#path = path;
    this.#paths = [path];
    this.#settings = settings;
  }

  /** Yields at the start, and whenever the files should be checked, until the signal aborts. */
  async *changes(): AsyncGenerator<WakeReason, void, void> {
    const { signal, pollMs } = this.#settings;
    const wake = (): void => this.#wakeup.wake();
    let isPollDue = true;
    let cancelPoll: (() => void) | undefined;
    signal?.addEventListener('abort', wake);
    try {
      while (signal?.aborted !== true) {
        // Start waiting before the check, so that a change during the check isn't missed.
        const changed = this.#wakeup.wait();
        if (isPollDue) {
          isPollDue = false;
          cancelPoll = after(systemTimers, pollMs, () => {
            isPollDue = true;
            wake();
          });
          await this.#watchFolders();
          yield 'poll';
        } else {
          yield 'change';
        }
        await changed;
      }
    } finally {
      signal?.removeEventListener('abort', wake);
      cancelPoll?.();
      this.#unwatch.abort();
    }
  }

  /** Returns a `polling` note for each folder that couldn't be watched since the last call. */
  takeFailures(): FollowNote[] {
    return this.#failures.splice(0);
  }

  /**
   * Returns the rotated files that aren't open and that no recent scan found, oldest first. That
   * includes the archives of files that it never saw.
   */
  async takeNewRotations(
    rotated: readonly FileEntry[],
    openFiles: readonly FileEntry[],
  ): Promise<FileEntry[]> {
    const openIds = new Set(openFiles.map(({ stats }) => fileId(stats)));
    const isKnown = (file: FileEntry): boolean =>
      openIds.has(fileId(file.stats)) || this.#wasScanned(stableId(file));
    const newFiles = rotated.filter((file) => !isKnown(file));
    for (const file of [...newFiles, ...openFiles]) {
      if (!isArchive(file) && !this.#wasScanned(stableId(file))) {
        this.#unarchived.add(stableId(file));
      }
    }
    const accountedFor = await this.#matchArchives(newFiles.filter(isArchive), rotated);

    const scan = new Set([...rotated, ...openFiles].map(stableId));
    this.#recentScans = [...this.#recentScans.slice(-1), scan];
    for (const id of this.#unarchived) if (!this.#wasScanned(id)) this.#unarchived.delete(id);
    this.rotatedMs = rotated.reduce((latest, file) => Math.max(latest, modifiedMs(file)), 0);
    return newFiles.filter((file) => !accountedFor.includes(file));
  }

  #wasScanned(id: string): boolean {
    return this.#recentScans.some((ids) => ids.has(id));
  }

  /** Returns one archive for each known file that's gone. Names shift, so they're no help. */
  async #matchArchives(archives: FileEntry[], rotated: readonly FileEntry[]): Promise<FileEntry[]> {
    if (archives.length === 0) return [];
    const stats = await statPath(this.#path);
    const present = new Set([...rotated.map(stableId), stats && stableId({ stats })]);
    const gone = [...this.#unarchived].filter((id) => !present.has(id)).slice(0, archives.length);
    for (const id of gone) this.#unarchived.delete(id);
    return archives.slice(0, gone.length);
  }

  /** Returns the rotated files, oldest first. An archive only counts once its original is gone. */
  async rotatedFiles(retries: number = MAX_RESCANS): Promise<FileEntry[]> {
    const { listSiblings } = this.#settings;
    const files = new Map<string, FileEntry>();
    for (const log of this.#paths) {
      const names = (await listSiblings?.(log)) ?? (await orMissing(readdir(dirname(log)))) ?? [];
      const rotatedNames = names.filter((name) =>
        isRotatedName(uncompressedName(name), basename(log)),
      );
      const originals = new Set(
        rotatedNames.sort().filter((name) => uncompressedName(name) === name),
      );
      const archives = rotatedNames.filter((name) => !originals.has(uncompressedName(name)));
      // In the other order, we could find both a file and the archive that has replaced it.
      for (const name of [...archives, ...originals]) {
        const path = join(dirname(log), name);
        const stats = await statPath(path);
        // It has just been renamed or compressed, so the list lacks its new name.
        if (stats === undefined && retries > 0) return this.rotatedFiles(retries - 1);
        // A file that's renamed during the scan can turn up under both names.
        if (stats?.isFile() === true) files.set(stableId({ stats }), { path, stats });
      }
    }
    return [...files.values()].sort(compareAge);
  }

  async #watchFolders(): Promise<void> {
    // Keep a missing target, or its rotated files would be forgotten, and then read again.
    this.#paths = (await withLinkTarget(this.#path)) ?? this.#paths;
    if (this.#settings.watch === false) return;

    const folders = await Promise.all(this.#paths.map((path) => statPath(dirname(path))));
    const folderIds = folders.map((stats) => (stats === undefined ? null : stableId({ stats })));
    const watchKey = JSON.stringify([this.#paths, folderIds]);
    if (watchKey === this.#watchKey) return;

    this.#watchKey = watchKey;
    this.#unwatch.abort();
    this.#unwatch = new AbortController();
    for (const [index, path] of this.#paths.entries()) {
      if (folders[index] !== undefined) this.#watch(dirname(path), basename(path));
    }
  }

  #watch(directory: string, logName: string): void {
    const fail = (error: unknown): void => {
      this.#failures.push({ type: 'polling', directory, errno: errorCode(error) });
    };
    try {
      watch(directory, { signal: this.#unwatch.signal }, (_event, name) => {
        // Some platforms don't report the file name.
        if (name === null || name.startsWith(logName)) this.#wakeup.wake();
      }).once('error', fail);
    } catch (error) {
      fail(error);
    }
  }
}

/** Returns the path and, for a symbolic link, its target, or `undefined` if the file is missing. */
async function withLinkTarget(path: string): Promise<string[] | undefined> {
  const [target, folder] = await Promise.all([
    orMissing(realpath(path)),
    orMissing(realpath(dirname(path))),
  ]);
  if (target === undefined || folder === undefined) return undefined;
  const isLink = target !== join(folder, basename(path));
  return isLink ? [path, target] : [path];
}
