import {
  HOUR,
  type Hour,
  list,
  number,
  numberOrNull,
  object,
  stringOrNull,
} from '@aepkit/console/schemas';
import type { HistoryReader, PeriodQuery, SessionSummary } from '@aepkit/history';
import { loadPrices } from '@aepkit/prices';

import { Slices } from '../slices.js';
import type { AddRoute } from './api.js';
import { choice, invalidParameter, limit, whole, withDefault } from './parameters.js';
import { lengthOfWait, PERIOD, periodOf } from './trend-routes.js';
import { costOf } from './usage-table.js';

const MEASURES = [
  'calls',
  'failed',
  'toolMs',
  'waitedMs',
  'inputTokens',
  'outputTokens',
  'cost',
] as const;
const PERCENTILES = { p50: 0.5, p95: 0.95 };
const HOUR_MS = 3_600_000;
const MAX_STEPS = 1000;
/**
 * Maximum number of samples that one request may read. A percentile needs all of them in memory.
 */
const MAX_SAMPLES = 50_000;

/** A call, a wait for a person's answer, or the usage of a turn with one model. */
interface Sample {
  readonly time: number;
  readonly value: number | null;
  readonly session: number;
  readonly tool?: string | null;
  readonly model?: string | null;
}

const SERIES = {
  summary: 'a measure over time, with a row for each group, the largest first',
  scope: 'observe',
  parameters: {
    measure: withDefault(choice('meaning of the values', MEASURES), 'calls'),
    percentile: choice('a percentile of each step, instead of its sum', ['p50', 'p95']),
    by: choice('group that has a row. Calls and waits have no model, tokens and cost no tool', [
      'session',
      'agent',
      'tool',
      'model',
    ]),
    step: whole('length of a step in milliseconds, by default a day in `zone`', 1),
    ...PERIOD,
    limit: limit(100, 20),
  },
  answer: object({
    times: list(number),
    groups: number,
    rows: list(object({ key: stringOrNull, values: list(numberOrNull) })),
  }),
} as const;

/** Adds `GET /api/series` and `GET /api/hour`, for charts. */
export function chartRoutes(api: AddRoute, history: HistoryReader): void {
  api(
    'GET /api/series',
    SERIES,
    async ({ measure, percentile, by, step, limit, ...query }, reader) => {
      const { period, calendar } = await periodOf(history, query, reader);
      const times =
        step === undefined
          ? calendar.daysOf(period.since, period.until).map(({ since }) => since)
          : stepsOf(period, step);
      const sessions = new Map<number, SessionSummary | undefined>();
      const groups = new Map<string | null, { total: number; readonly steps: number[][] }>();
      const slices = new Slices();
      let count = 0;
      for await (const sample of samplesOf(history, measure, period)) {
        if (++count > MAX_SAMPLES) {
          throw invalidParameter(
            `the period has more than ${MAX_SAMPLES} values. Choose a shorter one`,
          );
        }
        await slices.next();
        if (!sessions.has(sample.session)) {
          sessions.set(sample.session, (await history.sessions({ key: sample.session }))[0]);
        }
        const session = sessions.get(sample.session);
        if (sample.value === null || session === undefined || !isChosen(session, period)) continue;
        const key = (by && { ...sample, agent: session.agent }[by]?.toString()) ?? null;
        const group = groups.get(key) ?? { total: 0, steps: [] };
        groups.set(key, group);
        group.total += sample.value;
        (group.steps[times.findLastIndex((time) => time <= sample.time)] ??= []).push(sample.value);
      }
      const largest = [...groups].sort(([, a], [, b]) => b.total - a.total).slice(0, limit);
      const rows = largest.map(([key, { steps }]) => ({
        key,
        values: times.map((_, index) => valueOf(steps[index] ?? [], percentile)),
      }));
      return { times, groups: groups.size, rows };
    },
  );

  api(
    'GET /api/hour',
    {
      summary: 'the last hour, by session: calls and failures per minute, and waits',
      scope: 'observe',
      answer: HOUR,
    },
    async () => {
      const from = Date.now() - HOUR_MS;
      return {
        from,
        minutes: await callsByMinute(history, from),
        waits: await endedWaits(history, from),
      };
    },
  );
}

