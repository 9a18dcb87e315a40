// Builds a turn's timeline rows. Full calls are only loaded for the visible ones.
import { type SessionStatus, viewCall } from '@aepkit/activity';
import type { Request, RowFilter, TurnRow, TurnRows } from '@aepkit/api';
import type { HistoryReader, SessionSummary } from '@aepkit/history';

import { readNumbered } from './read-rows.js';
import { type CallOutline, inputKey, type TurnOutline } from './turn-outline.js';
import { findEvent, SETTLED, unknownEvent, viewRequest } from './views.js';

/** Calls that take at least this long count as slow. */
const SLOW_MS = 10_000;
/** Idle periods of at least this length get their own row. */
const PAUSE_MS = 300_000;
/** The minimum number of similar calls in a fold, and also how many are sent as examples. */
const MIN_FOLD = 3;
/** Tools that run shell commands. Their calls differ too much to share one row. */
const COMMANDS = /bash|shell|exec|command|terminal/i;
/** How many calls {@link findTarget} looks back from the Event. */
const TARGET_CALLS = 5000;

type GapOrRequest = Extract<TurnRow, { readonly kind: 'gap' | 'request' }>;

/** Returns a turn's settled requests and Event gaps, sorted by time. */
export async function readGapsAndRequests(
  history: HistoryReader,
  summary: SessionSummary,
  turn: number,
): Promise<readonly GapOrRequest[]> {
  const { sessionId } = summary;
  const query = { sessionId, turn, outcomes: SETTLED, limit: Infinity };
  const requests = await history.rows('requests', query);
  const requestRows = requests.map((request): GapOrRequest => ({
    kind: 'request',
    at: request.askedAt,
    until: request.settledAt ?? request.askedAt,
    request: viewRequest(request),
  }));

  // Most sessions have no gap to look for: one epoch, and an Event for each `seq` up to the last.
  const [epoch, seq] = summary.activity?.last ?? [0, 0];
  if (epoch === 0 && seq < summary.count) return requestRows;

  const [row] = await history.rows('turns', { sessionId, after: turn - 1, limit: 1 });
  const startedAt = row?.startedAt ?? 0;
  const endedAt = row?.endedAt ?? Infinity;
  const gaps = (await history.gaps(sessionId))
    .filter(({ since, until }) => until >= startedAt && since <= endedAt)
    .map(({ since, until, events }): GapOrRequest => ({ kind: 'gap', at: since, until, events }));
  return [...requestRows, ...gaps].sort(byTime);
}

function byTime(a: TurnRow, b: TurnRow): number {
  return a.at - b.at;
}

const FILTERS: Readonly<Record<RowFilter, (call: CallOutline) => boolean>> = {
  failed: ({ outcome }) => outcome === 'failed',
  repeated: ({ firstSame }) => firstSame !== undefined,
  slow: ({ ms }) => (ms ?? 0) >= SLOW_MS,
  asks: () => false,
};

/** Returns how many calls pass each filter. */
export function countRows(calls: readonly CallOutline[]): TurnRows['counts'] {
  return {
    failed: calls.filter(FILTERS.failed).length,
    repeated: calls.filter(FILTERS.repeated).length,
    slow: calls.filter(FILTERS.slow).length,
  };
}

interface RowOptions {
  /** A row must match at least one of these filters. */
  readonly only?: readonly RowFilter[] | undefined;
  /** Expanded folds, each identified by its first call's number. */
  readonly open?: readonly number[] | undefined;
}

/**
 * Builds a turn's rows. Without a filter, consecutive quick calls to one tool are folded, pauses
 * get their own rows, and a request shares its call's row.
 *
 * @param markers requests and gaps, sorted by time
 */
export function buildRows(
  calls: readonly CallOutline[],
  markers: readonly GapOrRequest[],
  { only, open }: RowOptions,
): readonly TurnRow[] {
  if (only === undefined) return foldRows(calls, markers, new Set(open));

  const callRows = calls
    .filter((call) => only.some((filter) => FILTERS[filter](call)))
    .map(toCallRow);
  if (!only.includes('asks')) return callRows;
  const requests = markers.filter(({ kind }) => kind === 'request');
  return [...requests, ...callRows].sort(byTime);
}

function foldRows(
  calls: readonly CallOutline[],
  markers: readonly GapOrRequest[],
  open: ReadonlySet<number>,
): readonly TurnRow[] {
  const rows: TurnRow[] = [];
  const requests = mapRequestsByCall(calls, markers);
  const pendingMarkers = markers.filter(
    (marker) => marker.kind !== 'request' || requests.get(marker.request.call) !== marker.request,
  );
  let run: CallOutline[] = [];
  let lastAt: number | undefined;

  for (const call of calls) {
    const dueMarkers = takeUntil(pendingMarkers, call.startedAt);
    const request = requests.get(call.number);
    if (dueMarkers.length > 0 || request !== undefined || !extendsRun(run.at(-1), call)) {
      pushRun(rows, run, open);
      run = [];
    }

    for (const marker of dueMarkers) {
      rows.push(marker);
      lastAt = Math.max(lastAt ?? 0, marker.until);
    }
    if (lastAt !== undefined && call.startedAt - lastAt >= PAUSE_MS) {
      rows.push({ kind: 'pause', at: lastAt, ms: call.startedAt - lastAt });
    }

    if (request === undefined) run.push(call);
    else rows.push({ kind: 'call', at: call.startedAt, number: call.number, request });
    lastAt = Math.max(lastAt ?? 0, call.endedAt ?? call.startedAt);
  }

  pushRun(rows, run, open);
  return [...rows, ...pendingMarkers];
}

