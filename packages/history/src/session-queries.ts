import type { SessionActivity } from '@aepkit/activity';
import type { LogOffset } from '@aepkit/hub';

import { conditions, type Database, sqlLimit } from './database.js';
import { NEWEST } from './positions.js';
import { stateOf } from './schema.js';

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
  readonly source?: string | undefined;
  readonly session?: string | undefined;
  /** Beginning of the name of the session. */
  readonly prefix?: string | undefined;
  /** Folder that the agent works in, or one above it. */
  readonly folder?: string | undefined;
  /** Sessions whose first Event is not before this time, in milliseconds since 1970. */
  readonly since?: number | undefined;
  /** Sessions whose last Event is before this time, in milliseconds since 1970. */
  readonly until?: number | undefined;
  /** {@link SessionSummary.key} */
  readonly key?: number | undefined;
  /** For the next page: the last summary on this one. */
  readonly before?: Pick<SessionSummary, 'lastTime' | 'key'> | undefined;
  /** Default 100. */
  readonly limit?: number | undefined;
}

const DEFAULT_LIMIT = 100;

/** Condition for a row of `activities`: its agent works in a folder, or below it. */
export const IN_FOLDER = `substr((activities.json ->> '$.folder') || '/', 1, length(?) + 1) IN (? || '/', ? || '\\')`;

/** Names are JSON, because Node 22 ends a string at U+0000. */
const SUMMARY = `session AS key, json_object('source', uri, 'session', name, 'agent', agent) AS names, first_time AS firstTime, last_time AS lastTime,
  events AS count, last_type AS lastType, ended, last_offset AS offset, json, ifnull(revision, 0) AS revision,
  label, pinned, max(seen_at, (SELECT value FROM notes WHERE notes.name = 'seenAt')) AS seenAt`;

type Names = Pick<SessionSummary, 'source' | 'session' | 'agent'>;

interface SummaryRow extends Omit<SessionSummary, keyof Names | 'ended' | 'activity' | 'marks'> {
  readonly names: string;
  readonly ended: 0 | 1;
  readonly json: string | null;
  readonly label: string | null;
  readonly pinned: 0 | 1;
  readonly seenAt: number;
}

function summaryOf({ names, json, label, pinned, seenAt, ...row }: SummaryRow): SessionSummary {
  const activity = json === null ? undefined : (JSON.parse(json) as SessionActivity);
  return { ...(JSON.parse(names) as Names), ...row, ended: row.ended === 1, activity, marks: { name: label, pinned: pinned === 1, seenAt } };
}

/** See {@link History.sessions}. */
export function sessions(db: Database, { before, limit = DEFAULT_LIMIT, ...wanted }: SessionQuery = {}): readonly SessionSummary[] {
  const where = conditions({
    'session = ?': wanted.key,
    'uri = ?': wanted.source,
    'name = ?': wanted.session,
    'name >= ? AND name < ? || char(1114111)': wanted.prefix,
    'first_time >= ?': wanted.since,
    'last_time < ?': wanted.until,
    [IN_FOLDER]: wanted.folder,
  });
  const sql = `SELECT ${SUMMARY} FROM sessions CROSS JOIN sources USING (source) LEFT JOIN activities USING (session)
    WHERE (last_time, session) < (?, ?) AND ${where.sql} ORDER BY last_time DESC, session DESC LIMIT ?`;
  return db.all<SummaryRow>(sql, before?.lastTime ?? NEWEST, before?.key ?? NEWEST, ...where.values, sqlLimit(limit)).map(summaryOf);
}

/** See {@link History.changes}. */
export function changes(db: Database, after: number, limit: number = DEFAULT_LIMIT): Changes {
  const sql = `SELECT ${SUMMARY} FROM activities CROSS JOIN sessions USING (session) CROSS JOIN sources USING (source)
    WHERE activities.revision > ? ORDER BY activities.revision LIMIT ?`;
  const found = db.all<SummaryRow>(sql, after, sqlLimit(limit, 1));
  const deleted = Array.from(db.arrays<[number]>('SELECT session FROM deleted WHERE revision > ?', after), ([key]) => key);
  return { sessions: found.map(summaryOf), deleted, revision: found[limit - 1]?.revision ?? stateOf(db).revision };
}
