// Answers that add up a period.
import {
  list,
  map,
  number,
  numberOrNull,
  object,
  oneOf,
  optional,
  type Schema,
  string,
  stringOrNull,
  tuple,
  type TypeOf,
} from './builders.js';
import { TOKENS } from './sessions.js';

const PERIOD = { since: number, until: number };

/**
 * `usd` is null if no price is known. `estimatedUsd` is the part of `usd` that is estimated from
 * list prices. `usd` leaves out the `unpricedTokens`.
 */
const COST = object({ usd: numberOrNull, estimatedUsd: number, unpricedTokens: number });
/** Value of {@link COST}. */
export type Cost = TypeOf<typeof COST>;
const SUMS = { ...TOKENS, turns: number, turnsWithoutTokens: number, calls: number, cost: COST };
const GROUP_KEY: Schema<string | number | null> = { json: { type: ['string', 'number', 'null'] } };
const USAGE_ROW = object({
  ...SUMS,
  key: GROUP_KEY,
  models: list(object({ ...SUMS, key: stringOrNull })),
  since: optional(number),
  until: optional(number),
  session: optional(string),
  name: optional(string),
  agent: optional(string),
  folder: optional(stringOrNull),
  turn: optional(number),
  startedAt: optional(number),
  prompt: optional(stringOrNull),
});
/**
 * Usage of one group. A day has `since` and `until`. In rows by session or by turn, `key` is the
 * number of the session in the history.
 */
export type UsageRow = TypeOf<typeof USAGE_ROW>;

/** Groups by which usage can be added up. */
export const USAGE_GROUPS = ['day', 'model', 'agent', 'folder', 'session', 'turn'] as const;
/**
 * Answer of `GET /api/usage`. `groups` is the number of all rows, including those that the
 * parameter `limit` leaves out.
 */
export const USAGE_REPORT = object({
  ...PERIOD,
  zone: string,
  by: oneOf(...USAGE_GROUPS),
  total: object(SUMS),
  groups: number,
  rows: list(USAGE_ROW),
});
/** Value of {@link USAGE_REPORT}. */
export type UsageReport = TypeOf<typeof USAGE_REPORT>;
/** Tokens of several turns, and their cost. */
export type UsageSums = UsageReport['total'];

const WAIT_SUMS = { requests: number, waitedMs: number, answered: number, medianMs: numberOrNull };
/** How long agents waited for people, with a row for each day. */
export const WAITS = object({
  ...PERIOD,
  zone: string,
  total: object(WAIT_SUMS),
  rows: list(object({ ...PERIOD, ...WAIT_SUMS, key: string })),
});
/** Value of {@link WAITS}. */
export type Waits = TypeOf<typeof WAITS>;

const TOOL_SUMS = { calls: number, failed: number, toolMs: number };
/** Calls, failures and time, with a row for each tool. */
export const TOOLS = object({
  ...PERIOD,
  total: object(TOOL_SUMS),
  groups: number,
  rows: list(object({ ...TOOL_SUMS, key: string, medianMs: numberOrNull })),
});
/** Value of {@link TOOLS}. */
export type Tools = TypeOf<typeof TOOLS>;

/**
 * The last hour, by the key of a session. Times are in milliseconds since 1970.
 * - `minutes`: minute, calls, failures. Minutes count from 0 at `from`.
 * - `waits`: start and end of each wait for a person that has ended in this hour. It can start
 *   before `from`.
 */
export const HOUR = object({
  from: number,
  minutes: map(list(tuple(number, number, number))),
  waits: map(list(tuple(number, number))),
});
/** Value of {@link HOUR}. */
export type Hour = TypeOf<typeof HOUR>;

/**
 * Turns that ended, and waits that began, since a person last looked at the page (`seenAt`).
 * `finished` includes the `failed` turns.
 */
export const SEEN = object({ seenAt: number, finished: number, failed: number, waitedMs: number });
/** Value of {@link SEEN}. */
export type Seen = TypeOf<typeof SEEN>;
