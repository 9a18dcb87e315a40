// The layout of a spool on disk. All state is in file names, so that one `rename` changes it
// atomically.
import { readdirSync } from 'node:fs';
import { chmod, open, readdir, rename, stat, unlink, utimes } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { errorCode, isPrivate, makeFolder, syncFolder } from '@aepkit/utils/files';

import { SpoolError } from './errors.js';

export interface SpoolOptions {
  /** The spool's folder. If necessary, it's created along with its parents, as a private folder. */
  readonly path: string;
  /**
   * Maximum size on disk in bytes, or `Infinity`. Each append takes up whole 4,096-byte blocks, and
   * concurrent appends may overshoot the limit.
   *
   * @defaultValue 67_108_864 (64 MiB)
   */
  readonly maxBytes?: number;
  /**
   * Maximum size of a line in bytes, or `Infinity`.
   *
   * @defaultValue 1_048_576 (1 MiB)
   */
  readonly maxLineBytes?: number;
  /**
   * Whether an append waits for the disk, so that its lines survive a power cut. Concurrent appends
   * share a flush.
   *
   * @defaultValue true
   */
  readonly fsync?: boolean;
}

/**
 * A file of lines. Its name holds all of its metadata, so there's no index to get out of sync:
 * `{seq}-{nonce}-{k|x}-{lines}-{bytes}-{label}.lines`, where `k` means keep, `x` means expendable,
 * and the label is optional.
 */
export interface Entry {
  readonly name: string;
  readonly seq: number;
  readonly expendable: boolean;
  readonly lines: number;
  readonly bytes: number;
  readonly label: string;
  /** How many lines have already been delivered, since a batch can end partway through an entry. */
  readonly skipped: number;
}

const ENTRY_NAME = /^(\d{13})-[0-9a-f]{12}-([kx])-(\d{1,9})-(\d{1,13})(?:-([\w-]+))?\.lines$/;

/**
 * Returns a new name for an entry.
 *
 * @throws {@link SpoolError} `unavailable` if no listing would recognize it: its lines would be
 * lost silently
 */
export function entryName({
  seq,
  expendable,
  lines,
  bytes,
  label,
}: Omit<Entry, 'name' | 'skipped'>): string {
  const number = String(seq).padStart(13, '0');
  const parts = [number, nonce(), expendable ? 'x' : 'k', lines, bytes];
  if (label !== '') parts.push(label);

  const name = `${parts.join('-')}.lines`;
  if (!ENTRY_NAME.test(name)) {
    throw new SpoolError(
      'unavailable',
      `cannot write ${name}: the label is invalid, or the sequence numbers are exhausted`,
    );
  }
  return name;
}

/**
 * Returns whether a folder has lines to deliver, without opening it as a spool. False if the folder
 * is missing or unreadable.
 */
export function hasLines(path: string): boolean {
  return listNames(path).some((name) => ENTRY_NAME.test(name));
}

/** Like {@link hasLines}, but also true if lines were dropped since the last `takeDropped`. */
export function hasLinesOrLosses(path: string): boolean {
  return listNames(path).some((name) => ENTRY_NAME.test(name) || /^dropped-[1-9]/.test(name));
}

function listNames(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}

/** The file that reserves space for when the disk is full (reserve.ts). */
export const RESERVE = 'reserve';

/** We assume the usual block size rather than asking the file system. */
export const BLOCK_BYTES = 4096;

/** Returns the disk space for a number of bytes, in whole blocks. */
export function diskBytes(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}

/**
 * Returns twelve random hex digits. They needn't be secure, and `node:crypto` loads too slowly for
 * a hook command.
 */
export function nonce(): string {
  return Math.floor(Math.random() * 2 ** 48)
    .toString(16)
    .padStart(12, '0');
}

/** An empty file whose name stores state: `{kind}-{number}-{subject}`. */
export interface StateFile {
  readonly name: string;
  readonly number: number;
  readonly subject: string;
}

