import { errorCode } from '@aepkit/spool/files';

import { JsonlFollowError } from './errors.js';
import { isMissing, pathOption } from './file-system.js';
import { type FollowItem, type FollowOptions, type FollowSettings, type JsonlPosition, resolveFollowOptions } from './follow-options.js';
import { Tail, type TailStart } from './tail.js';
import { type Changes, compareAge, type Sibling, siblingsOf, type WatchedName, watchedNames, Watcher } from './watcher.js';

/** A followed file. Iterate over it once. */
export interface JsonlFollower extends AsyncIterable<FollowItem> {
  /** Returns the position after the last item that the caller received, or `undefined` if no file was found yet. */
  position(): JsonlPosition | undefined;
}

/**
 * Follows a growing JSONL file (AEP-0003 §3.1). Continues after rotation, deletion, truncation and changed symbolic links, and waits
 * for a missing file. After a rotation, the old file is read to its end and then checked for late lines during `lateMs`.
 *
 * The iteration ends when `signal` aborts or the caller leaves the loop; with `once`, after the existing lines. All files are then
 * closed. The follower does not read ahead of its caller. It throws {@link JsonlFollowError} `not-a-file` or `unreadable`.
 *
 * @throws RangeError or TypeError for invalid options, {@link JsonlFollowError} `invalid-position`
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
  return new Follower(pathOption('path', path), resolveFollowOptions(options));
}

/** Items of one file, or notes without a file. */
interface Batch {
  readonly tail?: Tail;
  readonly items: readonly FollowItem[];
}

type Batches<Result = void> = AsyncGenerator<Batch, Result, void>;

interface LateFile {
  readonly tail: Tail;
  readonly until: number;
}

class Follower implements JsonlFollower {
  readonly #path: string;
  readonly #settings: FollowSettings;
  #started = false;
  #names: readonly WatchedName[] = [];
  #current: Tail | undefined;
  /** The file that becomes the current one after all earlier files were read. */
  #next: Tail | undefined;
  /** Rotated files, oldest first. */
  #late: LateFile[] = [];
  /** Keys of rotated files that need not be read, from the last two scans. One scan can miss a file while it is renamed. */
  #known: ReadonlySet<string> = new Set();
  #knownBefore: ReadonlySet<string> = new Set();
  #absent = false;

  constructor(path: string, settings: FollowSettings) {
    this.#path = path;
    this.#settings = settings;
  }

