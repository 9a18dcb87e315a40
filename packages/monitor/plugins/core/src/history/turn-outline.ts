// A lightweight outline of a turn's calls, which determines its timeline rows.
import type { SessionActivity } from '@aepkit/activity';
import type { HistoryReader, SessionSummary, StoredRow } from '@aepkit/history';

import { readAll } from './read-rows.js';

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

export interface CallOutline extends Pick<StoredRow<'calls'>, (typeof COLUMNS)[number]> {
  /** For a repeated tool and input, the turn's first such call (which may be this one). */
  firstSame?: CallOutline;
}

/** Cached, since a long turn has tens of thousands of calls and is fetched a window at a time. */
export interface TurnOutline {
  readonly calls: readonly CallOutline[];
  /** The first call for each {@link inputKey}. */
  readonly firsts: Map<string, CallOutline>;
  /** Number of the first call that a later Event can still change. */
  readonly firstOpen: number;
}

/** Returns a string that is equal for calls with the same tool and input. */
export function inputKey({ tool, inputDigest }: Pick<CallOutline, 'tool' | 'inputDigest'>): string {
  return `${tool} ${inputDigest}`;
}

interface OutlineQuery {
  readonly summary: SessionSummary | undefined;
  readonly turn: number;
  /** An earlier outline of this turn. Its calls that cannot have changed are not read again. */
  readonly earlier?: TurnOutline | undefined;
}

export async function readOutline(
  history: HistoryReader,
  { summary, turn, earlier }: OutlineQuery,
): Promise<TurnOutline> {
  if (summary?.activity === undefined) return { calls: [], firsts: new Map(), firstOpen: 0 };

  const query = { sessionId: summary.sessionId, turn, columns: COLUMNS };
  const head = earlier?.calls.filter(({ number }) => number < earlier.firstOpen) ?? [];
  const last = head.at(-1);
  let firsts = new Map<string, CallOutline>();
  if (earlier !== undefined && last !== undefined) {
    // A late Event can change earlier calls, so reread the last one and start over if it differs.
    const [freshRow] = await history.rows('calls', { ...query, after: last.number - 1, limit: 1 });
    const hasChanged = COLUMNS.some((name) => freshRow?.[name] !== last[name]);
    if (hasChanged) return await readOutline(history, { summary, turn });
    firsts = earlier.firsts;
  }

  const tail = await readAll(history, 'calls', { ...query, after: last?.number });
  linkRepeated(tail, firsts);
  return { calls: head.concat(tail), firsts, firstOpen: findFirstOpen(summary.activity, turn) };
}

function findFirstOpen(activity: SessionActivity, turn: number): number {
  // An unclear call has ended, but its hook didn't say whether it failed. A transcript still may.
  const unclear = activity.unclearCalls.map(([_id, number, inTurn]) => ({ number, turn: inTurn }));
  const background = activity.background.map(({ call }) => call);
  const open = [...activity.openCalls, ...unclear, ...background].filter(
    (call) => call.turn === turn,
  );
  return Math.min(activity.calls + 1, ...open.map(({ number }) => number));
}

/** Sets `firstSame` on newly read calls. A call that was reread replaces its earlier copy. */
export function linkRepeated(
  calls: readonly CallOutline[],
  firsts: Map<string, CallOutline>,
): void {
  for (const call of calls) {
    if (call.inputDigest === null) continue;

    const input = inputKey(call);
    const first = firsts.get(input);
    if (first === undefined || first.number >= call.number) {
      firsts.set(input, call);
    } else {
      first.firstSame = first;
      call.firstSame = first;
    }
  }
}
