import { findLosses, isArchive, isWrittenAfter } from './archives.js';
import { followError } from './errors.js';
import { FileOpener } from './file-opener.js';
import {
  compareAge,
  type FileEntry,
  fileId,
  modifiedMs,
  pathOption,
  statRegularFile,
} from './file-system.js';
import {
  type FollowOptions,
  type FollowSettings,
  resolveFollowOptions,
  type TailOptions,
} from './follow-options.js';
import type { FollowItem } from './items.js';
import { LateFiles } from './late-files.js';
import type { JsonlPosition } from './position.js';
import { type Batches, Tail } from './tail.js';
import { type WakeReason, Watcher } from './watcher.js';

/**
 * Follows a growing JSONL file (AEP-0003 §3.1). It survives rotation, deletion, truncation and
 * retargeted symlinks, and waits for a missing file to appear. After a rotation, the old file is
 * read to the end and then checked for late lines until it has been idle for `lateMs`. Compressed
 * files aren't read: a `lost` item tells you if one may hold lines that you haven't received. If
 * the file is replaced by a longer copy, as by rsync, only the new lines are read.
 *
 * Iteration ends, and all files are closed, when `signal` aborts or you break out of the loop. With
 * `live: false`, it ends after the existing lines, with a `tail` item if the last one has no line
 * feed yet. The follower never reads ahead of its caller.
 *
 * A copy that's seen while it's still shorter, as with a slow `cp`, is read from its start. There's
 * no `lost` for a gzip file whose size shows that you have all of its lines, or for a file that was
 * deleted, moved or given a name such as `app.1.log` before the follower saw it.
 *
 * @throws RangeError or TypeError if an option is invalid
 * @throws {@link JsonlFollowError} `invalid-position` if `from` is malformed; while iterating,
 * `not-a-file` or `unreadable` if the path can't be read
 *
 * @example
 * ```ts
 * const follower = followJsonl(path, { from: stored });
 * for await (const item of follower) {
 *   if (item.type === 'event') await handle(item.event);
 *   stored = follower.position();
 * }
 * ```
 */
export function followJsonl(path: string, options: FollowOptions = {}): JsonlFollower {
  return tailJsonl(path, options, {});
}

/** Like {@link followJsonl}, with options that aren't public. */
export function tailJsonl(path: string, options: FollowOptions, more: TailOptions): JsonlFollower {
  return new JsonlFollower(pathOption('path', path), { ...resolveFollowOptions(options), ...more });
}

/**
 * The iterable returned by {@link followJsonl}. It can only be iterated once.
 *
 * Files pass through three stages. A file that has taken over the path waits as the next file until
 * all earlier ones have been read. Then it's the current file. Once rotated, it stays open for a
 * while as a late file.
 */
export class JsonlFollower implements AsyncIterable<FollowItem> {
  readonly #path: string;
  readonly #settings: FollowSettings;
  readonly #watcher: Watcher;
  readonly #lateFiles: LateFiles;
  readonly #opener: FileOpener;
  #isStarted = false;
  #isReportedMissing = false;
  #current: Tail | undefined;
  #next: Tail | undefined;
  #hasYielded = false;
  /** Only advances once the files of a scan have been read or reported. */
  #rotatedMs = 0;

  /** @internal */
  constructor(path: string, settings: FollowSettings) {
    this.#path = path;
    this.#settings = settings;
    this.#watcher = new Watcher(path, settings);
    this.#lateFiles = new LateFiles(settings.lateMs);
    this.#opener = new FileOpener(settings, this.#watcher, () => this.#tails());
  }

