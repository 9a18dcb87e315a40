import { RouteError } from '@aepkit/endpoint';
import type { HistoryReader, SessionSummary, StoredRow } from '@aepkit/history';

/** Filters of the rows of a turn. */
export const ROW_FILTERS = ['failed', 'repeated', 'slow'] as const;
export type RowFilter = (typeof ROW_FILTERS)[number];

const COLUMNS = ['number', 'tool', 'helper', 'outcome', 'startedAt', 'endedAt', 'ms', 'inputDigest'] as const;
/** A call, as far as it decides which rows there are. */
export type CallOutline = Pick<StoredRow<'calls'>, (typeof COLUMNS)[number]>;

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
const PAGE_CALLS = 5000;
const MAX_TURNS = 8;

/** Returns whether a call passes a filter. */
function passes(call: CallOutline, only: RowFilter, repeated: ReadonlyMap<string, CallOutline>): boolean {
  if (only === 'failed') return call.outcome === 'failed';
  if (only === 'slow') return (call.ms ?? 0) >= SLOW_MS;
  return repeated.has(inputOf(call));
}

/** Returns a key for tool and input. */
function inputOf({ tool, inputDigest, number }: Pick<CallOutline, 'tool' | 'inputDigest' | 'number'>): string {
  return `${tool} ${inputDigest ?? number}`;
}

/** Returns inputs that the agent gave to one tool several times in the turn, each with its first call. */
export function repeatedInputs(calls: readonly CallOutline[]): ReadonlyMap<string, CallOutline> {
  const first = new Map<string, CallOutline>();
  const repeated = new Map<string, CallOutline>();
  for (const call of calls) {
    const input = inputOf(call);
    const known = first.get(input);
    if (known === undefined) first.set(input, call);
    else repeated.set(input, known);
  }
  return repeated;
}

