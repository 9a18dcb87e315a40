// The view of one session, at `/s/{sessionId}`.
import type { Session, SessionDetails, Todo, Turn } from '@aepkit/api';
import { CALLS_PENDING_NOTE } from '@aepkit/api/import-text';
import { useSignal } from '@preact/signals';
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

import { api, asErrorResponse } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import { Changes, Files, useChangedFiles } from '../changes/changes.js';
import { Tabs } from '../controls.js';
import { Conversation } from '../conversation/conversation.js';
import type { Place } from '../conversation/window.js';
import type { Span } from '../drawing.js';
import { deletions, now, sessions } from '../live.js';
import { LoadError, useCosts, useLoad } from '../load.js';
import { ReplyBox } from '../reply/reply-box.js';
import { isDrawerOpen, Requests } from '../requests.js';
import { address, chosenCall, setQuery } from '../route.js';
import { useShortcuts } from '../shortcuts.js';
import { CallDetails } from './call-details.js';
import { Overview, turnAt } from './overview.js';
import { Side } from './side.js';
import { findTab, FlowHead, type Tab, type Tabbed, TABS } from './tabs.js';
import { Title } from './title.js';
import { TurnFlow } from './turn-flow.js';
import { Turns } from './turns.js';
import { scroller } from './virtual-list.js';

/**
 * Pause between two loads of a session, in milliseconds. The collector reports the changes of a
 * busy session up to four times a second.
 */
const RELOAD_MS = 500;

/** Loads a session, and marks it as seen when you come and when you leave. */
export function SessionPage({ sessionId }: { sessionId: number }) {
  // An old session is not in `sessions`. It is reloaded after any deletion, to see whether it still
  // exists.
  const revision = sessions.value.get(sessionId) ?? deletions.value;
  const { data, error, reload } = useLoad(
    'GET /api/sessions/{sessionId}',
    { sessionId },
    { revision, pauseMs: RELOAD_MS },
  );

  useEffect(() => {
    if (!hasBrowserKey()) return;
    const markSeen = (): void => {
      const input = { sessionId, body: { seenAt: now.peek() } };
      api.call('PUT /api/sessions/{sessionId}/marks', input).catch(() => undefined);
    };
    markSeen();
    return markSeen;
  }, [hasBrowserKey()]);

  const isGone = asErrorResponse(error)?.status === 404;
  if (isGone) {
    return (
      <main>
        <p>
          This session does not exist, or it was deleted. <a href="./">See all sessions</a>
        </p>
      </main>
    );
  }
  return data === undefined ? (
    <main>
      <LoadError error={error} reload={reload} />
    </main>
  ) : (
    <SessionView {...data} reload={reload} />
  );
}

/**
 * The session at a glance, and three columns: its turns or files, the open tab, and one call in
 * full. The address says which tab, turn, call and file.
 */
function SessionView({ session, turns, reload }: SessionDetails & { reload: () => Promise<void> }) {
  const { sessionId } = session;
  const tab = findTab(turns);
  const call = chosenCall.value;
  // The open tab sets these for the other parts. Signals spare it a render while it scrolls.
  const visibleSpan = useSignal<Span | undefined>(undefined);
  const todos = useSignal<readonly Todo[]>([]);
  const { place, seek, visibleTurn, number } = usePlace(tab, turns);
  const turn = useTurn(session, turns, number);

  const onlyTurn = findOnlyTurn(tab, number);
  const changes = useChangedFiles(session, { turn: onlyTurn });
  // The costs are reloaded when the tokens change, and when a turn ends: an agent can then state a
  // cost without tokens.
  const costs = useCosts(
    'turn',
    { sessionId },
    `${session.inputTokens + session.outputTokens} ${session.turn?.endedAt}`,
  );

  const showTurn = useCallback((wanted: number) => seek({ turn: wanted }), [seek]);
  const stepBy = (count: number): void => {
    const wanted = (number ?? 1) + count;
    if (wanted >= 1 && wanted <= (turns[0]?.number ?? 0)) showTurn(wanted);
  };
  const closeCall = (): void => setQuery({ call: null }, { replace: true });
  const showTab = (wanted: Tab): void =>
    openTab(wanted, number === turns[0]?.number ? null : number);
  useLayoutEffect(() => {
    visibleSpan.value = undefined;
  }, [tab]);
  useShortcuts({
    '[': () => stepBy(-1),
    ']': () => stepBy(1),
    v: () => showTab(NEXT_TABS[tab]),
    Escape: call && !isDrawerOpen.value ? closeCall : undefined,
  });

  // An empty Changes has no number, since the reason can be that no text is stored.
  const files = changes.data?.total === 0 ? undefined : changes.data?.total;
  const counts = {
    conversation: undefined,
    calls: countCalls(turn),
    changes: files,
  };
  const tabs = (
    <Tabs
      label="Tabs"
      choices={TABS}
      value={tab}
      onChoose={showTab}
      getCount={(each) => counts[each]}
    />
  );
  const contents = {
    conversation: (
      <Conversation {...{ tabs, session, place, visibleSpan, visibleTurn, todos }} onSeek={seek} />
    ),
    calls: turn ? (
      <TurnFlow key={turn.number} {...{ tabs, session, turn, visibleSpan }} seekTime={place.time} />
    ) : (
      <NoTurn tabs={tabs} />
    ),
    changes: <Changes {...{ tabs, sessionId, changes }} turn={onlyTurn} />,
  };
  return (
    <main class="session-view stack">
      <Title session={session} cost={costs.total} onChange={reload} />
      <PendingNote session={session} />
      <Overview
        session={session}
        turns={turns}
        turn={number}
        visibleSpan={visibleSpan}
        onSeek={(time) => seek({ time: Math.round(time) }, turnAt(turns, time)?.number)}
        onStep={stepBy}
      />
      <div class={`session stack on-${tab}${call ? ' has-call' : ''}`}>
        {tab === 'changes' ? (
          <Files changes={changes.data} />
        ) : (
          <Turns {...{ session, turns }} costs={costs.each} chosen={number} onChoose={showTurn} />
        )}
        <section class="flow" aria-label="Session">
          <div class="flow-body">{contents[tab]}</div>
          <Questions sessionId={sessionId} />
          <OwnReplyBox session={session} />
        </section>
        {call && (
          <CallDetails
            key={call}
            session={session}
            number={call}
            turn={turn}
            cost={costs.each.get(turn?.number)}
            onClose={closeCall}
          />
        )}
        {!call && tab === 'conversation' && (
          <Side {...{ session, todos }} turn={number} hasFiles={files !== undefined} />
        )}
      </div>
    </main>
  );
}

