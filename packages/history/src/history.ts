import type { Position, WireEvent } from '@aepkit/envelope';
import type { SessionActivity } from '@aepkit/activity';
import type { EventLog, LogOffset } from '@aepkit/hub';
import type { RowQuery, Rows, StoredRow } from './activity-queries.js';
import type { Deleted, Retention } from './deletion.js';
import type { SearchPage, SearchQuery } from './search-queries.js';
import type { PeriodQuery, ToolTotals, TurnUsage, Wait } from './trend-queries.js';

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

/** An Event from the store, with its place in the log. */
export interface StoredEvent extends WireEvent {
  readonly offset: LogOffset;
}

/** Events that are missing in a session. Times are in milliseconds since 1970. */
export interface EventGap {
  /** Time of the last Event before the gap. */
  readonly since: number;
  /** Time of the first Event after it. */
  readonly until: number;
  /** Number of missing Events. */
  readonly events: number;
}

/** Conditions of {@link History.events}. An Event has to meet all of them. */
export interface EventQuery {
  readonly source?: string;
  /**
   * Name of a session. Its Events come from all sources, by position, with foreign-emitter Events after their anchors (AEP-0003 §5).
   * Without a session they come in the order of the log.
   */
  readonly session?: string;
  readonly types?: readonly string[];
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since?: number;
  /** Events before this `time`, in milliseconds since 1970. */
  readonly until?: number;
  /** For the next page: `offset` of the last Event on this one. */
  readonly after?: LogOffset;
  /** Default `ascending`. */
  readonly order?: 'ascending' | 'descending';
  /** Default: no limit. */
  readonly limit?: number;
}

/** Size of a store, and its work since it was opened. */
export interface HistoryStats {
  readonly events: number;
  /** Counted per `(source, session)`. */
  readonly sessions: number;
  readonly databaseBytes: number;
  readonly walBytes: number;
  readonly commits: number;
  /** Events in all commits, including duplicates. */
  readonly appended: number;
}

/** Queries over a history. They reject with HistoryError, and with RangeError for an invalid query. */
export interface HistoryReader {
  /** Offset of the latest Event. 0 if there is none. */
  offset(): LogOffset;
  /** Returns sessions, the one with the latest Event first. */
  sessions(query?: SessionQuery): Promise<readonly SessionSummary[]>;
  /** Returns what changed after a {@link revision}. Default limit: 100 sessions. */
  changes(after: number, limit?: number): Promise<Changes>;
  /** Number of the latest change of an activity. It only grows, also after a restart. */
  revision(): number;
  /** Returns the highest position of the Events of a session that were deleted. An emitter has to continue after it. */
  deletedPosition(session: string): Promise<Pick<Position, 'epoch' | 'seq'> | undefined>;
  /** Returns turns, calls, requests and usage: the rows of `@aepkit/activity`. */
  rows<Table extends keyof Rows, Column extends keyof StoredRow<Table> = keyof StoredRow<Table>>(table: Table, query?: RowQuery<Column>): Promise<readonly Pick<StoredRow<Table>, Column>[]>;
  /** Returns Events, read in small pieces. It may include Events that are committed meanwhile. */
  events(query?: EventQuery): AsyncIterable<StoredEvent>;
  /** Finds Events by the words in them: prompts, commands, output, answers, errors and questions. The newest come first. */
  search(query: SearchQuery): Promise<SearchPage>;
  /** Returns the tokens that each turn of a period used, by session and turn, read in small pieces. */
  usage(query: PeriodQuery): AsyncIterable<TurnUsage>;
  /** Returns the questions that agents asked people in a period, by session, read in small pieces. */
  waits(query: PeriodQuery): AsyncIterable<Wait>;
  /** Adds up the calls of a period by tool. The tool with the most time comes first. */
  tools(query: PeriodQuery): Promise<readonly ToolTotals[]>;
  /** Returns where Events of a session are missing, by its {@link SessionSummary.key}. It reads all positions of the session, up to 100 gaps. */
  gaps(session: number): Promise<readonly EventGap[]>;
  /** Returns the Event with this `(source, id)`. */
  event(source: string, id: string): Promise<StoredEvent | undefined>;
  /** Returns whether an Event with this `(source, id)` is stored. Without a source: with this id, from any source. */
  has(source: string | undefined, id: string): Promise<boolean>;
  /** Returns a value that {@link History.setNote} has stored. */
  note(name: string): Promise<number | undefined>;
}

/** A durable `EventLog` in one SQLite file, and queries over it. */
export interface History extends EventLog, HistoryReader {
  /** The file, symbolic links resolved. */
  readonly path: string;
  /** Copy of the file from before an upgrade. Undefined if opening it upgraded nothing. */
  readonly backup: string | undefined;
  /** Registers a listener that is called after activities have changed. Returns a function that removes it. */
  onChange(listener: () => void): () => void;
  /**
   * Resolves when activities, their rows and the search have all Events that are committed now. That takes milliseconds, but longer during a
   * flood of Events and after an upgrade.
   */
  caughtUp(): Promise<void>;
  /**
   * Deletes sessions, by their {@link SessionSummary.key}, and resolves when their text is in no part of the file. That takes about a second per GB,
   * and appends wait for the last step. It also deletes copies that upgrades made of the file. Events of these sessions from before the deletion
   * are not stored again.
   *
   * Rejects with HistoryError `unavailable` if the disk is too full, or if another program reads the file. The sessions are deleted then, but
   * their text may remain in the file.
   */
  delete(sessions: readonly number[]): Promise<Deleted>;
  /**
   * Deletes old sessions, in small steps beside other work. The file does not shrink, but new Events use the space. To remove the text of sessions
   * from the disk as well, use {@link delete}.
   */
  prune(retention: Retention): Promise<Deleted>;
  /** Changes marks of a session, by its {@link SessionSummary.key}. {@link changes} reports it. */
  mark(session: number, marks: Partial<SessionMarks>): Promise<void>;
  /** Stores a whole number beside the Events, such as the offset that a reader has reached. Backups have it as well. */
  setNote(name: string, value: number): Promise<void>;
  /** Returns the size of the history. Rejects with HistoryError `corrupt` once the file is known to be damaged. */
  stats(): Promise<HistoryStats>;
  /** Commits what was appended, closes the file and releases the lock. Later calls reject with `closed`. */
  close(): Promise<void>;
}
