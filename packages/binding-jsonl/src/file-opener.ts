import { contentSize, isArchive } from './archives.js';
import { type FileEntry, fileId, stableId } from './file-system.js';
import type { FollowSettings } from './follow-options.js';
import { lost } from './items.js';
import type { JsonlPosition } from './position.js';
import { type Batches, Tail } from './tail.js';
import type { Watcher } from './watcher.js';

/** Opens a follower's files, which can be renamed at any moment. It skips those that are open. */
export class FileOpener {
  readonly #settings: FollowSettings;
  readonly #watcher: Watcher;
  readonly #tails: () => readonly Tail[];

  /** @param tails returns the files that the follower has open */
  constructor(settings: FollowSettings, watcher: Watcher, tails: () => readonly Tail[]) {
    this.#settings = settings;
    this.#watcher = watcher;
    this.#tails = tails;
  }

  /**
   * Opens a file at its start. Returns `undefined` if it was just moved away, or replaced by one
   * that is already open.
   */
  async openNew(path: string): Promise<Tail | undefined> {
    const tail = await Tail.open(path, 'start', this.#settings);
    if (tail === undefined || !this.#isOpen(tail)) return tail;
    await tail.close();
    return undefined;
  }

  /** Opens the file whose content matches a position. Tries its inode first, then the newest. */
  async openAtPosition(
    position: JsonlPosition,
    files: readonly FileEntry[],
  ): Promise<Tail | undefined> {
    const candidates = files
      .filter(
        (file) => !isArchive(file) && file.stats.size >= position.offset && !this.#isOpen(file),
      )
      .reverse();
    const sameInode = candidates.filter(({ stats }) => fileId(stats) === position.file);
    // At offset 0 any content would match, so only the inode counts.
    const others = position.offset === 0 ? [] : candidates;
    for (const { path } of new Set([...sameInode, ...others])) {
      const tail = await Tail.open(path, position, this.#settings);
      if (tail !== undefined) return tail;
    }
    return undefined;
  }

  /**
   * Opens a file from a scan, or reports it as lost.
   *
   * @param position where to start if the content matches, rather than at 0
   */
  async *openRotated(file: FileEntry, position?: JsonlPosition): Batches<Tail | undefined> {
    if (this.#isOpen(file)) return undefined;
    const id = stableId(file);
    let found: FileEntry | undefined = file;
    let size: number | undefined;
    while (found !== undefined) {
      size = await contentSize(found);
      if (!isArchive(found)) {
        const tail =
          (position && (await Tail.open(found.path, position, this.#settings))) ??
          (await Tail.open(found.path, 'start', this.#settings));
        if (tail !== undefined && stableId(tail) === id) return tail;
        await tail?.close();
      } else if (size !== undefined) break;
      // While the caller was busy, another rotation may have renamed `log.1` to `log.2`.
      const tried: string = found.path;
      found = (await this.#watcher.rotatedFiles()).find(
        (each) => stableId(each) === id && each.path !== tried,
      );
    }
    if (size !== 0 && size !== position?.offset) {
      yield [lost({ file: fileId(file.stats), offset: 0 })];
    }
    return undefined;
  }

  #isOpen({ stats }: FileEntry): boolean {
    return this.#tails().some(({ id }) => id === fileId(stats));
  }
}
