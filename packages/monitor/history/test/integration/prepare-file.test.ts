import { chmodSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { listCopies } from '../../src/copies.js';
import { openHistory } from '../../src/index.js';
import { type Migration, MIGRATIONS, SCHEMA_VERSION } from '../../src/migrations.js';
import { prepareFile } from '../../src/prepare-file.js';
import { APPLICATION_ID } from '../../src/schema.js';
import { at, query, testStore } from '../support.js';

function inFile<T>(path: string, use: (db: DatabaseSync) => T): T {
  const db = new DatabaseSync(path);
  try {
    return use(db);
  } finally {
    db.close();
  }
}

function readVersion(path: string): unknown {
  return inFile(path, (db) => db.prepare('PRAGMA user_version').get()?.user_version);
}

const nextVersion: Migration = {
  from: SCHEMA_VERSION,
  to: SCHEMA_VERSION + 1,
  sql: 'ALTER TABLE sessions ADD COLUMN note TEXT; CREATE TABLE extras (x INTEGER)',
};

describe('a new store', () => {
  it('only the owner can read a new history and its new folder', async () => {
    needs('file modes');
    await using folder = await tempDir();
    const path = folder.file('data', 'deep', 'history.db');
    const history = await openHistory({ path });
    await history.append([at(0)]);
    for (const name of ['history.db', 'history.db-wal', 'history.db-shm', 'history.db.lock']) {
      expect(statSync(folder.file('data', 'deep', name)).mode & 0o777, name).toBe(0o600);
    }
    for (const name of [folder.file('data'), folder.file('data', 'deep')]) {
      expect(statSync(name).mode & 0o777).toBe(0o700);
    }
    await history.close();
  });

  it('a new history does not change the permissions of an existing folder', async () => {
    needs('file modes');
    await using folder = await tempDir();
    mkdirSync(folder.file('data'));
    chmodSync(folder.file('data'), 0o755);
    await (await openHistory({ path: folder.file('data', 'h.db') })).close();
    expect(statSync(folder.file('data')).mode & 0o777).toBe(0o755);
  });

  it('a new history replaces an empty file, and the remains of an interrupted creation', async () => {
    await using folder = await tempDir();
    const path = folder.file('history.db');
    writeFileSync(path, '');
    writeFileSync(`${path}.new`, 'half of one');
    await (await openHistory({ path })).close();
    expect(existsSync(`${path}.new`)).toBe(false);
    expect(inFile(path, (db) => db.prepare('PRAGMA application_id').get()?.application_id)).toBe(
      APPLICATION_ID,
    );
  });
});

describe('a file of something else', () => {
  it.each([
    ['a text', () => Buffer.from('hello, this is a note to myself\n')],
    ['a short file', () => Buffer.from('x')],
    ['an archive', () => Buffer.alloc(100_000, 7)],
  ])('a file that is not a history is rejected and not changed: %s', async (_, content) => {
    await using folder = await tempDir();
    const path = folder.file('x');
    writeFileSync(path, content());
    await expect(openHistory({ path })).rejects.toMatchObject({ code: 'not-a-history' });
    expect(readFileSync(path)).toEqual(content());
  });

  it('a database of another program is rejected and not changed, also in WAL mode', async () => {
    await using folder = await tempDir();
    const path = folder.file('places.db');
    inFile(path, (db) => {
      db.exec('PRAGMA journal_mode = WAL; CREATE TABLE places (x); INSERT INTO places VALUES (1)');
    });
    const before = readFileSync(path);
    await expect(openHistory({ path })).rejects.toMatchObject({ code: 'not-a-history' });
    expect(readFileSync(path)).toEqual(before);
  });

  it('a folder is rejected as a history file', async () => {
    await using folder = await tempDir();
    await expect(openHistory({ path: folder.path })).rejects.toMatchObject({ code: 'unavailable' });
  });
});

describe('another schema', () => {
  it('a history of a newer version is rejected with advice, and not changed', async () => {
    await using store = await testStore();
    await store.history.append([at(0)]);
    await store.history.close();
    inFile(store.path, (db) => {
      db.exec(`PRAGMA user_version = ${SCHEMA_VERSION + 1}`);
    });
    const before = readFileSync(store.path);
    await expect(openHistory({ path: store.path })).rejects.toMatchObject({
      code: 'newer-schema',
      message: expect.stringContaining('restore the pre-upgrade backup') as string,
    });
    expect(readFileSync(store.path)).toEqual(before);
  });

  it('an upgrade first makes a copy of the history that only its owner can read', async () => {
    needs('file modes');
    await using store = await testStore();
    const event = at(0);
    await store.history.append([event]);
    await store.history.close();
    const backup = prepareFile(store.path, [...MIGRATIONS, nextVersion]);
    expect(backup).toBe(`${store.path}.v${SCHEMA_VERSION}.bak`);
    expect(readVersion(store.path)).toBe(SCHEMA_VERSION + 1);
    expect(inFile(store.path, (db) => db.prepare('SELECT note FROM sessions').all())).toHaveLength(
      1,
    );
    expect(statSync(backup ?? '').mode & 0o777).toBe(0o600);
    // The way back: the version before opens the copy.
    const restored = await openHistory({ path: backup ?? '' });
    expect((await query(restored)).map(({ json }) => json)).toEqual([event.json]);
    expect(restored.backup).toBeUndefined();
    await restored.close();
  });

  it('a new file gets all of the given migrations, and then needs no upgrade', async () => {
    await using store = await testStore();
    const path = `${store.path}.other`;
    writeFileSync(path, '');
    prepareFile(path, [...MIGRATIONS, nextVersion]);
    expect(readVersion(path)).toBe(SCHEMA_VERSION + 1);
    expect(prepareFile(path, [...MIGRATIONS, nextVersion])).toBeUndefined();
  });

  it('an upgrade never overwrites an existing copy', async () => {
    await using store = await testStore();
    await store.history.close();
    writeFileSync(`${store.path}.v${SCHEMA_VERSION}.bak`, 'precious');
    expect(prepareFile(store.path, [...MIGRATIONS, nextVersion])).toBe(
      `${store.path}.v${SCHEMA_VERSION}.bak-2`,
    );
    expect(readFileSync(`${store.path}.v${SCHEMA_VERSION}.bak`, 'utf8')).toBe('precious');
  });

  it('an upgrade that fails halfway leaves the file unchanged', async () => {
    await using store = await testStore();
    await store.history.append([at(0), at(1)]);
    await store.history.close();
    const half: Migration = {
      from: SCHEMA_VERSION,
      to: SCHEMA_VERSION + 1,
      sql: 'DELETE FROM events; DROP TABLE nowhere',
    };
    expect(() => prepareFile(store.path, [...MIGRATIONS, half])).toThrow(
      expect.objectContaining({
        code: 'migration-failed',
        message: expect.stringContaining('nowhere') as string,
      }) as Error,
    );
    expect(await query(await store.reopen())).toHaveLength(2);
  });

  it('an upgrade that runs out of space says how much it needs, and leaves no copy behind', async () => {
    await using store = await testStore();
    await store.history.close();
    const tooLarge: Migration = {
      ...nextVersion,
      sql: 'PRAGMA max_page_count = 1; CREATE TABLE extras AS SELECT zeroblob(1000000)',
    };
    expect(() => prepareFile(store.path, [...MIGRATIONS, tooLarge])).toThrow(
      expect.objectContaining({
        code: 'unavailable',
        message: expect.stringMatching(/is unchanged.*needs up to \d+ MB/) as string,
      }) as Error,
    );
    expect(readVersion(store.path)).toBe(SCHEMA_VERSION);
    expect(listCopies(store.path)).toEqual([]);
  });

  it('an upgrade runs every step between the versions, and misses none', async () => {
    await using store = await testStore();
    await store.history.close();
    const second: Migration = {
      from: SCHEMA_VERSION + 1,
      to: SCHEMA_VERSION + 2,
      sql: 'INSERT INTO extras VALUES (7)',
    };
    expect(() => prepareFile(store.path, [...MIGRATIONS, second])).toThrow(
      expect.objectContaining({ code: 'migration-failed' }) as Error,
    );
    expect(readVersion(store.path)).toBe(SCHEMA_VERSION);
    prepareFile(store.path, [second, ...MIGRATIONS, nextVersion]);
    expect(inFile(store.path, (db) => db.prepare('SELECT x FROM extras').get())).toEqual({ x: 7 });
  });
});
