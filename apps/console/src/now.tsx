// The view "Now". Each session is a row (strip.tsx) with a chart of its last hour (ribbon.tsx).
import { formatCount, formatDuration, STATE_NAMES } from '@aepkit/activity';
import { signal, useSignal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';

import type { Session } from './api.js';
import { Tabs } from './controls.js';
import { clock, isSameDay, money, time, visible } from './format.js';
import { agentName, hasOlder, loaded, loadOlder, now, ordered, settled } from './live.js';
import { useCosts } from './load.js';
import { AllRequests, answerWord } from './requests.js';
import { useHour } from './ribbon.js';
import { seen, SinceYouLooked } from './since.js';
import { Strip } from './strip.js';

/** Sessions without an Event for this long are listed under "Earlier", unless they work, ask or are pinned. */
const RECENT_MS = 3_600_000;
const TAB_STATES = ['asks-you', 'working', 'your-turn', 'failed'] as const;
const TABS = [[undefined, 'All'], ...TAB_STATES.map((state) => [state, STATE_NAMES[state]] as const)] as const;
/** Number of sessions under "Earlier" until a person asks for more. */
const FIRST_EARLIER = 8;
/** Number of sessions in the first paint, enough to fill a tall window. The others follow immediately after it. */
const FIRST_STRIPS = 24;

const filter = signal<Session['state'] | undefined>(undefined);
const hasPainted = signal(false);

/** Who needs you, who works, and what is new. */
export function Now(): VNode {
  const recent = ordered.value.filter(isRecent);
  const earlier = ordered.value.filter((session) => !isRecent(session)).sort((a, b) => b.lastAt - a.lastAt);
  const inState = (wanted: Session['state'] | undefined): Session[] => recent.filter(({ state }) => wanted === undefined || state === wanted);
  const shown = inState(filter.value);
  useHour();
  useEffect(() => {
    if (loaded.value) hasPainted.value = true;
  }, [loaded.value]);
  return (
    <main class="now stack">
      <aside class="asks" aria-label="Questions">
        <AllRequests />
        <Answered />
      </aside>
      <SinceYouLooked />
      <section aria-label="Sessions">
        <div class="head line">
          <Tabs label="Show" choices={TABS} value={filter.value} onChoose={(state) => (filter.value = state)} countOf={(state) => inState(state).length} />
          <Axis />
        </div>
        {loaded.value ? <ol class="list">{(hasPainted.value ? shown : shown.slice(0, FIRST_STRIPS)).map((session) => <Strip key={session.key} session={session} />)}</ol> : <Loading />}
        {shown.length === 0 && loaded.value && <p class="nothing">{filter.value === undefined ? 'No agent was active in the last hour.' : `No session is "${STATE_NAMES[filter.value]}" now.`}</p>}
        {(earlier.length > 0 || hasOlder.value) && <Earlier sessions={earlier} />}
      </section>
    </main>
  );
}

const LOADING_MS = 300;

/** Placeholders for sessions. The word "Loading" appears only after a while. */
function Loading(): VNode {
  const isLong = useSignal(false);
  useEffect(() => {
    const timer = setTimeout(() => (isLong.value = true), LOADING_MS);
    return () => clearTimeout(timer);
  }, []);
  return <div class="list" role="status">{[1, 2, 3, 4].map((strip) => <div key={strip} class="strip sheet cells">{strip === 1 && isLong.value && <span class="quiet">Loading</span>}</div>)}</div>;
}

/** Times of the ribbons below it. */
function Axis(): VNode {
  const looked = 1 - (now.value - (seen.value?.seenAt ?? 0)) / RECENT_MS;
  return (
    <span class="axis line push wide" aria-hidden="true">
      <span>{clock(now.value - RECENT_MS)}</span>
      {looked > 0.3 && looked < 0.7 && <span class="looked" style={{ left: `${looked * 100}%` }}>you looked</span>}
      <span class="push">now</span>
    </span>
  );
}

function isRecent({ state, lastAt, pinned }: Session): boolean {
  return pinned || state === 'asks-you' || state === 'working' || (state !== 'ended' && now.value - lastAt < RECENT_MS);
}

function Earlier({ sessions }: { readonly sessions: readonly Session[] }): VNode {
  const isOpen = useSignal(false);
  const shown = isOpen.value ? sessions : sessions.slice(0, FIRST_EARLIER);
  const oldest = Math.min(...shown.map(({ startedAt }) => startedAt));
  const costs = useCosts('session', shown.length === 0 ? undefined : `since=${oldest}`, shown[0]?.lastAt);
  const showOlder = (): void => {
    isOpen.value = true;
    loadOlder();
  };
  return (
    <section class="log earlier" aria-labelledby="earlier">
      <header class="line">
        <h2 id="earlier">Earlier</h2>
        {shown.length < sessions.length && <button class="say push" onClick={() => (isOpen.value = true)}>{hasOlder.value ? 'Show more' : `All ${sessions.length}`}</button>}
      </header>
      <ul>
        {shown.map(({ key, lastAt, name, turn, turns, calls, agent, startedAt }) => (
          <li key={key}>
            <a data-row class="cells" href={`/s/${key}`}>
              <span class="quiet">{time(lastAt, now.value)}</span>
              <span class="cut wide">{visible(name)}</span>
              <h3 class="cut">{visible(turn?.prompt ?? `${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')}`)}</h3>
              <div class="line wide">
                <span class="quiet cut">{agentName(agent)}</span>
                <span class="num push">{formatDuration(lastAt - startedAt)}</span>
                <span class="num price">{costs.has(key) && money(costs.get(key))}</span>
              </div>
            </a>
          </li>
        ))}
      </ul>
      {hasOlder.value && shown.length === sessions.length && <button class="more" onClick={showOlder}>Show older ones</button>}
    </section>
  );
}

function Answered(): VNode | null {
  const today = settled.value.filter(({ askedAt, settledAt, outcome }) => outcome === 'answered' && isSameDay(settledAt ?? askedAt, now.value)).slice(0, 8);
  if (today.length === 0) return null;
  return (
    <section class="log answered wide" aria-labelledby="answered">
      <header class="line"><h2 id="answered">Answered today</h2></header>
      <ul>
        {today.map((question) => (
          <li key={`${question.session} ${question.event}`} class="cells">
            <time>{clock(question.settledAt ?? question.askedAt)}</time>
            <span>{answerWord(question)}</span>
            <span class="cut">{visible(question.name)}</span>
            <span class="mono cut">{visible(question.text ?? question.tool ?? '')}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
