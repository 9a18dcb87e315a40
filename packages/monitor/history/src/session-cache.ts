// A sequenced Event has a position (epoch and seq). A foreign-emitter Event, such as a command, has
// none, and is sorted after a sequenced Event, its anchor.
import { UNKNOWN } from '@aepkit/access/internal/principal';
import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import { MIN_POSITION } from '@aepkit/hub/internal';
import { fitToHeap } from '@aepkit/utils';

import type { Database } from './database.js';
import { findDeletionTime, highestPosition } from './positions.js';
import { NO_SOURCE } from './schema.js';

const CACHE_CHARS = fitToHeap(32 * 1024 ** 2);
/** The estimated overhead per entry, on top of its name. */
const ENTRY_CHARS = 400;

/** One `(source, session)`. */
export interface Session {
  readonly id: number;
  /** Number of its sequenced Events, and their highest position. */
  events: number;
  maxPosition: SeqPosition | undefined;
}

/** The sessions that share a name (their Events' `session` attribute). */
interface SessionGroup {
  readonly bySource: Map<number, Session>;
  /** Their owner, which is undefined until the first sequenced Event. */
  sender: string | undefined;
  /** Events up to this time belong to a deleted session, in Unix milliseconds. */
  readonly deletedAt: number | undefined;
}

interface FirstEvent {
  readonly agent: string;
  readonly sender: string;
  readonly offset: number;
}

/** Never reuses a deleted session's id, since its Events may still be waiting to be erased. */
const INSERT = `INSERT INTO sessions (session, name, source, agent, first_offset, start_known, sender)
  VALUES (1 + max((SELECT ifnull(max(session), 0) FROM sessions), (SELECT ifnull(max(session), 0) FROM deleted)), ?, ?, ?, ?, 0, ?) RETURNING session`;

/**
 * The writer's cache of sources and sessions. Replace it between transactions when it's full, and
 * after a rollback or deletion.
 */
export class SessionCache {
  readonly #db: Database;
  readonly #sources = new Map<string, number>();
  readonly #names = new Map<string, SessionGroup>();
  #chars = 0;

  constructor(db: Database) {
    this.#db = db;
  }

  get isFull(): boolean {
    return this.#chars > CACHE_CHARS;
  }

  /** Returns the id of a source, and adds the source if it is new. */
  source(uri: string): number {
    let source = this.#sources.get(uri);
    if (source === undefined) {
      this.#db.run('INSERT OR IGNORE INTO sources (uri) VALUES (?)', uri);
      source = Number(this.#db.value('SELECT source FROM sources WHERE uri = ?', uri));
      this.#sources.set(uri, source);
      this.#chars += ENTRY_CHARS + uri.length;
    }
    return source;
  }

  group(name: string): SessionGroup {
    return this.#names.get(name) ?? this.#load(name);
  }

  #load(name: string): SessionGroup {
    const rows = this.#db.all<{ source: number; id: number; events: number; sender: string }>(
      'SELECT source, session AS id, events, sender FROM sessions WHERE name = ?',
      name,
    );
    const bySource = new Map<number, Session>();
    for (const { source, id, events } of rows) {
      const maxPosition = highestPosition(this.#db, id);
      bySource.set(source, { id, events, maxPosition });
    }

    const sender = rows.find(({ source }) => source !== NO_SOURCE)?.sender;
    const group = { bySource, sender, deletedAt: findDeletionTime(this.#db, name) };
    this.#names.set(name, group);
    this.#chars += name.length + ENTRY_CHARS * (1 + bySource.size);
    return group;
  }

  /** Assigns an owner to a session that was stored before senders were recorded. */
  adopt(name: string, sender: string): void {
    const group = this.group(name);
    if (group.sender !== UNKNOWN) return;
    this.#db.run('UPDATE sessions SET sender = ? WHERE name = ?', sender, name);
    group.sender = sender;
  }

  open(name: string, source: number, { agent, sender, offset }: FirstEvent): Session {
    const group = this.group(name);
    const id = this.#db.value(INSERT, name, source, agent, offset, sender);
    if (source !== NO_SOURCE) group.sender = sender;
    const session = { id: Number(id), events: 0, maxPosition: undefined };
    group.bySource.set(source, session);
    this.#chars += ENTRY_CHARS;
    return session;
  }

  /** Returns the session with the highest position, where foreign-emitter Events are anchored. */
  findAnchor(name: string): Session | undefined {
    let best: Session | undefined;
    for (const session of this.group(name).bySource.values()) {
      const position = session.maxPosition ?? MIN_POSITION;
      if (comparePositions(position, best?.maxPosition ?? MIN_POSITION) > 0) best = session;
    }
    return best;
  }
}
