import { isAbandoned } from './drain-lock.js';
import { errorCode } from './files.js';
import { type Entry, type Folder, type Listing, nonce } from './folder.js';
import type { DrainOutcome } from './options.js';

/** Delivers batch by batch while `lock` is the newest one. */
export async function drainLines(folder: Folder, lock: string, deliver: (lines: readonly string[]) => Promise<void>, bounds: Bounds): Promise<DrainOutcome> {
  for (let delivered = 0; ; ) {
    const found = await folder.list();
    await clean(folder, found);
    const left = found.entries.length > 0;
    if (!left || bounds.isStopped() || found.locks[0]?.name !== lock) return { delivered, left, busy: false };
    await folder.touch(lock);
    const files = await inParallel(leading(found, bounds), (entry) => readFile(folder, entry));
    const lines = firstLines(files.flat().flatMap((file) => file.lines), bounds);
    if (lines.length > 0) await deliver(lines);
    await removeLines(folder, files.flat(), lines.length);
    delivered += lines.length;
  }
}

/** Limits of one drain. */
interface Bounds {
  readonly maxLines: number;
  readonly maxBytes: number;
  readonly isStopped: () => boolean;
}

/** The undelivered lines of an entry, and the number of lines that the disk has lost. */
interface EntryContent {
  readonly entry: Entry;
  readonly lines: readonly string[];
  readonly lost: number;
}

/** Returns the content of an entry, or nothing if it is gone. */
async function readFile(folder: Folder, entry: Entry): Promise<EntryContent[]> {
  try {
    const { lines, lost } = readLines(await folder.options.fileSystem.readFile(folder.pathOf(entry.name), entry.bytes), entry);
    return [{ entry, lines: lines.slice(entry.skipped), lost }];
  } catch (error) {
    // Move it away. It would block the queue forever, but it may belong to another user.
    if (errorCode(error) === 'ODD_ENTRY') await folder.rename(entry.name, `odd-${nonce()}-${entry.name}`);
    else if (errorCode(error) !== 'ENOENT') throw error;
    return [];
  }
}

/** Returns as many lines as fit into a batch, but at least one. */
function firstLines(lines: readonly string[], { maxLines, maxBytes }: Bounds): readonly string[] {
  let bytes = 0;
  for (const [index, line] of lines.entries()) {
    bytes += Buffer.byteLength(line) + 1;
    if (index > 0 && (index >= maxLines || bytes > maxBytes)) return lines.slice(0, index);
  }
  return lines;
}

/** Removes the first `count` lines of these entries. */
async function removeLines(folder: Folder, files: readonly EntryContent[], count: number): Promise<void> {
  const whole: EntryContent[] = [];
  let rest = count;
  for (const file of files) {
    if (file.lines.length > rest) break;
    whole.push(file);
    rest -= file.lines.length;
  }
  // If a file is gone, an append that needed room has dropped it during its delivery, and counted its lines.
  await inParallel(whole, async ({ entry, lines, lost }) => folder.countDropped((await folder.remove(entry.name)) ? lost : -lines.length));
  const partial = files[whole.length]?.entry;
  if (partial !== undefined && rest > 0) await folder.create(`skip-${partial.skipped + rest}-${partial.name}`);
}

/** Returns as many entries as a batch may need, according to their names. */
function leading({ entries }: Listing, { maxLines, maxBytes }: Bounds): readonly Entry[] {
  let lines = 0;
  let bytes = 0;
  for (const [index, entry] of entries.entries()) {
    if (lines >= maxLines || bytes >= maxBytes) return entries.slice(0, index);
    lines += entry.lines - entry.skipped;
    bytes += entry.bytes;
  }
  return entries;
}

/** Number of files that are read in parallel. Each one mostly waits for a thread, not for the disk. */
const PARALLEL = 16;

async function inParallel<T, R>(items: readonly T[], run: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += PARALLEL) results.push(...(await Promise.all(items.slice(at, at + PARALLEL).map(run))));
  return results;
}

/** Returns the complete lines of a file. Only a power cut can leave other content than the name says. */
function readLines(content: Buffer, entry: Entry): { lines: readonly string[]; lost: number } {
  const lines = content.toString('utf8').split('\n');
  const tail = lines.pop();
  if (content.length === entry.bytes && tail === '' && lines.length === entry.lines) return { lines, lost: 0 };
  // Blocks that never reached the disk read as zeros.
  const good = lines.filter((line) => line !== '' && !line.includes('\0'));
  return { lines: good, lost: Math.max(0, entry.lines - good.length) };
}

/** Removes outdated counts of delivered lines, and drafts of dead processes. */
async function clean(folder: Folder, { entries, skips, drafts }: Listing): Promise<void> {
  for (const { name, subject, number } of skips) {
    if (entries.find((entry) => entry.name === subject)?.skipped !== number) await folder.remove(name);
  }
  for (const name of drafts) if (await isAbandoned(folder, name, name.slice('tmp-'.length), ABANDONED_MS)) await folder.remove(name);
}

/** Age after which a draft is removed if its process cannot be checked. */
const ABANDONED_MS = 86_400_000;
