// The rows of a turn in the page. An outline of all its calls decides which rows there are. Only
// the rows in sight get their whole calls.
import type { TurnRow } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { HistoryReader, SessionSummary, StoredRow } from '@aepkit/history';

import { readAll } from './overview.js';
import { eventOfSession, SETTLED } from './views.js';

const COLUMNS = [
  'number',
  'tool',
  'subagent',
  'outcome',
  'startedAt',
  'endedAt',
  'ms',
  'inputDigest',
] as const;

/** A call, as far as it decides which rows a turn has. */
export interface CallOutline extends Pick<StoredRow<'calls'>, (typeof COLUMNS)[number]> {
  /**
   * The first call of the turn with this tool and input, if there are several. It may be this one.
   */
  firstSame?: CallOutline;
}

/**
 * All calls of a turn. A long turn has tens of thousands, and the page asks for one window of them
 * after the other.
 */
export interface TurnOutline {
  readonly calls: readonly CallOutline[];
  /** The first call for each {@link inputOf}. */
  readonly firsts: Map<string, CallOutline>;
  /** Number of the first call that a later Event can still change. */
  readonly firstOpen: number;
}

/** Returns a key for tool and input. */
function inputOf({ tool, inputDigest }: Pick<CallOutline, 'tool' | 'inputDigest'>): string {
  return `${tool} ${inputDigest}`;
}

/**
 * Returns the outline of a turn. Calls of an earlier outline that cannot have changed are not read
 * again.
 */
export async function readOutline(
  history: HistoryReader,
  summary: SessionSummary | undefined,
  turn: number,
  earlier?: TurnOutline,
): Promise<TurnOutline> {
  if (summary?.activity === undefined) return { calls: [], firsts: new Map(), firstOpen: 0 };
  const query = { session: summary.key, turn, columns: COLUMNS };
  const known = earlier?.calls.filter(({ number }) => number < earlier.firstOpen) ?? [];
  const last = known.at(-1);
  // An Event that arrives late can change earlier calls. So read the last known call again, and
  // start over if it differs.
  const [again] =
    last === undefined
      ? []
      : await history.rows('calls', { ...query, after: last.number - 1, limit: 1 });
  if (COLUMNS.some((name) => again?.[name] !== last?.[name])) {
    return await readOutline(history, summary, turn);
  }
  const firsts = (last && earlier?.firsts) ?? new Map<string, CallOutline>();
  const later = await readAll(history, 'calls', { ...query, after: last?.number });
  linkRepeated(later, firsts);
  // An unclear call has ended, but its hook did not say whether it failed. A transcript may still
  // report that.
  const { openCalls, unclearCalls, calls: count } = summary.activity;
  const open = [
    ...openCalls,
    ...unclearCalls.map(([, number, inTurn]) => ({ number, turn: inTurn })),
  ].filter((call) => call.turn === turn);
  return {
    calls: known.concat(later),
    firsts,
    firstOpen: Math.min(count + 1, ...open.map(({ number }) => number)),
  };
}

/**
 * Sets `firstSame` of the next calls of a turn. A call that was read again replaces its earlier
 * copy.
 */
export function linkRepeated(
  calls: readonly CallOutline[],
  firsts: Map<string, CallOutline>,
): void {
  for (const call of calls) {
    if (call.inputDigest === null) continue;
    const input = inputOf(call);
    const first = firsts.get(input);
    if (first === undefined || first.number >= call.number) firsts.set(input, call);
    else call.firstSame = first.firstSame = first;
  }
}

/** Filters of the rows of a turn. */
export const ROW_FILTERS = ['failed', 'repeated', 'slow'] as const;
/** One of {@link ROW_FILTERS}. */
export type RowFilter = (typeof ROW_FILTERS)[number];

type GapOrQuestion = Extract<TurnRow, { readonly kind: 'gap' | 'request' }>;

