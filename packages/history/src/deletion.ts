import { rmSync, statSync } from 'node:fs';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { statementsOf } from './connection.js';
import { HistoryError, historyError } from './errors.js';
import { hashOf, NEWEST, Positions } from './positions.js';
import { copiesOf } from './prepare-file.js';
import { ANCHORED, DERIVED_TABLES, NOBODY, SEQUENCED } from './schema.js';

/** Events that one step deletes. */
export const DELETED_EVENTS = 200;
/** Pages of the index of words that one step merges. */
const MERGE_PAGES = 200;

/** Sessions that were deleted. */
export interface Deleted {
  readonly sessions: number;
  readonly events: number;
}

/** Sessions to keep, for {@link History.prune}. Pinned sessions stay in any case. */
export interface Retention {
  /** Delete sessions whose last Event is before this time, in milliseconds since 1970. */
  readonly before?: number;
  /** Delete the oldest sessions until the history needs at most this much space. */
  readonly maxBytes?: number;
  /** Keep sessions that have an Event after this offset, for example because it was not sent yet. */
  readonly keepAfter?: number;
}

/** Sessions that one step of a retention deletes: few, so that the size is not missed by much. */
const STEP_SESSIONS = 20;
/** For their size, sessions are deleted only after this time without an Event. */
const QUIET_MS = 3_600_000;

/** Next step to remove deleted text from the file: `state.erase`. */
const NOTHING = 0;
const START_MERGE = 1;
const MERGE = 2;
const VACUUM = 3;

/**
 * Deletes sessions: {@link start} removes them from all lists, and {@link step} their Events, some at a time. SQLite leaves deleted text in the
 * file, so {@link eraseStep} writes the file anew. After a crash, all this continues where it was.
 */
export class Deletion {
  readonly #db: DatabaseSync;
  readonly #sql: (sql: string) => StatementSync;
  readonly #positions: Positions;

  constructor(db: DatabaseSync) {
    this.#db = db;
    this.#sql = statementsOf(db);
    this.#positions = new Positions(db);
  }

  /** Returns the keys of some sessions that a retention does not keep, the oldest first. Empty: all others stay. */
  expired({ before = -NEWEST, maxBytes = Infinity, keepAfter = NEWEST }: Retention): readonly number[] {
    // Space of deleted Events is free for new ones.
    const isTooLarge = Number(this.#sql('SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count, pragma_freelist_count, pragma_page_size').get()?.bytes) > maxBytes;
    return this.#sql(
      `SELECT session FROM sessions WHERE last_time < :before AND pinned = 0 AND +last_offset <= :keepAfter
         AND NOT EXISTS (SELECT 1 FROM events WHERE session = sessions.session AND kind = ${ANCHORED} AND +offset > :keepAfter)
       ORDER BY last_time LIMIT ${STEP_SESSIONS}`,
    ).all({ before: isTooLarge ? Math.max(before, Date.now() - QUIET_MS) : before, keepAfter }).map(({ session }) => Number(session));
  }

  /**
   * Removes sessions from all lists. `offset` is the highest one, which no later Event may get again. `erase`: their text must be nowhere in the
   * file. Call it in a transaction.
   */
  start(sessions: readonly number[], { offset, erase }: { readonly offset: number; readonly erase: boolean }): Deleted {
    const deleted = { sessions: 0, events: 0 };
    const revision = Number(this.#sql('UPDATE state SET lastOffset = ?, revision = revision + 1 RETURNING revision').get(offset)?.revision);
    for (const session of sessions) {
      const row = this.#sql('SELECT CAST(name AS BLOB) AS name, events, last_time FROM sessions WHERE session = ?').get(session);
      if (row === undefined) continue;
      deleted.sessions += 1;
      deleted.events += Number(row.events);
      // An old session may have continued, with Events that are still in flight. A retention must not reject those.
      const time = Math.max(Number(row.last_time), erase ? Date.now() : 0);
      const name = hashOf(row.name as Uint8Array);
      const foreign = this.#sql(`SELECT session FROM sessions WHERE name = (SELECT name FROM sessions WHERE session = ?) AND source = ${NOBODY}`).get(session)?.session;
      const highest = this.#positions.fromTop(session, SEQUENCED, 1, NEWEST);
      for (const key of foreign === undefined || foreign === session ? [session] : [session, Number(foreign)]) {
        this.#sql(
          `INSERT INTO deleted (session, name, time, epoch, seq, last_offset, revision, erased)
           VALUES (:session, :name, :time, :epoch, :seq, (SELECT ifnull(max(offset), 0) FROM events WHERE session = :session), :revision, 0)`,
        ).run({ session: key, name, time, epoch: highest?.epoch ?? 0, seq: highest?.seq ?? 0, revision });
        this.#sql('DELETE FROM sessions WHERE session = ?').run(key);
        this.#clear(key);
      }
    }
    if (erase) this.#setErase(START_MERGE);
    return deleted;
  }

