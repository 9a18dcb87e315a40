import { formatCount, formatDuration, type Turn } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { get, type Payload } from '../api.js';
import { timeWithSeconds, visible } from '../format.js';
import { Icon } from '../icons.js';
import { useKeys } from '../keys.js';
import { now, questions } from '../live.js';
import { Requests } from '../requests.js';
import { go } from '../route.js';
import { Prose } from './prose.js';
import { TurnRow } from './row.js';
import { type Filter, type HrefOf, type Row, useRows } from './rows.js';
import { ANY_SCROLL, scrollerOf, VirtualList } from './virtual-list.js';

const FILTERS = [[undefined, 'Everything'], ['failed', 'Failed'], ['repeated', 'Repeated'], ['slow', 'Slow']] as const;
/** Rows have the beginning of a string, up to this length. */
const STORED_CHARS = 1000;
/** A prompt of this length reads well in bold. */
const SHORT_CHARS = 160;
/** The page counts as scrolled to its end if it is this close, in pixels. */
const END_PX = 8;
/** An agent that works usually uses a tool earlier. */
const NO_CALLS_MS = 180_000;
/** Here the rows scroll by themselves, and following them hides nothing else. */
const WIDE = '(width >= 900px) and (height >= 560px)';

interface TurnFlowProps {
  readonly session: number;
  readonly turn: Turn;
  readonly before: Turn | undefined;
  /** Changes when the session does. */
  readonly revision: unknown;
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
  const path = `sessions/${session}/turns/${turn.number}/rows?${new URLSearchParams({ ...(only === undefined ? {} : { only }), ...(open.size === 0 ? {} : { open: [...open].join(',') }) }).toString()}`;
  const rows = useRows(path, revision);
  const asks = questions.value.filter((question) => question.session === session);
  const isWorking = turn.endedAt === null;
  const { following, news, toEnd } = useFollow(isWorking && picked === undefined && seek === undefined && matchMedia(WIDE).matches, rows.total);
  const end = turn.endedAt ?? (asks.length > 0 ? Math.max(turn.startedAt + 1, ...asks.map(({ askedAt }) => askedAt)) : now.value);
  useEffect(() => {
    const place = seek === undefined ? (picked === undefined ? undefined : `call=${picked}`) : `time=${Math.round(seek)}`;
    if (place !== undefined) void get<{ from: number }>(`${path}&${place}&count=1`).then(({ from }) => setTarget(from), () => undefined);
  }, [picked, seek]);
  const toFailure = async (step: 1 | -1): Promise<void> => {
    const failed = await get<{ rows: Row[] }>(`sessions/${session}/turns/${turn.number}/rows?only=failed&count=500`);
    const numbers = failed.rows.flatMap((row) => (row.kind === 'call' ? row.call.number : []));
    const number = step === 1 ? numbers.find((each) => each > (picked ?? 0)) : numbers.findLast((each) => each < (picked ?? Infinity));
    if (number !== undefined) go(hrefOf({ turn: turn.number, number }), { replace: true });
  };
  useKeys({ e: () => void toFailure(1).catch(() => undefined), E: () => void toFailure(-1).catch(() => undefined), f: toEnd });
  const fold = (number: number): void => setOpen((known) => (known.has(number) ? new Set([...known].filter((each) => each !== number)) : new Set([...known, number])));
  return (
    <>
      <div class="flow-head">
        <div class="tabs" role="group" aria-label="Show">
          {FILTERS.map(([filter, label]) => (
            <button key={label} type="button" aria-pressed={only === filter} onClick={() => setOnly(filter)}>{label} {filter !== undefined && <span>{rows.counts?.[filter] ?? ''}</span>}</button>
          ))}
        </div>
        {isWorking && <button type="button" class="say" aria-pressed={following} onClick={toEnd}>{following ? 'Following' : 'Follow'}</button>}
      </div>
      {only === undefined && before !== undefined && <Said session={session} turn={before} part="answer" title={before.prompt ?? `Turn ${before.number}`} />}
      <Said session={session} turn={turn} part="prompt" />
      {rows.failed && rows.total === undefined && <p class="trouble" role="alert">The calls cannot be loaded. The page tries again with the next change.</p>}
      {rows.total === 0 && isWorking && now.value - turn.startedAt > NO_CALLS_MS && <p class="nothing">No call for {formatDuration(now.value - turn.startedAt)}. If the agent works, its calls do not arrive: <code>npx --no aep hooks status</code> says why.</p>}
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
      {!isWorking && rows.total !== undefined && <Said session={session} turn={turn} part="answer" />}
      <Requests session={session} />
      {news > 0 && <button type="button" class="btn small news" onClick={toEnd}>↓ {formatCount(news, 'new row')}</button>}
    </>
  );
}

