// Creates, locks, checks and upgrades the file of a history. Only SQLite may open a file that could
// be in use: if a process closes any descriptor of a file, POSIX releases all its locks on that
// file. Another program could then delete the write-ahead log, and later commits would be lost.
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

import { makeFolder } from '@aepkit/utils/files';

import { Database, withDatabase } from './database.js';
import {
  damagedError,
  findProblem,
  HistoryError,
  olderSchemaError,
  toHistoryError,
  withFileErrors,
} from './errors.js';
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
 * Creates the file and its folder if needed, readable by their owner only. Returns the path with
 * symbolic links resolved.
 */
export function locateFile(path: string): string {
  return withFileErrors(path, () => {
    makeFolder(dirname(resolve(path)));
    ensureWritable(path);
    return realpathSync(path);
  });
}

/**
 * Creates a file if there is none. It does not open an existing one, because closing it would
 * release the locks of SQLite.
 */
function ensureWritable(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) {
    accessSync(path, constants.W_OK);
  } else closeSync(openSync(path, 'a', 0o600));
}

/**
 * Locks `path` for one caller in one process, with a lock on an empty file beside it. The operating
 * system releases that lock when the process dies, so it is never stale. Returns a function that
 * releases it. Throws `locked`.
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
    if (findProblem(error) === 'busy') {
      throw new HistoryError(
        'locked',
        `${path} is already open, in this process or another one. Close it there first`,
        { cause: error },
      );
    }
    // SQLite reads a file only after it has locked it, so nobody holds a damaged one.
    if (findProblem(error) === 'damaged' && fileSize(file) > 0) {
      withFileErrors(file, () => truncateSync(file));
      return lockFile(path);
    }
    throw toHistoryError(error, file);
  }
  return () => db.close();
}

/**
 * Brings a file to the latest schema: creates the tables in an empty one, and upgrades an older one
 * after copying it. Returns the path of the copy. Call it under the lock. Only tests pass
 * `migrations`, to try an upgrade to a future schema.
 *
 * Throws HistoryError `not-a-history`, `newer-schema`, `older-schema`, `migration-failed`,
 * `corrupt`, and errors of the disk. The file is unchanged then.
 */
export function prepareFile(
  path: string,
  migrations: readonly Migration[] = MIGRATIONS,
): string | undefined {
  if (!hasContent(path)) {
    writeAtomically(path, (draft) => withDatabase(draft, (db) => migrate(db, 0)));
    return undefined;
  }
  const found = withDatabase(path, (db) => readSchemaVersion(db, path), { readOnly: true });
  if (found === latestVersion(migrations)) return undefined;
  const backup = freeName(`${path}.v${found}.bak`);
  writeAtomically(backup, (draft) => withDatabase(path, (db) => db.run('VACUUM INTO ?', draft)));
  try {
    withDatabase(path, (db) => migrate(db, found, migrations));
  } catch (error) {
    const problem = `${path} could not be upgraded and is unchanged (schema ${found}): ${(error as Error).message}`;
    throw new HistoryError(
      'migration-failed',
      `${problem}. Use the earlier version, and report this`,
      { cause: error },
    );
  }
  return backup;
}

/**
 * Returns whether a file has content. It opens the file without SQLite, so this process must not be
 * using it. Throws `not-a-history` if it is not a database, and `corrupt` if its beginning was
 * erased.
 */
export function hasContent(path: string): boolean {
  const head = readHead(path);
  if (head === '\0'.repeat(MAGIC.length)) throw damagedError(path);
  if (head !== '' && head !== MAGIC) throw notAHistory(path);
  return head !== '';
}

/**
 * Returns the schema version of an open history. Throws `not-a-history`, `newer-schema` and
 * `older-schema`.
 */
export function readSchemaVersion(db: Database, path: string): number {
  if (db.value('PRAGMA application_id') !== APPLICATION_ID) throw notAHistory(path);
  const found = db.value('PRAGMA user_version') ?? 0;
  if (found < OLDEST_VERSION) throw tooOld(path);
  if (found > SCHEMA_VERSION) {
    const problem = `${path} was written by a newer version (schema ${found}, this version knows ${SCHEMA_VERSION})`;
    throw new HistoryError(
      'newer-schema',
      `${problem}. Update, or restore the copy that was made beside it before the upgrade`,
    );
  }
  return found;
}

function readHead(path: string): string {
  const bytes = Buffer.alloc(MAGIC.length);
  const file = openSync(path, 'r');
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, 0));
  } finally {
    closeSync(file);
  }
}

/** A collector only opens a file named `history.sqlite`, so a backup has to be copied first. */
function tooOld(path: string): HistoryError {
  if (basename(path) === 'history.sqlite') {
    return olderSchemaError(path, `--data "${dirname(resolve(path))}"`);
  }
  const { code, message } = olderSchemaError(path, '--data FOLDER');
  return new HistoryError(
    code,
    `${message}. FOLDER is the absolute path of a folder with a copy of this file, named history.sqlite`,
  );
}

function notAHistory(path: string): HistoryError {
  return new HistoryError(
    'not-a-history',
    `${path} belongs to another program, or is damaged beyond repair. Move it away, or choose another path`,
  );
}

/**
 * Returns the copies that are left of earlier states: from upgrades, and from a restore or rescue.
 */
export function listCopies(path: string): readonly string[] {
  const folder = dirname(path);
  const start = `${basename(path)}.`;
  return readdirSync(folder)
    .filter(
      (name) => name.startsWith(start) && /^(?:v\d+|replaced)\.bak/.test(name.slice(start.length)),
    )
    .map((name) => join(folder, name));
}

/**
 * Writes a file that only its owner can read. If the process dies meanwhile, the path is as it was.
 */
export function writeAtomically(path: string, write: (draft: string) => void): void {
  const draft = createDraft(path);
  try {
    write(draft);
    syncFile(draft);
    renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Returns the size of a file in bytes. 0 if there is none. */
export function fileSize(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/**
 * Creates an empty file beside a path, readable only by its owner. Rename it when it is complete.
 */
export function createDraft(path: string): string {
  const draft = `${path}.new`;
  rmSync(draft, { force: true });
  closeSync(openSync(draft, 'wx', 0o600));
  return draft;
}

/** Waits until a file is on the disk. Neither `VACUUM INTO` nor `copyFileSync` guarantees that. */
export function syncFile(path: string): void {
  const file = openSync(path, 'r+');
  fsyncSync(file);
  closeSync(file);
}

/** Returns a path that does not exist, with a number if needed. */
export function freeName(wanted: string): string {
  let path = wanted;
  for (let count = 2; existsSync(path); count += 1) path = `${wanted}-${count}`;
  return path;
}