/** Returns the questions of a turn that were settled, and the gaps in its Events, by time. */
export async function gapsAndQuestions(
  history: HistoryReader,
  { key, count, activity }: SessionSummary,
  turn: number,
): Promise<readonly GapOrQuestion[]> {
  const requests = await history.rows('requests', {
    session: key,
    turn,
    outcomes: SETTLED,
    limit: Infinity,
  });
  const rows = requests.map((request): GapOrQuestion => ({
    kind: 'request',
    at: request.askedAt,
    until: request.settledAt ?? request.askedAt,
    request,
  }));
  const [epoch, seq] = activity?.last ?? [0, 0];
  // Most sessions have no gap to look for: one epoch, and an Event for each `seq` from 0 to the
  // last.
  if (epoch === 0 && seq < count) return rows;
  const [row] = await history.rows('turns', { session: key, after: turn - 1, limit: 1 });
  const gaps = (await history.gaps(key)).filter(
    ({ since, until }) => until >= (row?.startedAt ?? 0) && since <= (row?.endedAt ?? Infinity),
  );
  return [
    ...rows,
    ...gaps.map(({ since, until, events }): GapOrQuestion => ({
      kind: 'gap',
      at: since,
      until,
      events,
    })),
  ].sort((a, b) => a.at - b.at);
}

/** A call is slow from this length on, in milliseconds. */
const SLOW_MS = 10_000;
/** A time without calls has its own row from this length on, in milliseconds. */
const PAUSE_MS = 300_000;
/**
 * A fold is one row for at least this many similar calls. The page also gets this many calls of
 * each fold, as examples.
 */
const MIN_FOLD = 3;
/** Tools that run shell commands. Their calls differ too much to share one row. */
const COMMANDS = /bash|shell|exec|command|terminal/i;
/** Maximum number of calls that {@link targetOf} searches, backwards from the time of the Event. */
const TARGET_CALLS = 5000;

const PASSES: Readonly<Record<RowFilter, (call: CallOutline) => boolean>> = {
  failed: ({ outcome }) => outcome === 'failed',
  repeated: ({ firstSame }) => firstSame !== undefined,
  slow: ({ ms }) => (ms ?? 0) >= SLOW_MS,
};

/** Returns how many calls pass each filter. */
export function countRows(calls: readonly CallOutline[]): Readonly<Record<RowFilter, number>> {
  return {
    failed: calls.filter(PASSES.failed).length,
    repeated: calls.filter(PASSES.repeated).length,
    slow: calls.filter(PASSES.slow).length,
  };
}

/**
 * Returns the rows of a turn: calls, or those that pass any filter. Without a filter, quick calls
 * of one tool that follow each other share a row, and pauses have rows.
 *
 * @param others questions and gaps, by time
 * @param open folds that the user has opened, each by the number of its first call. Their calls get
 *   rows too
 */
export function rowsOf(
  calls: readonly CallOutline[],
  others: readonly GapOrQuestion[],
  only: readonly (RowFilter | 'asks')[] | undefined,
  open: ReadonlySet<number>,
): readonly TurnRow[] {
  if (only !== undefined) {
    const passed = calls
      .filter((call) => only.some((filter) => filter !== 'asks' && PASSES[filter](call)))
      .map(rowOf);
    return only.includes('asks')
      ? [...others.filter(({ kind }) => kind === 'request'), ...passed].sort((a, b) => a.at - b.at)
      : passed;
  }
  const rows: TurnRow[] = [];
  const left = [...others];
  let lastAt: number | undefined;
  let similar: CallOutline[] = [];
  const addSimilar = (): void => {
    const first = similar.at(0);
    if (first !== undefined && similar.length >= MIN_FOLD) rows.push(foldOf(first, similar));
    if (first !== undefined && (similar.length < MIN_FOLD || open.has(first.number))) {
      for (const call of similar) rows.push(rowOf(call));
    }
    similar = [];
  };
  for (const call of calls) {
    const before = similar.at(-1);
    const [other] = left;
    if (
      before === undefined ||
      !continues(before, call) ||
      (other !== undefined && other.at <= call.startedAt)
    ) {
      addSimilar();
    }
    while (left[0] !== undefined && left[0].at <= call.startedAt) {
      lastAt = Math.max(lastAt ?? 0, left[0].until);
      rows.push(...left.splice(0, 1));
    }
    if (lastAt !== undefined && call.startedAt - lastAt >= PAUSE_MS) {
      rows.push({ kind: 'pause', at: lastAt, ms: call.startedAt - lastAt });
    }
    similar.push(call);
    lastAt = Math.max(lastAt ?? 0, call.endedAt ?? call.startedAt);
  }
  addSimilar();
  return [...rows, ...left];
}

