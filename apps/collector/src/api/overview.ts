// The bar at the top of a session in the page: its calls and waits on one axis.
import { statusOf } from '@aepkit/activity';
import type { Timeline } from '@aepkit/console/schemas';
import type { HistoryReader, RowQuery, StoredRow } from '@aepkit/history';

import { Slices } from '../slices.js';

/**
 * Number of bars across the width of an overview. The page stretches them to fit, so the exact
 * number does not matter.
 */
const BARS = 345;
/**
 * Maximum width of one pause on the axis, as a fraction of the total time that the agent worked.
 */
const GAP_PART = 0.08;
const PAGE_ROWS = 1000;

/** Returns the overview of a session. */
export async function overviewOfSession(
  history: HistoryReader,
  session: number,
  now: number,
): Promise<Timeline> {
  const activity = (await history.sessions({ key: session }))[0]?.activity;
  // An agent that was killed never ends its turn. If that turn lasted until now, it would fill the
  // axis and squeeze all calls into the first bar.
  const end =
    activity !== undefined && statusOf(activity, now).state === 'quiet' ? activity.lastAt : now;
  const turns = await readAll(history, 'turns', {
    session,
    columns: ['number', 'startedAt', 'endedAt', 'outcome'],
  });
  const calls = await readAll(history, 'calls', {
    session,
    columns: ['number', 'startedAt', 'outcome'],
  });
  const requests = await readAll(history, 'requests', {
    session,
    columns: ['number', 'askedAt', 'settledAt'],
  });
  const lastAt = Math.max(
    0,
    ...[turns.at(-1)?.startedAt, calls.at(-1)?.startedAt, requests.at(-1)?.askedAt].map(
      (time) => time ?? 0,
    ),
  );
  const busy = turns.map(
    ({ startedAt, endedAt, outcome }) =>
      [startedAt, endedAt ?? (outcome === 'working' ? end : startedAt)] as const,
  );
  const waits = requests.map(({ askedAt, settledAt }) => [askedAt, settledAt] as const);
  const axis = axisOf(
    busy.length === 0 ? [[calls[0]?.startedAt ?? lastAt, lastAt]] : busy,
    waits.map(([from, until]) => [from, until ?? end]),
  );
  const bars = new Map<number, [calls: number, failed: number]>();
  // A segment is the part of the axis between two of its points.
  const startOf = (index: number): number => axis[index]?.[0] ?? Infinity;
  let segment = 0;
  for (const { startedAt, outcome } of calls) {
    while (segment < axis.length - 2 && startOf(segment + 1) <= startedAt) segment += 1;
    // Calls of subagents can come out of order.
    while (segment > 0 && startOf(segment) > startedAt) segment -= 1;
    const bar = Math.min(BARS - 1, Math.floor(placeIn(axis, segment, startedAt) * BARS));
    const sums = bars.get(bar) ?? [0, 0];
    bars.set(bar, [sums[0] + 1, sums[1] + (outcome === 'failed' ? 1 : 0)]);
  }
  return { axis, bars: BARS, calls: [...bars].map(([bar, sums]) => [bar, ...sums]), waits };
}

type DrawnTable = 'turns' | 'calls' | 'requests';
type Span = readonly [from: number, to: number];

/**
 * Returns the points of an axis on which times between turns, and those of waiting for a person,
 * are short. `x` goes from 0 to 1.
 */
export function axisOf(
  turns: readonly Span[],
  waits: readonly Span[],
): readonly (readonly [time: number, x: number])[] {
  const spans: [number, number][] = [];
  const byStart = waits.toSorted(([a], [b]) => a - b);
  const working = turns.flatMap((turn) => withoutWaits(turn, byStart));
  for (const [from, to] of working.sort(([a], [b]) => a - b)) {
    const last = spans.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else spans.push([from, Math.max(from + 1, to)]);
  }
  const work = spans.reduce((sum, [from, to]) => sum + to - from, 0);
  const points: [number, number][] = [];
  let x = 0;
  for (const [from, to] of spans) {
    const before = points.at(-1);
    if (before !== undefined) x += Math.min(from - before[0], work * GAP_PART);
    points.push([from, x], [to, (x += to - from)]);
  }
  const end = [...turns, ...waits].reduce((latest, [, to]) => Math.max(latest, to), 0);
  const last = points.at(-1);
  if (last !== undefined && end > last[0]) {
    points.push([end, (x += Math.min(end - last[0], work * GAP_PART))]);
  }
  return points.map(([time, at]) => [time, at / x]);
}

/**
 * Returns the parts of a turn in which the agent did not wait. The waits are sorted by their start.
 */
function withoutWaits([begin, to]: Span, waits: readonly Span[]): Span[] {
  const parts: Span[] = [];
  let from = begin;
  for (const [start, end] of waits.filter((wait) => wait[0] < to && wait[1] > begin)) {
    if (start > from) parts.push([from, start]);
    if (end >= to) return parts;
    from = Math.max(from, end);
  }
  return [...parts, [from, to]];
}

/** Returns where a time of a segment is on the axis, from 0 to 1. */
function placeIn(axis: Timeline['axis'], segment: number, time: number): number {
  const [[from, start] = [0, 0], [to, end] = [0, 1]] = axis.slice(segment, segment + 2);
  return start + Math.min(1, Math.max(0, (time - from) / Math.max(1, to - from))) * (end - start);
}

/** Returns all rows of one session that meet a query. Its columns must include `number`. */
export async function readAll<Table extends DrawnTable, Column extends keyof StoredRow<Table>>(
  history: HistoryReader,
  table: Table,
  query: RowQuery<Column | 'number'>,
) {
  const rows: Pick<StoredRow<Table>, Column | 'number'>[] = [];
  const slices = new Slices();
  for (;;) {
    const page = await history.rows(table, {
      ...query,
      after: rows.at(-1)?.number ?? query.after,
      limit: PAGE_ROWS,
    });
    rows.push(...page);
    if (page.length < PAGE_ROWS) return rows;
    // Hook calls and other requests must not wait for a long session.
    await slices.next();
  }
}
