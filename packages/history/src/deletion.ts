import { rmSync, statSync } from 'node:fs';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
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
  readonly #positions: Positions;
  readonly #oldest: StatementSync;
  readonly #size: StatementSync;
  readonly #start: StatementSync;
  readonly #find: StatementSync;
  readonly #foreign: StatementSync;
  readonly #remember: StatementSync;
  readonly #forget: StatementSync;
  readonly #clear: readonly StatementSync[];
  readonly #next: StatementSync;
  readonly #deleteTexts: StatementSync;
  readonly #deleteEvents: StatementSync;
  readonly #deleted: StatementSync;
  readonly #done: StatementSync;
  readonly #erase: StatementSync;
  readonly #setErase: StatementSync;

  constructor(db: DatabaseSync) {
    this.#db = db;
    this.#positions = new Positions(db);
    this.#oldest = db.prepare(
      `SELECT session FROM sessions WHERE last_time < :before AND pinned = 0 AND +last_offset <= :keepAfter
         AND NOT EXISTS (SELECT 1 FROM events WHERE session = sessions.session AND kind = ${String(ANCHORED)} AND +offset > :keepAfter)
       ORDER BY last_time LIMIT ${String(STEP_SESSIONS)}`,
    );
    // Space of deleted Events is free for new ones.
    this.#size = db.prepare('SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count, pragma_freelist_count, pragma_page_size');
    this.#start = db.prepare('UPDATE state SET lastOffset = ?, revision = revision + 1 RETURNING revision');
    this.#find = db.prepare('SELECT CAST(name AS BLOB) AS name, events, last_time FROM sessions WHERE session = ?');
    this.#foreign = db.prepare(`SELECT session FROM sessions WHERE name = (SELECT name FROM sessions WHERE session = ?) AND source = ${String(NOBODY)}`);
    this.#remember = db.prepare(
      `INSERT INTO deleted (session, name, time, epoch, seq, last_offset, revision, erased)
       VALUES (:session, :name, :time, :epoch, :seq, (SELECT ifnull(max(offset), 0) FROM events WHERE session = :session), :revision, 0)`,
    );
    this.#forget = db.prepare('DELETE FROM sessions WHERE session = ?');
    this.#clear = DERIVED_TABLES.map((table) => db.prepare(`DELETE FROM ${table} WHERE session = ?`));
    this.#next = db.prepare('SELECT session FROM deleted WHERE erased = 0 LIMIT 1');
    const some = (column: string): string => `(SELECT ${column} FROM events WHERE session = ? ORDER BY kind, epoch, seq, offset LIMIT ${String(DELETED_EVENTS)})`;
    this.#deleteTexts = db.prepare(`DELETE FROM texts WHERE rowid IN ${some('recency')}`);
    this.#deleteEvents = db.prepare(`DELETE FROM events WHERE offset IN ${some('offset')}`);
    this.#deleted = db.prepare('UPDATE state SET deletedEvents = deletedEvents + ?');
    this.#done = db.prepare('UPDATE deleted SET erased = 1 WHERE session = ?');
    this.#erase = db.prepare('SELECT erase FROM state');
    this.#setErase = db.prepare('UPDATE state SET erase = ?');
  }

  /** Returns the keys of some sessions that a retention does not keep, the oldest first. Empty: all others stay. */
  expired({ before = -NEWEST, maxBytes = Infinity, keepAfter = NEWEST }: Retention): readonly number[] {
    const isTooLarge = Number(this.#size.get()?.bytes) > maxBytes;
    return this.#oldest.all({ before: isTooLarge ? Math.max(before, Date.now() - QUIET_MS) : before, keepAfter }).map(({ session }) => Number(session));
  }

  /**
   * Removes sessions from all lists. `offset` is the highest one, which no later Event may get again. `erase`: their text must be nowhere in the
   * file. Call it in a transaction.
   */
  start(sessions: readonly number[], { offset, erase }: { readonly offset: number; readonly erase: boolean }): Deleted {
    const deleted = { sessions: 0, events: 0 };
    const revision = Number(this.#start.get(offset)?.revision);
    for (const session of sessions) {
      const row = this.#find.get(session);
      if (row === undefined) continue;
      deleted.sessions += 1;
      deleted.events += Number(row.events);
      // An old session may have continued, with Events that are still on their way. A retention must not reject those.
      const time = Math.max(Number(row.last_time), erase ? Date.now() : 0);
      const name = hashOf(row.name as Uint8Array);
      const foreign = this.#foreign.get(session)?.session;
      const highest = this.#positions.fromTop(session, SEQUENCED, 1, NEWEST);
      for (const key of foreign === undefined || foreign === session ? [session] : [session, Number(foreign)]) {
        this.#remember.run({ session: key, name, time, epoch: highest?.epoch ?? 0, seq: highest?.seq ?? 0, revision });
        this.#forget.run(key);
        for (const clear of this.#clear) clear.run(key);
      }
    }
    if (erase) this.#setErase.run(START_MERGE);
    return deleted;
  }

  /** Whether Events of deleted sessions are still there. */
  get hasEvents(): boolean {
    return this.#next.get() !== undefined;
  }

  /** Whether the file may contain deleted text. */
  get hasText(): boolean {
    return this.#erase.get()?.erase !== NOTHING;
  }

  /** Removes some Events of a deleted session. Call it in a transaction. */
  step(): void {
    const session = Number(this.#next.get()?.session);
    this.#deleteTexts.run(session);
    const { changes } = this.#deleteEvents.run(session);
    this.#deleted.run(changes);
    if (Number(changes) === DELETED_EVENTS) return;
    // Events that were read into activities meanwhile have left rows.
    for (const clear of this.#clear) clear.run(session);
    this.#done.run(session);
  }

  /** Removes deleted text from the file, after its Events. The last step takes about a second per GB. Call it outside of transactions. */
  eraseStep(path: string): void {
    const phase = this.#erase.get()?.erase;
    if (phase === VACUUM) {
      this.#vacuum(path);
      return;
    }
    // The index keeps the words of deleted Events until its parts are merged. A negative number begins that with all parts.
    const changes = (): number => Number(this.#db.prepare('SELECT total_changes() AS changes').get()?.changes);
    const before = changes();
    this.#db.prepare("INSERT INTO texts (texts, rank) VALUES ('merge', ?)").run(phase === START_MERGE ? -MERGE_PAGES : MERGE_PAGES);
    this.#setErase.run(phase === START_MERGE || changes() - before > 1 ? MERGE : VACUUM);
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
      throw new HistoryError(code, `${path}: the sessions are deleted, but their text is still in the file. Free ${String(space)} MB on the disk. The next start removes it`, { cause: error });
    }
    if (this.#db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.busy !== 0) {
      throw new HistoryError('unavailable', `${path}: the sessions are deleted, but their text is still in ${path}-wal, because another program reads it. Close that program. The next start removes the text`);
    }
    this.#setErase.run(NOTHING);
  }
}
