// A drain delivers the lines of a spool, and removes them. An entry is one file of lines, and a
// draft is an entry that is being written. The name of an entry states its numbers of lines and
// bytes. `Entry.skipped` is the number of its lines that were already delivered.
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';

import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import { type Entry, firstThatFit, type Folder, type Listing, nonce } from './folder.js';

/**
 * Number of files that are read in parallel. A read mostly waits for the thread pool of Node, not
 * for the disk.
 */
const PARALLEL = 16;
/** Age after which the writer of a draft counts as dead, in milliseconds. */
const ABANDONED_MS = 86_400_000;
/** Maximum length of a string in Node, in bytes of ASCII. */
const MAX_STRING_BYTES = 536_870_888;
/** Codes for a link, a socket, a device, or a file that only another user can read. */
const FOREIGN_FILE_CODES = new Set([
  'ELOOP',
  'EMLINK',
  'EFTYPE',
  'ENXIO',
  'ENODEV',
  'EACCES',
  'EPERM',
  'EISDIR',
]);

/** Options of {@link Spool.drain}. */
export interface DrainOptions {
  /** Maximum number of lines in a batch. Default 500. */
  readonly maxLines?: number;
  /** Maximum size of a batch in bytes. A single line may be larger. Default 1 MiB. */
  readonly maxBytes?: number;
  /** Ends the drain after the current delivery. */
  readonly signal?: AbortSignal;
}

/** Result of {@link Spool.drain}. */
export interface DrainOutcome {
  /** Number of lines that were delivered and removed. */
  readonly delivered: number;
  /** Whether there are more lines. */
  readonly left: boolean;
  /** Another process is reading the spool, so nothing was done. */
  readonly busy: boolean;
}

/** Limits of one drain. */
type Bounds = Required<Omit<DrainOptions, 'signal'>> & { readonly isStopped: () => boolean };

/** The undelivered lines of an entry, and the number of lines that the disk has lost. */
interface EntryContent {
  readonly entry: Entry;
  readonly lines: readonly string[];
  readonly lost: number;
}

/**
 * Delivers batch by batch while `lock` is the newest lock file. A newer one means that another
 * process has taken over.
 */
export async function drainLines(
  folder: Folder,
  lock: string,
  deliver: (lines: readonly string[]) => Promise<void>,
  bounds: Bounds,
): Promise<DrainOutcome> {
  let delivered = 0;
  for (;;) {
    const found = await folder.list();
    await clean(folder, found);
    const left = found.entries.length > 0;
    if (!left || bounds.isStopped() || found.locks[0]?.name !== lock) {
      return { delivered, left, busy: false };
    }
    await folder.touch(lock);

    const needed = entriesForBatch(found.entries, bounds);
    const files = (await inParallel(needed, (entry) => readEntry(folder, entry))).flat();
    const batch = cutBatch(files, bounds);
    if (batch.length > 0) await deliver(batch);
    await removeLines(folder, files, batch.length);
    delivered += batch.length;
  }
}

/** Returns the entries that together stay below both limits, and one more to fill the batch. */
function entriesForBatch(entries: readonly Entry[], { maxLines, maxBytes }: Bounds): Entry[] {
  const withinLines = firstThatFit(entries, maxLines - 1, ({ lines, skipped }) => lines - skipped);
  const withinBoth = firstThatFit(withinLines, maxBytes - 1, ({ bytes }) => bytes);
  return entries.slice(0, withinBoth.length + 1);
}

/** Returns the first lines within both limits. The first line may exceed `maxBytes` alone. */
function cutBatch(files: readonly EntryContent[], { maxLines, maxBytes }: Bounds): string[] {
  const lines = files.flatMap((file) => file.lines).slice(0, maxLines);
  const fitting = firstThatFit(lines, maxBytes, (line) => Buffer.byteLength(line) + 1);
  return lines.slice(0, Math.max(1, fitting.length));
}

/** Returns the complete lines of an entry, or nothing if it is gone. */
async function readEntry(folder: Folder, entry: Entry): Promise<EntryContent[]> {
  try {
    const content = await readOwnFile(folder.pathOf(entry.name), entry.bytes);
    const all = content.toString().split('\n');
    const unterminated = all.pop();
    const isIntact =
      unterminated === '' && content.length === entry.bytes && all.length === entry.lines;
    // An entry differs from the numbers in its name only after a power cut. Blocks that never
    // reached the disk read as zeros.
    const lines = isIntact ? all : all.filter((line) => line !== '' && !line.includes('\0'));
    const lost = Math.max(0, entry.lines - lines.length);
    return [{ entry, lines: lines.slice(entry.skipped), lost }];
  } catch (error) {
    // A file that we cannot read would block the spool for ever. It may belong to another user, so
    // we only rename it. No drain reads `odd-…` files.
    if (FOREIGN_FILE_CODES.has(errorCode(error) ?? '')) {
      await folder.rename(entry.name, `odd-${nonce()}-${entry.name}`);
    } else if (errorCode(error) !== 'ENOENT') {
      throw error;
    }
    return [];
  }
}

/**
 * Reads a regular file of this user. It reads only as many bytes as the name states, so that a
 * wrong file cannot take more memory.
 */
async function readOwnFile(path: string, bytes: number): Promise<Buffer> {
  // Do not follow links, and do not wait for the other end of a pipe. On Windows both flags are
  // undefined, which counts as 0.
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stats = await file.stat();
    const isOwn = stats.isFile() && stats.uid === (process.getuid?.() ?? stats.uid);
    if (!isOwn || bytes === 0 || bytes > MAX_STRING_BYTES) {
      throw new CodedError('EFTYPE', 'not a file of this spool');
    }
    return await (stats.size > bytes
      ? buffer(file.createReadStream({ end: bytes - 1 }))
      : file.readFile());
  } finally {
    await file.close();
  }
}

/** Removes the first `count` lines of these entries. */
async function removeLines(
  folder: Folder,
  files: readonly EntryContent[],
  count: number,
): Promise<void> {
  const complete = firstThatFit(files, count, ({ lines }) => lines.length);
  // If a file is gone, an append that needed room has dropped it during its delivery, and counted
  // its lines. Those lines have arrived after all, so a negative number takes that count back.
  await inParallel(complete, async ({ entry, lines, lost }) => {
    const wasThere = await folder.remove(entry.name);
    await folder.countDropped(wasThere ? lost : -lines.length);
  });

  const rest = count - complete.flatMap(({ lines }) => lines).length;
  const partial = files[complete.length]?.entry;
  // Entries are never rewritten. The name of an empty file records how many of their lines were
  // delivered.
  if (partial !== undefined && rest > 0) {
    await folder.create(`skip-${partial.skipped + rest}-${partial.name}`);
  }
}

/** Removes outdated counts of delivered lines, and drafts of dead processes. */
async function clean(folder: Folder, { entries, skips, drafts }: Listing): Promise<void> {
  for (const { name, subject, number } of skips) {
    if (entries.find((entry) => entry.name === subject)?.skipped !== number) {
      await folder.remove(name);
    }
  }
  for (const name of drafts) {
    if (await folder.isOlder(name, ABANDONED_MS)) await folder.remove(name);
  }
}

async function inParallel<T, R>(items: readonly T[], run: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += PARALLEL) {
    results.push(...(await Promise.all(items.slice(at, at + PARALLEL).map(run))));
  }
  return results;
}