/** Maps each call's number to its last request. */
function mapRequestsByCall(
  calls: readonly CallOutline[],
  markers: readonly GapOrRequest[],
): ReadonlyMap<number | null, Request> {
  const numbers = new Set<number | null>(calls.map(({ number }) => number));
  const requests = markers.flatMap((marker) => (marker.kind === 'request' ? marker.request : []));
  return new Map(requests.filter(({ call }) => numbers.has(call)).map((each) => [each.call, each]));
}

/** Removes the first rows of a list, up to a time, and returns them. */
function takeUntil(rows: GapOrRequest[], time: number): GapOrRequest[] {
  const firstLater = rows.findIndex(({ at }) => at > time);
  return rows.splice(0, firstLater < 0 ? rows.length : firstLater);
}

/** Adds the rows for a run of similar calls: a fold, the calls themselves, or both. */
function pushRun(rows: TurnRow[], run: readonly CallOutline[], open: ReadonlySet<number>): void {
  const [first] = run;
  if (first === undefined) return;

  const isFolded = run.length >= MIN_FOLD;
  if (isFolded) rows.push(toFoldRow(first, run));
  if (isFolded && !open.has(first.number)) return;
  for (const call of run) rows.push(toCallRow(call));
}

function toFoldRow(first: CallOutline, run: readonly CallOutline[]): TurnRow {
  const inputs = new Set(run.map((call) => (call.firstSame ?? call).number));
  return {
    kind: 'fold',
    at: first.startedAt,
    number: first.number,
    count: run.length,
    different: inputs.size,
    ms: run.reduce((sum, call) => sum + (call.ms ?? 0), 0),
    until: run.at(-1)?.endedAt ?? first.startedAt,
    // `withCalls` adds the calls, for the rows in view only.
    calls: [],
  };
}

function toCallRow({ number, startedAt }: CallOutline): TurnRow {
  return { kind: 'call', at: startedAt, number };
}

function isQuick({ outcome, ms, tool }: CallOutline): boolean {
  return outcome === 'completed' && (ms ?? 0) < SLOW_MS && !COMMANDS.test(tool);
}

function extendsRun(before: CallOutline | undefined, next: CallOutline): boolean {
  return (
    before !== undefined &&
    isQuick(before) &&
    isQuick(next) &&
    next.tool === before.tool &&
    next.subagent === before.subagent &&
    next.startedAt - (before.endedAt ?? before.startedAt) < PAUSE_MS
  );
}

/** Where a window of rows begins. */
interface RowTarget {
  /** Id of an Event. */
  readonly event?: string;
  readonly call?: number | undefined;
  readonly time?: number | undefined;
}

/** Returns an Event's time and the call that it starts or ends. Rejects with `unknown-event`. */
export async function findTarget(
  history: HistoryReader,
  { sessionId, turn, event }: { sessionId: number; turn?: number; event: string },
): Promise<RowTarget> {
  const stored = await findEvent(history, sessionId, event);
  if (stored === undefined) throw unknownEvent();

  const time = Date.parse(stored.event.time);
  const calls = await history.rows('calls', {
    sessionId,
    turn,
    until: time + 1,
    order: 'descending',
    limit: TARGET_CALLS,
    columns: ['number', 'startEvent', 'endEvent'],
  });
  const call = calls.find(({ startEvent, endEvent }) => startEvent === event || endEvent === event);
  return { event, time, call: call?.number };
}

/** Returns the index of the row at or just before a target, or undefined if none was given. */
export function indexOfRow(
  rows: readonly TurnRow[],
  { event, call, time }: RowTarget,
): number | undefined {
  if (call !== undefined) {
    const last = rows.findLastIndex((row) => 'number' in row && row.number <= call);
    return Math.max(0, last);
  }
  if (time === undefined) return undefined;

  const request = rows.findIndex((row) => 'request' in row && row.request?.event === event);
  if (request >= 0) return request;
  const last = rows.findLastIndex(({ at }) => at <= time);
  return Math.max(0, last);
}

interface RowSource {
  readonly sessionId: number;
  readonly outline: TurnOutline;
  readonly status: SessionStatus;
}

/** Attaches the full call to each row, or the first few calls to a fold. */
export async function withCalls(
  history: HistoryReader,
  rows: readonly TurnRow[],
  { sessionId, outline, status }: RowSource,
): Promise<TurnRow[]> {
  const calls = await readNumbered(history, 'calls', { sessionId }, rows.flatMap(listCallNumbers));

  return rows.map((row) => {
    if (row.kind === 'fold') {
      return { ...row, calls: listCallNumbers(row).flatMap((number) => calls.get(number) ?? []) };
    }
    if (row.kind !== 'call') return row;

    const call = calls.get(row.number);
    const first = call && outline.firsts.get(inputKey(call));
    const sameAs = first?.number === row.number ? undefined : first?.startedAt;
    return { ...row, call: call && viewCall(call, status), sameAs };
  });
}

function listCallNumbers(row: TurnRow): number[] {
  if (row.kind === 'fold') return Array.from({ length: MIN_FOLD }, (_, i) => row.number + i);
  return row.kind === 'call' ? [row.number] : [];
}
