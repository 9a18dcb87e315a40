// Creates, locks, checks and upgrades the history file. Only SQLite may open a file that could be
// in use: under POSIX, closing any descriptor releases all of the process's locks on that file.
// Another program could then delete the WAL, and later commits would be lost.
import {
  accessSync,
  closeSync,
  constants,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { basename, dirname, resolve } from 'node:path';

import { errorMessage } from '@aepkit/utils';
import { makeFolder } from '@aepkit/utils/files';

import { Database, withDatabase } from './database.js';
import {
  classifyError,
  damagedError,
  HistoryError,
  toHistoryError,
  withFileErrors,
} from './errors.js';
import { fileSize, unusedPath, writeAtomically } from './files.js';
import {
  latestVersion,
  migrate,
  type Migration,
  MIGRATIONS,
  OLDEST_VERSION,
  SCHEMA_VERSION,
} from './migrations.js';
import { APPLICATION_ID } from './schema.js';

/** First bytes of every SQLite file. */
const MAGIC = 'SQLite format 3\0';

/**
 * Creates the file and its folder if needed, with owner-only permissions. Returns the real path.
 */
export function ensureFile(path: string): string {
  return withFileErrors(path, () => {
    makeFolder(dirname(resolve(path)));
    ensureWritable(path);
    return realpathSync(path);
  });
}

/** Never opens an existing file, because closing it would release SQLite's locks. */
function ensureWritable(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) {
    accessSync(path, constants.W_OK);
  } else closeSync(openSync(path, 'a', 0o600));
}

/**
 * Takes an exclusive lock on an empty sibling file, and returns a function that releases it. The
 * operating system releases the lock when the process dies, so it's never stale.
 *
 * @throws {@link HistoryError} `locked` if the lock is already held, even by this process.
 */
export function lockFile(path: string): () => void {
  const file = `${path}.lock`;
  let db: Database | undefined;
  try {
    ensureWritable(file);
    db = new Database(file);
    // Nothing is written to it, so it needs no journal beside it.
    db.exec('PRAGMA busy_timeout = 0; PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    db?.close();
    if (classifyError(error) === 'busy') {
      throw new HistoryError(
        'locked',
        `${path} is already open, in this process or another one. Close it there first`,
        { cause: error },
      );
    }
    // SQLite reads a file only after it has locked it, so nobody holds a damaged one.
    if (classifyError(error) === 'damaged' && fileSize(file) > 0) {
      withFileErrors(file, () => truncateSync(file));
      return lockFile(path);
    }
    throw toHistoryError(error, file);
  }
  return () => db.close();
}

/**
 * Creates the tables in an empty file, or backs up and upgrades an older one, and returns the
 * backup's path. The caller must hold the lock. Tests pass `migrations` to simulate a future
 * schema. On any error, the file is unchanged.
 */
export function prepareFile(
  path: string,
  migrations: readonly Migration[] = MIGRATIONS,
): string | undefined {
  if (!hasContent(path)) {
    writeAtomically(path, (temp) => withDatabase(temp, (db) => migrate(db, 0, migrations)));
    return undefined;
  }
  const latest = latestVersion(migrations);
  const version = withDatabase(path, (db) => checkFile(db, path, latest), { readOnly: true });
  if (version === latest) return undefined;
  const backup = unusedPath(`${path}.v${version}.bak`);
  try {
    writeAtomically(backup, (temp) => withDatabase(path, (db) => db.run('VACUUM INTO ?', temp)));
    withDatabase(path, (db) => migrate(db, version, migrations));
  } catch (error) {
    // Otherwise, a service that keeps restarting would fill the disk with copies.
    rmSync(backup, { force: true });
    throw toUpgradeError(error, path, version);
  }
  return backup;
}

function toUpgradeError(error: unknown, path: string, version: number): HistoryError {
  const problem = classifyError(error);
  if (problem !== undefined && problem !== 'disk-full') return toHistoryError(error, path);
  const text = `${path} could not be upgraded and is unchanged (schema ${version}): ${errorMessage(error)}`;
  const options = { cause: error };
  if (problem === undefined) {
    const advice = 'Use the earlier version, and report this';
    return new HistoryError('migration-failed', `${text}. ${advice}`, options);
  }
  // The backup, plus a write-ahead log of at most the same size.
  const megabytes = Math.ceil((2 * fileSize(path)) / 1e6);
  const advice = `An upgrade needs up to ${megabytes} MB of free space. Free some, and try again`;
  return new HistoryError('unavailable', `${text}. ${advice}`, options);
}

/**
 * Returns whether a file is non-empty. It bypasses SQLite, so this process must not have the file
 * open.
 *
 * @throws {@link HistoryError} `not-a-history` if it isn't a database, or `corrupt` if its header
 * is zeroed.
 */
export function hasContent(path: string): boolean {
  const head = readMagic(path);
  if (head === '\0'.repeat(MAGIC.length)) throw damagedError(path);
  if (head !== '' && head !== MAGIC) throw notAHistoryError(path);
  return head !== '';
}

/** Returns the schema version, or throws `not-a-history`, `newer-schema` or `older-schema`. */
export function readSchemaVersion(
  db: Database,
  path: string,
  latest: number = SCHEMA_VERSION,
): number {
  if (db.value('PRAGMA application_id') !== APPLICATION_ID) throw notAHistoryError(path);
  const version = db.value('PRAGMA user_version') ?? 0;
  if (version < OLDEST_VERSION) {
    throw new HistoryError(
      'older-schema',
      `${path} is too old to be upgraded (schema ${version}), and was left unchanged. Export its Events with the version that wrote it, or move it away to start a new history`,
    );
  }
  if (version > latest) {
    const problem = `${path} was written by a newer version (schema ${version}, this version supports ${latest})`;
    throw new HistoryError(
      'newer-schema',
      `${problem}. Update aepkit, or restore the pre-upgrade backup (${basename(path)}.v*.bak) with "aep history restore"`,
    );
  }
  return version;
}

/** Like {@link readSchemaVersion}, but also throws `corrupt` if the file ends within a page. */
export function checkFile(db: Database, path: string, latest?: number): number {
  const version = readSchemaVersion(db, path, latest);
  // SQLite pads a partial last page with zeros. With a WAL, it may be an unfinished checkpoint.
  const isPartial = fileSize(path) % (db.value('PRAGMA page_size') ?? 1) !== 0;
  if (isPartial && fileSize(`${path}-wal`) === 0) throw damagedError(path);
  return version;
}

function readMagic(path: string): string {
  const bytes = Buffer.alloc(MAGIC.length);
  const file = openSync(path, 'r');
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, 0));
  } finally {
    closeSync(file);
  }
}

function notAHistoryError(path: string): HistoryError {
  return new HistoryError(
    'not-a-history',
    `${path} belongs to another program, or is damaged beyond repair. Move it away, or choose another path`,
  );
}
