// Answers about sessions. `@aepkit/activity` explains the members of turns, calls and requests.
// `session` in a row is the key of its session.
import {
  anyObject,
  boolean,
  either,
  list,
  map,
  number,
  numberOrNull,
  object,
  oneOf,
  optional,
  orNull,
  string,
  stringOrNull,
  tuple,
  type TypeOf,
} from './builders.js';

/** Members that count tokens. The input includes the tokens from the cache. */
export const TOKENS = {
  inputTokens: number,
  outputTokens: number,
  cacheReadTokens: number,
  cacheWriteTokens: number,
};

const turn = {
  ...TOKENS,
  number,
  run: stringOrNull,
  startedAt: number,
  endedAt: numberOrNull,
  outcome: oneOf('working', 'finished', 'failed', 'cancelled', 'unfinished'),
  prompt: stringOrNull,
  answer: stringOrNull,
  error: stringOrNull,
  startEvent: stringOrNull,
  endEvent: stringOrNull,
  calls: number,
  failedCalls: number,
  toolMs: number,
  waitedMs: number,
};
/** One prompt, and all that the agent did until it stopped. */
export const TURN = object({ ...turn, session: number });
/** Value of {@link TURN}. */
export type Turn = TypeOf<typeof TURN>;

/** One use of a tool. */
export const CALL = object({
  session: number,
  number,
  turn: numberOrNull,
  tool: string,
  text: stringOrNull,
  subagent: stringOrNull,
  callId: stringOrNull,
  startedAt: number,
  endedAt: numberOrNull,
  ms: numberOrNull,
  outcome: oneOf('running', 'completed', 'failed', 'denied', 'unfinished'),
  error: stringOrNull,
  exitCode: numberOrNull,
  linesAdded: numberOrNull,
  linesRemoved: numberOrNull,
  inputDigest: stringOrNull,
  resultDigest: stringOrNull,
  sameInputAs: numberOrNull,
  timesSeen: number,
  startEvent: stringOrNull,
  endEvent: stringOrNull,
});
/** Value of {@link CALL}. */
export type Call = TypeOf<typeof CALL>;

const request = {
  session: number,
  number,
  turn: numberOrNull,
  event: string,
  kind: string,
  tool: stringOrNull,
  text: stringOrNull,
  respondVia: oneOf('control', 'terminal'),
  askedAt: number,
  expiresAt: numberOrNull,
  settledAt: numberOrNull,
  outcome: oneOf('open', 'answered', 'dismissed', 'auto', 'expired'),
  answer: stringOrNull,
  answeredBy: stringOrNull,
  answeredVia: stringOrNull,
};
/** A question of an agent, with the beginning of its text. */
export const REQUEST = object(request);

/**
 * A request with the payload of its Event, and the session that asks.
 * - `command`, `reason`: what a permission prompt wants to run, open or change, and why. Null if
 *   that was not stored, or if the caller may not read content.
 * - `failedBefore`: the last call that failed shortly before an open request, and how often the
 *   same input failed.
 */
export const QUESTION = object({
  ...request,
  agent: optional(string),
  name: optional(string),
  folder: optional(stringOrNull),
  question: orNull(anyObject),
  command: stringOrNull,
  reason: stringOrNull,
  failedBefore: orNull(object({ tool: string, text: stringOrNull, times: number })),
});

/** Tokens that a turn used with one model. */
export const USAGE = object({
  ...TOKENS,
  session: number,
  number,
  turn: numberOrNull,
  run: stringOrNull,
  time: number,
  model: stringOrNull,
  requests: numberOrNull,
  cacheWrite1hTokens: number,
  cost: numberOrNull,
  currency: stringOrNull,
});

/**
 * A session. `key` is its number in this collector, and `session` its id in Events. Up to `seenAt`,
 * a person has seen what the agent did. Its `state` began at `since`, and is `inferred` if it
 * follows from silence. `usualMs` is how long the last call with the same input took.
 */
