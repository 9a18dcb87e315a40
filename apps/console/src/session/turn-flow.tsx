// The middle column in the view of a session: one turn from its prompt to its answer.
import type { Turn } from '@aepkit/api';
import { type Signal, useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { aep } from '../aep-command.js';
import { Tabs } from '../controls.js';
import type { Span } from '../drawing.js';
import { formatCount, formatDuration } from '../format.js';
import { useKeys, useListener } from '../keys.js';
import { now, questions } from '../live.js';
import { LoadError } from '../load.js';
import { Requests } from '../requests.js';
import { callAddress, chosenCall, go } from '../route.js';
import { Message } from './message.js';
import { RowView } from './row.js';
import { fetchRows, type RowSelection, useRows } from './rows.js';
import { LARGE_WINDOW, scroller, VirtualList } from './virtual-list.js';

const FILTERS = [
  [undefined, 'Everything'],
  ['failed', 'Failed'],
  ['repeated', 'Repeated'],
  ['slow', 'Slow'],
] as const;
type Filter = (typeof FILTERS)[number][0];

/** The page counts as scrolled to its end if it is this close, in pixels. */
const END_PX = 8;
/** After this time without a call, the page suggests checking the hooks. */
const NO_CALLS_MS = 180_000;

interface TurnFlowProps {
  /** A new object loads the rows again. */
  readonly turn: Turn;
  readonly previous: Turn | undefined;
  /** Scrolls to the rows of this time when it changes. */
  readonly seekTime: number | undefined;
  /**
   * `TurnFlow` writes the time span of the rows in sight here. A signal avoids a render during a
   * scroll, in which `useFollow` could jump back to the end.
   */
  readonly sight: Signal<Span | undefined>;
}

/** One turn: its prompt, its calls, its answer, and what it asks. */
export function TurnFlow({ turn, previous, seekTime, sight }: TurnFlowProps) {
  const [filter, setFilter] = useState<Filter>();
  // A fold is one row for several similar calls. The number of its first call identifies it.
  const openFolds = useSignal<readonly number[]>([]);
  const selection = { sessionId: turn.sessionId, turn: turn.number, only: filter && [filter] };
  const rows = useRows(selection, openFolds.value, turn);
  const isLoaded = rows.total !== undefined;
  const isWorking = turn.endedAt === null;

  const targetRow = useTargetRow({ ...selection, open: openFolds.value }, seekTime, isLoaded);
  const { isFollowing, newCalls, toEnd } = useFollow(turn.calls, {
    startsAtEnd: shouldStartAtEnd(turn, seekTime),
  });
  useKeys({
    e: () => void goToFailure(selection, 'next'),
    E: () => void goToFailure(selection, 'previous'),
    f: toEnd,
  });

  // While the agent waits for a decision, the bars stand still.
  const askedAt = findAskedAt(turn);
  const end = turn.endedAt ?? Math.max(turn.startedAt, askedAt ?? now.value);
  const onSight = (first: number, last: number): void => {
    rows.setInSight(first, last);
    const span: Span = [rows.at(first)?.at ?? turn.startedAt, rows.at(last)?.at ?? end];
    if (span.join() !== sight.peek()?.join()) sight.value = span;
  };
  const rowAt = (index: number) => {
    const row = rows.at(index);
    return row ? (
      <RowView row={row} span={[turn.startedAt, end]} openFolds={openFolds} />
    ) : (
      <div class="row" aria-busy="true" />
    );
  };
  return (
    <>
      <div class="flow-head line">
        <Tabs
          label="Show"
          choices={FILTERS}
          value={filter}
          onChoose={setFilter}
          getCount={(each) => each && rows.counts?.[each]}
        />
        {isWorking && (
          <button class="text-btn push desktop" aria-pressed={isFollowing} onClick={toEnd}>
            {isFollowing ? 'Following' : 'Follow'}
          </button>
        )}
      </div>
      {filter === undefined && <PreviousAnswer turn={previous} />}
      <Message turn={turn} part="prompt" />
      <LoadError error={rows.error} reload={rows.reload} />
      {askedAt === undefined && <MissingCalls turn={turn} />}
      {rows.total === 0 && filter !== undefined && (
        <p class="nothing">No call of this turn is {filter}.</p>
      )}
      <VirtualList total={rows.total ?? 0} target={targetRow} onSight={onSight} row={rowAt} />
      {!isWorking && isLoaded && <Message turn={turn} part="answer" />}
      <Requests sessionId={turn.sessionId} rowsAbove={rows.total} />
      {isWorking && <NewCalls count={newCalls} onClick={toEnd} />}
    </>
  );
}

/** A turn that still works starts at its end, unless a person has chosen a time or a call. */
function shouldStartAtEnd(turn: Turn, seekTime: number | undefined): boolean {
  const hasTarget = (seekTime ?? chosenCall.value) !== undefined;
  return turn.endedAt === null && !hasTarget && LARGE_WINDOW.matches;
}

/** Returns when the latest open question in the session of a turn was asked. */
function findAskedAt(turn: Turn): number | undefined {
  return questions.value.findLast(({ sessionId }) => sessionId === turn.sessionId)?.askedAt;
}

function PreviousAnswer({ turn }: { turn: Turn | undefined }) {
  return turn && <Message turn={turn} part="answer" title={turn.prompt ?? `Turn ${turn.number}`} />;
}

/** Suggests checking the hooks if a turn has worked for long without a call. */
function MissingCalls({ turn }: { turn: Turn }) {
  if (turn.endedAt !== null || turn.calls > 0) return null;
  const silentMs = now.value - turn.startedAt;
  if (silentMs <= NO_CALLS_MS) return null;
  return (
    <p class="nothing">
      No call for {formatDuration(silentMs)}. If the agent works, its calls do not arrive:{' '}
      <code>{aep.value} hooks status</code> says why.
    </p>
  );
}

function NewCalls({ count, onClick }: { count: number; onClick: () => void }) {
  if (count <= 0) return null;
  return (
    <button class="btn small news" onClick={onClick}>
      ↓ {formatCount(count, 'new call')}
    </button>
  );
}

/**
 * Returns the index of the row at `seekTime`, or else of the chosen call. Only the collector knows
 * it. If the request fails, the index stays as it is.
 */
function useTargetRow(
  selection: RowSelection & { readonly open: readonly number[] },
  seekTime: number | undefined,
  isLoaded: boolean,
): number | undefined {
  const [targetRow, setTargetRow] = useState<number>();
  const call = chosenCall.value;

  useEffect(() => {
    if (!isLoaded || (seekTime ?? call) === undefined) return undefined;

    let isCurrent = true;
    const target = seekTime === undefined ? { call } : { time: Math.round(seekTime) };
    fetchRows({ ...selection, ...target, count: 1 }).then(
      ({ from }) => {
        if (isCurrent) setTargetRow(from);
      },
      () => undefined,
    );
    return () => {
      isCurrent = false;
    };
  }, [call, seekTime, isLoaded]);
  return targetRow;
}

/** Opens the failed call after or before the chosen one. */
async function goToFailure(selection: RowSelection, direction: 'next' | 'previous'): Promise<void> {
  const isNext = direction === 'next';
  const chosen = chosenCall.value ?? (isNext ? 0 : Number.MAX_SAFE_INTEGER);
  // The response begins with the last failure that is not after `call`. So the next failure can be
  // its second row.
  const query = { only: ['failed'], call: isNext ? chosen : chosen - 1, count: 2 } as const;
  const response = await fetchRows({ ...selection, ...query }).catch(() => undefined);

  const failures = response?.rows.flatMap((row) => (row.kind === 'call' ? (row.call ?? []) : []));
  const failure = failures?.find(({ number }) => (isNext ? number > chosen : number < chosen));
  if (failure !== undefined) go(callAddress(failure), { replace: true });
}

/**
 * Scrolls with new rows while the list is at its end, unless text is selected. Otherwise it counts
 * the new calls.
 */
function useFollow(calls: number, { startsAtEnd }: { startsAtEnd: boolean }) {
  const [isFollowing, setFollowing] = useState(startsAtEnd);
  const seenCalls = useRef(calls);
  const isAtEnd = (): boolean => {
    const { scrollTop, clientHeight, scrollHeight } = scroller();
    return scrollTop + clientHeight >= scrollHeight - END_PX;
  };
  const scrollToEnd = (): void => scroller().scrollTo(0, scroller().scrollHeight);

  useListener('scroll', ({ target }) => {
    if (target === document || target === scroller()) setFollowing(isAtEnd());
  });
  // A fold that opens must stay in its place.
  useListener('click', ({ target }) => {
    if ((target as Element).closest('button.row')) setFollowing(false);
  });
  useLayoutEffect(() => {
    if (!isFollowing) return;
    seenCalls.current = calls;
    if (getSelection()?.type !== 'Range' && !isAtEnd()) scrollToEnd();
  });
  const toEnd = (): void => {
    scrollToEnd();
    setFollowing(true);
  };
  return { isFollowing, newCalls: isFollowing ? 0 : calls - seenCalls.current, toEnd };
}