export interface Listing {
  /** Sorted by `seq`, their place in the queue. */
  readonly entries: readonly Entry[];
  /** `skip-{lines}-{entry}`: the delivered lines of an entry. */
  readonly skips: readonly StateFile[];
  /** `dropped-{lines}-{nonce}`: the dropped lines. */
  readonly counters: readonly StateFile[];
  /**
   * `lock-{generation}-{holder or free}`, newest first. Only the newest counts. There can be
   * several, because a process that sees no lock creates one.
   */
  readonly locks: readonly StateFile[];
  /** Entries that are being written. */
  readonly drafts: readonly string[];
  readonly hasOtherFiles: boolean;
}

/**
 * A spool's files. Other processes change them concurrently, so every operation must cope with a
 * file having just been renamed or removed.
 */
export class Folder {
  readonly options: Required<SpoolOptions>;

  constructor(options: Required<SpoolOptions>) {
    this.options = options;
  }

  /** Creates the folder with its lock file and counter, and makes it private. */
  async prepare(): Promise<void> {
    const { path } = this.options;
    try {
      const outermost = makeFolder(path);
      if (outermost !== undefined && this.options.fsync) await syncParents(path, outermost);
    } catch (cause) {
      throw errorCode(cause) === 'EEXIST' || errorCode(cause) === 'ENOTDIR'
        ? new SpoolError('not-a-spool', `${path} is not a folder. Choose another path`, { cause })
        : cause;
    }
    const { uid, mode } = await stat(path);
    const { locks, counters, hasOtherFiles } = await this.list();
    // Every spool has a lock file. Unknown files without one mean that this folder isn't a spool.
    if (locks.length === 0 && hasOtherFiles) {
      throw new SpoolError('not-a-spool', `${path} contains other files. Choose an empty folder`);
    }
    // Windows has no user ids.
    if (uid !== (process.getuid?.() ?? uid)) {
      throw new SpoolError(
        'not-a-spool',
        `${path} belongs to another user. Choose a folder of your own`,
      );
    }
    if (!isPrivate({ uid, mode })) await chmod(path, 0o700);
    // Create the counter now, so that it also works when the disk is full.
    if (counters.length === 0) await this.create(`dropped-0-${nonce()}`);
    if (locks.length === 0) await this.create('lock-0-free');
  }

  async list(): Promise<Listing> {
    // Concurrent appends can share a `seq`. Any order will do for them, as long as it's stable.
    const names = (await readdir(this.options.path)).filter((name) => name !== RESERVE).toSorted();
    const skips = stateFiles(names, /^skip-(\d{1,9})-(.+\.lines)$/);
    const entries = findMatches(names, ENTRY_NAME).map((match) => toEntry(match, skips));
    const counters = stateFiles(names, /^dropped-(\d{1,15})-([0-9a-f]{12})$/);
    const locks = stateFiles(names, /^lock-(\d{1,15})-(.+)$/);
    const drafts = names.filter((name) => /\.lines\..+\.tmp$/.test(name));
    const recognizedCount =
      entries.length + skips.length + counters.length + locks.length + drafts.length;
    return {
      entries,
      skips,
      counters,
      locks,
      drafts,
      hasOtherFiles: recognizedCount < names.length,
    };
  }

  pathOf(name: string): string {
    return join(this.options.path, name);
  }

  /** Creates an empty file, unless it exists. */
  async create(name: string): Promise<void> {
    await succeeds(
      open(this.pathOf(name), 'wx', 0o600).then((file) => file.close()),
      'EEXIST',
    );
  }

  /** Returns false if another process got there first. */
  rename(from: string, to: string): Promise<boolean> {
    return succeeds(rename(this.pathOf(from), this.pathOf(to)));
  }

  /** Returns false if another process got there first. */
  remove(name: string): Promise<boolean> {
    return succeeds(unlink(this.pathOf(name)));
  }

  touch(name: string): Promise<boolean> {
    return succeeds(utimes(this.pathOf(name), new Date(), new Date()));
  }

