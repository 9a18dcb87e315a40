import type { HistoryReader, SessionSummary, StoredRow } from '@aepkit/history';

const COLUMNS = ['number', 'tool', 'helper', 'outcome', 'startedAt', 'endedAt', 'ms', 'inputDigest'] as const;
const PAGE_CALLS = 5000;

/** A call, as far as it decides which rows a turn has. */
export interface CallOutline extends Pick<StoredRow<'calls'>, (typeof COLUMNS)[number]> {
  /** The first call of the turn with this tool and input, if there are several. It may be this one. */
  firstSame?: CallOutline;
}

/** All calls of a turn. A long turn has tens of thousands, and the page asks for one window of them after the other. */
export interface TurnOutline {
  readonly calls: readonly CallOutline[];
  /** The first call for each {@link inputOf}. */
  readonly firsts: Map<string, CallOutline>;
  /** Number of the first call that a later Event can still change. */
  readonly firstOpen: number;
}

/** Returns a key for tool and input. */
export function inputOf({ tool, inputDigest }: Pick<CallOutline, 'tool' | 'inputDigest'>): string {
  return `${tool} ${inputDigest}`;
}

/** Returns the outline of a turn. Calls of an earlier outline that cannot have changed are not read again. */
export async function readOutline(history: HistoryReader, summary: SessionSummary | undefined, turn: number, earlier?: TurnOutline): Promise<TurnOutline> {
  if (summary?.activity === undefined) return { calls: [], firsts: new Map(), firstOpen: 0 };
  const read = (after: number, limit: number) => history.rows('calls', { session: summary.key, turn, after, limit, columns: COLUMNS });
  const calls = earlier?.calls.filter(({ number }) => number < earlier.firstOpen) ?? [];
  const last = calls.at(-1);
  // Events that arrive late change what came before. The last known call then looks different.
  const [again] = last === undefined ? [] : await read(last.number - 1, 1);
  if (COLUMNS.some((name) => again?.[name] !== last?.[name])) return await readOutline(history, summary, turn);
  const firsts = (last && earlier?.firsts) ?? new Map<string, CallOutline>();
  for (let isFull = true; isFull; ) {
    const page = await read(calls.at(-1)?.number ?? 0, PAGE_CALLS);
    linkRepeated(page, firsts);
    calls.push(...page);
    isFull = page.length === PAGE_CALLS;
  }
  const { openCalls, unclearCalls, calls: count } = summary.activity;
  const open = [...openCalls, ...unclearCalls.map(([, number, inTurn]) => ({ number, turn: inTurn }))].filter((call) => call.turn === turn);
  return { calls, firsts, firstOpen: Math.min(count + 1, ...open.map(({ number }) => number)) };
}

/** Sets `firstSame` of the next calls of a turn. A call that was read again replaces its earlier copy. */
export function linkRepeated(calls: readonly CallOutline[], firsts: Map<string, CallOutline>): void {
  for (const call of calls) {
    if (call.inputDigest === null) continue;
    const input = inputOf(call);
    const first = firsts.get(input);
    if (first === undefined || first.number >= call.number) firsts.set(input, call);
    else call.firstSame = first.firstSame = first;
  }
}