function stepsOf({ since, until }: PeriodQuery, step: number): number[] {
  const length = Math.ceil((until - since) / step);
  if (length > MAX_STEPS) {
    throw invalidParameter(`the period has more than ${MAX_STEPS} steps. Choose a longer step`);
  }
  return Array.from({ length }, (_, index) => since + index * step);
}

function isChosen(session: SessionSummary, { agent, folders }: PeriodQuery): boolean {
  return (
    (agent === undefined || agent === session.agent) &&
    (folders === undefined || folders.some((folder) => folder === session.activity?.folder))
  );
}

function valueOf(
  values: readonly number[],
  percentile: keyof typeof PERCENTILES | undefined,
): number | null {
  if (percentile === undefined) return values.reduce((sum, value) => sum + value, 0);
  return (
    values.toSorted((a, b) => a - b)[Math.ceil(PERCENTILES[percentile] * values.length) - 1] ?? null
  );
}

async function* samplesOf(
  history: HistoryReader,
  measure: (typeof MEASURES)[number],
  period: PeriodQuery,
): AsyncGenerator<Sample> {
  // One more than the maximum, so that the caller notices that there are too many.
  const query = { ...period, limit: MAX_SAMPLES + 1 };
  if (measure === 'waitedMs') {
    const waits = await history.rows('requests', {
      ...query,
      columns: ['session', 'tool', 'askedAt', 'settledAt', 'expiresAt'],
    });
    for (const wait of waits) {
      yield { ...wait, time: wait.askedAt, value: lengthOfWait(wait, Date.now()) };
    }
  } else if (measure === 'calls' || measure === 'failed' || measure === 'toolMs') {
    const calls = await history.rows('calls', {
      ...query,
      columns: ['session', 'tool', 'startedAt', 'ms', 'outcome'],
    });
    for (const call of calls) {
      yield {
        ...call,
        time: call.startedAt,
        value: { calls: 1, failed: Number(call.outcome === 'failed'), toolMs: call.ms }[measure],
      };
    }
  } else {
    const prices = await loadPrices();
    for await (const usage of history.usage(period)) {
      yield {
        ...usage,
        value: measure === 'cost' ? (costOf(usage, prices)?.usd ?? null) : usage[measure],
      };
    }
  }
}

const MINUTE_MS = 60_000;
const MAX_CALLS = 20_000;
const MAX_WAITS = 1000;

async function callsByMinute(history: HistoryReader, from: number): Promise<Hour['minutes']> {
  const minutes: Record<number, [minute: number, calls: number, failed: number][]> = {};
  for (const { session, startedAt, outcome } of await history.rows('calls', {
    since: from,
    order: 'descending',
    limit: MAX_CALLS,
    columns: ['session', 'startedAt', 'outcome'],
  })) {
    // A call whose time is in the future counts for the last minute.
    const minute = Math.min(59, Math.floor((startedAt - from) / MINUTE_MS));
    const list = (minutes[session] ??= []);
    let bucket = list[0];
    // The calls come latest first, so that `MAX_CALLS` drops the oldest ones. `unshift` puts the
    // minutes in ascending order.
    if (bucket?.[0] !== minute) list.unshift((bucket = [minute, 0, 0]));
    bucket[1] += 1;
    if (outcome === 'failed') bucket[2] += 1;
  }
  return minutes;
}

async function endedWaits(history: HistoryReader, from: number): Promise<Hour['waits']> {
  const waits: Record<number, [askedAt: number, settledAt: number][]> = {};
  // Without `since`, because the longest waits began before the hour.
  for (const { session, askedAt, settledAt } of await history.rows('requests', {
    order: 'descending',
    limit: MAX_WAITS,
    columns: ['session', 'askedAt', 'settledAt'],
  })) {
    if (settledAt !== null && settledAt > from) {
      (waits[session] ??= []).unshift([askedAt, settledAt]);
    }
  }
  return waits;
}
