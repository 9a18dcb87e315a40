// The view "Now". Each recent session has a row from strip.tsx.
import { isTrouble, OUTCOME_NAMES } from '@aepkit/activity';
import type { Cost, Session } from '@aepkit/api';
import { after, formatCount, systemTimers } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';

import { api } from './api.js';
import { hasBrowserKey } from './browser-key.js';
import { Tabs } from './controls.js';
import {
  formatClock,
  formatCost,
  formatDuration,
  formatTime,
  HOUR_MS,
  isSameDay,
  projectName,
  STATE_NAMES,
  visible,
} from './format.js';
import { useLimits } from './limits/gauges.js';
import { LimitsUsed } from './limits/limits-used.js';
import {
  agentName,
  hasLoaded,
  hasOlder,
  isRecent,
  loadOlder,
  lostCalls,
  minute,
  now,
  ordered,
  sessions,
  settled,
} from './live.js';
import { useAction, useCosts, useLoad } from './load.js';
import { AllRequests, describeApprover, describeDecision, questionKey } from './requests.js';
import { seen, Strip, useHour } from './strip.js';

const TAB_STATES = ['asks-you', 'working', 'your-turn', 'failed'] as const;
const TABS = [
  [undefined, 'All'],
  ...TAB_STATES.map((state) => [state, STATE_NAMES[state]] as const),
] as const;
/** Number of sessions under "Earlier" until a person asks for more. */
const FIRST_EARLIER = 8;
/**
 * Number of sessions in the first paint, enough to fill a tall window. The others follow
 * immediately after it.
 */
const FIRST_STRIPS = 24;
const MAX_ANSWERED = 8;
const NEWS_RELOAD_MS = 2000;

/** The chosen tab. It is outside the component, so it stays while you visit another view. */
const filter = signal<Session['state'] | undefined>(undefined);
const hasPainted = signal(false);

/** Who needs you, who works, and what is new. */
export function Now() {
  const recent = ordered.value.filter(isRecent);
  const inState = (wanted: Session['state'] | undefined): Session[] =>
    recent.filter(({ state }) => wanted === undefined || state === wanted);
  const shown = inState(filter.value).slice(0, hasPainted.value ? Infinity : FIRST_STRIPS);
  const emptyText =
    filter.value === undefined
      ? 'No agent is active now.'
      : `No session is "${STATE_NAMES[filter.value]}" now.`;
  useHour();
  useLimits();
  useEffect(() => {
    hasPainted.value = hasLoaded.value;
  }, [hasLoaded.value]);

  return (
    <main class="now stack">
      <aside class="asks" aria-label="Questions">
        <AllRequests />
        <LimitsUsed place="beside" />
        <Answered />
      </aside>
      <SinceLastVisit />
      <section aria-label="Sessions">
        <div class="head line">
          <Tabs
            label="Show"
            choices={TABS}
            value={filter.value}
            onChoose={(state) => {
              filter.value = state;
            }}
            getCount={(state) => inState(state).length}
          />
          <Axis />
        </div>
        {hasLoaded.value ? (
          <ol class="list">
            {shown.map((session) => (
              <Strip key={session.sessionId} session={session} />
            ))}
          </ol>
        ) : (
          <Loading />
        )}
        {shown.length === 0 && hasLoaded.value && <p class="nothing">{emptyText}</p>}
        <LimitsUsed place="below" />
        <Earlier />
      </section>
    </main>
  );
}

/** News since you looked. The line is always there, so that nothing below it moves. */
function SinceLastVisit() {
  const { run, alert } = useAction();
  const repetition = { revision: sessions.value, pauseMs: NEWS_RELOAD_MS };
  const { data } = useLoad('GET /api/seen', {}, repetition);
  useEffect(() => {
    if (data !== undefined) seen.value = data;
  }, [data]);
  if (seen.value === undefined) return <div class="since" />;

  const { seenAt, finished, failed, waitedMs } = seen.value;
  const news = [];
  if (finished > 0) {
    const failures = failed === 0 ? '' : `, ${failed} failed`;
    news.push(`${formatCount(finished, 'turn')} finished${failures}.`);
  }
  const lost = lostCalls.value;
  if (lost !== undefined && lost.time > seenAt) {
    news.push(`${formatCount(lost.count, 'hook call')} got lost: aep doctor says why.`);
  }
  if (waitedMs >= 1000) news.push(`Agents waited ${formatDuration(waitedMs)} for you.`);

  const markSeen = async (): Promise<void> => {
    const marked = await api.call('PUT /api/seen', { body: { at: now.value } });
    seen.value = { ...marked, finished: 0, failed: 0, waitedMs: 0 };
  };
  return (
    <div class="since wrap apart">
      <h1>Since you looked at {formatTime(seenAt, now.value)}</h1>
      <p>{news.join(' ') || 'Nothing new.'}</p>
      {news.length > 0 && hasBrowserKey() && (
        <button class="text-btn" onClick={() => run(markSeen)}>
          Mark as seen
        </button>
      )}
      {alert}
    </div>
  );
}

