import { RouteError } from '@aepkit/endpoint';
import type { HistoryReader, SessionSummary, StoredRow } from '@aepkit/history';

import { eventOfSession } from './sessions.js';
import { type CallOutline, inputOf, type TurnOutline } from './turn-outline.js';

/** Filters of the rows of a turn. */
export const ROW_FILTERS = ['failed', 'repeated', 'slow'] as const;
export type RowFilter = (typeof ROW_FILTERS)[number];

/** A row of a turn. `fold` is for several calls of one tool, `pause` for a time without any, `gap` for Events that are missing. */
export type Row =
  | { readonly kind: 'call'; readonly at: number; readonly number: number }
  | { readonly kind: 'fold'; readonly at: number; readonly number: number; readonly count: number; readonly different: number; readonly ms: number; readonly until: number }
  | { readonly kind: 'pause'; readonly at: number; readonly ms: number }
  | { readonly kind: 'gap'; readonly at: number; readonly until: number; readonly events: number }
  | { readonly kind: 'request'; readonly at: number; readonly until: number; readonly request: StoredRow<'requests'> };

type Other = Extract<Row, { readonly kind: 'gap' | 'request' }>;

/** Returns the questions of a turn that were settled, and the gaps in its Events, by time. */
export async function othersOf(history: HistoryReader, { key, count, activity }: SessionSummary, turn: number): Promise<readonly Other[]> {
  const requests = await history.rows('requests', { session: key, turn, outcomes: SETTLED });
  const rows = requests.map((request): Other => ({ kind: 'request', at: request.askedAt, until: request.settledAt ?? request.askedAt, request }));
  const [epoch, seq] = activity?.last ?? [0, 0];
  // Most sessions are complete, and have as many Events as positions.
  if (epoch === 0 && seq < count) return rows;
  const [row] = await history.rows('turns', { session: key, after: turn - 1, limit: 1 });
  const gaps = (await history.gaps(key)).filter(({ since, until }) => until >= (row?.startedAt ?? 0) && since <= (row?.endedAt ?? Infinity));
  return [...rows, ...gaps.map(({ since, until, events }): Other => ({ kind: 'gap', at: since, until, events }))].sort((a, b) => a.at - b.at);
}

/** A call is slow from this length on, in milliseconds. */
const SLOW_MS = 10_000;
const PAUSE_MS = 300_000;
const SETTLED = ['answered', 'dismissed', 'auto', 'expired'];
const MIN_FOLD = 3;
/** Commands differ too much to share one row. */
const COMMANDS = /bash|shell|exec|command|terminal/i;
/** Calls before an Event among which its own call is looked for. */
const TARGET_CALLS = 5000;

const PASSES: Readonly<Record<RowFilter, (call: CallOutline) => boolean>> = {
  failed: ({ outcome }) => outcome === 'failed',
  repeated: ({ firstSame }) => firstSame !== undefined,
  slow: ({ ms }) => (ms ?? 0) >= SLOW_MS,
};

/** Returns how many calls pass each filter. */
export function countRows(calls: readonly CallOutline[]): Readonly<Record<RowFilter, number>> {
  return { failed: calls.filter(PASSES.failed).length, repeated: calls.filter(PASSES.repeated).length, slow: calls.filter(PASSES.slow).length };
}

/**
 * Returns the rows of a turn: calls, or those that pass any filter. Without a filter, quick calls of one tool that follow each other share a
 * row, and pauses have rows.
 *
 * @param others questions and gaps, by time
 * @param open numbers of the first calls of folds whose calls have rows
 */
export function rowsOf(calls: readonly CallOutline[], others: readonly Other[], only: readonly (RowFilter | 'asks')[] | undefined, open: ReadonlySet<number>): readonly Row[] {
  if (only !== undefined) {
    const passed = calls.filter((call) => only.some((filter) => filter !== 'asks' && PASSES[filter](call))).map(rowOf);
    return only.includes('asks') ? [...others.filter(({ kind }) => kind === 'request'), ...passed].sort((a, b) => a.at - b.at) : passed;
  }
  const rows: Row[] = [];
  const left = [...others];
  let lastAt: number | undefined;
  let run: CallOutline[] = [];
  const endRun = (): void => {
    const first = run.at(0);
    if (first !== undefined && run.length >= MIN_FOLD) rows.push(foldOf(first, run));
    if (first !== undefined && (run.length < MIN_FOLD || open.has(first.number))) for (const call of run) rows.push(rowOf(call));
    run = [];
  };
  for (const call of calls) {
    const before = run.at(-1);
    const other = left.at(0);
    if (before === undefined || !continues(before, call) || (other !== undefined && other.at <= call.startedAt)) endRun();
    for (let next = other; next !== undefined && next.at <= call.startedAt; [next] = left) {
      left.shift();
      rows.push(next);
      lastAt = Math.max(lastAt ?? 0, next.until);
    }
    if (lastAt !== undefined && call.startedAt - lastAt >= PAUSE_MS) rows.push({ kind: 'pause', at: lastAt, ms: call.startedAt - lastAt });
    run.push(call);
    lastAt = Math.max(lastAt ?? 0, call.endedAt ?? call.startedAt);
  }
  endRun();
  return [...rows, ...left];
}

