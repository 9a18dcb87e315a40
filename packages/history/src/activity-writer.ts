import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import { addEvent, type Change, emptyActivity, isNext, type SessionActivity, type Usage } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import { type ReadState, SEQUENCED } from './schema.js';

const TABLES = { turn: 'turns', call: 'calls', request: 'requests', usage: 'usages' } as const;

const STEP_EVENTS = 100;
/** An activity has up to about 10,000 characters. */
const MAX_CACHED = 500;

/** An Event came too late for the activity: read the session again from its start. */
const START_AGAIN = 1;
/** The session is being read again. */
const READING = 2;

interface Stored {
  activity: SessionActivity;
  /** 0, {@link START_AGAIN} or {@link READING}. */
  behind: number;
}

/** Reads stored Events into the activities of their sessions (`@aepkit/activity`). Call it in a transaction, and then {@link save}. */
export class ActivityWriter {
  readonly #db: DatabaseSync;
  readonly #cache = new Map<number, Stored>();
  readonly #changed = new Set<number>();
  /** Rows to write, with their session. An Event often changes the row of the one before. */
  readonly #rows = new Map<Change['row'], readonly [session: number, change: Change]>();
  readonly #writes = new Map<string, StatementSync>();
  readonly #clear: readonly StatementSync[];
  readonly #next: StatementSync;
  readonly #find: StatementSync;
  readonly #save: StatementSync;
  readonly #behind: StatementSync;
  readonly #session: StatementSync;
  readonly #updateOldTurn: StatementSync;
  readonly #fail: StatementSync;

  constructor(db: DatabaseSync) {
    this.#db = db;
    this.#clear = Object.values(TABLES).map((table) => db.prepare(`DELETE FROM ${table} WHERE session = ?`));
    this.#next = db.prepare(`SELECT offset, session, kind, json FROM events WHERE offset > ? ORDER BY offset LIMIT ${STEP_EVENTS}`);
    this.#find = db.prepare('SELECT json, behind FROM activities WHERE session = ?');
    this.#save = db.prepare('INSERT OR REPLACE INTO activities (session, json, behind, revision) VALUES (?, ?, ?, ?)');
    this.#behind = db.prepare('SELECT session FROM activities WHERE behind > 0 LIMIT 1');
    this.#session = db.prepare(
      `SELECT json FROM events WHERE session = ? AND kind = ${SEQUENCED} AND (epoch, seq) >= (?, ?) AND (epoch > ? OR seq > ? OR id > ?)
       ORDER BY epoch, seq, id LIMIT ${STEP_EVENTS}`,
    );
    this.#updateOldTurn = db.prepare(
      `UPDATE turns SET inputTokens = inputTokens + :inputTokens, outputTokens = outputTokens + :outputTokens,
         cacheReadTokens = cacheReadTokens + :cacheReadTokens, cacheWriteTokens = cacheWriteTokens + :cacheWriteTokens
       WHERE session = :session AND number = (SELECT max(number) FROM turns WHERE session = :session AND run = :run) RETURNING number`,
    );
    this.#fail = db.prepare("UPDATE calls SET outcome = 'failed' WHERE session = ? AND number = ?");
    this.#updateOldTurn.setAllowUnknownNamedParameters(true);
  }

  /** Reads the next Events of the log, up to an offset. */
  read(state: ReadState, last: number): void {
    const rows = this.#next.all(state.activities);
    for (const { session, kind, json } of rows) if (kind === SEQUENCED) this.#add(Number(session), JSON.parse(String(json)) as AepEvent);
    state.activities = rows.length < STEP_EVENTS ? last : Number(rows.at(-1)?.offset);
  }

  /** Reads some Events of a session that has to be read again. Returns false if there is none. */
  readAgain(state: ReadState): boolean {
    this.save(state);
    const session = Number(this.#behind.get()?.session ?? 0);
    const stored = this.#stored(session);
    if (stored === undefined) return false;
    if (stored.behind === START_AGAIN) {
      for (const clear of this.#clear) clear.run(session);
      stored.activity = emptyActivity(stored.activity.source, stored.activity.session);
    }
    const [epoch, seq, id] = stored.activity.last ?? [0, 0, ''];
    const events = this.#session.all(session, epoch, seq, epoch, seq, id).map(({ json }) => JSON.parse(String(json)) as AepEvent);
    // SQLite and JavaScript order some ids differently. Only Events at one position are ordered by id.
    for (const event of events) if (isNext(stored.activity, event)) this.#collect(session, addEvent(stored.activity, event));
    stored.behind = events.length === STEP_EVENTS ? READING : 0;
    this.#changed.add(session);
    return true;
  }

  /** Writes what has changed. */
  save(state: ReadState): void {
    for (const [session, change] of this.#rows.values()) this.#write(session, change);
    this.#rows.clear();
    for (const session of this.#changed) {
      const { activity, behind } = this.#stored(session) ?? {};
      state.revision += 1;
      this.#save.run(session, JSON.stringify(activity), behind ?? 0, state.revision);
    }
    this.#changed.clear();
    if (this.#cache.size > MAX_CACHED) this.#cache.clear();
  }

  /** Forgets everything, since the transaction was rolled back. */
  clear(): void {
    this.#rows.clear();
    this.#changed.clear();
    this.#cache.clear();
  }

  #add(session: number, event: AepEvent): void {
    let stored = this.#stored(session);
    if (stored === undefined) this.#cache.set(session, (stored = { activity: emptyActivity(event.source, event.session ?? ''), behind: 0 }));
    if (!isNext(stored.activity, event)) stored.behind = START_AGAIN;
    else if (stored.behind === 0) this.#collect(session, addEvent(stored.activity, event));
    else return;
    this.#changed.add(session);
  }

  #stored(session: number): Stored | undefined {
    const cached = this.#cache.get(session);
    if (cached !== undefined) return cached;
    const row = this.#find.get(session);
    if (row === undefined) return undefined;
    const stored = { activity: JSON.parse(String(row.json)) as SessionActivity, behind: Number(row.behind) };
    this.#cache.set(session, stored);
    return stored;
  }

  #collect(session: number, changes: readonly Change[]): void {
    for (const change of changes) this.#rows.set(change.row, [session, change]);
  }

  #write(session: number, { kind, row }: Change): void {
    if (kind === 'failure') {
      this.#fail.run(session, row.number);
      return;
    }
    let write = this.#writes.get(kind);
    if (write === undefined) {
      const names = Object.keys(row);
      write = this.#db.prepare(`INSERT OR REPLACE INTO ${TABLES[kind]} (session, ${names.join(', ')}) VALUES (?${', ?'.repeat(names.length)})`);
      this.#writes.set(kind, write);
    }
    const stored = kind === 'usage' && row.turn === null && row.run !== null ? this.#addToOldTurn(session, row) : row;
    write.run(session, ...(Object.values(stored) as SQLInputValue[]));
  }

  /** An activity remembers the latest turns only, but transcripts bring the tokens of any turn. */
  #addToOldTurn(session: number, usage: Readonly<Usage>): Readonly<Usage> {
    const turn = this.#updateOldTurn.get({ session, ...usage })?.number;
    return turn === undefined ? usage : { ...usage, turn: Number(turn) };
  }
}
