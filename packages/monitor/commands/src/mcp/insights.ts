// The monitor applies the agent's scope, so totals cover only its project.
import type { Cost, CostFinding, Insights } from '@aepkit/model/api';
import * as z from 'zod';

import { FILTER_INPUT, toFilter } from './filter.js';
import { formatTime } from './results.js';
import type { ToolContext } from './tools.js';

const LISTED_CALLS = 3;

export const INSIGHTS_INPUT = z.strictObject({
  ...FILTER_INPUT,
  limit: z.int().min(1).max(20).default(5).describe('Maximum number of rows in each section'),
});

/** Returns a period's findings, leaving out the data that only charts need. */
export async function getInsights(
  { client, selection }: ToolContext,
  { limit, ...filter }: z.output<typeof INSIGHTS_INPUT>,
): Promise<object> {
  const insights = await client.call('GET /api/insights', {
    ...toFilter(filter, selection),
    limit,
  });
  const { failures, cost, incomplete } = insights;
  return {
    since: formatTime(insights.since),
    until: formatTime(insights.until),
    failedCalls: failures.failedCalls,
    recurringFailures: failures.rows.map(({ projectName: _name, lastAt, calls, ...row }) => {
      const latestCalls = calls
        .slice(0, LISTED_CALLS)
        .map(({ sessionId, turn }) => ({ sessionId, turn }));
      return { ...row, lastSeen: formatTime(lastAt), latestCalls };
    }),
    cost: pickCost(cost),
    sessionsStoredWithoutText: incomplete && {
      sessions: incomplete.sessions,
      missingFrom: incomplete.findings,
    },
  };
}

function pickCost({ total, previous, byProject, byModel, byBranch }: Insights['cost']): object {
  const summarizeRow = ({ project, branch, model, ...row }: CostFinding): object => {
    return { project, branch, model, ...toAmounts(row.cost, row.previous) };
  };
  return {
    ...toAmounts(total, previous),
    byProject: byProject.rows.map(summarizeRow),
    byModel: byModel.rows.map(summarizeRow),
    byBranch: byBranch.rows.map(summarizeRow),
  };
}

function toAmounts(cost: Cost, previous: Cost | null): object {
  const toAmount = (name: string, { usd, unpricedTokens }: Cost): object => ({
    [unpricedTokens > 0 ? `${name}AtLeast` : name]: roundToCents(usd ?? 0),
  });
  return { ...toAmount('usd', cost), ...(previous && toAmount('previousUsd', previous)) };
}

function roundToCents(usd: number): number {
  return Math.round(usd * 100) / 100;
}
