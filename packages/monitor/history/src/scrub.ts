// `secure_delete` zeroes deleted rows and freed pages. But when SQLite rebalances a B-tree, it can
// leave stale copies of rows in a page's unallocated region, between its cell pointers and its
// cells. Only VACUUM removes those, and it blocks all writes. So this zeroes the regions in the
// file itself. SQLite ignores their content, so neither a reader nor a crash can notice.
// Layout: https://www.sqlite.org/fileformat2.html#b_tree_pages
import { closeSync, fdatasyncSync, openSync, readSync, writeSync } from 'node:fs';

import { BUSY_TIMEOUT_MS, type Database, PAGE_BYTES } from './database.js';
import { HistoryError } from './errors.js';
import { fileSize } from './files.js';
import { withTempFiles } from './savepoints.js';
import { truncateWal } from './wal-checkpoint.js';

const STEP_PAGES = 1024;

/** B-tree page header sizes, keyed by the page type in the first byte. */
const PAGE_HEADER_BYTES: Readonly<Record<number, number>> = {
  0x02: 12, // interior index
  0x05: 12, // interior table
  0x0a: 8, // leaf index
  0x0d: 8, // leaf table
};
const CELL_COUNT_OFFSET = 3;
const CONTENT_START_OFFSET = 5;
const CELL_POINTER_BYTES = 2;

/**
 * Overflow and freelist pages start with a big-endian page number. From this number on, its first
 * byte could be mistaken for a B-tree page type.
 */
const FIRST_AMBIGUOUS_PAGE = 0x02_00_00_00;
/** SQLite reserves the page at 1 GiB for locks, and Windows refuses to read it. */
const LOCK_PAGE = 2 ** 30 / PAGE_BYTES + 1;

const WAL_HEADER_BYTES = 32;
const WAL_FRAME_HEADER_BYTES = 24;
const PAGE_NUMBER_BYTES = 4;
const ZEROS = Buffer.alloc(PAGE_BYTES);

/** Removes stale text from a database and its WAL, yielding between steps so commits can run. */
export type Scrub = () => Iterable<void>;

export function createScrub(db: Database, path: string): Scrub {
  // Stays open until the thread exits, because closing it would release SQLite's locks.
  let descriptor: number | undefined;
  const countPages = (): number => db.value('PRAGMA page_count') ?? 0;

  return function* scrub() {
    descriptor ??= openSync(path, 'r+');
    const file = descriptor;
    for (let first = 1; first <= countPages(); first += STEP_PAGES) {
      // Checked on every step, since the file can grow in between.
      if (!hasKnownLayout(db)) {
        yield* vacuum(db, path);
        return;
      }
      const pages = Array.from({ length: STEP_PAGES }, (_, index) => first + index);
      // A commit between steps can move a page into the range that's already been scrubbed.
      yield* withEmptyWal(db, path, (changed) => scrubPages(file, [...pages, ...changed]));
      // Drop the page cache, or a later commit would write the stale text back.
      db.exec('PRAGMA shrink_memory');
      yield;
    }
  };
}

/** The blocking fallback for files that can't be edited in place. */
function* vacuum(db: Database, path: string): Generator<void, void, void> {
  withTempFiles(db, () => db.exec('VACUUM'));
  yield* withEmptyWal(db, path, () => undefined);
}

/** False if the file has reached 256 GiB, or if another program has changed its page format. */
function hasKnownLayout(db: Database): boolean {
  const sql = `SELECT page_size = ${PAGE_BYTES} AND auto_vacuum = 0 AND page_count < ${FIRST_AMBIGUOUS_PAGE}
    FROM pragma_page_size, pragma_auto_vacuum, pragma_page_count`;
  return db.value(sql) === 1;
}

/**
 * Runs `work` under the write lock with an empty WAL, so no process can checkpoint into the file
 * meanwhile. `work` receives the page numbers that were in the WAL.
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
    `${path}: the sessions are deleted, but their text is still in the file, because another program is reading it. Close that program, and the text will be removed on the next start`,
  );
}

/** Yields the page number that each WAL frame starts with. */
function* listWalPages(path: string): Iterable<number> {
  const file = openSync(path, 'r');
  const pageNumber = Buffer.alloc(PAGE_NUMBER_BYTES);
  try {
    let position = WAL_HEADER_BYTES;
    while (readSync(file, pageNumber, { position }) === PAGE_NUMBER_BYTES) {
      yield pageNumber.readUInt32BE();
      position += WAL_FRAME_HEADER_BYTES + PAGE_BYTES;
    }
  } finally {
    closeSync(file);
  }
}

function scrubPages(file: number, pageNumbers: readonly number[]): void {
  const page = Buffer.alloc(PAGE_BYTES);
  for (const number of pageNumbers) {
    // Pages count from 1, but an unwritten WAL frame reads as 0.
    if (number === 0 || number === LOCK_PAGE) continue;
    const position = (number - 1) * PAGE_BYTES;
    if (readSync(file, page, { position }) < PAGE_BYTES) continue;

    const range = findUnallocated(page);
    if (range === undefined) continue;
    const bytes = page.subarray(range.start, range.end);
    const zeros = ZEROS.subarray(0, bytes.length);
    if (!bytes.equals(zeros)) writeSync(file, zeros, 0, zeros.length, position + range.start);
  }
  fdatasyncSync(file);
}

/**
 * Returns the gap between a B-tree page's cell pointers and its cells, or undefined for any other
 * page. That includes page 1, which starts with the file header and only holds the schema.
 */
function findUnallocated(page: Buffer): { start: number; end: number } | undefined {
  const headerBytes = PAGE_HEADER_BYTES[page.readUInt8(0)];
  if (headerBytes === undefined) return undefined;
  return {
    start: headerBytes + CELL_POINTER_BYTES * page.readUInt16BE(CELL_COUNT_OFFSET),
    end: page.readUInt16BE(CONTENT_START_OFFSET),
  };
}
