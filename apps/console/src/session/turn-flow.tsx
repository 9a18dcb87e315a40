import { formatCount, formatDuration, type Turn } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { eventPath, get, type Payload, stringAt } from '../api.js';
import { Tabs } from '../controls.js';
import { timeWithSeconds, visible, withQuery } from '../format.js';
import { Icon } from '../icons.js';
import { useKeys, useListener } from '../keys.js';
import { now, questions } from '../live.js';
import { LoadError, useLoad } from '../load.js';
import { Requests } from '../requests.js';
import { go } from '../route.js';
import { Prose } from '../text.js';
import { TurnRow } from './row.js';
import { type Filter, type HrefOf, type Row, useRows } from './rows.js';
import { scroller, VirtualList, WIDE } from './virtual-list.js';

const FILTERS = [[undefined, 'Everything'], ['failed', 'Failed'], ['repeated', 'Repeated'], ['slow', 'Slow']] as const;
/** A turn has this many characters of its prompt and answer. The rest is in their Events. */
const STORED_CHARS = 1000;
/** A prompt of this length reads well in bold. */
const SHORT_CHARS = 160;
/** The page counts as scrolled to its end if it is this close, in pixels. */
const END_PX = 8;
/** After this time without a call, the page suggests checking the hooks. */
const NO_CALLS_MS = 180_000;

interface TurnFlowProps {
  readonly session: number;
  readonly turn: Turn;
  /** The previous turn. */
  readonly before: Turn | undefined;
  /** Changes when the session does. */
  readonly revision: unknown;
  /** Number of the chosen call. */
  readonly picked: number | undefined;
  /** Scrolls to the rows of this time when it changes. */
  readonly seek: number | undefined;
  readonly hrefOf: HrefOf;
  readonly onSight: (from: number, to: number) => void;
}

/** One turn: its prompt, its calls, its answer, and what it asks. */
export function TurnFlow({ session, turn, before, revision, picked, seek, hrefOf, onSight }: TurnFlowProps): VNode {
  const [only, setOnly] = useState<Filter>();
  const [open, setOpen] = useState<ReadonlySet<number>>(new Set());
  const [target, setTarget] = useState<number>();
  const route = `sessions/${session}/turns/${turn.number}/rows`;
  const path = withQuery(route, { only });
  const folds = [...open].join(',');
  const rows = useRows(path, folds, revision);
  const isLoaded = rows.total !== undefined;
  const asks = questions.value.filter((question) => question.session === session);
  const isWorking = turn.endedAt === null;
  const { following, news, toEnd } = useFollow(isWorking && picked === undefined && seek === undefined && WIDE.matches, turn.calls);
  const end = turn.endedAt ?? (asks.length > 0 ? Math.max(turn.startedAt + 1, ...asks.map(({ askedAt }) => askedAt)) : now.value);
  useEffect(() => {
    if (!isLoaded || (seek ?? picked) === undefined) return;
    const place = seek === undefined ? { call: picked } : { time: Math.round(seek) };
    get<{ from: number }>(withQuery(path, { ...place, open: folds, count: 1 })).then(({ from }) => setTarget(from), () => undefined);
  }, [picked, seek, isLoaded]);
  const toFailure = async (step: 1 | -1): Promise<void> => {
    // The answer begins with the last failure that is not after `call`.
    const call = step === 1 ? picked : (picked ?? Number.MAX_SAFE_INTEGER) - 1;
    const failed = await get<{ rows: Row[] }>(withQuery(route, { only: 'failed', call, count: 2 }));
    const numbers = failed.rows.flatMap((row) => (row.kind === 'call' ? row.call.number : []));
    const number = step === 1 ? numbers.find((each) => each > (picked ?? 0)) : numbers.findLast((each) => each < (picked ?? Infinity));
    if (number !== undefined) go(hrefOf({ turn: turn.number, number }), { replace: true });
  };
  useKeys({ e: () => void toFailure(1).catch(() => undefined), E: () => void toFailure(-1).catch(() => undefined), f: toEnd });
  const fold = (number: number): void => setOpen((known) => (known.has(number) ? new Set([...known].filter((each) => each !== number)) : new Set([...known, number])));
  return (
    <>
      <div class="flow-head line">
        <Tabs label="Show" choices={FILTERS} value={only} onChoose={setOnly} countOf={(filter) => filter && rows.counts?.[filter]} />
        {isWorking && <button class="say push wide" aria-pressed={following} onClick={toEnd}>{following ? 'Following' : 'Follow'}</button>}
      </div>
      {only === undefined && before !== undefined && <Message session={session} turn={before} part="answer" title={before.prompt ?? `Turn ${before.number}`} />}
      <Message session={session} turn={turn} part="prompt" />
      <LoadError error={rows.error} reload={rows.reload} />
      {turn.calls === 0 && isWorking && asks.length === 0 && now.value - turn.startedAt > NO_CALLS_MS && <p class="nothing">No call for {formatDuration(now.value - turn.startedAt)}. If the agent works, its calls do not arrive: <code>npx --no aep hooks status</code> says why.</p>}
      {rows.total === 0 && only !== undefined && <p class="nothing">No call of this turn is {only}.</p>}
      <VirtualList
        total={rows.total ?? 0} target={target}
        onSight={(first, last) => {
          rows.show(first, last);
          onSight(rows.at(first)?.at ?? turn.startedAt, rows.at(last)?.at ?? end);
        }}
        row={(index) => {
          const row = rows.at(index);
          return <TurnRow row={row} span={[turn.startedAt, end]} picked={row?.kind === 'call' && row.call.number === picked} isOpen={row?.kind === 'fold' && open.has(row.number)} hrefOf={hrefOf} onFold={fold} />;
        }}
      />
      {!isWorking && isLoaded && <Message session={session} turn={turn} part="answer" />}
      <Requests session={session} rowsAbove={rows.total} />
      {news > 0 && isWorking && <button class="btn small news" onClick={toEnd}>↓ {formatCount(news, 'new call')}</button>}
    </>
  );
}

