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
export async function gapsAndRequests(
  history: HistoryReader,
  summary: SessionSummary,
  turn: number,
): Promise<readonly GapOrRequest[]> {
  const { sessionId } = summary;
  const query = { sessionId, turn, outcomes: SETTLED, limit: Infinity };
  const requests = await history.rows('requests', query);
  const settled = requests.map((request): GapOrRequest => ({
    kind: 'request',
    at: request.askedAt,
    until: request.settledAt ?? request.askedAt,
    request: viewRequest(request),
  }));

  // Most sessions have no gap to look for: one epoch, and an Event for each `seq` up to the last.
  const [epoch, seq] = summary.activity?.last ?? [0, 0];
  if (epoch === 0 && seq < summary.count) return settled;

  const [row] = await history.rows('turns', { sessionId, after: turn - 1, limit: 1 });
  const startedAt = row?.startedAt ?? 0;
  const endedAt = row?.endedAt ?? Infinity;
  const gaps = (await history.gaps(sessionId))
    .filter(({ since, until }) => until >= startedAt && since <= endedAt)
    .map(({ since, until, events }): GapOrRequest => ({ kind: 'gap', at: since, until, events }));
  return [...settled, ...gaps].sort(byTime);
}

function byTime(a: TurnRow, b: TurnRow): number {
  return a.at - b.at;
}

const PASSES: Readonly<Record<RowFilter, (call: CallOutline) => boolean>> = {
  failed: ({ outcome }) => outcome === 'failed',
  repeated: ({ firstSame }) => firstSame !== undefined,
  slow: ({ ms }) => (ms ?? 0) >= SLOW_MS,
  asks: () => false,
};

/** Returns how many calls pass each filter. */
export function countRows(calls: readonly CallOutline[]): TurnRows['counts'] {
  return {
    failed: calls.filter(PASSES.failed).length,
    repeated: calls.filter(PASSES.repeated).length,
    slow: calls.filter(PASSES.slow).length,
  };
}

interface RowChoice {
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
  others: readonly GapOrRequest[],
  { only, open }: RowChoice,
): readonly TurnRow[] {
  if (only === undefined) return foldRows(calls, others, new Set(open));

  const passed = calls.filter((call) => only.some((filter) => PASSES[filter](call))).map(toCallRow);
  if (!only.includes('asks')) return passed;
  const requests = others.filter(({ kind }) => kind === 'request');
  return [...requests, ...passed].sort(byTime);
}

function foldRows(
  calls: readonly CallOutline[],
  others: readonly GapOrRequest[],
  open: ReadonlySet<number>,
): readonly TurnRow[] {
  const rows: TurnRow[] = [];
  const requests = findRequestsByCall(calls, others);
  const waiting = others.filter(
    (other) => other.kind !== 'request' || requests.get(other.request.call) !== other.request,
  );
  let similar: CallOutline[] = [];
  let lastAt: number | undefined;

  for (const call of calls) {
    const earlier = takeUntil(waiting, call.startedAt);
    const request = requests.get(call.number);
    if (earlier.length > 0 || request !== undefined || !continues(similar.at(-1), call)) {
      addSimilar(rows, similar, open);
      similar = [];
    }

    for (const other of earlier) {
      rows.push(other);
      lastAt = Math.max(lastAt ?? 0, other.until);
    }
    if (lastAt !== undefined && call.startedAt - lastAt >= PAUSE_MS) {
      rows.push({ kind: 'pause', at: lastAt, ms: call.startedAt - lastAt });
    }

    if (request === undefined) similar.push(call);
    else rows.push({ kind: 'call', at: call.startedAt, number: call.number, request });
    lastAt = Math.max(lastAt ?? 0, call.endedAt ?? call.startedAt);
  }

  addSimilar(rows, similar, open);
  return [...rows, ...waiting];
}

/** Maps each call's number to its last request. */
function findRequestsByCall(
  calls: readonly CallOutline[],
  others: readonly GapOrRequest[],
): ReadonlyMap<number | null, Request> {
  const numbers = new Set<number | null>(calls.map(({ number }) => number));
  const requests = others.flatMap((other) => (other.kind === 'request' ? other.request : []));
  return new Map(requests.filter(({ call }) => numbers.has(call)).map((each) => [each.call, each]));
}

/** Removes the first rows of a list, up to a time, and returns them. */
function takeUntil(rows: GapOrRequest[], time: number): GapOrRequest[] {
  const firstLater = rows.findIndex(({ at }) => at > time);
  return rows.splice(0, firstLater < 0 ? rows.length : firstLater);
}

/** Adds the rows for a run of similar calls: a fold, the calls themselves, or both. */
function addSimilar(
  rows: TurnRow[],
  similar: readonly CallOutline[],
  open: ReadonlySet<number>,
): void {
  const [first] = similar;
  if (first === undefined) return;

  const isFolded = similar.length >= MIN_FOLD;
  if (isFolded) rows.push(toFoldRow(first, similar));
  if (isFolded && !open.has(first.number)) return;
  for (const call of similar) rows.push(toCallRow(call));
}

function toFoldRow(first: CallOutline, similar: readonly CallOutline[]): TurnRow {
  const inputs = new Set(similar.map((call) => (call.firstSame ?? call).number));
  return {
    kind: 'fold',
    at: first.startedAt,
    number: first.number,
    count: similar.length,
    different: inputs.size,
    ms: similar.reduce((sum, call) => sum + (call.ms ?? 0), 0),
    until: similar.at(-1)?.endedAt ?? first.startedAt,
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

function continues(before: CallOutline | undefined, next: CallOutline): boolean {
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

/** Returns the numbers of the calls that a row shows. */
function listCallNumbers(row: TurnRow): number[] {
  if (row.kind === 'fold') return Array.from({ length: MIN_FOLD }, (_, i) => row.number + i);
  return row.kind === 'call' ? [row.number] : [];
}