const NEXT_TABS = { conversation: 'calls', calls: 'changes', changes: 'conversation' } as const;

function readQuery(name: string): string | undefined {
  return address.value.searchParams.get(name) ?? undefined;
}

/** Returns the turn to which the changes are limited. Undefined for the whole session. */
function findOnlyTurn(tab: Tab, turn: number | undefined): number | undefined {
  return tab === 'changes' && readQuery('only') === 'turn' ? turn : undefined;
}

/** Opens a tab at a turn. Without a turn, it shows the latest one. */
function openTab(tab: Tab, turn: number | null | undefined): void {
  const hasFocus = document.querySelector('.flow-head :focus') !== null;
  setQuery({ tab, turn, call: null, at: null }, { replace: true });
  scroller().scrollTo(0, 0);
  // Each tab draws the buttons anew.
  requestAnimationFrame(() => {
    if (hasFocus) document.querySelector<HTMLElement>('.flow-head [aria-pressed=true]')?.focus();
  });
}

/** Returns the most exact place that the address names. */
function readPlace(): Place {
  const at = readQuery('at');
  if (at !== undefined) return { at };
  if (chosenCall.value !== undefined) return { call: chosenCall.value };
  return { turn: Number(readQuery('turn')) || undefined };
}

/**
 * Returns the place that the open tab goes to, and the `number` of the current turn. In the
 * conversation that is the turn in view. Otherwise the address names it, or it is the latest.
 */
function usePlace(tab: Tab, turns: readonly Turn[]) {
  const visibleTurn = useSignal<number | undefined>(undefined);
  const [, redraw] = useState({});
  // A tab starts at the place in the address. Later, only `seek` moves it.
  const state = useMemo(() => ({ place: readPlace() }), [tab]);
  const seek = useCallback(
    (place: Place, turn = place.turn) => {
      state.place = place;
      redraw({});
      if (place.call === undefined) setQuery({ turn, call: null, at: null }, { replace: true });
    },
    [state],
  );
  useLayoutEffect(() => {
    visibleTurn.value = undefined;
  }, [tab]);

  const shownTurn = tab === 'conversation' ? visibleTurn.value : undefined;
  const number = shownTurn ?? (Number(readQuery('turn')) || turns[0]?.number);
  return { place: state.place, seek, visibleTurn, number };
}

/** Returns a turn by its number. A long session comes with its latest turns only. */
function useTurn({ sessionId }: Session, turns: readonly Turn[], number: number | undefined) {
  const listed = turns.find((turn) => turn.number === number);
  const isOlder = number !== undefined && listed === undefined;
  const input = isOlder ? { sessionId, after: number - 1, limit: 1 } : undefined;
  const { data } = useLoad('GET /api/sessions/{sessionId}/turns', input);
  return listed ?? data?.rows.find((turn) => turn.number === number);
}

/** Only the sessions of the owner run on the machine of the collector. */
function OwnReplyBox({ session }: { session: Session }) {
  if (session.sender !== 'owner') return null;
  return <ReplyBox session={session} takesFocus={readQuery('reply') !== undefined} />;
}

function NoTurn({ tabs }: Tabbed) {
  return (
    <>
      <FlowHead tabs={tabs} />
      <p class="nothing">No calls yet.</p>
    </>
  );
}

/** The end of the middle column, in every tab. It stays in view while the tab scrolls. */
function Questions({ sessionId }: { sessionId: number }) {
  const gap = useRef<HTMLDivElement>(null);
  const [heightAbove, setHeightAbove] = useState(0);
  useEffect(() => {
    const body = gap.current?.previousElementSibling;
    const observer = new ResizeObserver(() => setHeightAbove(body?.clientHeight ?? 0));
    if (body) observer.observe(body);
    return () => observer.disconnect();
  }, []);
  return (
    <>
      <div ref={gap} class="grow" />
      <Requests sessionId={sessionId} heightAbove={heightAbove} />
    </>
  );
}

function PendingNote({ session }: { session: Session }) {
  return session.callsPending === true ? <p class="note">{CALLS_PENDING_NOTE}</p> : null;
}

function countCalls(turn: Turn | undefined): number | undefined {
  return turn?.calls ?? undefined;
}
