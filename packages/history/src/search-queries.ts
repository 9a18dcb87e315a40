import type { StatementSync } from 'node:sqlite';
import { type TextPlace, textOfEvent } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import { checkLimit } from '@aepkit/envelope/internal';
import type { StoredRow } from './activity-queries.js';
import { LogEvent, type StoredEvent } from './log-event.js';
import { NEWEST } from './positions.js';
import { type ReadRows, type Reader, SCAN_ROWS } from './reader.js';
import { type Excerpt, SearchWords } from './search-words.js';
import { IN_FOLDER } from './session-queries.js';

/** Conditions of {@link History.search}. An Event has to meet all of them. */
export interface SearchQuery {
  /** Words that the text of the Event contains, in any order. Words in double quotes follow each other. Default: any Event, also without text. */
  readonly text?: string;
  /** {@link SessionSummary.key} */
  readonly session?: number;
  readonly agent?: string;
  readonly tool?: string;
  /** Folder that the agent works in, or one above it. */
  readonly folder?: string;
  /** Outcomes of the call, or of the turn if the Event belongs to no call. */
  readonly outcomes?: readonly string[];
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since?: number;
  /** Events before this `time`, in milliseconds since 1970. */
  readonly until?: number;
  /** Any other condition, such as a filter of `@aepkit/attr-match`. */
  readonly matches?: (event: AepEvent) => boolean;
  /** For the next page: `next` of this one. */
  readonly before?: number;
  /** Default 50. */
  readonly limit?: number;
}

/** An Event that was found. */
export interface SearchHit {
  readonly event: StoredEvent;
  /** {@link SessionSummary.key}. Undefined if the Event belongs to no session. */
  readonly session: number | undefined;
  readonly turn: StoredRow<'turns'> | undefined;
  readonly call: StoredRow<'calls'> | undefined;
  /** Where the words are. Undefined if the search was for none. */
  readonly found: (Excerpt & { readonly place: TextPlace }) | undefined;
}

/** Events that were found, the newest first. It can have less than `limit` of them, or none, although there are more. */
export interface SearchPage {
  readonly hits: readonly SearchHit[];
  /** Number of Events that were checked for this page. Those that an index rules out do not count. */
  readonly looked: number;
  /** `before` of the next page. Undefined: this is the last one. */
  readonly next: number | undefined;
}

const DEFAULT_LIMIT = 50;
/** A page ends after this many steps, and a step after this many entries of the index, or characters of Events. */
const PAGE_STEPS = 40;
const STEP_ENTRIES = 50_000;
const STEP_CHARS = 1024 ** 2;
/** Turns of a session that can overlap. */
const RECENT_TURNS = 20;
const HOUR_MS = 3_600_000;
const HOUR = 2 ** 32;

interface Candidate {
  readonly event: LogEvent;
  readonly session: number | null;
  readonly time: number;
}

/** Finds Events by the words in them, and by other conditions. */
export class SearchQueries {
  readonly #all: ReadRows;
  readonly #matching: ReadRows;
  readonly #skip: StatementSync;
  readonly #trigram: StatementSync;
  readonly #call: StatementSync;
  readonly #turn: StatementSync;