export const SESSION = object({
  ...TOKENS,
  key: number,
  source: string,
  session: string,
  agent: string,
  name: string,
  folder: stringOrNull,
  branch: stringOrNull,
  model: stringOrNull,
  pinned: boolean,
  seenAt: number,
  state: oneOf('ended', 'asks-you', 'working', 'failed', 'quiet', 'your-turn'),
  since: number,
  inferred: boolean,
  startedAt: number,
  lastAt: number,
  turn: orNull(object(turn)),
  doing: orNull(
    object({ tool: string, text: stringOrNull, startedAt: number, usualMs: numberOrNull }),
  ),
  asks: orNull(object({ tool: stringOrNull, text: stringOrNull })),
  openRequests: number,
  turns: number,
  calls: number,
  failedCalls: number,
  toolMs: number,
  waitedMs: number,
});
/** Value of {@link SESSION}. */
export type Session = TypeOf<typeof SESSION>;

/**
 * Answer of `GET /api/sessions`. `now` is the time of the collector, and `revision` the number of
 * its latest change.
 */
export const SESSION_LIST = object({
  now: number,
  revision: number,
  sessions: list(SESSION),
  next: optional(string),
});
/** Value of {@link SESSION_LIST}. */
export type SessionList = TypeOf<typeof SESSION_LIST>;

/** One session with its turns, the latest first. */
export const SESSION_DETAILS = object({ now: number, session: SESSION, turns: list(TURN) });
/** Value of {@link SESSION_DETAILS}. */
export type SessionDetails = TypeOf<typeof SESSION_DETAILS>;

/**
 * A whole session on one axis, from 0 to 1.
 * - `axis`: time and place of its points. Between two of them, time runs evenly. Long pauses are
 *   shortened.
 * - `bars`: how many bars of equal width the axis has.
 * - `calls`: for each bar with calls, its index, the number of its calls, and how many of them
 *   failed.
 * - `waits`: start and end of each wait for a person. The end is null while the agent waits.
 */
export const TIMELINE = object({
  axis: list(tuple(number, number)),
  bars: number,
  calls: list(tuple(number, number, number)),
  waits: list(tuple(number, numberOrNull)),
});
/** Value of {@link TIMELINE}. */
export type Timeline = TypeOf<typeof TIMELINE>;

const TURN_ROW = either(
  object({
    kind: oneOf('call'),
    at: number,
    number,
    call: optional(CALL),
    sameAs: optional(number),
  }),
  object({
    kind: oneOf('fold'),
    at: number,
    number,
    count: number,
    different: number,
    ms: number,
    until: number,
    calls: list(CALL),
  }),
  object({ kind: oneOf('pause'), at: number, ms: number }),
  object({ kind: oneOf('gap'), at: number, until: number, events: number }),
  object({ kind: oneOf('request'), at: number, until: number, request: REQUEST }),
);
/**
 * A row of a turn. `fold` is for several calls of one tool, `pause` for a time without calls, `gap`
 * for Events that are missing. `sameAs` is the time of the first call in this turn with the same
 * input. `different` is the number of different inputs in a fold.
 */
export type TurnRow = TypeOf<typeof TURN_ROW>;

/** Some rows of a turn, beginning with the row `from`. */
export const TURN_ROWS = object({
  total: number,
  from: number,
  rows: list(TURN_ROW),
  counts: object({ failed: number, repeated: number, slow: number }),
});
/** Value of {@link TURN_ROWS}. */
export type TurnRows = TypeOf<typeof TURN_ROWS>;

const HIT = object({
  time: number,
  type: string,
  event: string,
  session: optional(number),
  turn: optional(TURN),
  call: optional(CALL),
  place: optional(oneOf('prompt', 'command', 'path', 'output', 'answer', 'error', 'question')),
  text: optional(string),
  matches: optional(list(tuple(number, number))),
});
/** An Event that a search has found. `matches` has start and end of each word in `text`. */
export type Hit = TypeOf<typeof HIT>;

/** Answer of `GET /api/find`. `looked` is the number of Events that the search has checked. */
export const HITS = object({
  now: number,
  hits: list(HIT),
  looked: number,
  sessions: list(SESSION),
  next: optional(number),
});
/** Value of {@link HITS}. */
export type Hits = TypeOf<typeof HITS>;

/**
 * Numbers of hits by what they have in common. If there is more to count, `from` is the earliest
 * time that was counted.
 */
export const HIT_COUNTS = object({
  hits: number,
  from: optional(number),
  next: optional(number),
  sessions: map(object({ name: string, startedAt: number })),
  by: map(map(number)),
});
/** Value of {@link HIT_COUNTS}. */
export type HitCounts = TypeOf<typeof HIT_COUNTS>;
