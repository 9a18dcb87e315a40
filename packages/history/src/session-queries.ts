import type { StatementSync } from 'node:sqlite';
import type { SessionActivity } from '@aepkit/activity';
import { checkLimit } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';
import { NEWEST } from './positions.js';
import type { Reader } from './reader.js';

/** Summary of one `(source, session)`. Times are those in the Events, in milliseconds since 1970. */
export interface SessionSummary {
  /** Number of the session in this store. */
  readonly key: number;
  readonly source: string;
  readonly session: string;
  /** `agent` of its first Event. */
  readonly agent: string;
  readonly firstTime: number;
  readonly lastTime: number;
  /** Number of stored Events with a position. */
  readonly count: number;
  /** Type of the latest Event. */
  readonly lastType: string;
  /** Whether there was a `session.ended`. It ends a session for all epochs (AEP-0002 §7.2). */
  readonly ended: boolean;
  /** Offset of the Event that arrived last. */
  readonly offset: LogOffset;
  /** State, turns and calls of the session. Undefined until its first Events were read, see {@link History.caughtUp}. */
  readonly activity: SessionActivity | undefined;
  /** Number of the latest change of its activity; 0 if there is none. */
  readonly revision: number;
  readonly marks: SessionMarks;
}

/** Notes of people about a session. */
export interface SessionMarks {
  /** Name that a person gave. */
  readonly name: string | null;
  /** {@link History.prune} does not delete a pinned session. */
  readonly pinned: boolean;
  /** When a person last looked at it, in milliseconds since 1970. It is at least the note `seenAt`, which counts for all sessions. */
  readonly seenAt: number;
}

/** Sessions that changed. */
export interface Changes {
  /** Sessions whose activity changed, each once and in its latest state. */
  readonly sessions: readonly SessionSummary[];
  /** Keys of deleted sessions. */
  readonly deleted: readonly number[];
  /** Where the next changes start. */
  readonly revision: number;
}

/** Conditions of {@link History.sessions}. A session has to meet all of them. */
export interface SessionQuery {
  readonly source?: string;
  readonly session?: string;
  /** Beginning of the name of the session. */
  readonly prefix?: string;
  /** Folder that the agent works in, or one above it. */
  readonly folder?: string;
  /** Sessions whose first Event is not before this time, in milliseconds since 1970. */
  readonly since?: number;
  /** Sessions whose last Event is before this time, in milliseconds since 1970. */
  readonly until?: number;
  /** {@link SessionSummary.key} */
  readonly key?: number;
  /** For the next page: the last summary on this one. */
  readonly before?: Pick<SessionSummary, 'lastTime' | 'key'>;
  /** Default 100. */
  readonly limit?: number;
}

const DEFAULT_LIMIT = 100;

/** Condition for a row of `activities`: its agent works in `:folder`, or below it. */
export const IN_FOLDER = `substr((activities.json ->> '$.folder') || '/', 1, length(:folder) + 1) IN (:folder || '/', :folder || '\\')`;

/** Summaries of sessions, the one with the latest Event first. */
export class SessionQueries {
  readonly #recent: StatementSync;
  readonly #named: StatementSync;
  readonly #prefixed: StatementSync;
  readonly #keyed: StatementSync;
  readonly #changed: StatementSync;
  readonly #deleted: StatementSync;
  readonly #revision: StatementSync;

  constructor(reader: Reader) {
    // Strings as bytes: Node 22 ends a string at U+0000.
    const select = `SELECT CAST(uri AS BLOB) AS uri, CAST(name AS BLOB) AS name, CAST(agent AS BLOB) AS agent,
      first_time, last_time, events, last_type, ended, last_offset, session, revision, json AS activity,
      label, pinned, max(seen_at, (SELECT value FROM notes WHERE notes.name = 'seenAt')) AS seen_at`;
    const filter = `FROM sessions CROSS JOIN sources USING (source) LEFT JOIN activities USING (session)
      WHERE (last_time, session) < (:lastTime, :lastKey) AND (:source IS NULL OR uri = :source) AND (:folder IS NULL OR ${IN_FOLDER})
        AND (:since IS NULL OR first_time >= :since) AND (:until IS NULL OR last_time < :until)`;
    const page = 'ORDER BY last_time DESC, session DESC LIMIT :limit';
    this.#recent = reader.prepare(`${select} ${filter} ${page}`);
    this.#named = reader.prepare(`${select} ${filter} AND name = :session ${page}`);
    this.#prefixed = reader.prepare(`${select} ${filter} AND name >= :prefix AND name < :prefix || char(1114111) ${page}`);
    this.#keyed = reader.prepare(`${select} ${filter} AND session = :key ${page}`);
    this.#changed = reader.prepare(`${select} FROM activities CROSS JOIN sessions USING (session) CROSS JOIN sources USING (source) WHERE revision > ? ORDER BY revision LIMIT ?`);
    this.#deleted = reader.prepare('SELECT session FROM deleted WHERE revision > ?');
    this.#revision = reader.prepare('SELECT revision FROM state');
  }

  list({ source, session, prefix, key, folder, since, until, before, limit = DEFAULT_LIMIT }: SessionQuery): readonly SessionSummary[] {
    checkLimit('limit', limit, 0);
    const page = {
      lastTime: before?.lastTime ?? NEWEST,
      lastKey: before?.key ?? NEWEST,
      source: source ?? null,
      folder: folder ?? null,
      since: since ?? null,
      until: until ?? null,
      limit: limit === Infinity ? -1 : limit,
    };
    const rows =
      key !== undefined ? this.#keyed.all({ ...page, key })
      : session !== undefined ? this.#named.all({ ...page, session })
      : prefix !== undefined ? this.#prefixed.all({ ...page, prefix })
      : this.#recent.all(page);
    return rows.map(summaryOf);
  }

  changes(after: number, limit: number = DEFAULT_LIMIT): Changes {
    checkLimit('limit', limit);
    const sessions = this.#changed.all(after, limit === Infinity ? -1 : limit).map(summaryOf);
    const revision = sessions.length === limit ? sessions.at(-1)?.revision : this.#revision.get()?.revision;
    return { sessions, deleted: this.#deleted.all(after).map(({ session }) => Number(session)), revision: Number(revision) };
  }
}

function summaryOf(row: Readonly<Record<string, unknown>>): SessionSummary {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const text = (value: unknown): string => decoder.decode(value as Uint8Array);
  return {
    key: Number(row.session),
    source: text(row.uri),
    session: text(row.name),
    agent: text(row.agent),
    firstTime: Number(row.first_time),
    lastTime: Number(row.last_time),
    count: Number(row.events),
    lastType: String(row.last_type),
    ended: row.ended === 1,
    offset: Number(row.last_offset),
    activity: row.activity === null ? undefined : (JSON.parse(row.activity as string) as SessionActivity),
    revision: Number(row.revision ?? 0),
    marks: { name: row.label as string | null, pinned: row.pinned === 1, seenAt: Number(row.seen_at) },
  };
}