function foldOf({ number, startedAt }: CallOutline, similar: readonly CallOutline[]): TurnRow {
  const ms = similar.reduce((sum, each) => sum + (each.ms ?? 0), 0);
  const different = new Set(similar.map((call) => (call.firstSame ?? call).number)).size;
  // `withCalls` adds the calls, for the rows in sight only.
  return {
    kind: 'fold',
    at: startedAt,
    number,
    count: similar.length,
    different,
    ms,
    until: similar.at(-1)?.endedAt ?? startedAt,
    calls: [],
  };
}

function rowOf({ number, startedAt }: CallOutline): TurnRow {
  return { kind: 'call', at: startedAt, number };
}

function isQuick({ outcome, ms, tool }: CallOutline): boolean {
  return outcome === 'completed' && (ms ?? 0) < SLOW_MS && !COMMANDS.test(tool);
}

function continues(before: CallOutline, next: CallOutline): boolean {
  return (
    isQuick(before) &&
    isQuick(next) &&
    next.tool === before.tool &&
    next.subagent === before.subagent &&
    next.startedAt - (before.endedAt ?? before.startedAt) < PAUSE_MS
  );
}

/** Place at which a window of rows begins. */
interface RowTarget {
  /** Id of an Event. */
  readonly event?: string;
  readonly call: number | undefined;
  readonly time: number | undefined;
}

/**
 * Returns the time of an Event, and the call that it starts or ends. Rejects with RouteError
 * `unknown-event`.
 */
export async function targetOf(
  history: HistoryReader,
  session: number,
  turn: number,
  event: string,
): Promise<RowTarget> {
  const stored = await eventOfSession(history, session, event);
  if (stored === undefined) {
    throw new RouteError(404, 'unknown-event', 'the session has no such Event');
  }
  const time = Date.parse(stored.event.time);
  const columns = ['number', 'startEvent', 'endEvent'] as const;
  const calls = await history.rows('calls', {
    session,
    turn,
    until: time + 1,
    order: 'descending',
    limit: TARGET_CALLS,
    columns,
  });
  return {
    event,
    time,
    call: calls.find(({ startEvent, endEvent }) => startEvent === event || endEvent === event)
      ?.number,
  };
}

/**
 * Returns the index of the row of a target, or of the last row before it. Undefined if the target
 * names nothing.
 */
export function indexOfRow(
  rows: readonly TurnRow[],
  { event, call, time }: RowTarget,
): number | undefined {
  if (call !== undefined) {
    return Math.max(
      0,
      rows.findLastIndex((row) => 'number' in row && row.number <= call),
    );
  }
  if (time === undefined) return undefined;
  const question = rows.findIndex((row) => row.kind === 'request' && row.request.event === event);
  return question >= 0
    ? question
    : Math.max(
        0,
        rows.findLastIndex(({ at }) => at <= time),
      );
}

/**
 * Returns rows with their calls: one, or the first ones of a fold. `sameAs` is the time of the
 * first call of the turn with the same input.
 */
export async function withCalls(
  history: HistoryReader,
  session: number,
  rows: readonly TurnRow[],
  { firsts }: TurnOutline,
): Promise<TurnRow[]> {
  const numbersOf = (row: TurnRow): number[] =>
    'number' in row
      ? Array.from({ length: row.kind === 'fold' ? MIN_FOLD : 1 }, (_, index) => row.number + index)
      : [];
  // Numbers that follow each other need one query. In a sorted list, they have the same
  // `number - index`.
  const stretches = Map.groupBy(
    new Set(rows.flatMap(numbersOf).sort((a, b) => a - b)),
    (number, index) => number - index,
  );
  const found = await Promise.all(
    [...stretches.values()].map((numbers) =>
      history.rows('calls', { session, after: Math.min(...numbers) - 1, limit: numbers.length }),
    ),
  );
  const calls = new Map(found.flat().map((call) => [call.number, call]));
  return rows.map((row) => {
    if (row.kind === 'fold') {
      return { ...row, calls: numbersOf(row).flatMap((number) => calls.get(number) ?? []) };
    }
    if (row.kind !== 'call') return row;
    const call = calls.get(row.number);
    const first = call && firsts.get(inputOf(call));
    return { ...row, call, sameAs: first?.number === row.number ? undefined : first?.startedAt };
  });
}
