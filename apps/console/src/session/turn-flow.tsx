// The middle column in the view of a session: one turn from its prompt to its answer.
import { ownString } from '@aepkit/utils';
import { type Signal, useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { type Call, eventPath, get, type StoredEvent, type Turn } from '../api.js';
import { Tabs } from '../controls.js';
import { Icon, type Span } from '../drawing.js';
import { formatCount, formatDuration, timeWithSeconds, visible, withQuery } from '../format.js';
import { useKeys, useListener } from '../keys.js';
import { now, questions } from '../live.js';
import { LoadError, useLoad } from '../load.js';
import { Requests } from '../requests.js';
import { callAddress, chosenCall, go } from '../route.js';
import type { TurnRows } from '../schemas/index.js';
import { Prose } from '../text.js';
import { RowView } from './row.js';
import { type Filter, useRows } from './rows.js';
import { LARGE_WINDOW, scroller, VirtualList } from './virtual-list.js';

const FILTERS = [
  [undefined, 'Everything'],
  ['failed', 'Failed'],
  ['repeated', 'Repeated'],
  ['slow', 'Slow'],
] as const;
/**
 * A `Turn` contains at most this many characters of its prompt, and of its answer. The Events have
 * the whole text.
 */
const STORED_CHARS = 1000;
/** A prompt of this length reads well in bold. */
const SHORT_CHARS = 160;
/** The page counts as scrolled to its end if it is this close, in pixels. */
const END_PX = 8;
/** After this time without a call, the page suggests checking the hooks. */
const NO_CALLS_MS = 180_000;
const CHECK_HOOKS = (
  <>
    If the agent works, its calls do not arrive: <code>npx --no aep hooks status</code> says why.
  </>
);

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
  const [targetRow, setTargetRow] = useState<number>();
  // A fold is one row for several similar calls. The number of its first call identifies it.
  const openFolds = useSignal<readonly number[]>([]);
  const path = withQuery(`sessions/${turn.session}/turns/${turn.number}/rows`, { only: filter });
  const rows = useRows(path, openFolds.value.join(), turn);
  const isLoaded = rows.total !== undefined;
  const isWorking = turn.endedAt === null;
  const hasTarget = (seekTime ?? chosenCall.value) !== undefined;
  const { isFollowing, newCalls, toEnd } = useFollow(turn.calls, {
    startsAtEnd: isWorking && !hasTarget && LARGE_WINDOW.matches,
  });
  // While the agent waits for an answer, the bars stand still.
  const askedAt = questions.value.findLast(({ session }) => session === turn.session)?.askedAt;
  const end = turn.endedAt ?? Math.max(turn.startedAt, askedAt ?? now.value);
  const mayMissCalls =
    isWorking && turn.calls === 0 && askedAt === undefined && end - turn.startedAt > NO_CALLS_MS;
  useEffect(() => {
    if (!isLoaded || !hasTarget) return undefined;
    let isCurrent = true;
    const target =
      seekTime === undefined ? { call: chosenCall.value } : { time: Math.round(seekTime) };
    // Only the collector knows the index of the target's row. If the request fails, the list stays
    // where it is.
    get<TurnRows>(withQuery(path, { ...target, open: openFolds.value.join(), count: 1 })).then(
      ({ from }) => isCurrent && setTargetRow(from),
      () => undefined,
    );
    return () => void (isCurrent = false);
  }, [chosenCall.value, seekTime, isLoaded]);
  useKeys({
    e: () => void goToFailure(path, 'next'),
    E: () => void goToFailure(path, 'previous'),
    f: toEnd,
  });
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
          countOf={(each) => each && rows.counts?.[each]}
        />
        {isWorking && (
          <button class="text-btn push desktop" aria-pressed={isFollowing} onClick={toEnd}>
            {isFollowing ? 'Following' : 'Follow'}
          </button>
        )}
      </div>
      {filter === undefined && previous && (
        <Message
          turn={previous}
          part="answer"
          title={previous.prompt ?? `Turn ${previous.number}`}
        />
      )}
      <Message turn={turn} part="prompt" />
      <LoadError error={rows.error} reload={rows.reload} />
      {mayMissCalls && (
        <p class="nothing">
          No call for {formatDuration(end - turn.startedAt)}. {CHECK_HOOKS}
        </p>
      )}
      {rows.total === 0 && filter !== undefined && (
        <p class="nothing">No call of this turn is {filter}.</p>
      )}
      <VirtualList total={rows.total ?? 0} target={targetRow} onSight={onSight} row={rowAt} />
      {!isWorking && isLoaded && <Message turn={turn} part="answer" />}
      <Requests session={turn.session} rowsAbove={rows.total} />
      {newCalls > 0 && isWorking && (
        <button class="btn small news" onClick={toEnd}>
          ↓ {formatCount(newCalls, 'new call')}
        </button>
      )}
    </>
  );
}