const LOADING_MS = 300;

/** Placeholders for sessions. The word "Loading" appears only after a while. */
function Loading() {
  const [text, setText] = useState('');
  useEffect(() => after(systemTimers, LOADING_MS, () => setText('Loading')), []);
  return (
    <div class="list" role="status">
      {[text, '', '', ''].map((each) => (
        <div class="strip sheet cells quiet">{each}</div>
      ))}
    </div>
  );
}

/**
 * Time axis for the ribbons, the charts of the last hour in the rows below. The label "you looked"
 * has room only in the middle.
 */
function Axis() {
  // Place of `seenAt` on the axis: 0 is an hour ago, and 1 is now.
  const looked = 1 - (now.value - (seen.value?.seenAt ?? 0)) / HOUR_MS;
  return (
    <span class="axis line push desktop" aria-hidden="true">
      <span>{formatClock(now.value - HOUR_MS)}</span>
      {looked > 0.3 && looked < 0.7 && (
        <span class="looked" style={{ left: `${looked * 100}%` }}>
          you looked
        </span>
      )}
      <span class="push">now</span>
    </span>
  );
}

function Earlier() {
  const [isOpen, setOpen] = useState(false);
  const earlier = ordered.value
    .filter((session) => !isRecent(session))
    .sort((a, b) => b.lastAt - a.lastAt);
  const shown = isOpen ? earlier : earlier.slice(0, FIRST_EARLIER);
  const showsAll = shown.length === earlier.length;
  const oldest = Math.min(...shown.map(({ startedAt }) => startedAt));
  const period = shown.length === 0 ? undefined : { since: oldest };
  const costs = useCosts('session', period, shown[0]?.lastAt).each;
  const showOlder = (): void => {
    setOpen(true);
    loadOlder();
  };
  if (earlier.length === 0 && !hasOlder.value) return null;
  return (
    <section class="log earlier" aria-labelledby="earlier">
      <header class="line">
        <h2 id="earlier">Earlier</h2>
        {!showsAll && (
          <button class="text-btn push" onClick={() => setOpen(true)}>
            {hasOlder.value ? 'Show more' : `All ${earlier.length}`}
          </button>
        )}
      </header>
      <ul>
        {shown.map((session) => (
          <EarlierRow
            key={session.sessionId}
            session={session}
            cost={costs.get(session.sessionId)}
          />
        ))}
      </ul>
      {hasOlder.value && showsAll && (
        <button class="more" onClick={showOlder}>
          Show older ones
        </button>
      )}
    </section>
  );
}

function EarlierRow({ session, cost }: { session: Session; cost: Cost | undefined }) {
  const { lastAt, outcome } = session;
  return (
    <li>
      <a data-row class="cells" href={`s/${session.sessionId}`}>
        <span class="quiet">{formatTime(lastAt, minute.value)}</span>
        <span class="cut desktop">{projectName(session)}</span>
        <h3 class="cut">
          {isTrouble(outcome) && <span class="fail">{OUTCOME_NAMES[outcome]}: </span>}
          {visible(session.name)}
        </h3>
        <div class="line desktop">
          <span class="quiet cut">{agentName(session.agent)}</span>
          <span class="num push">{formatDuration(lastAt - session.startedAt)}</span>
          <span class="num price">{cost && formatCost(cost)}</span>
        </div>
      </a>
    </li>
  );
}

function Answered() {
  const today = settled.value.filter(
    ({ askedAt, settledAt, outcome }) =>
      outcome === 'answered' && isSameDay(settledAt ?? askedAt, minute.value),
  );
  if (today.length === 0) return null;
  today.sort((a, b) => (b.settledAt ?? b.askedAt) - (a.settledAt ?? a.askedAt));
  return (
    <section class="log answered" aria-labelledby="answered">
      <header class="line">
        <h2 id="answered">Answered today</h2>
      </header>
      <ul>
        {today.slice(0, MAX_ANSWERED).map((question) => (
          <li key={questionKey(question)} class="cells">
            <time>{formatClock(question.settledAt ?? question.askedAt)}</time>
            <span>{describeDecision(question)}</span>
            <span class="cut">{visible(question.name)}</span>
            <span class="mono cut">{visible(question.text ?? question.tool ?? '')}</span>
            <span class="approver quiet cut">{describeApprover(question)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