  /**
   * Returns the position after the last item that the caller received, or `undefined` if no file
   * was found yet. It doesn't advance through the copy of a truncated file.
   */
  position(): JsonlPosition | undefined {
    const { from } = this.#settings;
    const saved = typeof from === 'object' ? from : undefined;
    // Until the first item, the open files may be past a loss that the caller hasn't heard of.
    if (saved !== undefined && !this.#hasYielded) return saved;
    // A resume would take the copy of a file for the file itself.
    const lateFiles = this.#lateFiles.tails.filter((tail) => !tail.isContinued);
    const late = lateFiles.map((tail) => tail.position());
    // While there's no current file, the newest late file takes its place.
    const position = this.#current?.position() ?? late.pop();
    if (position === undefined) return saved;
    if (late.length === 0 && this.#rotatedMs === 0) return position;
    return { ...position, rotatedMs: this.#rotatedMs, late };
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<FollowItem, void, void> {
    if (this.#isStarted) {
      throw new TypeError('a follower can be iterated only once. Create a new one');
    }
    this.#isStarted = true;
    const isAborted = (): boolean => this.#settings.signal?.aborted === true;
    for await (const items of this.#batches()) {
      // Check before taking an item, because that moves the position.
      if (isAborted()) return;
      for (const item of items) {
        this.#hasYielded = true;
        yield item;
        if (isAborted()) return;
      }
    }
  }

  async *#batches(): Batches {
    let isFirstRound = true;
    try {
      for await (const reason of this.#watcher.changes()) {
        // The watcher only resolves a symlink once it has started, so this can't precede the loop.
        if (isFirstRound) yield* this.#openFirstFile();
        isFirstRound = false;
        yield this.#watcher.takeFailures();
        yield* this.#readCurrent();
        yield* this.#lateFiles.read();
        yield* this.#followPath(reason);
        if (this.#settings.live !== false) continue;
        for (const tail of [...this.#lateFiles.tails, this.#current]) {
          if (tail !== undefined) yield await tail.rest();
        }
        return;
      }
    } catch (cause) {
      throw followError(cause, this.#path);
    } finally {
      await Promise.all(this.#tails().map((tail) => tail.close()));
    }
  }

  /**
   * Opens the first file. Scans for rotated files first, so that a rotation right after the opening
   * counts as new in the next scan.
   */
  async *#openFirstFile(): Batches {
    const { from, last } = this.#settings;
    const rotated = await this.#scanForRotations();
    if (typeof from === 'object') return yield* this.#resume(from, rotated);
    const readable = rotated.filter((file) => !isArchive(file));
    if (from === 'oldest' && readable.length > 0) return yield* this.#switchFile(readable);
    this.#rotatedMs = this.#watcher.rotatedMs;
    if ((await statRegularFile(this.#path)) === undefined) return;
    this.#current = await Tail.open(this.#path, last ? 'last' : from, this.#settings);
    if (this.#current !== undefined) yield this.#current.opened();
  }

  /**
   * Locates the files in a saved position, even if they were renamed, and yields whatever has been
   * written to rotated files since.
   */
  async *#resume(from: JsonlPosition, rotated: readonly FileEntry[]): Batches {
    const stats = await statRegularFile(this.#path);
    const files = stats === undefined ? rotated : [...rotated, { path: this.#path, stats }];
    this.#rotatedMs = from.rotatedMs ?? 0;
    // Open every file before the first item, or a position saved at that item would omit the rest.
    const gone = await this.#openLateFiles(from.late ?? [], files);
    const resumed = await this.#opener.openAtPosition(from, files);
    if (resumed === undefined) gone.push(from);
    else if (resumed.path !== this.#path) this.#lateFiles.add(resumed);
    else if (resumed.offset > 0) this.#current = resumed;
    // It may have been copied and truncated since, and then the copies come first.
    else this.#next = resumed;

    const newer = rotated.filter((file) => modifiedMs(file) > this.#rotatedMs);
    const readable = newer.filter((file) => !isArchive(file));
    const wasEmpty = this.#next !== undefined;
    // If every file is accounted for, a new archive is usually an old file, compressed late.
    const archives = newer
      .filter(isArchive)
      .filter((file) => gone.length > 0 || wasEmpty || isWrittenAfter(file, resumed));
    yield await findLosses(from, gone, archives, rotated);

    yield* this.#readRotated(this.#lateFiles.tails);
    if (this.#current !== undefined) {
      yield this.#current.opened();
    } else if (resumed === undefined || wasEmpty) {
      yield* this.#switchFile(readable);
    } else {
      // Use its stats from the scan, so that all the ages we compare are from the same moment.
      const resumedFile = rotated.find(({ path }) => path === resumed.path) ?? resumed;
      // Files of the same age count as newer, since duplicates are better than gaps.
      yield* this.#switchFile(
        rotated.filter((file) => !isArchive(file) && compareAge(file, resumedFile) >= 0),
      );
    }
  }

  /** Returns the positions whose files are gone. */
  async #openLateFiles(
    positions: readonly JsonlPosition[],
    files: readonly FileEntry[],
  ): Promise<JsonlPosition[]> {
    const gone: JsonlPosition[] = [];
    for (const position of positions) {
      const tail = await this.#opener.openAtPosition(position, files);
      if (tail === undefined) gone.push(position);
      else this.#lateFiles.add(tail);
    }
    return gone;
  }

  /** Switches files until the current one is the file at the path. */
  async *#followPath(reason: WakeReason): Batches {
    for (;;) {
      const stats = await statRegularFile(this.#path);
      if (stats === undefined) return yield* this.#handleMissing(reason);
      this.#isReportedMissing = false;
      const id = fileId(stats);
      if (id === this.#current?.id) return;
      // A late file may have been moved back to the path.
      this.#next = this.#lateFiles.take(id) ?? (await this.#opener.openNew(this.#path));
      // If the file has moved since `stat`, an empty batch lets the caller abort before we retry.
      if (this.#next === undefined) yield [];
      else yield* this.#switchFile(await this.#scanForRotations());
    }
  }

  async *#handleMissing(reason: WakeReason): Batches {
    // During a rotation the file is missing for a moment, so only a poll reports that.
    if (reason === 'poll' && !this.#isReportedMissing) {
      yield [{ type: 'missing', path: this.#path }];
      this.#isReportedMissing = true;
    }
    const rotated = await this.#scanForRotations();
    if (rotated.length > 0) yield* this.#switchFile(rotated);
  }

  /**
   * Reads the current file to its end, then the files that were rotated in between, then the next
   * file. Without a next file, the latest rotated one becomes the current one.
   */
  async *#switchFile(rotatedFiles: readonly FileEntry[]): Batches {
    let previous = this.#current;
    if (this.#current !== undefined) {
      yield* this.#readCurrent();
      yield [{ type: 'rotated', file: this.#current.id, offset: this.#current.offset }];
      this.#lateFiles.add(this.#current);
      this.#current = undefined;
    }

    for (const file of rotatedFiles) {
      const tail = yield* this.#opener.openRotated(file);
      if (tail === undefined) continue;
      if (previous !== undefined) await tail.continueFrom(previous);
      yield* this.#readRotated([tail]);
      previous = tail;
    }
    this.#rotatedMs = this.#watcher.rotatedMs;

    const next = this.#next;
    if (previous !== undefined) await next?.continueFrom(previous);
    this.#current = next ?? this.#lateFiles.takeNewest();
    this.#next = undefined;
    yield* this.#lateFiles.trim(this.#settings.maxLateFiles);
    if (next !== undefined) yield next.opened();
    yield* this.#readCurrent();
  }

  async *#readCurrent(): Batches {
    const tail = this.#current;
    if (tail === undefined) return;
    for (;;) {
      yield* this.#readCopiesOfUnreadFile();
      const ending = yield* tail.read();
      if (ending === 'end') return;
      yield [{ type: 'truncated', file: tail.id, offset: tail.offset }];
      yield* this.#readCopies(await this.#scanForRotations(), tail.position());
      await tail.seek(0);
    }
  }

  /** Until something has been read from a file, only a new copy shows that it was truncated. */
  async *#readCopiesOfUnreadFile(): Batches {
    if (this.#current?.offset !== 0) return;
    const { size, mtimeNs } = this.#current.stats;
    const now = await statRegularFile(this.#path);
    // Spare the scan if it still has what it was opened with.
    if (size > 0n && now?.size === size && now.mtimeNs === mtimeNs) return;
    const rotated = await this.#watcher.rotatedFiles();
    // A copy that has only just begun must still count as new once it's complete.
    if (now?.size !== 0n && rotated.at(-1)?.stats.size === 0n) rotated.pop();
    // Check after the scan, or files that were renamed in between would be taken for copies.
    const stats = await statRegularFile(this.#path);
    if (stats === undefined || fileId(stats) !== this.#current.id) return;
    const copies = await this.#watcher.takeNewRotations(rotated, this.#tails());
    yield* this.#readCopies(copies);
    if (copies.length > 0) yield* this.#readCopiesOfUnreadFile();
  }

  /** With copy-and-truncate rotation, the copies have the lines written since our last read. */
  async *#readCopies(copies: readonly FileEntry[], position?: JsonlPosition): Batches {
    for (const file of copies) {
      // An archive is only matched by its size, which a later copy could have by chance.
      const mayMatch = file === copies[0] || !isArchive(file);
      const copy = yield* this.#opener.openRotated(file, mayMatch ? position : undefined);
      if (copy === undefined) continue;
      try {
        if (copy.stats.size > copy.offset) yield copy.opened();
        yield* copy.read();
        yield await copy.rest();
      } finally {
        await copy.close();
      }
    }
    this.#rotatedMs = this.#watcher.rotatedMs;
  }

  /** Reads rotated files to their end, and keeps them open for late lines. */
  async *#readRotated(tails: readonly Tail[]): Batches {
    for (const tail of tails) {
      this.#lateFiles.add(tail);
      yield tail.opened();
      yield* tail.read();
    }
    // Keep one more, because the latest rotated file may become the current one.
    yield* this.#lateFiles.trim(this.#settings.maxLateFiles + 1);
  }

  async #scanForRotations(): Promise<FileEntry[]> {
    return this.#watcher.takeNewRotations(await this.#watcher.rotatedFiles(), this.#tails());
  }

  /** Returns every file that's open. */
  #tails(): Tail[] {
    const tails = [this.#current, this.#next, ...this.#lateFiles.tails];
    return tails.filter((tail) => tail !== undefined);
  }
}