/** Returns how many calls pass each filter. */
export function countRows(calls: readonly CallOutline[], repeated: ReadonlyMap<string, CallOutline> = repeatedInputs(calls)): Readonly<Record<RowFilter, number>> {
  const counts = { failed: 0, repeated: 0, slow: 0 };
  for (const call of calls) for (const only of ROW_FILTERS) if (passes(call, only, repeated)) counts[only] += 1;
  return counts;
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
    const repeated = repeatedInputs(calls);
    const passed = calls.filter((call) => only.some((filter) => filter !== 'asks' && passes(call, filter, repeated))).map(rowOf);
    return only.includes('asks') ? [...others.filter(({ kind }) => kind === 'request'), ...passed].sort((a, b) => a.at - b.at) : passed;
  }
  const rows: Row[] = [];
  const left = [...others];
  let lastAt: number | undefined;
  let run: CallOutline[] = [];
  const endRun = (): void => {
    const [first] = run;
    if (first !== undefined && run.length >= MIN_FOLD) rows.push(foldOf(first, run));
    if (first !== undefined && (run.length < MIN_FOLD || open.has(first.number))) rows.push(...run.map(rowOf));
    run = [];
  };
  for (const call of calls) {
    const before = run.at(-1);
    const [other] = left;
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
  return { kind: 'fold', at: startedAt, number, count: run.length, different: new Set(run.map(inputOf)).size, ms, until: run.at(-1)?.endedAt ?? startedAt };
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
export async function targetOf(history: HistoryReader, summary: SessionSummary | undefined, turn: number, event: string): Promise<RowTarget> {
  const stored = summary && (await history.event(summary.source, event))?.event;
  if (summary === undefined || stored?.session !== summary.session) throw new RouteError(404, 'unknown-event', 'the session has no such Event');
  const time = Date.parse(stored.time);
  const columns = ['number', 'startEvent', 'endEvent'] as const;
  const calls = await history.rows('calls', { session: summary.key, turn, until: time + 1, order: 'descending', limit: PAGE_CALLS, columns });
  return { event, time, call: calls.find(({ startEvent, endEvent }) => startEvent === event || endEvent === event)?.number };
}

/** Returns the index of the row of a target, or of the last row before it. Undefined if the target names nothing. */
export function indexOfRow(rows: readonly Row[], { event, call, time }: RowTarget): number | undefined {
  if (call !== undefined) return Math.max(0, rows.findLastIndex((row) => 'number' in row && row.number <= call));
  if (time === undefined) return undefined;
  const question = rows.findIndex((row) => row.kind === 'request' && row.request.event === event);
  return question >= 0 ? question : Math.max(0, rows.findLastIndex(({ at }) => at <= time));
}

/** Returns a row with its calls: one, or the first ones of a fold. `sameAs` is the time of the first call of the turn with the same input. */
export async function withCalls(history: HistoryReader, session: number, row: Row, repeated: ReadonlyMap<string, CallOutline>): Promise<object> {
  if (!('number' in row)) return row;
  const found = await history.rows('calls', { session, after: row.number - 1, limit: row.kind === 'fold' ? MIN_FOLD : 1 });
  if (row.kind === 'fold') return { ...row, calls: found };
  const [call] = found;
  const first = call && repeated.get(inputOf(call));
  return { ...row, call, ...(first === undefined || first.number === row.number ? {} : { sameAs: first.startedAt }) };
}

/** Calls of a turn, and what follows from them. A long turn has tens of thousands, and the page asks for one window after the other. */
class TurnOutline {
  readonly calls: readonly CallOutline[];
  readonly repeated: ReadonlyMap<string, CallOutline>;
  readonly counts: Readonly<Record<RowFilter, number>>;
  #rows: { readonly key: string; readonly rows: readonly Row[] } | undefined;

  constructor(calls: readonly CallOutline[]) {
    this.calls = calls;
    this.repeated = repeatedInputs(calls);
    this.counts = countRows(calls, this.repeated);
  }

  /** For the parameters see {@link rowsOf}. `open` has numbers with commas between them. */
  rows(others: readonly Other[], only: readonly (RowFilter | 'asks')[] | undefined, open: string): readonly Row[] {
    // Questions and gaps are only added.
    const key = `${String(only)} ${open} ${String(others.length)}`;
    if (this.#rows?.key !== key) this.#rows = { key, rows: rowsOf(this.calls, others, only, new Set(open.split(',').map(Number))) };
    return this.#rows.rows;
  }
}

function isSame(a: CallOutline | undefined, b: CallOutline | undefined): boolean {
  return a !== undefined && b !== undefined && COLUMNS.every((name) => a[name] === b[name]);
}

/** Outlines of the turns that were asked for last. */
export class TurnOutlines {
  readonly #history: HistoryReader;
  readonly #turns = new Map<string, TurnOutline>();

  constructor(history: HistoryReader) {
    this.#history = history;
  }

  /** Returns the outline of a turn. Calls that were known and do not run are not read again. */
  async of(session: number, turn: number): Promise<TurnOutline> {
    const key = `${session} ${turn}`;
    const before = this.#turns.get(key);
    let known = before?.calls ?? [];
    const open = known.findIndex(({ outcome }) => outcome === 'running');
    known = open < 0 ? known : known.slice(0, open);
    // Events that arrive late change what came before. The last known call then looks different.
    const last = known.at(-1);
    if (last !== undefined) {
      const [again] = await this.#read(session, turn, last.number - 1, 1);
      if (!isSame(again, last)) known = [];
    }
    const calls = [...known];
    for (;;) {
      const page = await this.#read(session, turn, calls.at(-1)?.number ?? 0, PAGE_CALLS);
      calls.push(...page);
      if (page.length < PAGE_CALLS) break;
    }
    const isOld = before?.calls.length === calls.length && calls.slice(known.length).every((call, index) => isSame(call, before.calls[known.length + index]));
    const outline = isOld ? before : new TurnOutline(calls);
    this.#turns.delete(key);
    this.#turns.set(key, outline);
    for (const oldest of this.#turns.keys()) {
      if (this.#turns.size <= MAX_TURNS) break;
      this.#turns.delete(oldest);
    }
    return outline;
  }

  #read(session: number, turn: number, after: number, limit: number): Promise<readonly CallOutline[]> {
    return this.#history.rows('calls', { session, turn, after, limit, columns: COLUMNS });
  }
}