  /**
   * Whether a file exists and is more than `ms` old. A timestamp that far in the future counts too,
   * since the clock must have been set back.
   */
  isOlder(name: string, ms: number): Promise<boolean> {
    return stat(this.pathOf(name)).then(
      ({ mtimeMs }) => Math.abs(Date.now() - mtimeMs) > ms,
      () => false,
    );
  }

  /**
   * Adds to the number of dropped lines. A negative number corrects the count for lines that were
   * delivered after all.
   */
  async countDropped(lines: number): Promise<void> {
    if (lines === 0) return;
    // If another process renames the counter first, try again.
    for (;;) {
      const { counters } = await this.list();
      const counter = counters.find(({ number }) => number + lines >= 0);
      if (counter === undefined) {
        if (lines > 0) await this.create(`dropped-${lines}-${nonce()}`);
        return;
      }
      if (await this.rename(counter.name, `dropped-${counter.number + lines}-${nonce()}`)) return;
    }
  }

  /** Resets the number of dropped lines to 0 and returns it. */
  async takeDropped(): Promise<number> {
    let total = 0;
    for (const { name, number } of (await this.list()).counters) {
      if (number > 0 && (await this.rename(name, `dropped-0-${nonce()}`))) total += number;
    }
    return total;
  }
}

/** Without its entry in its parent, a new folder would vanish in a power cut, lines and all. */
async function syncParents(path: string, outermost: string): Promise<void> {
  for (let folder = resolve(path); folder.length >= outermost.length; folder = dirname(folder)) {
    // We may be allowed to create a folder in a parent that we can't read.
    await succeeds(syncFolder(dirname(folder)), 'EACCES');
  }
}

function toEntry(match: RegExpExecArray, skips: readonly StateFile[]): Entry {
  const [name, seq, kind, lines, bytes, label = ''] = match;
  return {
    name,
    seq: Number(seq),
    expendable: kind === 'x',
    lines: Number(lines),
    bytes: Number(bytes),
    label,
    skipped: skips.find(({ subject }) => subject === name)?.number ?? 0,
  };
}

/** Returns the files of one kind, highest number first. */
function stateFiles(names: readonly string[], pattern: RegExp): StateFile[] {
  const files = findMatches(names, pattern).map(([name, number, subject = '']) => ({
    name,
    number: Number(number),
    subject,
  }));
  return files.sort((a, b) => b.number - a.number);
}

function findMatches(names: readonly string[], pattern: RegExp): RegExpExecArray[] {
  return names.map((name) => pattern.exec(name)).filter((match) => match !== null);
}

/** Waits for a change to a file. Returns false if it fails with the expected code. */
async function succeeds(change: Promise<unknown>, expected = 'ENOENT'): Promise<boolean> {
  try {
    await change;
    return true;
  } catch (error) {
    if (errorCode(error) === expected) return false;
    throw error;
  }
}

/** Returns the number of waiting lines in entries, and their size on disk. */
export function totalOf(entries: readonly Entry[]): {
  readonly lines: number;
  readonly bytes: number;
} {
  return {
    lines: entries.reduce((sum, { lines, skipped }) => sum + Math.max(0, lines - skipped), 0),
    bytes: entries.reduce((sum, { bytes }) => sum + diskBytes(bytes), 0),
  };
}

/** Files mostly wait for Node's thread pool rather than the disk, so we handle several at once. */
const CONCURRENCY = 16;

export async function mapConcurrently<T, R>(
  items: readonly T[],
  run: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += CONCURRENCY) {
    results.push(...(await Promise.all(items.slice(start, start + CONCURRENCY).map(run))));
  }
  return results;
}

/** Returns the longest prefix of `items` whose total size is within `capacity`. */
export function takeFitting<T>(
  items: readonly T[],
  capacity: number,
  sizeOf: (item: T) => number,
): readonly T[] {
  let total = 0;
  for (const [index, item] of items.entries()) {
    total += sizeOf(item);
    if (total > capacity) return items.slice(0, index);
  }
  return items;
}
