// What keeps failing, and where the money goes.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, METADATA, nullable, NUMBER, NUMBER_OR_NULL } from '../schema.js';
import { limit } from './parameters.js';
import { COST } from './rows.js';
import { PERIOD_PARAMETERS } from './trends.js';

const PERIOD = { since: NUMBER, until: NUMBER };
/** Pass `finding` to `GET /api/sessions`, with the same filter, to list the `sessions`. */
const FINDING = { finding: METADATA, sessions: NUMBER };
const PROJECT = { project: CONTENT, projectName: CONTENT };

const FAILURE_FINDING = Type.Object({
  ...FINDING,
  action: Type.Enum(['command', 'edit', 'read', 'tool']),
  name: CONTENT,
  otherNames: NUMBER,
  error: CONTENT,
  otherErrors: NUMBER,
  ...PROJECT,
  failures: NUMBER,
  lastAt: NUMBER,
  calls: Type.Array(
    Type.Object({
      sessionId: NUMBER,
      sessionTitle: CONTENT,
      turn: NUMBER_OR_NULL,
      call: NUMBER,
      time: NUMBER,
      text: CONTENT,
    }),
  ),
});
/**
 * At least three failures with the same cause, across at least two sessions.
 *
 * - `name` is the command, the file (relative to its worktree) or the tool.
 * - `project` is the one with most of the failures, or null if none has a majority.
 * - `name` and `error` come from a typical failure there. `error` is null if no line is typical.
 * - `otherErrors` ignores differences in paths, ids, numbers and times.
 * - `calls` lists the latest 20, newest first.
 */
export type FailureFinding = Data<typeof FAILURE_FINDING>;

const COST_FINDING = Type.Object({
  ...FINDING,
  ...PROJECT,
  branch: CONTENT,
  model: nullable(METADATA),
  tokens: NUMBER,
  cost: COST,
  previous: nullable(COST),
  dailyUsd: Type.Array(NUMBER),
});
/**
 * The cost of a project, a model, or a branch of a project. `dailyUsd` has an amount for each of
 * the `days`. `previous` is null if there is no period to compare with.
 */
export type CostFinding = Data<typeof COST_FINDING>;

const COST_TABLE = Type.Object({
  rows: Type.Array(COST_FINDING),
  others: nullable(
    Type.Object({
      ...FINDING,
      groups: NUMBER,
      tokens: NUMBER,
      cost: COST,
      previous: nullable(COST),
    }),
  ),
});

const INSIGHTS = Type.Object({
  ...PERIOD,
  zone: METADATA,
  previous: nullable(Type.Object(PERIOD)),
  failures: Type.Object({
    failedCalls: NUMBER,
    groups: NUMBER,
    rows: Type.Array(FAILURE_FINDING),
  }),
  cost: Type.Object({
    ...FINDING,
    total: COST,
    tokens: NUMBER,
    turnsWithoutTokens: NUMBER,
    previous: nullable(COST),
    days: Type.Array(Type.Object({ ...PERIOD, key: METADATA, cost: COST })),
    byProject: COST_TABLE,
    byModel: COST_TABLE,
    byBranch: COST_TABLE,
  }),
  incomplete: nullable(
    Type.Object({
      reason: Type.Enum(['capture', 'key']),
      sessions: NUMBER,
      findings: Type.Array(Type.Enum(['failures', 'projects'])),
    }),
  ),
});
/**
 * The findings of a period, largest first. `groups` counts a section's rows without `limit`.
 *
 * - `previous` is the period of the same length before it, if the history covers that.
 * - `failedCalls` also counts ordinary failures, such as assertions.
 * - `tokens` counts input and output, and is 0 if none were reported.
 * - A cost is a lower bound if it has `unpricedTokens`.
 * - `days` covers at most the last three years. Totals cover the whole period.
 * - `incomplete` names the findings that leave out `sessions`, because their text wasn't stored
 *   (`capture`) or the caller may not read it (`key`).
 */
export type Insights = Data<typeof INSIGHTS>;

export const INSIGHT_ROUTES = routeTable(
  defineRoute('GET /api/insights', {
    summary: "a period's recurring failures and cost",
    scope: 'observe',
    parameters: {
      ...PERIOD_PARAMETERS,
      since: {
        ...PERIOD_PARAMETERS.since,
        description: 'start of the period, which defaults to 30 days; 0 means all time',
      },
      limit: limit({ max: 100, defaultValue: 10 }),
    },
    response: INSIGHTS,
  }),
);