  constructor(reader: Reader) {
    // Numbers of JavaScript are bound as REAL, which FTS5 does not compare with.
    const range = (column: string): string => `${column} < CAST(:before AS INTEGER) AND ${column} >= CAST(:floor AS INTEGER)`;
    const columns = `e.recency, e.offset, e.session, e.time,
      iif((:session IS NULL OR e.session = :session) AND e.time >= :since AND e.time < :until
        AND (:folder IS NULL OR (SELECT ${IN_FOLDER} FROM activities WHERE session = e.session)), e.json, NULL) AS json`;
    this.#all = reader.prepareRows(`SELECT ${columns} FROM events AS e WHERE ${range('e.recency')} ORDER BY e.recency DESC LIMIT :limit`);
    this.#matching = reader.prepareRows(
      `SELECT ${columns} FROM texts CROSS JOIN events AS e ON e.offset = texts.rowid % ${HOUR}
       WHERE texts MATCH :match AND ${range('texts.rowid')} ORDER BY texts.rowid DESC LIMIT :limit`,
    );
    this.#skip = reader.prepare(`SELECT recency FROM events WHERE ${range('recency')} ORDER BY recency DESC LIMIT 1 OFFSET ${STEP_ENTRIES}`);
    this.#trigram = reader.prepare('SELECT term FROM trigrams WHERE term >= ? LIMIT 1');
    // With the plus, SQLite does not read all calls of the session.
    this.#call = reader.prepare('SELECT * FROM calls WHERE +session = :session AND (startEvent = :event OR endEvent = :event)');
    this.#turn = reader.prepare(
      `SELECT * FROM (SELECT * FROM turns WHERE session = ? AND startedAt <= ? ORDER BY startedAt DESC LIMIT ${RECENT_TURNS})
       WHERE ifnull(run = ?, 1) LIMIT 1`,
    );
  }

  /** Returns one page, after several steps. */
  *run(query: SearchQuery): Generator<void, SearchPage, void> {
    const { text, session, since = -NEWEST, until = NEWEST, limit = DEFAULT_LIMIT } = query;
    checkLimit('limit', limit);
    const words = text === undefined ? undefined : new SearchWords(text);
    const match = words?.match((from) => this.#trigram.get(from)?.term as string | undefined);
    const filter = { session: session ?? null, folder: query.folder ?? null, since, until, limit: SCAN_ROWS };
    const floor = recencyOf(since);
    let before = Math.min(query.before ?? NEWEST, recencyOf(until) + HOUR);
    const hits: SearchHit[] = [];
    let looked = 0;
    for (let step = 0; step < PAGE_STEPS; step += 1) {
      const end = match === undefined ? floor : Number(this.#skip.get({ before, floor })?.recency ?? floor);
      const rows = match === undefined ? this.#all({ ...filter, before, floor }) : this.#matching({ ...filter, before, floor: end, match });
      let entries = 0;
      let chars = 0;
      for (const [recency, offset, key, time, json] of rows) {
        before = Number(recency);
        entries += 1;
        looked += 1;
        if (typeof json === 'string') {
          const candidate = { event: new LogEvent(json, Number(offset)), session: key === null ? null : Number(key), time: Number(time) };
          const hit = this.#hitOf(candidate, query, words);
          if (hit !== undefined && hits.push(hit) === limit) return { hits, looked, next: before };
          chars += json.length;
        }
        if (chars >= STEP_CHARS) break;
      }
      if (entries < SCAN_ROWS && chars < STEP_CHARS) {
        if (end === floor) return { hits, looked, next: undefined };
        before = end;
      }
      yield;
    }
    return { hits, looked, next: before };
  }

  #hitOf(candidate: Candidate, query: SearchQuery, words: SearchWords | undefined): SearchHit | undefined {
    const match = matchOf(candidate.event.event, query, words);
    if (match === undefined) return undefined;
    const { call, turn } = this.#contextOf(candidate);
    const outcome = call?.outcome ?? turn?.outcome ?? '';
    if (query.outcomes?.includes(outcome) === false) return undefined;
    return { event: candidate.event, session: candidate.session ?? undefined, turn, call, ...match };
  }

  #contextOf({ event: { event }, session, time }: Candidate): Pick<SearchHit, 'call' | 'turn'> {
    if (session === null) return { call: undefined, turn: undefined };
    const call = this.#call.get({ session, event: event.id });
    const turn = this.#turn.get(session, time, event.run ?? null);
    return { call: call as unknown as SearchHit['call'], turn: turn as unknown as SearchHit['turn'] };
  }
}

/** Checks the conditions that an Event alone decides. Returns where the words are, or undefined if it does not match. */
export function matchOf(event: AepEvent, { agent, tool, matches }: SearchQuery, words: SearchWords | undefined): Pick<SearchHit, 'found'> | undefined {
  if (agent !== undefined && event.agent !== agent) return undefined;
  if (tool !== undefined && toolOf(event) !== tool) return undefined;
  const text = words && textOfEvent(event);
  const excerpt = text && words.find(text.text);
  if (words !== undefined && excerpt === undefined) return undefined;
  return matches?.(event) === false ? undefined : { found: text && excerpt && { ...excerpt, place: text.place } };
}

function toolOf({ data, subject }: AepEvent): unknown {
  const tool = data?.tool;
  return typeof tool === 'object' && tool !== null && 'name' in tool ? tool.name : subject;
}

/** Returns the lowest `events.recency` of the hour of a time. */
export function recencyOf(time: number): number {
  return Math.min(Math.max(Math.trunc(time / HOUR_MS), 0), 2 ** 20 - 1) * HOUR;
}