/** Opens the failed call after or before the chosen one. `path` is the route of the rows. */
async function goToFailure(path: string, direction: 'next' | 'previous'): Promise<void> {
  const isNext = direction === 'next';
  const chosen = chosenCall.value ?? (isNext ? 0 : Number.MAX_SAFE_INTEGER);
  // The response begins with the last failure that is not after `call`. So the next failure can be
  // its second row.
  const query = { only: 'failed', call: isNext ? chosen : chosen - 1, count: 2 };
  const answer = await get<{ rows: { call: Call }[] }>(withQuery(path, query)).catch(
    () => undefined,
  );
  const failure = answer?.rows.find(({ call }) =>
    isNext ? call.number > chosen : call.number < chosen,
  );
  if (failure !== undefined) go(callAddress(failure.call), { replace: true });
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
  useListener(
    'scroll',
    ({ target }) => (target === document || target === scroller()) && setFollowing(isAtEnd()),
  );
  // A fold that opens must stay in its place.
  useListener(
    'click',
    ({ target }) => (target as Element).closest('button.row') && setFollowing(false),
  );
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

const WITHOUT_ANSWER: Readonly<Record<Turn['outcome'], string>> = {
  working: '',
  finished: 'Finished. The answer was not stored.',
  failed: 'Failed. The reason was not stored.',
  cancelled: 'Stopped.',
  unfinished: 'The end was not reported.',
};

/**
 * The prompt of a turn, or its answer or error. `title` is only for the answer of the previous
 * turn, and says which prompt that answer belongs to.
 */
function Message({ turn, part, title }: { turn: Turn; part: 'prompt' | 'answer'; title?: string }) {
  const [wantsAll, setWantsAll] = useState(false);
  const isPrompt = part === 'prompt';
  const event = useLoad<StoredEvent>(
    wantsAll ? eventPath(turn.session, isPrompt ? turn.startEvent : turn.endEvent) : undefined,
  );
  const payload = event.data?.data;
  const whole =
    ownString(payload, isPrompt ? 'prompt' : 'summary') ?? ownString(payload?.error, 'message');
  const text = whole ?? (isPrompt ? turn.prompt : (turn.error ?? turn.answer));
  if (title !== undefined && text === null) return null;
  return (
    <div class={`message cells${title === undefined ? '' : ' desktop'}`}>
      <time class="desktop">
        {timeWithSeconds(isPrompt ? turn.startedAt : (turn.endedAt ?? turn.startedAt))}
      </time>
      <Icon
        shape={!isPrompt && turn.outcome === 'failed' ? 'failed' : part}
        label={isPrompt ? 'You' : 'Answer'}
      />
      <div
        class={`prose${isPrompt && text !== null && text.length <= SHORT_CHARS ? ' strong' : ''}`}
      >
        {title !== undefined && <p class="note cut">{visible(title)}</p>}
        {text === null ? (
          <p class="quiet">
            {isPrompt ? 'The prompt was not stored.' : WITHOUT_ANSWER[turn.outcome]}
          </p>
        ) : (
          <Prose text={text} />
        )}
        {!wantsAll && (text?.length ?? 0) >= STORED_CHARS && (
          <button class="text-btn" onClick={() => setWantsAll(true)}>
            Show all of it
          </button>
        )}
        <LoadError {...event} />
      </div>
    </div>
  );
}