  position(): JsonlPosition | undefined {
    const late = this.#late.map(({ tail }) => tail.position());
    // Between two files, continue after the earlier one.
    const own = this.#current?.position() ?? late.pop();
    return own === undefined || late.length === 0 ? own : { ...own, late };
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<FollowItem, void, void> {
    if (this.#started) throw new TypeError('a follower can be iterated only once');
    this.#started = true;
    for await (const { tail, items } of this.#batches()) {
      for (const item of items) {
        if (this.#isAborted()) return;
        tail?.delivered(item);
        yield item;
      }
      tail?.deliveredAll();
    }
  }

  async *#batches(): Batches {
    const watcher = new Watcher(this.#settings);
    try {
      await this.#watch(watcher);
      yield* this.#begin();
      do {
        const changes = watcher.take();
        if (changes.polled) await this.#watch(watcher);
        for (const { directory, error } of watcher.failures()) yield note({ type: 'polling', directory, errno: errorCode(error) });
        yield* this.#checkFiles(watcher, changes);
      } while (!this.#settings.once && (await watcher.wait()));
    } catch (error) {
      throw this.#failure(error);
    } finally {
      watcher.close();
      const open = [this.#current, this.#next, ...this.#late.map(({ tail }) => tail)];
      await Promise.all(open.map(async (tail) => tail?.close()));
    }
  }

  /** Opens the file. Lists rotated files first, so that the next scan finds every later rotation. */
  async *#begin(): Batches {
    const { from } = this.#settings;
    const siblings = await this.#list();
    if (typeof from === 'object') return yield* this.#resume(from, siblings);
    this.#current = await this.#open(this.#path, from);
    if (this.#current !== undefined) yield opened(this.#current);
  }

  /** Finds the files of a position by their content, even if they were renamed, and yields everything written since. */
  async *#resume(from: JsonlPosition, siblings: readonly Sibling[]): Batches {
    for (const position of from.late ?? []) {
      const tail = await this.#find(position, siblings);
      if (tail !== undefined) yield* this.#addLate(tail);
    }
    const own = await this.#find(from, siblings);
    if (own === undefined) {
      if (from.offset > 0) yield note({ type: 'lost', file: from.file, offset: from.offset });
      return;
    }
    if (own.path === this.#path) {
      this.#current = own;
      yield opened(own);
      return;
    }
    yield* this.#addLate(own);
    const origin = siblings.find(({ path }) => path === own.path);
    // If the order is unknown, yield Events twice rather than skip them.
    for (const sibling of siblings) if (origin !== undefined && compareAge(sibling, origin) >= 0) yield* this.#addMissed(sibling);
    this.#current = this.#late.pop()?.tail;
  }

  /** Opens the file of a position: first by inode, then by content. */
  async #find(position: JsonlPosition, siblings: readonly Sibling[]): Promise<Tail | undefined> {
    const info = await this.#info();
    const files = info === undefined ? [] : [{ path: this.#path, info }];
    files.push(...siblings.toReversed());
    const same = files.filter((file) => file.info.id === position.file);
    const others = position.offset === 0 ? [] : files.filter((file) => file.info.id !== position.file);
    for (const file of [...same, ...others]) {
      if (file.info.size < position.offset || this.#isOpen(file.info.id)) continue;
      const tail = await this.#open(file.path, position);
      if (tail !== undefined) return tail;
    }
    return undefined;
  }

  async *#checkFiles(watcher: Watcher, { polled, siblingsChanged }: Changes): Batches {
    if (this.#current !== undefined) yield* this.#drainCurrent(this.#current);
    if (siblingsChanged) yield* this.#checkLateFiles();
    while (!this.#isAborted()) {
      const info = await this.#info();
      if (info === undefined) {
        if (polled && !this.#absent) yield note({ type: 'missing', path: this.#path });
        this.#absent ||= polled;
        const fresh = siblingsChanged ? await this.#scan() : [];
        if (fresh.length > 0) yield* this.#switchFile(undefined, fresh);
        return;
      }
      this.#absent = false;
      if (info.id === this.#current?.id) return;
      this.#next = this.#takeLate(info.id) ?? (await this.#open(this.#path, 'start'));
      if (this.#next === undefined) {
        watcher.again();
        return;
      }
      // The file was moved away and back between the two calls.
      if (this.#next.id === this.#current?.id) await this.#dropNext();
      else yield* this.#switchFile(this.#next, await this.#scan());
    }
  }

  /**
   * Switches to the next file. Reads the old file to its end, then the files that were rotated in between. If there is no file at the path,
   * the latest rotated file becomes the current one.
   */
  async *#switchFile(next: Tail | undefined, between: readonly Sibling[]): Batches {
    const previous = this.#current;
    if (previous !== undefined) {
      yield* this.#drainCurrent(previous);
      yield note({ type: 'rotated', file: previous.id, offset: previous.offset });
      this.#late.push({ tail: previous, until: this.#settings.now() + this.#settings.lateMs });
      this.#current = undefined;
    }
    for (const sibling of between) yield* this.#addMissed(sibling);
    this.#current = next ?? this.#late.pop()?.tail;
    this.#next = undefined;
    yield* this.#trimLate();
    if (next === undefined) return;
    yield opened(next);
    yield* this.#drainCurrent(next);
  }

  async *#addMissed({ path, info }: Sibling): Batches {
    if (this.#isOpen(info.id)) return;
    const tail = await this.#open(path, 'start');
    if (tail === undefined) yield note({ type: 'lost', file: info.id, offset: 0 });
    else if (this.#isOpen(tail.id)) await tail.close();
    else yield* this.#addLate(tail);
  }

  async *#addLate(tail: Tail): Batches {
    this.#late.push({ tail, until: this.#settings.now() + this.#settings.lateMs });
    yield opened(tail);
    yield* this.#drain(tail);
    // Keep one additional file: without a file at the path, the latest one becomes the current file.
    yield* this.#trimLate(1);
  }

  /** Checks rotated files for late lines. A writer that looked up the path just before the rotation still writes into the renamed file. */
  async *#checkLateFiles(): Batches {
    const now = this.#settings.now();
    for (const late of [...this.#late]) {
      const truncated = yield* this.#drain(late.tail);
      if (truncated || now >= late.until) yield* this.#retire(late);
    }
  }

  async *#trimLate(more = 0): Batches {
    while (this.#late.length > this.#settings.maxLateFiles + more) {
      const [oldest] = this.#late;
      if (oldest === undefined) return;
      yield* this.#drain(oldest.tail);
      yield* this.#retire(oldest);
    }
  }

  /** Continues to read a rotated file that was moved back. */
  #takeLate(id: string): Tail | undefined {
    const back = this.#late.find(({ tail }) => tail.id === id);
    this.#late = this.#late.filter((late) => late !== back);
    return back?.tail;
  }

  async #dropNext(): Promise<void> {
    await this.#next?.close();
    this.#next = undefined;
  }

  async *#retire(late: LateFile): Batches {
    this.#late = this.#late.filter((other) => other !== late);
    await late.tail.close();
    yield { items: late.tail.rest() };
  }

  async *#drainCurrent(tail: Tail): Batches {
    while (yield* this.#drain(tail)) {
      yield note({ type: 'truncated', file: tail.id, offset: tail.offset });
      yield* this.#recover(tail.position());
      tail.restart();
    }
  }

  /** Programs that truncate a log copy it first. The copy contains the lines written after our last read. */
  async *#recover(boundary: JsonlPosition): Batches {
    for (const { path, info } of (await this.#scan()).toReversed()) {
      if (boundary.offset === 0 || info.size <= boundary.offset) continue;
      const copy = await this.#open(path, boundary);
      if (copy === undefined) continue;
      try {
        yield opened(copy);
        yield* this.#drain(copy);
      } finally {
        await copy.close();
      }
      yield { items: copy.rest() };
      return;
    }
  }

  /** Reads to the end of a file. Returns whether the file was truncated. */
  async *#drain(tail: Tail): Batches<boolean> {
    while (!this.#isAborted()) {
      const read = await tail.read();
      if (read.type !== 'items') return read.type === 'truncated';
      yield { tail, items: read.items };
    }
    return false;
  }

  /** Returns rotated files that appeared since the last scan, oldest first. */
  async #scan(): Promise<readonly Sibling[]> {
    const [last, before] = [this.#known, this.#knownBefore];
    const siblings = await this.#list();
    return siblings.filter(({ info }) => !last.has(info.key) && !before.has(info.key) && !this.#isOpen(info.id));
  }

  async #list(): Promise<readonly Sibling[]> {
    const siblings = await siblingsOf(this.#names, this.#settings.isRotated, this.#settings.fileSystem);
    this.#knownBefore = this.#known;
    const open = [this.#current, this.#next, ...this.#late.map(({ tail }) => tail)];
    this.#known = new Set([...siblings.map(({ info }) => info.key), ...open.flatMap((tail) => tail?.key ?? [])]);
    return siblings;
  }

  async #watch(watcher: Watcher): Promise<void> {
    const { fileSystem } = this.#settings;
    this.#names = await watchedNames(this.#path, fileSystem);
    await watcher.watch(this.#names, async (directory) => (await fileSystem.info(directory))?.id);
  }

  async #info(): Promise<Sibling['info'] | undefined> {
    const info = await this.#settings.fileSystem.info(this.#path);
    if (info?.isFile === false) throw new JsonlFollowError('not-a-file', `${this.#path} is not a regular file`, { path: this.#path });
    return info;
  }

  /** Returns `undefined` if the file is missing or is not the file of the position. */
  async #open(path: string, start: TailStart): Promise<Tail | undefined> {
    // Reading from a pipe would remove its content, so check the type first.
    const info = path === this.#path ? await this.#info() : undefined;
    if (path === this.#path && info === undefined) return undefined;
    try {
      return await Tail.open(path, start, this.#settings);
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  #isOpen(id: string): boolean {
    return this.#current?.id === id || this.#next?.id === id || this.#late.some(({ tail }) => tail.id === id);
  }

  #isAborted(): boolean {
    return this.#settings.signal?.aborted === true;
  }

  #failure(error: unknown): unknown {
    const errno = errorCode(error);
    if (error instanceof JsonlFollowError || errno === undefined) return error;
    return new JsonlFollowError('unreadable', `${this.#path}: ${errno}`, { path: this.#path, cause: error });
  }
}

function note(item: FollowItem): Batch {
  return { items: [item] };
}

function opened(tail: Tail): Batch {
  const { offset, line } = tail.position();
  return note({ type: 'opened', file: tail.id, path: tail.path, offset, line });
}
