import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import {
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  prefiltered,
  withDefault,
} from '../schema.js';
import { integer, limit, type ParameterValues, SESSION_FILTER, ZONE } from './parameters.js';
import { COST, TOKENS } from './rows.js';
import { SESSION_NAME } from './sessions.js';

const PERIOD = { since: NUMBER, until: NUMBER };

const USAGE_SUMS = Type.Object({
  ...TOKENS,
  turns: NUMBER,
  turnsWithoutTokens: NUMBER,
  calls: NUMBER,
  cost: COST,
});
/** Tokens of several turns, and their cost. */
export type UsageSums = Data<typeof USAGE_SUMS>;

const USAGE_ROW = Type.Object({
  ...USAGE_SUMS.properties,
  // Can be a path or branch, but only callers with content access may group by those.
  key: prefiltered(Type.Union([Type.String(), NUMBER, Type.Null()])),
  models: Type.Array(Type.Object({ ...USAGE_SUMS.properties, key: nullable(METADATA) })),
  since: Type.Optional(NUMBER),
  until: Type.Optional(NUMBER),
  session: Type.Optional(METADATA),
  name: Type.Optional(SESSION_NAME),
  agent: Type.Optional(METADATA),
  folder: Type.Optional(CONTENT),
  project: Type.Optional(CONTENT),
  turn: Type.Optional(NUMBER),
  startedAt: Type.Optional(NUMBER),
  prompt: Type.Optional(CONTENT),
});
/**
 * Usage of one group. `key` is the group key: a date, a model, an agent, a path or a branch. In
 * rows by session or by turn, it is the session id. A day has `since` and `until`. Rows by project
 * or branch have the path of their `project`, and its `name`.
 */
export type UsageRow = Data<typeof USAGE_ROW>;

const USAGE_GROUP = Type.Enum(
  ['day', 'model', 'agent', 'project', 'branch', 'folder', 'session', 'turn'],
  {
    description: 'what to group rows by',
  },
);

const USAGE_REPORT = Type.Object({
  ...PERIOD,
  zone: METADATA,
  by: USAGE_GROUP,
  total: USAGE_SUMS,
  unpriced: Type.Array(Type.Object({ model: nullable(METADATA), tokens: NUMBER })),
  guessed: Type.Array(Type.Object({ model: nullable(METADATA), like: METADATA })),
  groups: NUMBER,
  rows: Type.Array(USAGE_ROW),
});
/**
 * Usage over a period. `groups` counts all rows, including those beyond `limit`. `unpriced` lists
 * up to 100 models without a price, most tokens first. `guessed` lists up to 100 unlisted models,
 * each with the related model that it's priced `like`.
 */
export type UsageReport = Data<typeof USAGE_REPORT>;

/** Dates after the year 9999 do not sort as strings. */
const MAX_TIME = Date.UTC(9999, 0);

export const PERIOD_PARAMETERS = {
  ...SESSION_FILTER,
  since: integer('start of the period, which defaults to seven days', 0, MAX_TIME),
  until: integer('end of the period; defaults to now', 0, MAX_TIME),
  zone: ZONE,
  sessionId: integer('only this session; the period then defaults to all time'),
};
/** The parameters that choose a period and its sessions. */
export type PeriodParameters = ParameterValues<typeof PERIOD_PARAMETERS>;

export const TREND_ROUTES = routeTable(
  defineRoute('GET /api/usage', {
    summary: "a period's tokens, turns, calls and cost, most expensive first",
    scope: 'observe',
    parameters: {
      by: withDefault(USAGE_GROUP, 'day'),
      ...PERIOD_PARAMETERS,
      limit: limit({ max: 1000, defaultValue: 100 }),
    },
    response: USAGE_REPORT,
  }),
);
