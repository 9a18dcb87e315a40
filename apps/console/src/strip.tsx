// A strip is the row of one session in a list. It ends with a ribbon: a small chart of the last
// hour.
import { GUARDRAIL_SUBJECT } from '@aepkit/activity';
import type { Hour, Seen, Session } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';

import {
  bars,
  block,
  type Bucket,
  clamp,
  countCalls,
  crosses,
  findStateShape,
  Icon,
  type Span,
  STEP,
} from './drawing.js';
import {
  callCount,
  describeState,
  formatDuration,
  formatTime,
  MINUTE_MS,
  projectName,
  visible,
} from './format.js';
import { LimitHint } from './limits/limit-hint.js';
import { agentName, isNameShared, now, sessions } from './live.js';
import { useLoad } from './load.js';
import { RowAction } from './row-action.js';
import { team } from './senders.js';
import { toPlainLine } from './text.js';

/**
 * After this time without an Event, a working session shows "silent". It may still run one long
 * call.
 */
const SILENT_MS = 300_000;
/** If the same call took at least this long before, the row says so. */
const LONG_CALL_MS = 10_000;
const SHORT_ID_LENGTH = 8;
const RIBBON_RELOAD_MS = 15_000;
const RIBBON_WIDTH = 60 * STEP;
const BAR_HEIGHT = 18;
/** A bar needs at least this many calls for the full height, so that a calm session looks calm. */
const FULL_BAR_CALLS = 6;

/**
 * When a person last looked, and the news since. The collector stores the time, so it is the same
 * in every browser.
 */
export const seen = signal<Seen | undefined>(undefined);
const hour = signal<Hour>({ from: Date.now(), minutes: {}, waits: {} });

/**
 * One session in the list: state, name, what it does, and the last hour. Each field always has the
 * same place.
 */
export function Strip({ session }: { session: Session }) {
  const { sessionId, state, since, name, agent, pinned, seenAt } = session;
  const isIdShort = session.session.length <= SHORT_ID_LENGTH;
  const place = projectName(session) || (isIdShort ? session.session : `Session ${sessionId}`);
  const sender = team.value?.labelSender(session.sender);
  // You have seen a session if you opened it, or if you marked all news as seen.
  const isNew = state === 'your-turn' && since > Math.max(seenAt, seen.value?.seenAt ?? 0);
  return (
    <li>
      <a
        data-row
        class={`strip sheet cells is-${state}${isNew ? ' new' : ''}`}
        href={`s/${sessionId}`}
      >
        <div class="state">
          <p class="line">
            <Icon shape={findStateShape(session)} />
            <span>{describeState(session)}</span>
          </p>
          <small class="desktop">{describeSince(session)}</small>
        </div>
        <div class="name">
          <h3 class="line">
            {pinned && <Icon shape="pin" label="Pinned" />}
            <SessionName name={place} id={sessionId} />
          </h3>
          <small class="cut">
            {sender && `${sender}, `}
            {agentName(agent)}
            {isNameShared(name) && `, ${formatTime(session.startedAt, now.value)}`}
          </small>
          <LimitHint session={session} place="tight" />
        </div>
        <div class="work">
          <div class="line">
            <p class="prompt grow cut">{describeTask(session, place)}</p>
            <LimitHint session={session} place="roomy" />
          </div>
          <p class="doing cut">{describeDoing(session)}</p>
        </div>
        <Ribbon session={session} />
      </a>
      <RowAction session={session} />
    </li>
  );
}

/**
 * The name of a session, for a parent with the class `line`. If others share the name, its `id`
 * follows: that never changes, and is never cut off.
 */