  /** Whether Events of deleted sessions are still there. */
  get hasEvents(): boolean {
    return this.#sql('SELECT session FROM deleted WHERE erased = 0 LIMIT 1').get() !== undefined;
  }

  /** Whether the file may contain deleted text. */
  get hasText(): boolean {
    return this.#sql('SELECT erase FROM state').get()?.erase !== NOTHING;
  }

  /** Removes some Events of a deleted session. Call it in a transaction. */
  step(): void {
    const some = (column: string): string => `(SELECT ${column} FROM events WHERE session = ? ORDER BY kind, epoch, seq, offset LIMIT ${DELETED_EVENTS})`;
    const session = Number(this.#sql('SELECT session FROM deleted WHERE erased = 0 LIMIT 1').get()?.session);
    this.#sql(`DELETE FROM texts WHERE rowid IN ${some('recency')}`).run(session);
    const { changes } = this.#sql(`DELETE FROM events WHERE offset IN ${some('offset')}`).run(session);
    this.#sql('UPDATE state SET deletedEvents = deletedEvents + ?').run(changes);
    if (Number(changes) === DELETED_EVENTS) return;
    // Events that were read into activities meanwhile have left rows.
    this.#clear(session);
    this.#sql('UPDATE deleted SET erased = 1 WHERE session = ?').run(session);
  }

  /** Removes deleted text from the file, after its Events. The last step takes about a second per GB. Call it outside of transactions. */
  eraseStep(path: string): void {
    const phase = this.#sql('SELECT erase FROM state').get()?.erase;
    if (phase === VACUUM) {
      this.#vacuum(path);
      return;
    }
    // The index keeps the words of deleted Events until its parts are merged. A negative number begins that with all parts.
    const changes = (): number => Number(this.#sql('SELECT total_changes() AS changes').get()?.changes);
    const before = changes();
    this.#sql("INSERT INTO texts (texts, rank) VALUES ('merge', ?)").run(phase === START_MERGE ? -MERGE_PAGES : MERGE_PAGES);
    this.#setErase(phase === START_MERGE || changes() - before > 1 ? MERGE : VACUUM);
  }

  #clear(session: number): void {
    for (const table of DERIVED_TABLES) this.#sql(`DELETE FROM ${table} WHERE session = ?`).run(session);
  }

  #setErase(phase: number): void {
    this.#sql('UPDATE state SET erase = ?').run(phase);
  }

  #vacuum(path: string): void {
    // The address of a source can contain the name of its session.
    this.#db.exec('DELETE FROM sources WHERE source NOT IN (SELECT source FROM events)');
    for (const copy of copiesOf(path)) rmSync(copy, { force: true });
    try {
      // In memory, the copy could be larger than the memory.
      this.#db.exec('PRAGMA temp_store = FILE; VACUUM; PRAGMA temp_store = MEMORY');
    } catch (error) {
      const { code } = historyError(error, path);
      const space = Math.ceil((2 * statSync(path).size) / 1024 ** 2);
      throw new HistoryError(code, `${path}: the sessions are deleted, but their text is still in the file. Free ${space} MB on the disk. The next start removes it`, { cause: error });
    }
    if (this.#sql('PRAGMA wal_checkpoint(TRUNCATE)').get()?.busy !== 0) {
      throw new HistoryError('unavailable', `${path}: the sessions are deleted, but their text is still in ${path}-wal, because another program reads it. Close that program. The next start removes the text`);
    }
    this.#setErase(NOTHING);
  }
}
