// The Conversation tab, which shows every turn in one list and loads more on scroll.
import type { Session } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';
import { useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

import { isOtherProgram, isPlain } from '../../../data/live.js';
import { useLoad } from '../../../data/load.js';
import { isNarrow, useListener } from '../../../lib/hooks.js';
import { currentUrl, setQuery } from '../../../lib/route.js';
import { useSlots } from '../../../requests/queue-state.js';
import { RequestCard } from '../../../requests/request-card.js';
import { useKeys } from '../../../ui/keys.js';
import { lazy } from '../../../ui/lazy.js';
import { Empty, Failure, Loading } from '../../../ui/states.js';
import { Details } from '../shared/details.js';
import { useFollow, useNewCount } from '../shared/follow.js';
import { Footer, LatestButton, NoTextNote, RequestLink, type TabProps } from '../shared/tab.js';
import { Items } from './item.js';
import { MAX_ITEMS } from './items.js';
import { LeftoverLine, PhaseLine, WorkingLine } from './phase-line.js';
import { findVisibleTurn, useScrollAnchor } from './scroll.js';
import { hasEnd, type ItemWindow, type ScrollTarget, useItemWindow } from './window.js';

const SessionEvents = lazy(async () => (await import('../../events/events.js')).SessionEvents);

/** Load more items when either end of the list is this close to the viewport. */
const PREFETCH_PX = 1500;

export function Conversation(props: TabProps) {
  const { session } = props;
  const { sessionId } = session;
  const target = useScrollTarget();
  const { loaded, error, load } = useItemWindow(sessionId, target, session);
  const scroller = useRef<HTMLDivElement>(null);
  const list = useRef<HTMLDivElement>(null);
  const visibleTurn = useSignal<number>();
  const [isRequestInView, setRequestInView] = useState(false);
  const isCurrent = loaded?.start.target === target;
  const hasItems = loaded?.textState === 'shown' || !showsEvents(session, loaded);
  const { total, isEndLoaded, isFarBehind } = measureWindow(loaded, isCurrent, hasItems);

  const { isFollowing, follow, ...following } = useFollow(scroller, {
    startsAtEnd: isEnd(target),
    hasEnd: isEndLoaded,
  });
  const newCount = useNewCount(total, isFollowing);
  useScrollAnchor({ scroller, list, loaded, isFollowing });
  useLayoutEffect(() => follow(isEnd(target)), [follow, target]);
  useEffect(() => {
    if (isFollowing && isFarBehind) seek({});
  }, [isFollowing, isFarBehind]);
  const toEnd = (): void => (isEndLoaded ? follow(true) : seek({}));

  const measure = (): void => {
    if (!list.current || !scroller.current || !isCurrent || !hasItems) return;
    const viewport = scroller.current.getBoundingClientRect();
    visibleTurn.value = findVisibleTurn(list.current, viewport, loaded.items, target.turn);
    if (error !== undefined) return;
    const { top, bottom } = list.current.getBoundingClientRect();
    if (loaded.from > 0 && top > viewport.top - PREFETCH_PX) load('earlier');
    if (!isEndLoaded && bottom < viewport.bottom + PREFETCH_PX) load('later');
  };
  useListener('scroll', measure);
  useEffect(measure);
  useSeekKeys(session, target, visibleTurn.value);

  return (
    <div class="split">
      <div class="pane">
        <div
          ref={scroller}
          class="scroll"
          role="region"
          aria-label="Conversation"
          tabIndex={0}
          {...following.props}
        >
          <div class="thread">
            <div ref={list} aria-busy={!isCurrent}>
              {loaded && hasItems && <Items session={session} loaded={loaded} />}
            </div>
            {error === undefined && <Placeholder session={session} loaded={loaded} />}
            {!isEndLoaded && (
              <Failure what="the conversation" error={error} reload={() => load('changes')} />
            )}
            {isEndLoaded && <MissingEvents count={session.missingEvents} />}
            {isEndLoaded && <Progress session={session} />}
            {(isEndLoaded || error !== undefined) && (
              <Requests sessionId={sessionId} onViewChange={setRequestInView} />
            )}
          </div>
        </div>
        <Footer session={session}>
          {isCurrent && !isFollowing && (
            <JumpButtons
              {...{ sessionId, isRequestInView, isEndLoaded, newCount }}
              onJump={toEnd}
            />
          )}
        </Footer>
      </div>
      {!isNarrow.value && (
        <aside class="rail" aria-label="Details" tabIndex={0}>
          <Details {...props} turn={visibleTurn.value} />
        </aside>
      )}
    </div>
  );
}

/** @param isCurrent whether the items were loaded for the current URL */
function measureWindow(loaded: ItemWindow | undefined, isCurrent: boolean, hasItems: boolean) {
  if (loaded === undefined) return { total: 0, isEndLoaded: false, isFarBehind: false };
  const { total, from, items } = loaded;
  return {
    total,
    isEndLoaded: isCurrent && (hasEnd(loaded) || !hasItems),
    // So much has arrived that a jump is quicker than loading through it.
    isFarBehind: isCurrent && total - from - items.length > MAX_ITEMS,
  };
}

interface JumpButtonsProps {
  readonly sessionId: number;
  readonly isRequestInView: boolean;
  readonly isEndLoaded: boolean;
  readonly newCount: number;
  readonly onJump: () => void;
}

function JumpButtons(props: JumpButtonsProps) {
  const { sessionId, isRequestInView, isEndLoaded, newCount, onJump } = props;
  return (
    <>
      {!isRequestInView && <RequestLink sessionId={sessionId} onJump={onJump} />}
      {(newCount > 0 || !isEndLoaded) && <LatestButton count={newCount} onClick={onJump} />}
    </>
  );
}

/** Returns the most specific target in the URL, as a new object after every navigation. */
function useScrollTarget(): ScrollTarget {
  const { searchParams } = currentUrl.value;
  return useMemo(() => {
    const at = searchParams.get('at');
    if (at !== null) return { at };
    const call = Number(searchParams.get('call'));
    return call > 0 ? { call } : { turn: Number(searchParams.get('turn')) || undefined };
  }, [searchParams]);
}

function seek({ turn, call }: ScrollTarget): void {
  setQuery({ turn, call, at: null, word: null, place: null });
}

function isEnd({ turn, call, at }: ScrollTarget): boolean {
  return (turn ?? call ?? at) === undefined;
}

function useSeekKeys(session: Session, target: ScrollTarget, turn = session.turns): void {
  const { sessionId, turns, failedCalls } = session;
  const after = target.call ?? 0;
  const input = failedCalls ? { sessionId, outcome: ['failed'], after, limit: 1 } : undefined;
  const next = useLoad('GET /api/sessions/{sessionId}/calls', input, { revision: failedCalls });
  const failure = next.isStale ? undefined : next.data?.rows[0];
  useKeys({
    '[': () => seek({ turn: Math.max(1, turn - 1) }),
    ']': () => seek(turn < turns ? { turn: turn + 1 } : {}),
    e: failure && (() => seek({ call: failure.number })),
  });
}

/** Other programs can put text into Events that aren't part of a conversation. */
function showsEvents(session: Session, loaded: ItemWindow | undefined): boolean {
  const hasNothingElse = loaded?.textState === 'not-stored' && session.calls === 0;
  return isPlain(session) || (hasNothingElse && isOtherProgram(session));
}

function Placeholder({ session, loaded }: { session: Session; loaded: ItemWindow | undefined }) {
  if (loaded === undefined) return <Loading />;
  if (showsEvents(session, loaded)) return <SessionEvents session={session} />;
  if (session.turns === 0 && loaded.total === 0) {
    const earlier = session.continues?.sessionId;
    if (earlier === undefined) return <Empty title="No prompts recorded" />;
    return <Empty title={`The conversation so far is in session ${earlier}`} />;
  }
  return loaded.textState === 'shown' ? null : <NoTextNote state={loaded.textState} />;
}

function MissingEvents({ count }: { count: number | undefined }) {
  if (count === undefined) return null;
  return (
    <p class="no-text dim">
      This session is missing {formatCount(count, 'Event')}, so it may be incomplete.
    </p>
  );
}

function Progress({ session }: { session: Session }) {
  if (session.phase !== undefined) return <PhaseLine session={session} />;
  if (session.state === 'working') return <WorkingLine session={session} />;
  return <LeftoverLine session={session} />;
}

interface RequestsProps {
  readonly sessionId: number;
  readonly onViewChange: (isInView: boolean) => void;
}

function Requests({ sessionId, onViewChange }: RequestsProps) {
  const slots = useSlots(sessionId).filter(({ isActive }) => isActive);
  const container = useRef<HTMLDivElement>(null);
  const focus = (): void => container.current?.querySelector('article')?.focus();
  useKeys({ a: slots.length > 0 ? focus : undefined });
  useEffect(() => {
    const observer = new IntersectionObserver((changes) =>
      onViewChange(changes.at(-1)?.isIntersecting === true),
    );
    if (container.current) observer.observe(container.current);
    return () => {
      observer.disconnect();
      onViewChange(false);
    };
  }, [onViewChange]);
  return (
    <div ref={container}>
      {slots.map((slot) => (
        <RequestCard key={slot.key} slot={slot} />
      ))}
    </div>
  );
}