export function SessionName({ name, id }: { name: string; id: number }) {
  return (
    <>
      <span class="cut">{visible(name)}</span>
      {isNameShared(name) && <span class="num quiet">#{id}</span>}
    </>
  );
}

/** Returns how long a session has had its state. A quiet session has no running clock. */
function describeSince({ state, since, lastAt, phase }: Session): string {
  if (state === 'working' && phase !== undefined) return formatDuration(now.value - phase.since);
  if (state === 'quiet') return `since ${formatTime(since, now.value)}`;
  const silentMs = now.value - lastAt;
  if (state !== 'working' || silentMs <= SILENT_MS) return formatDuration(now.value - since);
  return `silent ${formatDuration(silentMs - (silentMs % MINUTE_MS))}`;
}

/** Returns the title and the latest prompt, without saying anything twice. */
function describeTask(session: Session, place: string): string {
  const { name, turn } = session;
  const prompt = toPlainLine(turn?.prompt ?? titleWithoutPrompt(session));
  const isRepeated = name === place || prompt.startsWith(name.replace(/…$/, ''));
  return isRepeated ? prompt : `${visible(name)} · ${prompt}`;
}

function titleWithoutPrompt({ turns, turn }: Session): string {
  if (turn?.calls === null) return `Turn ${turns}`;
  return turns === 0 ? 'No prompt yet' : `Turn ${turns}, ${formatCount(turn?.calls ?? 0, 'call')}`;
}

/** Returns the second line of a strip: the question, the call that runs, or how the turn went. */
function describeDoing({ state, asks, doing, turn, inferred }: Session): VNode | string {
  if (state === 'asks-you' && asks !== null) {
    return asks.tool === null || asks.tool === GUARDRAIL_SUBJECT
      ? toPlainLine(asks.text ?? '')
      : callLine(asks.tool, asks.text);
  }
  if (state === 'working' && doing !== null) return <RunningCall {...doing} />;
  if (state === 'working' && turn?.outcome !== 'working') return 'Busy between turns';
  if (state === 'quiet' && inferred) return 'The end was not reported.';
  return turn === null ? '' : describeTurn(turn, state);
}

function describeTurn(turn: NonNullable<Session['turn']>, state: Session['state']): string {
  const result = state === 'failed' ? turn.error : turn.answer;
  if (result !== null) return toPlainLine(result);
  if (turn.outcome === 'crashed') return 'The agent crashed.';
  if (turn.outcome === 'cancelled') return 'This turn was stopped.';
  if (turn.calls === 0) return state === 'working' ? 'No call yet' : 'No calls';
  // Without a prompt, the first line has the number of calls.
  return turn.prompt === null && turn.failedCalls === 0 ? 'No call failed' : callCount(turn);
}

function RunningCall({ tool, text, startedAt, usualMs }: NonNullable<Session['doing']>) {
  const wasLong = usualMs !== null && usualMs >= LONG_CALL_MS;
  return (
    <>
      {callLine(tool, text)}
      <span class="note">
        {text === null && `for ${formatDuration(now.value - startedAt)}`}
        {wasLong && ` · last time ${formatDuration(usualMs)}`}
      </span>
    </>
  );
}

function callLine(tool: string, text: string | null): VNode {
  return (
    <code>
      <span class="quiet">{visible(tool)}</span> {visible(text ?? '')}
    </code>
  );
}

/**
 * Loads the last hour for the ribbons of a view as soon as there are sessions. Loads it again when
 * the sessions change.
 */
export function useHour(): void {
  const input = sessions.value.size === 0 ? undefined : {};
  const repetition = { revision: sessions.value, pauseMs: RIBBON_RELOAD_MS };
  const { data } = useLoad('GET /api/hour', input, repetition);
  useEffect(() => {
    if (data !== undefined) hour.value = data;
  }, [data]);
}

/**
 * The last hour of a session: calls as bars, failures as crosses below the line, waits as blocks.
 * Bars that you have seen are grey.
 */
function Ribbon({ session }: { session: Session }) {
  const { from, minutes, waits } = hour.value;
  const buckets = minutes[session.sessionId] ?? [];
  const { state, since, lastAt, doing } = session;
  const scale = BAR_HEIGHT / Math.max(FULL_BAR_CALLS, ...buckets.map(countCalls));

  const toMinute = (time: number): number => clamp(Math.round((time - from) / MINUTE_MS), 0, 59);
  const untilNow = (time: number, height: number): string =>
    block(toMinute(time) * STEP, RIBBON_WIDTH - 1, height);
  // A wait is drawn at its exact times. Rounded to minutes, its block would overlap the bars beside
  // it. The block is at least as wide as a bar.
  const toX = (time: number): number => Math.round(clamp((time - from) / MINUTE_MS, 0, 59) * STEP);
  const waitPath = ([start, end]: Span): string =>
    block(toX(start), Math.max(toX(start) + STEP - 1, toX(end)), 9);

  const seenMinute = toMinute(seen.value?.seenAt ?? 0);
  const seenBuckets = buckets.filter(([minute]) => minute < seenMinute);
  const newBuckets = buckets.filter(([minute]) => minute >= seenMinute);
  // A failed turn gets a cross, also if none of its calls failed.
  const failedTurn: Bucket[] = state === 'failed' ? [[toMinute(since), 0, 1]] : [];
  const failures = crosses([...buckets, ...failedTurn]);
  const label = describeHour(session, buckets, failures !== '');

  return (
    <svg class="ribbon desktop" viewBox={`0 -26 ${RIBBON_WIDTH} 36`} role="img" aria-label={label}>
      <path class="base" d={`M0 .5h${RIBBON_WIDTH}`} />
      {seenMinute > 0 && <path class="base" d={`M${seenMinute * STEP - 0.5} 0v-22`} />}
      <path data-tone="waited" d={waits[session.sessionId]?.map(waitPath).join('')} />
      <path data-tone="grey" d={bars(seenBuckets, scale)} />
      <path data-tone="dark" d={bars(newBuckets, scale)} />
      {state === 'working' && now.value - lastAt < MINUTE_MS && (
        <path data-tone="live" d={untilNow(now.value, 10)} />
      )}
      {state === 'working' && doing !== null && (
        <path data-tone="live" d={untilNow(doing.startedAt, 5)} />
      )}
      {state === 'asks-you' && <path data-tone="asks" d={untilNow(since, 9)} />}
      <path class="crosses" d={failures} />
    </svg>
  );
}

/** Returns a ribbon in words, for screen readers. */
function describeHour(session: Session, buckets: readonly Bucket[], hasFailures: boolean): string {
  const calls = buckets.reduce((total, bucket) => total + countCalls(bucket), 0);
  const parts = [formatCount(calls, 'call')];
  if (hasFailures) parts.push('with failures');
  if (session.sessionId in hour.value.waits) parts.push('waited for you');
  if (session.state === 'asks-you') parts.push('asks you now');
  return `Last hour: ${parts.join(', ')}`;
}
