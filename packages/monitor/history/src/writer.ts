// Each Event gets an `Admission`. `admitted` Events are stored and replayed, and a `duplicate`
// isn't stored. `unbuffered` Events (those without a session) are stored, but never replayed.
import { UNKNOWN } from '@aepkit/access/internal/principal';
import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import type { Admission, Exhausted, LogOffset } from '@aepkit/hub';
import { ANCHORED, MIN_POSITION, SEQUENCED, UNANCHORED } from '@aepkit/hub/internal';
import { MAX_CLOCK_SKEW_MS, vendorName } from '@aepkit/model/activity';
import { ignoreErrors } from '@aepkit/utils';

import { addLoss, ensureId } from './cursor.js';
import type { Database } from './database.js';
import { deriveCommit, type SessionEvent } from './derive.js';
import { type Failure, toFailure } from './errors.js';
import type { HistoryOptions } from './options.js';
import { savepointsOf } from './savepoints.js';
import { NO_SOURCE, readState } from './schema.js';
import { type Session, SessionCache } from './session-cache.js';

/** Consecutive Events share one origin array, so it's only cloned to the writer thread once. */
export type Origin = readonly [source: string, session: string | undefined, agent: string];

/** A tuple, because arrays clone to the writer thread twice as fast as objects. */
export type EventRow = readonly [
  id: string,
  type: string,
  time: number,
  json: string,
  origin: Origin,
  epoch: number,
  seq: number | undefined,
];

/** The Events of one `append`. `Sender` in `@aepkit/hub` describes `sender` and `mayAdopt`. */
export type Batch = readonly [
  rows: readonly EventRow[],
  sender: string,
  mayAdopt: boolean,
  /** Names of the sessions that must not belong to another sender. */
  sessions: readonly string[],
  /** Unix milliseconds. */
  arrivedAt: number,
];

/** Batches that are committed together. */
export type Group = readonly Batch[];

/** A batch that was not stored, because these sessions belong to other senders. */
interface OwnershipConflict {
  readonly taken: readonly string[];
}

export interface Outcome {
  readonly batches: readonly (readonly Admission[] | Failure | OwnershipConflict)[];
  /** The offset after the group. */
  readonly offset: LogOffset;
}

/** What the current transaction adds to a session's summary. */
interface SummaryDelta {
  readonly firstTime: number;
  readonly lastTime: number;
  readonly offset: number;
  readonly type: string;
  /** The last type other than a claim, which says nothing about its session. */
  readonly shownType: string | null;
  /** An estimate: each character counts as one byte. */
  readonly bytes: number;
  readonly arrivedAt: number;
  /** False if it has only gained its project or a claim, which must not delay its deletion. */
  readonly resetsAge: boolean;
}

/** Where an Event is stored in its session. */
interface Placement {
  readonly session: Session;
  /** Value of `events.kind`. */
  readonly kind: number;
  readonly position: SeqPosition | undefined;
}

const INSERT = `INSERT INTO events (offset, source, id, session, kind, late, epoch, seq, type, time, json, sender, arrived_at)
  VALUES (?, ?, ?, ?, ?, 0, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (id, source) DO NOTHING`;
/**
 * 9e99 stands in for infinity while a new session has no times. `last_time` is capped, since a
 * future timestamp would keep the session at the top of every list. The `ended` column is unused.
 */
const SUMMARIZE = `UPDATE sessions SET events = ?, first_time = min(ifnull(first_time, 9e99), ?), last_time = min(max(ifnull(last_time, -9e99), ?), ?),
  last_offset = ?, last_type = coalesce(?, last_type, ?), bytes = bytes + ?, arrived_at = coalesce(?, arrived_at, ?) WHERE session = ?`;

/**
 * Stores Events and updates their sessions' summaries in one transaction, along with activities and
 * rows unless a rebuild is running.
 */
