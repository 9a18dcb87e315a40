// `secure_delete` zeroes deleted rows and freed pages. But when SQLite rebalances a B-tree, it can
// leave stale copies of rows in a page's unallocated region, between its cell pointers and its
// cells. Only VACUUM removes those, and it blocks all writes. So this zeroes the regions in the
// file itself. SQLite ignores their content, so neither a reader nor a crash can notice.
// Layout: https://www.sqlite.org/fileformat2.html#b_tree_pages
import { closeSync, fdatasyncSync, openSync, readSync, writeSync } from 'node:fs';

import { BUSY_TIMEOUT_MS, type Database, PAGE_BYTES } from './database.js';
import { HistoryError } from './errors.js';
import { fileSize } from './prepare-file.js';
import { truncateWal } from './wal-checkpoint.js';

const STEP_PAGES = 1024;
/** Header size of a B-tree page, by its first byte. */
const HEADER_BYTES: Readonly<Record<number, number>> = { 2: 12, 5: 12, 10: 8, 13: 8 };
/** Other pages begin with a page number. From this one on, its first byte could be one of those. */
const AMBIGUOUS_PAGE = 2 ** 25;
/** SQLite reserves this page for locks, and Windows refuses to read it. */
const LOCK_PAGE = 2 ** 30 / PAGE_BYTES + 1;
const WAL_HEADER_BYTES = 32;
const WAL_FRAME_BYTES = 24 + PAGE_BYTES;
const ZEROS = Buffer.alloc(PAGE_BYTES);

/** Returns the steps that remove stale text from a database and its write-ahead log. */
export type Scrub = () => Iterable<void>;

/** The file stays open until the thread ends, because closing it would release SQLite's locks. */
export function createScrub(db: Database, path: string): Scrub {
  let opened: number | undefined;
  return function* scrub() {
    opened ??= openSync(path, 'r+');
    const file = opened;
    for (let first = 1; first <= (db.value('PRAGMA page_count') ?? 0); first += STEP_PAGES) {
      if (!hasKnownLayout(db)) {
        db.exec('PRAGMA temp_store = FILE; VACUUM; PRAGMA temp_store = MEMORY');
        yield* withEmptyWal(db, path, () => undefined);
        return;
      }
      const next = Array.from({ length: STEP_PAGES }, (_, index) => first + index);
      // A commit between two steps can renumber a page, and so move it to the part that is done.
      yield* withEmptyWal(db, path, (changed) => scrubPages(file, [...next, ...changed]));
      // Otherwise a commit would write the stale text back from the cache.
      db.exec('PRAGMA shrink_memory');
      yield;
    }
  };
}

/** False for a file of 256 GiB, or one that another program has converted. */
function hasKnownLayout(db: Database): boolean {
  const sql = `SELECT page_size = ${PAGE_BYTES} AND auto_vacuum = 0 AND page_count < ${AMBIGUOUS_PAGE}
    FROM pragma_page_size, pragma_auto_vacuum, pragma_page_count`;
  return db.value(sql) === 1;
}

/**
 * Runs `work` with the write lock and an empty write-ahead log, so that no checkpoint of any
 * process can write to the file meanwhile. `work` gets the numbers of the pages that the log had.
 */
function* withEmptyWal(
  db: Database,
  path: string,
  work: (changed: readonly number[]) => void,
): Generator<void, void, void> {
  const wal = `${path}-wal`;
  const deadline = performance.now() + BUSY_TIMEOUT_MS;
  const changed = new Set<number>();
  do {
    for (const page of listWalPages(wal)) changed.add(page);
    truncateWal(db);
    const isDone = db.transaction('write', () => {
      if (fileSize(wal) > 0) return false;
      work([...changed]);
      return true;
    });
    if (isDone) return;
    yield;
  } while (performance.now() < deadline);
  throw new HistoryError(
    'unavailable',
    `${path}: the sessions are deleted, but their text is still in the file, because another program reads it. Close that program. The next start removes the text`,
  );
}

function* listWalPages(path: string): Iterable<number> {
  const file = openSync(path, 'r');
  const number = Buffer.alloc(4);
  try {
    for (let at = WAL_HEADER_BYTES; readSync(file, number, 0, 4, at) === 4; at += WAL_FRAME_BYTES) {
      yield number.readUInt32BE();
    }
  } finally {
    closeSync(file);
  }
}

function scrubPages(file: number, numbers: readonly number[]): void {
  const page = Buffer.alloc(PAGE_BYTES);
  for (const number of numbers.filter((each) => each > 0 && each !== LOCK_PAGE)) {
    const position = (number - 1) * PAGE_BYTES;
    if (readSync(file, page, 0, PAGE_BYTES, position) < PAGE_BYTES) continue;
    const header = HEADER_BYTES[page.readUInt8(0)];
    if (header === undefined) continue;
    const start = header + 2 * page.readUInt16BE(3);
    const unallocated = page.subarray(start, page.readUInt16BE(5));
    const zeros = ZEROS.subarray(0, unallocated.length);
    if (!unallocated.equals(zeros)) writeSync(file, zeros, 0, zeros.length, position + start);
  }
  fdatasyncSync(file);
}
