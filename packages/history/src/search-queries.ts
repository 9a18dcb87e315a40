// Searches Events from the newest to the oldest, by `events.recency`: the hour of an Event times
// 2^32, plus its offset. The index of words, `texts`, has groups of three characters (trigrams) but
// not their order. So it only names candidates, and each is read to see whether it matches.
import { textOfEvent, type TextPlace } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import { checkLimit, own } from '@aepkit/utils';

import { conditions, type Database } from './database.js';
import { LogEvent, type StoredEvent } from './event-queries.js';
import { NEWEST } from './positions.js';
import type { Read } from './reader.js';
import { stateOf } from './schema.js';
import { type Excerpt, SearchWords } from './search-words.js';
import { IN_FOLDER, type StoredRow } from './session-queries.js';

/** Conditions of {@link History.search}. An Event has to meet all of them. */
export interface SearchQuery {
  /**
   * Words that the text of the Event contains, in any order. Words in double quotes follow each
   * other. Default: any Event, also without text.
   */
  readonly text?: string | undefined;
  /** {@link SessionSummary.key} */
  readonly session?: number | undefined;
  readonly agent?: string | undefined;
  readonly tool?: string | undefined;
  /** Folders. The agent works in one of them, or below it. */
  readonly folders?: readonly string[] | undefined;
  /** Outcomes of the call, or of the turn if the Event belongs to no call. */
  readonly outcomes?: readonly string[] | undefined;
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since?: number | undefined;
  /** Events before this `time`, in milliseconds since 1970. */
  readonly until?: number | undefined;
  /** Any other condition, such as a filter of `@aepkit/attr-match`. */
  readonly matches?: ((event: AepEvent) => boolean) | undefined;
  /** For the next page: `next` of this one. */
  readonly before?: number | undefined;
  /** Default 50. */
  readonly limit?: number | undefined;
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

/**
 * Events that were found: the latest hour first, then the last to arrive. A page can have fewer
 * than `limit` hits, or none, although more follow.
 */
export interface SearchPage {
  readonly hits: readonly SearchHit[];
  /**
   * Number of Events that were checked for this page. Those that an index rules out do not count.
   */
  readonly looked: number;
  /** `before` of the next page. Undefined: this is the last one. */
  readonly next: number | undefined;
}

const DEFAULT_LIMIT = 50;
/** A page ends after this many steps. */
const PAGE_STEPS = 40;
/**
 * A step ends at the first of these limits: Events that the index of words searches, candidates
 * that are read, and characters of their JSON text.
 */
const STEP_ENTRIES = 50_000;
const STEP_EVENTS = 512;
const STEP_CHARS = 1024 ** 2;
/**
 * Turns can overlap. The turn of an Event is sought among this many that started last before it.
 */
const RECENT_TURNS = 20;
const HOUR_MS = 3_600_000;
/** Distance between two hours in `events.recency`. */
const RECENCY_PER_HOUR = 2 ** 32;
/**
 * An hour in 2089. Later times count as this one, so that a recency fits into the 53 bits of a
 * JavaScript number.
 */
const LAST_HOUR = 2 ** 20 - 1;

type Candidate = readonly [
  recency: number,
  offset: number,
  session: number | null,
  time: number,
  json: string | null,
];

/** Numbers of JavaScript are bound as REAL, which FTS5 does not compare with. */
const newestBetween = (column: string): string =>
  `${column} < CAST(? AS INTEGER) AND ${column} >= CAST(? AS INTEGER) ORDER BY ${column} DESC`;

const ALL = `FROM events WHERE ${newestBetween('recency')}`;
/** `CROSS JOIN` makes SQLite start with the index of words. */
const MATCHING = `FROM texts CROSS JOIN events ON recency = texts.rowid WHERE texts MATCH ? AND ${newestBetween('texts.rowid')}`;
/**
 * `+` keeps SQLite from searching by session, which reads all its calls. It uses the indexes of the
 * two ids instead.
 */
const CALL = 'SELECT * FROM calls WHERE +session = ? AND (startEvent = ? OR endEvent = ?)';
/**
 * Finds the latest turn with the `run` of an Event. If the Event or a turn has no `run`, the time
 * alone decides.
 */
const TURN = `SELECT * FROM (SELECT * FROM turns WHERE session = :session AND startedAt <= :time ORDER BY startedAt DESC LIMIT ${RECENT_TURNS})
  WHERE run = :run OR run IS NULL OR :run IS NULL`;

/**
 * Checks a query. Returns its words, and the range of `events.recency` to read: from below `top`
 * down to `floor`. `maxOffset` is the most that an offset adds to a recency. Throws RangeError.
 */
export function planSearch(
  query: SearchQuery,
  maxOffset: number = RECENCY_PER_HOUR - 1,
): { words: SearchWords | undefined; limit: number; floor: number; top: number } {
  const { text, since = 0, until = NEWEST, before = NEWEST, limit = DEFAULT_LIMIT } = query;
  const words = text === undefined ? undefined : new SearchWords(text);
  return {
    words,
    limit: checkLimit('limit', limit),
    floor: recencyOf(since),
    top: Math.min(before, recencyOf(until) + maxOffset + 1),
  };
}

/** See {@link History.search}. */
export function* search(db: Database, query: SearchQuery): Read<never, SearchPage> {
  const { session, folders, since, until } = query;
  const { words, limit, floor, top } = planSearch(query, stateOf(db).offset);
  // A word of one or two characters has no trigram. It is sought as any trigram of the index that
  // begins with it.
  const match = words?.match((from) =>
    db.value('SELECT term FROM trigrams WHERE term >= ? LIMIT 1', from),
  );
  const inFolder = `(SELECT ${IN_FOLDER} FROM activities WHERE session = events.session)`;
  const where = conditions({
    'session = ?': session,
    'time >= ?': since,
    'time < ?': until,
    [inFolder]: folders,
  });
  // In WHERE, conditions that few Events meet could make one statement read the whole log. With
  // `iif`, Events that fail them count for the LIMIT too.
  const sql = `SELECT recency, offset, session, time, iif(${where.sql}, json, NULL) ${match === undefined ? ALL : MATCHING} LIMIT ${STEP_EVENTS}`;
  const values = match === undefined ? where.values : [...where.values, match];
  let before = top;
  const hits: SearchHit[] = [];
  let looked = 0;
  for (let step = 0; step < PAGE_STEPS; step += 1) {
    // The index of words may work long between two candidates, so a step gives it a limited range.
    const end =
      match === undefined
        ? floor
        : (db.value(`SELECT recency ${ALL} LIMIT 1 OFFSET ${STEP_ENTRIES}`, before, floor) ??
          floor);
    const lookedBefore = looked;
    let chars = 0;
    for (const [recency, offset, key, time, json] of db.arrays<Candidate>(
      sql,
      ...values,
      before,
      end,
    )) {
      before = recency;
      looked += 1;
      if (json === null) continue;
      const hit = hitOf(db, new LogEvent(json, offset), key, time, query, words);
      if (hit !== undefined && hits.push(hit) === limit) return { hits, looked, next: before };
      chars += json.length;
      if (chars >= STEP_CHARS) break;
    }
    // If no limit has ended the step, it has read its whole range.
    if (looked - lookedBefore < STEP_EVENTS && chars < STEP_CHARS) {
      if (end === floor) return { hits, looked, next: undefined };
      before = end;
    }
    // The caller can serve other requests between two steps. No statement may be open here.
    yield;
  }
  return { hits, looked, next: before };
}

function hitOf(
  db: Database,
  stored: StoredEvent,
  session: number | null,
  time: number,
  query: SearchQuery,
  words: SearchWords | undefined,
): SearchHit | undefined {
  const { event } = stored;
  const match = matchOf(event, query, words);
  if (match === undefined) return undefined;
  const call = db.get<StoredRow<'calls'>>(CALL, session, event.id, event.id);
  const turn = db.get<StoredRow<'turns'>>(TURN, { session, time, run: event.run ?? null });
  if (query.outcomes?.includes(call?.outcome ?? turn?.outcome ?? '') === false) return undefined;
  return { event: stored, session: session ?? undefined, turn, call, ...match };
}

/**
 * Checks the conditions that an Event alone decides. Returns where the words are, or undefined if
 * it does not match.
 */
export function matchOf(
  event: AepEvent,
  { agent, tool, matches }: SearchQuery,
  words: SearchWords | undefined,
): Pick<SearchHit, 'found'> | undefined {
  if (agent !== undefined && event.agent !== agent) return undefined;
  if (tool !== undefined && (own(event.data?.tool, 'name') ?? event.subject) !== tool) {
    return undefined;
  }
  const text = words && textOfEvent(event);
  const excerpt = text && words.find(text.text);
  if (words !== undefined && excerpt === undefined) return undefined;
  return matches?.(event) === false
    ? undefined
    : { found: text && excerpt && { ...excerpt, place: text.place } };
}

/**
 * Returns the recency of the Event with this time and offset. Without an offset, that is the lowest
 * recency of the hour. The offset wraps at 2^32, which only changes the order within that hour.
 */
export function recencyOf(time: number, offset = 0): number {
  return (
    Math.min(Math.max(Math.trunc(time / HOUR_MS), 0), LAST_HOUR) * RECENCY_PER_HOUR +
    (offset % RECENCY_PER_HOUR)
  );
}
