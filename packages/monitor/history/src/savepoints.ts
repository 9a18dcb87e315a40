// Lets a late Event cost only the Events that overtook it, instead of its whole session.
//
// At a gap in a session's positions, a savepoint keeps a copy of the activity, and from then on the
// original of each earlier row that changes. Rolling back to it leaves the session exactly as a
// rebuild would have it at that position, so the rebuild can continue from there.
//
// Savepoints live in temporary tables, which are in memory but commit and roll back with the rows.
// They're only a shortcut: without one, as after a restart, the session is rebuilt from its start.
import type { SessionActivity } from '@aepkit/model/activity';

import type { Database } from './database.js';
import { ROW_TABLES, type RowTable } from './schema.js';

/** Beyond this, the oldest savepoints are dropped. */
export const MAX_SAVEPOINT_BYTES: number = 8 * 1024 ** 2;
const PAGE_BYTES = 4096;

/** A savepoint, with the number of rows that its session had in each table. */
export type Savepoint = Readonly<Record<'id' | 'session' | RowTable, number>>;

const COUNTS = ROW_TABLES.join();
const INSERT = `INSERT INTO savepoints VALUES (NULL, ?, ?, ?, ?, ?${', ?'.repeat(ROW_TABLES.length)}) RETURNING id, session, ${COUNTS}`;
const LATEST = `SELECT id, session, ${COUNTS} FROM savepoints
  WHERE session = ? AND version = ? AND (epoch, seq) < (?, ?) ORDER BY id DESC LIMIT 1`;

const BY_CONNECTION = new WeakMap<Database, Savepoints>();

/** Make the first call outside a transaction, whose rollback would drop the tables again. */
export function savepointsOf(db: Database): Savepoints {
  const savepoints = BY_CONNECTION.get(db) ?? new Savepoints(db);
  BY_CONNECTION.set(db, savepoints);
  return savepoints;
}

export function dropSavepoints(db: Database, session: number): void {
  BY_CONNECTION.get(db)?.dropAll(session);
}

/** Runs `work` with temporary data in files. SQLite drops all savepoints' tables at the switch. */
export function withTempFiles(db: Database, work: () => void): void {
  db.exec('PRAGMA temp_store = FILE');
  try {
    work();
  } finally {
    BY_CONNECTION.delete(db);
    savepointsOf(db);
  }
}

export class Savepoints {
  readonly #db: Database;
  /** For each table, the statement that puts a savepoint's originals back. */
  readonly #restores: string[] = [];

  constructor(db: Database) {
    this.#db = db;
    db.exec(`PRAGMA temp_store = MEMORY; PRAGMA temp.page_size = ${PAGE_BYTES};
      CREATE TEMP TABLE savepoints (id INTEGER PRIMARY KEY, session INTEGER, version, epoch, seq, json, ${COUNTS});
      CREATE INDEX savepoints_by_session ON savepoints (session)`);
    for (const table of ROW_TABLES) {
      const columns = db.column<string>('SELECT name FROM pragma_table_info(?)', table).join();
      db.exec(`CREATE TEMP TABLE old_${table} (savepoint, ${columns}, UNIQUE (savepoint, number))`);
      this.#restores.push(
        `INSERT OR REPLACE INTO ${table} SELECT ${columns} FROM old_${table} WHERE savepoint = ?`,
      );
    }
  }

  /** Saves a session's state. Its rows must be written. */
  add(session: number, activity: SessionActivity): Savepoint | undefined {
    const [epoch = 0, seq = 0] = activity.last ?? [];
    const counts = ROW_TABLES.map((table) => activity[table]);
    const json = JSON.stringify(activity);
    return this.#db.get(INSERT, session, this.#version(), epoch, seq, json, ...counts);
  }

  /** Returns a session's latest savepoint, or its latest before a position. */
  find(session: number, epoch = Infinity, seq = 0): Savepoint | undefined {
    return this.#db.get(LATEST, session, this.#version(), epoch, seq);
  }

  /** Call this with a session's latest savepoint before changing one of its rows. */
  keepRow(savepoint: Savepoint | undefined, table: RowTable, number: number): void {
    if (savepoint === undefined || number > savepoint[table]) return;
    const sql = `INSERT OR IGNORE INTO old_${table} SELECT ?, * FROM ${table} WHERE sessionId = ? AND number = ?`;
    this.#db.run(sql, savepoint.id, savepoint.session, number);
  }

  /** Restores a session's rows, and returns its activity. Drops this savepoint and later ones. */
  rollBack(savepoint: Savepoint): SessionActivity {
    const db = this.#db;
    const { session } = savepoint;
    const json = db.value<string>('SELECT json FROM savepoints WHERE id = ?', savepoint.id);
    for (const id of this.#listSince(session, savepoint.id)) {
      for (const sql of this.#restores) db.run(sql, id);
      this.#drop(id);
    }
    for (const table of ROW_TABLES) {
      db.run(`DELETE FROM ${table} WHERE sessionId = ? AND number > ?`, session, savepoint[table]);
    }
    return JSON.parse(json ?? '') as SessionActivity;
  }

  dropAll(session: number): void {
    for (const id of this.#listSince(session, 0)) this.#drop(id);
  }

  /** Enforces the size limit. A rollback needs all later savepoints, but no earlier one. */
  trim(): void {
    const pragma = (name: string): number => this.#db.value(`PRAGMA temp.${name}`) ?? 0;
    while ((pragma('page_count') - pragma('freelist_count')) * PAGE_BYTES > MAX_SAVEPOINT_BYTES) {
      const oldest = this.#db.value('SELECT min(id) FROM savepoints');
      if (oldest === undefined) return;
      this.#drop(oldest);
    }
  }

  /**
   * Changes when another connection commits. That invalidates all savepoints, since a reader in
   * another process may have derived rows without keeping their originals here.
   */
  #version(): number {
    return this.#db.value('PRAGMA data_version') ?? 0;
  }

  /** The latest first. */
  #listSince(session: number, id: number): number[] {
    const sql = 'SELECT id FROM savepoints WHERE session = ? AND id >= ? ORDER BY id DESC';
    return this.#db.column(sql, session, id);
  }

  #drop(id: number): void {
    this.#db.run('DELETE FROM savepoints WHERE id = ?', id);
    for (const table of ROW_TABLES) {
      this.#db.run(`DELETE FROM old_${table} WHERE savepoint = ?`, id);
    }
  }
}
