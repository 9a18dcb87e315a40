// The tab "Calls": the calls of one turn, with their lengths.
import type { Session, Turn } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { type Signal, useSignal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';

import { aep } from '../aep-command.js';
import { hasBrowserKey } from '../browser-key.js';
import { Tabs } from '../controls.js';
import { Icon, type Span } from '../drawing.js';
import { formatDuration, timeWithSeconds } from '../format.js';
import { now, questions } from '../live.js';
import { LoadError } from '../load.js';
import { callAddress, chosenCall, go } from '../route.js';
import { useShortcuts } from '../shortcuts.js';
import { toPlainLine } from '../text.js';
import { FollowButton, useFollow } from './follow.js';
import { RowView } from './row.js';
import { fetchRows, type RowSelection, useRows } from './rows.js';
import { FlowHead, NoText, type Tabbed } from './tabs.js';
import { VirtualList } from './virtual-list.js';

const FILTERS = [
  [undefined, 'All'],
  ['failed', 'Failed'],
  ['repeated', 'Repeated'],
  ['slow', 'Slow'],
] as const;
type Filter = (typeof FILTERS)[number][0];

/** After this time without a call, the page suggests checking the hooks. */
const NO_CALLS_MS = 180_000;

interface TurnFlowProps extends Tabbed {
  readonly session: Session;
  /** A new object loads the rows again. */
  readonly turn: Turn;
  /** Scrolls to the rows of this time when it changes. */
  readonly seekTime: number | undefined;
  /** `TurnFlow` writes the time span of the rows in view here. */
  readonly visibleSpan: Signal<Span | undefined>;
}

/** One turn: its prompt and its calls. */
export function TurnFlow({ tabs, session, turn, seekTime, visibleSpan }: TurnFlowProps) {
  const [filter, setFilter] = useState<Filter>();
  // A fold is one row for several similar calls. The number of its first call identifies it.
  const openFolds = useSignal<readonly number[]>([]);
  const selection = { sessionId: turn.sessionId, turn: turn.number, only: filter && [filter] };
  const rows = useRows(selection, openFolds.value, turn);
  const isLoaded = rows.total !== undefined;
  const isWorking = turn.endedAt === null;

  const targetRow = useTargetRow({ ...selection, open: openFolds.value }, seekTime, isLoaded);
  const follow = useFollow({ startsAtEnd: shouldStartAtEnd(turn, seekTime), hasEnd: true });
  const toEnd = (): void => follow.set(true);
  const calls = Number(turn.calls);
  const seenCalls = useRef(calls);
  if (follow.isFollowing) seenCalls.current = calls;
  useShortcuts({
    e: () => void goToFailure(selection, 'next'),
    E: () => void goToFailure(selection, 'previous'),
    f: toEnd,
  });

  // While the agent waits for a decision, the bars stand still.
  const askedAt = findAskedAt(turn);
  const end = turn.endedAt ?? Math.max(turn.startedAt, askedAt ?? now.value);
  const onVisibleRange = (first: number, last: number): void => {
    rows.setVisibleRange(first, last);
    const span: Span = [rows.at(first)?.at ?? turn.startedAt, rows.at(last)?.at ?? end];
    if (span.join() !== visibleSpan.peek()?.join()) visibleSpan.value = span;
  };
  const rowAt = (index: number) => {
    const row = rows.at(index);
    return row ? (
      <RowView
        row={row}
        folder={session.folder}
        span={[turn.startedAt, end]}
        openFolds={openFolds}
      />
    ) : (
      <div class="row" aria-busy="true" />
    );
  };
  return (
    <>
      <FlowHead tabs={tabs}>
        <Tabs
          label="Show"
          choices={FILTERS}
          value={filter}
          onChoose={setFilter}
          getCount={(each) => each && rows.counts?.[each]}
        />
        {isWorking && <FollowButton isFollowing={follow.isFollowing} onClick={toEnd} />}
      </FlowHead>
      <Prompt turn={turn} />
      <LoadError error={rows.error} reload={rows.reload} />
      {askedAt === undefined && <MissingCalls turn={turn} />}
      {rows.total === 0 && filter === undefined && !isWorking && <NoCalls turn={turn} />}
      {rows.total === 0 && filter !== undefined && (
        <p class="nothing">No call of this turn is {filter}.</p>
      )}
      <VirtualList
        total={rows.total ?? 0}
        target={targetRow}
        onVisibleRange={onVisibleRange}
        row={rowAt}
      />
      {isWorking && <NewCalls count={calls - seenCalls.current} onClick={toEnd} />}
    </>
  );
}

/** A turn that still works starts at its end, unless a person has chosen a time or a call. */
function shouldStartAtEnd(turn: Turn, seekTime: number | undefined): boolean {
  const hasTarget = (seekTime ?? chosenCall.value) !== undefined;
  return turn.endedAt === null && !hasTarget;
}

/** Returns when the latest open question in the session of a turn was asked. */
function findAskedAt(turn: Turn): number | undefined {
  return questions.value.findLast(({ sessionId }) => sessionId === turn.sessionId)?.askedAt;
}

function Prompt({ turn: { prompt, startedAt } }: { turn: Turn }) {
  return (
    <div class="turn-start cells">
      <time class="desktop">{timeWithSeconds(startedAt)}</time>
      <Icon shape="prompt" label="You" />
      {prompt === null ? (
        <NoText state={hasBrowserKey() ? 'not-stored' : 'hidden'} />
      ) : (
        <h2 class="cut">{toPlainLine(prompt)}</h2>
      )}
    </div>
  );
}

/** Suggests checking the hooks if a turn has worked for long without a call. */
function MissingCalls({ turn }: { turn: Turn }) {
  if (turn.endedAt !== null || turn.calls !== 0) return null;
  const silentMs = now.value - turn.startedAt;
  if (silentMs <= NO_CALLS_MS) return null;
  return (
    <p class="nothing">
      No call for {formatDuration(silentMs)}. If the agent works, its calls do not arrive:{' '}
      <code>{aep.value} agents list</code> says why.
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

function NoCalls({ turn }: { turn: Turn }) {
  return (
    <p class="nothing">{turn.calls === null ? 'Reading calls…' : 'This turn has no calls.'}</p>
  );
}
