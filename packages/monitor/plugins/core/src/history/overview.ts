// The strip at the top of the timeline view, which shows calls and waits on one axis.
import { computeStatus } from '@aepkit/activity';
import type { Timeline } from '@aepkit/api';
import type { HistoryReader, StoredRow } from '@aepkit/history';

import { readAll } from './read-rows.js';
import { findSummary } from './views.js';

/** Bars across the width of an overview. The page stretches them, so any number would do. */
const BARS = 345;
/** Pauses longer than roughly this fraction of the working time are compressed. */
const PAUSE_FRACTION = 0.025;

type Span = readonly [from: number, to: number];
type Point = readonly [time: number, x: number];

export async function readTimeline(
  history: HistoryReader,
  sessionId: number,
  now: number,
): Promise<Timeline> {
  const activity = (await findSummary(history, sessionId))?.activity;
  // An agent that was killed never ends its turn. If that turn lasted until now, it would fill the
  // axis and squeeze all calls into the first bar.
  const isQuiet = activity !== undefined && computeStatus(activity, now).state === 'quiet';
  const end = isQuiet ? activity.lastAt : now;

  const turns = await readAll(history, 'turns', {
    sessionId,
    columns: ['number', 'startedAt', 'endedAt', 'outcome'],
  });
  const calls = await readAll(history, 'calls', {
    sessionId,
    columns: ['number', 'startedAt', 'outcome'],
  });
  const requests = await readAll(history, 'requests', {
    sessionId,
    columns: ['number', 'askedAt', 'settledAt'],
  });

  const turnSpans = turns.map(({ startedAt, endedAt, outcome }): Span => {
    const endIfOpen = outcome === 'working' ? end : startedAt;
    return [startedAt, endedAt ?? endIfOpen];
  });
  if (turnSpans.length === 0) {
    const lastAt = Math.max(0, calls.at(-1)?.startedAt ?? 0, requests.at(-1)?.askedAt ?? 0);
    turnSpans.push([calls[0]?.startedAt ?? lastAt, lastAt]);
  }

  const waitSpans = requests.map(({ askedAt, settledAt }): Span => [askedAt, settledAt ?? end]);
  const axis = buildAxis(turnSpans, waitSpans);
  return {
    axis,
    bars: BARS,
    calls: countByBar(axis, calls),
    waits: requests.map(({ askedAt, settledAt }) => [askedAt, settledAt]),
  };
}

function countByBar(
  axis: readonly Point[],
  calls: readonly Pick<StoredRow<'calls'>, 'startedAt' | 'outcome'>[],
): Timeline['calls'] {
  const bars = new Map<number, { calls: number; failed: number }>();
  // A segment is the part of the axis between two of its points.
  const startOf = (index: number): number => axis[index]?.[0] ?? Infinity;
  let segment = 0;

  for (const { startedAt, outcome } of calls) {
    while (segment < axis.length - 2 && startOf(segment + 1) <= startedAt) segment += 1;
    // Calls of subagents can come out of order.
    while (segment > 0 && startOf(segment) > startedAt) segment -= 1;

    const index = Math.min(BARS - 1, Math.floor(interpolate(axis, segment, startedAt) * BARS));
    const bar = bars.get(index) ?? { calls: 0, failed: 0 };
    bar.calls += 1;
    if (outcome === 'failed') bar.failed += 1;
    bars.set(index, bar);
  }
  return Array.from(bars, ([index, bar]) => [index, bar.calls, bar.failed]);
}

/** Interpolates a time within a segment to a position on the axis, from 0 to 1. */
function interpolate(axis: readonly Point[], segment: number, time: number): number {
  const [fromTime, fromX] = axis[segment] ?? [0, 0];
  const [toTime, toX] = axis[segment + 1] ?? [0, 1];
  const fraction = (time - fromTime) / Math.max(1, toTime - fromTime);
  return fromX + Math.min(1, Math.max(0, fraction)) * (toX - fromX);
}

/** Builds an axis from 0 to 1 that compresses the time between turns and spent waiting. */
export function buildAxis(turns: readonly Span[], waits: readonly Span[]): readonly Point[] {
  const sortedWaits = waits.toSorted(byStart);
  const workSpans = mergeSpans(turns.flatMap((turn) => withoutWaits(turn, sortedWaits)));
  const workedMs = workSpans.reduce((sum, [from, to]) => sum + to - from, 0);
  // On a log scale, an overnight pause takes little room, yet longer pauses are still wider.
  const unit = workedMs * PAUSE_FRACTION;
  const compress = (ms: number): number => unit * Math.log1p(ms / unit);

  const points: Point[] = [];
  let x = 0;
  let lastTime: number | undefined;
  for (const [from, to] of workSpans) {
    x += compress(from - (lastTime ?? from));
    points.push([from, x]);
    x += to - from;
    points.push([to, x]);
    lastTime = to;
  }

  const end = [...turns, ...waits].reduce((latest, span) => Math.max(latest, span[1]), 0);
  if (lastTime !== undefined && end > lastTime) {
    x += compress(end - lastTime);
    points.push([end, x]);
  }
  return points.map(([time, at]) => [time, at / x]);
}

function byStart([a]: Span, [b]: Span): number {
  return a - b;
}

/** Returns sorted spans that do not overlap. Each lasts at least a millisecond. */
function mergeSpans(spans: readonly Span[]): readonly Span[] {
  const merged: [from: number, to: number][] = [];
  for (const [from, to] of spans.toSorted(byStart)) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else merged.push([from, Math.max(from + 1, to)]);
  }
  return merged;
}

/** Returns the parts of a turn in which the agent did not wait. The waits are sorted. */
function withoutWaits([turnStart, turnEnd]: Span, waits: readonly Span[]): Span[] {
  const overlapping = waits.filter(([start, end]) => start < turnEnd && end > turnStart);
  const parts: Span[] = [];
  let from = turnStart;
  for (const [start, end] of overlapping) {
    if (start > from) parts.push([from, start]);
    if (end >= turnEnd) return parts;
    from = Math.max(from, end);
  }
  return [...parts, [from, turnEnd]];
}