/** Scrolls with new rows while the list is at its end, unless text is selected. Otherwise it counts the new calls in `news`. */
function useFollow(atStart: boolean, calls: number): { readonly following: boolean; readonly news: number; readonly toEnd: () => void } {
  const [following, setFollowing] = useState(atStart);
  const seen = useRef(calls);
  const isAtEnd = (): boolean => {
    const { scrollTop, clientHeight, scrollHeight } = scroller();
    return scrollTop + clientHeight >= scrollHeight - END_PX;
  };
  const scrollToEnd = (): void => scroller().scrollTo(0, scroller().scrollHeight);
  useListener('scroll', ({ target }) => (target === document || target === scroller()) && setFollowing(isAtEnd()));
  // A fold that opens must stay in its place.
  useListener('click', ({ target }) => (target as Element).closest('button.row') && setFollowing(false));
  useLayoutEffect(() => {
    if (following) {
      seen.current = calls;
      if (getSelection()?.isCollapsed !== false && !isAtEnd()) scrollToEnd();
    }
  });
  const toEnd = (): void => {
    scrollToEnd();
    setFollowing(true);
  };
  return { following, news: following ? 0 : calls - seen.current, toEnd };
}

const ENDS: Readonly<Record<Turn['outcome'], string>> = {
  working: '',
  finished: 'Finished. The answer was not stored.',
  failed: 'Failed. The reason was not stored.',
  cancelled: 'Stopped.',
  unfinished: 'The end was not reported.',
};

interface MessageProps {
  readonly session: number;
  readonly turn: Turn;
  readonly part: 'prompt' | 'answer';
  /** Prompt that this answers, if it is not in sight. */
  readonly title?: string;
}

/** The prompt of a turn, or its answer or error. */
function Message({ session, turn, part, title }: MessageProps): VNode | null {
  const [wantsAll, setWantsAll] = useState(false);
  const isPrompt = part === 'prompt';
  const event = useLoad<{ data?: Payload }>(wantsAll ? eventPath(session, isPrompt ? turn.startEvent : turn.endEvent) : undefined);
  const payload = event.data?.data;
  const whole = stringAt(payload, isPrompt ? 'prompt' : 'summary') ?? stringAt(payload?.error, 'message');
  const text = whole ?? (isPrompt ? turn.prompt : (turn.error ?? turn.answer));
  if (title !== undefined && text === null) return null;
  return (
    <div class={`talk cells${title === undefined ? '' : ' wide'}`}>
      <time class="wide">{timeWithSeconds(isPrompt ? turn.startedAt : (turn.endedAt ?? turn.startedAt))}</time>
      <Icon shape={!isPrompt && turn.outcome === 'failed' ? 'failed' : part} label={isPrompt ? 'You' : 'Answer'} />
      <div class={`prose${isPrompt && text !== null && text.length <= SHORT_CHARS ? ' short' : ''}`}>
        {title !== undefined && <p class="note cut">{visible(title)}</p>}
        {text === null ? <p class="quiet">{isPrompt ? 'The prompt was not stored.' : ENDS[turn.outcome]}</p> : <Prose text={text} />}
        {!wantsAll && (text?.length ?? 0) >= STORED_CHARS && <button class="say" onClick={() => setWantsAll(true)}>Show all of it</button>}
        <LoadError {...event} />
      </div>
    </div>
  );
}