function foldOf({ number, startedAt }: CallOutline, run: readonly CallOutline[]): Row {
  const ms = run.reduce((sum, each) => sum + (each.ms ?? 0), 0);
  return { kind: 'fold', at: startedAt, number, count: run.length, different: new Set(run.map((call) => (call.firstSame ?? call).number)).size, ms, until: run.at(-1)?.endedAt ?? startedAt };
}

function rowOf({ number, startedAt }: CallOutline): Row {
  return { kind: 'call', at: startedAt, number };
}

function isQuick({ outcome, ms, tool }: CallOutline): boolean {
  return outcome === 'completed' && (ms ?? 0) < SLOW_MS && !COMMANDS.test(tool);
}

function continues(before: CallOutline, next: CallOutline): boolean {
  return isQuick(before) && isQuick(next) && next.tool === before.tool && next.helper === before.helper && next.startedAt - (before.endedAt ?? before.startedAt) < PAUSE_MS;
}

/** Place at which a window of rows begins. */
interface RowTarget {
  /** Id of an Event. */
  readonly event?: string;
  readonly call: number | undefined;
  readonly time: number | undefined;
}

/** Returns the time of an Event, and the call that it starts or ends. Rejects with RouteError `unknown-event`. */
export async function targetOf(history: HistoryReader, session: number, turn: number, event: string): Promise<RowTarget> {
  const stored = await eventOfSession(history, session, event);
  if (stored === undefined) throw new RouteError(404, 'unknown-event', 'the session has no such Event');
  const time = Date.parse(stored.event.time);
  const columns = ['number', 'startEvent', 'endEvent'] as const;
  const calls = await history.rows('calls', { session, turn, until: time + 1, order: 'descending', limit: TARGET_CALLS, columns });
  return { event, time, call: calls.find(({ startEvent, endEvent }) => startEvent === event || endEvent === event)?.number };
}

/** Returns the index of the row of a target, or of the last row before it. Undefined if the target names nothing. */
export function indexOfRow(rows: readonly Row[], { event, call, time }: RowTarget): number | undefined {
  if (call !== undefined) return Math.max(0, rows.findLastIndex((row) => 'number' in row && row.number <= call));
  if (time === undefined) return undefined;
  const question = rows.findIndex((row) => row.kind === 'request' && row.request.event === event);
  return question >= 0 ? question : Math.max(0, rows.findLastIndex(({ at }) => at <= time));
}

/** Returns rows with their calls: one, or the first ones of a fold. `sameAs` is the time of the first call of the turn with the same input. */
export async function withCalls(history: HistoryReader, session: number, rows: readonly Row[], { firsts }: TurnOutline): Promise<object[]> {
  const numbersOf = (row: Row): number[] => ('number' in row ? Array.from({ length: row.kind === 'fold' ? MIN_FOLD : 1 }, (_, index) => row.number + index) : []);
  // Numbers that follow each other need one query.
  const stretches = Map.groupBy(new Set(rows.flatMap(numbersOf).sort((a, b) => a - b)), (number, index) => number - index);
  const found = await Promise.all([...stretches.values()].map((numbers) => history.rows('calls', { session, after: Math.min(...numbers) - 1, limit: numbers.length })));
  const calls = new Map(found.flat().map((call) => [call.number, call]));
  return rows.map((row) => {
    if (row.kind === 'fold') return { ...row, calls: numbersOf(row).flatMap((number) => calls.get(number) ?? []) };
    if (row.kind !== 'call') return row;
    const call = calls.get(row.number);
    const first = call && firsts.get(inputOf(call));
    return { ...row, call, sameAs: first?.number === row.number ? undefined : first?.startedAt };
  });
}