export class Writer {
  /** The highest offset assigned so far. */
  offset: LogOffset;
  readonly #db: Database;
  readonly #path: string;
  readonly #deltas = new Map<Session, SummaryDelta>();
  /** This transaction's sequenced Events, the only kind that changes an activity. */
  #sequenced: SessionEvent[] = [];
  #sessions: SessionCache;
  #batch: { readonly sender: string; readonly arrivedAt: number } = {
    sender: UNKNOWN,
    arrivedAt: 0,
  };

  constructor(db: Database, { path }: HistoryOptions) {
    this.#db = db;
    this.#path = path;
    this.#sessions = new SessionCache(db);
    this.offset = readState(db).offset;
    savepointsOf(db);
    // A history has to open on a full disk, or nothing could be deleted from it.
    ignoreErrors(() => ensureId(db));
  }

  /**
   * Commits the batches of a group in one transaction. If that fails, it commits them one by one,
   * so that a bad batch fails alone.
   */
  commit(group: Group): Outcome {
    const before = this.offset;
    if (this.#sessions.isFull) this.clearCache();
    try {
      const batches = this.#db.transaction('write', () => this.#store(group));
      return { batches, offset: this.offset };
    } catch (error) {
      this.offset = before;
      this.clearCache();
      const batches =
        group.length === 1
          ? [toFailure(error, this.#path)]
          : group.flatMap((batch) => this.commit([batch]).batches);
      return { batches, offset: this.offset };
    }
  }

  /** Records a loss, and returns its offset. */
  addLoss(earliest?: Exhausted): LogOffset {
    const before = this.offset;
    const after = before + 1;
    this.#db.transaction('write', () => {
      addLoss(this.#db, after, earliest);
      deriveCommit(this.#db, [], { before, after });
    });
    this.offset = after;
    return after;
  }

  /** Clears the cache. Call it after deleting or moving sessions or sources. */
  clearCache(): void {
    this.#sessions = new SessionCache(this.#db);
  }

  #store(group: Group): Outcome['batches'] {
    const before = this.offset;
    this.#deltas.clear();
    this.#sequenced = [];
    const admissions = group.map((batch) => this.#addBatch(batch));

    for (const [{ id, events }, delta] of this.#deltas) {
      const { firstTime, lastTime, offset, type, bytes, arrivedAt } = delta;
      this.#db.run(
        SUMMARIZE,
        events,
        firstTime,
        lastTime,
        arrivedAt + MAX_CLOCK_SKEW_MS,
        offset,
        delta.shownType,
        type,
        bytes,
        delta.resetsAge ? arrivedAt : null,
        arrivedAt,
        id,
      );
    }
    deriveCommit(this.#db, this.#sequenced, { before, after: this.offset });
    return admissions;
  }

  /**
   * Checks ownership before storing anything. This rejects duplicates too, which would otherwise
   * reach live consumers with whatever content their sender chose.
   */
  #addBatch([rows, sender, mayAdopt, sessions, arrivedAt]: Batch): Admission[] | OwnershipConflict {
    const taken = sessions.filter((name) => {
      const owner = this.#sessions.group(name).sender ?? sender;
      return owner === UNKNOWN ? !mayAdopt : owner !== sender;
    });
    if (taken.length > 0) return { taken };

    for (const name of sessions) this.#sessions.adopt(name, sender);
    this.#batch = { sender, arrivedAt };
    return rows.map((row) => this.#addEvent(row));
  }

  /** Stores one Event, unless it is a duplicate or belongs to a deleted session. */
  #addEvent(row: EventRow): Admission {
    const [_id, _type, time, _json, [uri, name], epoch, seq] = row;
    if (name === undefined) {
      return this.#insert(row, this.#sessions.source(uri)) ? 'unbuffered' : 'duplicate';
    }

    const group = this.#sessions.group(name);
    // Drop Events that predate their session's deletion. `duplicate` counts as success, so the
    // sender won't retry.
    if (group.deletedAt !== undefined && time <= group.deletedAt) return 'duplicate';

    const source = this.#sessions.source(uri);
    return seq === undefined
      ? this.#addForeign(row, source, name)
      : this.#addSequenced(
          row,
          { source, name, existing: group.bySource.get(source) },
          { epoch, seq },
        );
  }

  /** Stores an Event that has a position of its own. `existing` is its session, if any. */
  #addSequenced(
    row: EventRow,
    { source, name, existing }: { source: number; name: string; existing: Session | undefined },
    position: SeqPosition,
  ): Admission {
    const [id, , _time, json, [_uri, _name, agent]] = row;
    const isHighest = comparePositions(position, existing?.maxPosition ?? MIN_POSITION) > 0;
    // On the fast path (a known session and a new highest position), the insert detects duplicates.
    // Otherwise check first, since a duplicate must not open a session (AEP-0003 §5).
    const isFastPath = existing !== undefined && isHighest;
    if (!isFastPath && this.#isStored(id, source)) return 'duplicate';

    const { sender } = this.#batch;
    const session =
      existing ?? this.#sessions.open(name, source, { agent, sender, offset: this.offset + 1 });
    const isNew = this.#insert(row, source, { session, kind: SEQUENCED, position });
    if (!isNew) return 'duplicate';

    if (isHighest) session.maxPosition = position;
    this.#updateDelta(session, row);
    this.#sequenced.push([session.id, json, this.#batch.arrivedAt]);
    return 'admitted';
  }

  /**
   * Stores an Event about another source's session, such as a command. It has no position, so it's
   * anchored at the session's current highest one (AEP-0003 §5). Without an anchor, only a cursor
   * replays it.
   */
  #addForeign(row: EventRow, source: number, name: string): Admission {
    const [id] = row;
    if (this.#isStored(id, source)) return 'duplicate';
    const anchor = this.#sessions.findAnchor(name);
    if (anchor !== undefined) {
      this.#insert(row, source, {
        session: anchor,
        kind: ANCHORED,
        position: anchor.maxPosition,
      });
      return 'admitted';
    }

    const session =
      this.#sessions.group(name).bySource.get(NO_SOURCE) ??
      this.#sessions.open(name, NO_SOURCE, {
        agent: '',
        sender: this.#batch.sender,
        offset: this.offset + 1,
      });
    const position = { epoch: 0, seq: 0 };
    this.#insert(row, source, { session, kind: UNANCHORED, position });
    return 'admitted';
  }

  #updateDelta(session: Session, [_id, type, time, json]: EventRow): void {
    const {
      firstTime = time,
      lastTime = time,
      shownType = null,
      bytes = 0,
      resetsAge = false,
    } = this.#deltas.get(session) ?? {};
    const name = vendorName(type);
    const isClaim = name === 'session.claimed';
    session.events += 1;
    this.#deltas.set(session, {
      firstTime: Math.min(firstTime, time),
      lastTime: Math.max(lastTime, time),
      offset: this.offset,
      type,
      shownType: isClaim ? shownType : type,
      bytes: bytes + Buffer.byteLength(json),
      arrivedAt: this.#batch.arrivedAt,
      resetsAge: resetsAge || (!isClaim && name !== 'session.project'),
    });
  }

  #isStored(id: string, source: number): boolean {
    return (
      this.#db.get('SELECT 1 FROM events WHERE id = ? AND source = ?', id, source) !== undefined
    );
  }

  /** Returns false for a duplicate. An Event without a session has no placement. */
  #insert([id, type, time, json]: EventRow, source: number, placement?: Placement): boolean {
    const { epoch = null, seq = null } = placement?.position ?? {};
    const rowCount = this.#db.run(
      INSERT,
      this.offset + 1,
      source,
      id,
      placement?.session.id ?? null,
      placement?.kind ?? null,
      epoch,
      seq,
      type,
      time,
      json,
      this.#batch.sender,
      this.#batch.arrivedAt,
    );
    this.offset += rowCount;
    return rowCount > 0;
  }
}
