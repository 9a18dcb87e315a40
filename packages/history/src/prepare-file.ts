import { closeSync, existsSync, fsyncSync, openSync, readdirSync, readSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { makeFolder } from '@aepkit/spool/files';
import { DAMAGED, HistoryError, historyError } from './errors.js';
import { APPLICATION_ID, latestVersion, migrate, type Migration, MIGRATIONS } from './schema.js';

const MAGIC = 'SQLite format 3\0';

/** Creates the file and its folder if needed, readable by their owner only. Returns the path with symbolic links resolved. */
export function locateFile(path: string): string {
  try {
    makeFolder(dirname(resolve(path)));
    closeSync(openSync(path, 'a', 0o600));
    return realpathSync(path);
  } catch (error) {
    throw historyError(error, path);
  }
}

/**
 * Brings a file to the latest schema: creates the tables in an empty one, and upgrades an older one after copying it. Returns the path of
 * the copy. Call it under the lock.
 *
 * Throws HistoryError `not-a-history`, `newer-schema`, `migration-failed`, `corrupt` or `unavailable`. The file is unchanged then.
 */
export function prepareFile(path: string, migrations: readonly Migration[] = MIGRATIONS): string | undefined {
  try {
    const found = schemaVersion(path);
    const latest = latestVersion(migrations);
    if (found === undefined) createFile(path);
    else if (found > latest) throw newerSchema(path, found, latest);
    else if (found < latest) return upgrade(path, found, migrations);
    return undefined;
  } catch (error) {
    throw historyError(error, path);
  }
}

/** Returns the schema version of a history, or undefined for an empty file. Never changes the file. */
function schemaVersion(path: string): number | undefined {
  return hasContent(path) ? withDatabase(path, (db) => schemaVersionOf(db, path), { readOnly: true }) : undefined;
}

/** Returns whether a file has content. Throws `not-a-history` if it is not a database, and `corrupt` if its beginning was erased. */
export function hasContent(path: string): boolean {
  const head = readHead(path);
  if (head === '\0'.repeat(MAGIC.length)) throw new HistoryError('corrupt', `${path}: ${DAMAGED}`);
  if (head !== '' && head !== MAGIC) throw notAHistory(path);
  return head !== '';
}

/** Returns the schema version of an open history. Throws `not-a-history`. */
export function schemaVersionOf(db: DatabaseSync, path: string): number {
  if (pragma(db, 'application_id') !== APPLICATION_ID) throw notAHistory(path);
  return pragma(db, 'user_version');
}

/** If the process dies meanwhile, the file is still empty. */
function createFile(path: string): void {
  const fresh = createDraft(path);
  withDatabase(fresh, (db) => migrate(db, 0));
  renameSync(fresh, path);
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

function pragma(db: DatabaseSync, name: string): number {
  return Number(db.prepare(`PRAGMA ${name}`).get()?.[name]);
}

export function newerSchema(path: string, found: number, known: number): HistoryError {
  return new HistoryError(
    'newer-schema',
    `${path} was written by a newer version (schema ${found}, this version knows ${known}). ` +
      'Update, or restore the copy that was made beside it before the upgrade',
  );
}

function notAHistory(path: string): HistoryError {
  return new HistoryError('not-a-history', `${path} belongs to another program`);
}

function upgrade(path: string, from: number, migrations: readonly Migration[]): string {
  const backup = withDatabase(path, (db) => copyInto(db, join(dirname(path), `${basename(path)}.v${from}.bak`)));
  try {
    withDatabase(path, (db) => migrate(db, from, migrations));
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    throw new HistoryError('migration-failed', `${path} could not be upgraded and is unchanged (schema ${from}): ${detail}`, { cause: error });
  }
  return backup;
}

/** Returns the copies that are left of earlier states: from upgrades, and from {@link replaceHistory}. */
export function copiesOf(path: string): readonly string[] {
  const folder = dirname(path);
  const start = `${basename(path)}.`;
  return readdirSync(folder).filter((name) => name.startsWith(start) && /^(?:v\d+|replaced)\.bak/.test(name.slice(start.length))).map((name) => join(folder, name));
}

/** Copies a database to a file that only its owner can read, under a name that is free. The file is complete or not there. */
function copyInto(db: DatabaseSync, wanted: string): string {
  const copy = createDraft(wanted);
  try {
    db.prepare('VACUUM INTO ?').run(copy);
    syncFile(copy);
  } catch (error) {
    rmSync(copy, { force: true });
    throw error;
  }
  const target = freeName(wanted);
  renameSync(copy, target);
  return target;
}

/** Opens a database for one function. An open transaction ends with the connection. */
export function withDatabase<T>(path: string, use: (db: DatabaseSync) => T, options: { readonly readOnly?: boolean } = {}): T {
  const db = new DatabaseSync(path, options);
  try {
    return use(db);
  } finally {
    db.close();
  }
}

/** Creates an empty file beside a path, readable only by its owner. Rename it when it is complete. */
export function createDraft(path: string): string {
  const draft = `${path}.new`;
  rmSync(draft, { force: true });
  closeSync(openSync(draft, 'wx', 0o600));
  return draft;
}

/** Waits until a copy is on the disk. SQLite does not. */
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