/** Keeps the end in sight while it is there, and else counts what came. It never moves the page under a selection. */
function useFollow(atStart: boolean, total: number | undefined): { readonly following: boolean; readonly news: number; readonly toEnd: () => void } {
  const [following, setFollowing] = useState(atStart);
  const seen = useRef(total);
  const scroller = (): Element | undefined => {
    const list = document.querySelector('.rows');
    return list === null ? undefined : scrollerOf(list);
  };
  const isAtEnd = (): boolean => {
    const { scrollTop = 0, clientHeight = 0, scrollHeight = 0 } = scroller() ?? {};
    return scrollTop + clientHeight >= scrollHeight - END_PX;
  };
  const scrollToEnd = (): void => scroller()?.scrollTo(0, scroller()?.scrollHeight ?? 0);
  useEffect(() => {
    const scrolled = (): void => setFollowing(isAtEnd());
    addEventListener('scroll', scrolled, ANY_SCROLL);
    return () => removeEventListener('scroll', scrolled, ANY_SCROLL);
  }, []);
  useLayoutEffect(() => {
    if (following) {
      seen.current = total;
      if (getSelection()?.isCollapsed !== false && !isAtEnd()) scrollToEnd();
    }
    seen.current ??= total;
  });
  const toEnd = (): void => {
    scrollToEnd();
    setFollowing(true);
  };
  return { following, news: following ? 0 : Math.max(0, (total ?? 0) - (seen.current ?? total ?? 0)), toEnd };
}

const ENDS: Readonly<Record<Turn['outcome'], string>> = {
  working: '',
  finished: 'Finished. The answer was not stored.',
  failed: 'Failed. The reason was not stored.',
  cancelled: 'Stopped.',
  unfinished: 'The end was not reported.',
};

interface SaidProps {
  readonly session: number;
  readonly turn: Turn;
  readonly part: 'prompt' | 'answer';
  /** Prompt that this answers, if it is not in sight. */
  readonly title?: string;
}

/** The prompt of a turn, or its answer or error. */
function Said({ session, turn, part, title }: SaidProps): VNode | null {
  const [whole, setWhole] = useState<string>();
  const isPrompt = part === 'prompt';
  const text = whole ?? (isPrompt ? turn.prompt : (turn.error ?? turn.answer));
  const event = isPrompt ? turn.startEvent : turn.endEvent;
  const shape = isPrompt ? 'prompt' : turn.outcome === 'failed' ? 'failed' : 'answer';
  if (title !== undefined && text === null) return null;
  const load = async (): Promise<void> => {
    const { data } = await get<{ data?: Payload }>(`sessions/${session}/events/${encodeURIComponent(event ?? '')}`);
    const found = isPrompt ? data?.prompt : (data?.summary ?? (data?.error as Payload | undefined)?.message);
    if (typeof found === 'string') setWhole(found);
  };
  return (
    <div class={`talk is-${shape}`}>
      <time>{timeWithSeconds(isPrompt ? turn.startedAt : (turn.endedAt ?? turn.startedAt))}</time>
      <Icon shape={shape} label={isPrompt ? 'You' : 'Answer'} />
      <div class={`said${isPrompt && text !== null && text.length <= SHORT_CHARS ? ' short' : ''}`}>
        {title !== undefined && <p class="of cut">{visible(title)}</p>}
        {text === null ? <p class="quiet">{isPrompt ? 'The prompt was not stored.' : ENDS[turn.outcome]}</p> : <Prose text={text} />}
        {whole === undefined && event !== null && (text?.length ?? 0) >= STORED_CHARS && <button type="button" class="say" onClick={() => void load().catch(() => undefined)}>Show all of it</button>}
      </div>
    </div>
  );
}
