// Reads a history without taking its lock.
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

import { type Database, openReader, openWriter } from './database.js';
import { type DeriveGoal, deriveSome, isDerived } from './derive.js';
import { classifyError, HistoryError, withFileErrors } from './errors.js';
import { findEvent, scanEvents } from './event-queries.js';
import { fileSize } from './files.js';
import type { HistoryReader } from './history.js';
import { SCHEMA_VERSION } from './migrations.js';
import { deletedPosition, findDeletionTime, findPlaceholders } from './positions.js';
import { checkFile, ensureFile, hasContent, lockFile, prepareFile } from './prepare-file.js';
import { Reader } from './reader.js';
import { readState } from './schema.js';
import { search } from './search-queries.js';
import { listSenders } from './senders.js';
import { listChanges, listRows, listSessions } from './session-queries.js';
import { scanNotableCalls, scanUsage } from './trend-queries.js';

/** Derive in short steps, with pauses that let a running monitor commit. */
const STEP_MS = 20;
const PAUSE_MS = 10;

/** A history that another process may be writing. */
export interface ReadOnlyHistory extends HistoryReader {
  close(): void;
}

/**
 * Opens an existing history for reading, even while another process writes to it. An older schema
 * is upgraded first, as in {@link openHistory}; after that, only `caughtUp` may write. Commits by a
 * process that was killed are visible too. SQLite may create `-wal` and `-shm` files next to the
 * history.
 *
 * In the writing process, close it before the history, or it can lose its SQLite locks.
 *
 * @throws {@link HistoryError} if the file can't be read: `not-a-history`, `newer-schema`,
 * `older-schema`, `corrupt`, or `unavailable` (which includes a missing file). An upgrade can also
 * fail with `migration-failed`, or `locked` if the older version still has the file open.
 * @example
 * ```ts
 * const stored = readHistory('data/history.db');
 * for await (const { json } of stored.events()) process.stdout.write(`${json}\n`);
 * stored.close();
 * ```
 */
export function readHistory(path: string): ReadOnlyHistory {
  const db = withFileErrors(path, () => openUpgraded(path));
  const reader = new Reader(path, db);
  return {
    ...createQueries(reader),
    async caughtUp(part = 'search') {
      const { offset } = reader.readSync(() => readState(db));
      const goal = { part, upTo: offset };
      if (!reader.readSync(() => isDerived(db, goal))) await derive(path, goal, () => db.isOpen);
    },
    close: () => db.close(),
  };
}

/** Finishes any indexing or rebuilds that the writer left undone, say because it was killed. */
async function derive(path: string, goal: DeriveGoal, isOpen: () => boolean): Promise<void> {
  const db = withFileErrors(path, () => openWriter({ path }));
  try {
    while (isOpen() && !withFileErrors(path, () => deriveSome(db, goal, STEP_MS))) {
      await sleep(PAUSE_MS);
    }
  } finally {
    db.close();
  }
}

export function createQueries(reader: Reader): Omit<HistoryReader, 'caughtUp'> {
  const { db } = reader;
  return {
    offset: () => reader.readSync(() => readState(db).offset),
    revision: () => reader.readSync(() => readState(db).revision),
    checkpoint: (name) =>
      reader.read(() => db.value('SELECT value FROM checkpoints WHERE name = ?', name)),
    sessions: (query) => reader.read(() => listSessions(db, query)),
    senders: () => reader.read(() => listSenders(db)),
    changes: (after, limit) => reader.read(() => listChanges(db, after, limit)),
    rows: (table, query) => reader.read(() => listRows(db, table, query)),
    placeholders: (prefixes) => reader.read(() => findPlaceholders(db, prefixes)),
    deletedPosition: (session) => reader.read(() => deletedPosition(db, session)),
    deletedAt: (session) => reader.read(() => findDeletionTime(db, session)),
    event: (source, id) => reader.read(() => findEvent(db, source, id)),
    has: (source, id) => reader.read(() => findEvent(db, source, id) !== undefined),
    events: (query) => reader.items(scanEvents(db, query), ({ json }) => json.length),
    usage: (query) => reader.items(scanUsage(db, query)),
    notableCalls: (query) => reader.items(scanNotableCalls(db, query)),
    search: (query) => reader.result(search(db, query)),
  };
}

function openUpgraded(path: string): Database {
  const db = openStored(path);
  if (db.value('PRAGMA user_version') === SCHEMA_VERSION) return db;
  db.close();
  const file = ensureFile(path);
  const unlock = lockFile(file);
  try {
    prepareFile(file);
  } finally {
    unlock();
  }
  return openStored(path);
}

/** Opens a history for reading, even while it's in use, and checks its schema version. */
export function openStored(path: string): Database {
  if (statSync(path).size === 0) {
    throw new HistoryError('not-a-history', `${path} is empty. Check its path`);
  }
  const db = openReadable(path);
  try {
    checkFile(db, path);
    return db;
  } catch (error) {
    db.close();
    throw error;
  }
}

/** If SQLite can't create its side files and the WAL is empty, reads the main file alone. */
function openReadable(path: string): Database {
  try {
    return openReader(path);
  } catch (error) {
    // For a damaged or foreign file, `hasContent` throws a clearer error than SQLite. It's only
    // safe once SQLite has failed, since closing the file releases this process's locks on it.
    if (classifyError(error) !== 'busy') hasContent(path);
    if (classifyError(error) !== 'not-writable' || fileSize(`${path}-wal`) > 0) throw error;
    // `immutable` makes SQLite read without those files and without locks, as on a read-only disk.
    return openReader(new URL('?immutable=1', pathToFileURL(path)));
  }
}
