import { formatDuration, STATE_NAMES, formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';

import type { Session } from './api.js';
import { visible } from './format.js';
import { Icon } from './icons.js';
import { agentName, now } from './live.js';
import { Ribbon } from './ribbon.js';
import { seen } from './since.js';

/** An agent that works reports something more often. It may still run one long call. */
const SILENT_MS = 300_000;
const LONG_CALL_MS = 10_000;
const MINUTE_MS = 60_000;

/** One session in the list: state, name, what it does, and the last hour. Each field always has the same place. */
export function Strip({ session }: { readonly session: Session }): VNode {
  const { key, state, since, name, agent, turn, pinned, seenAt = 0 } = session;
  const isSilent = state === 'working' && now.value - session.lastAt > SILENT_MS;
  const isNew = state === 'your-turn' && since > Math.max(seenAt, seen.value?.seenAt ?? 0);
  return (
    <li>
      <a data-row class={`strip is-${state}${isNew ? ' new' : ''}`} href={`/s/${key}`}>
        <div class="state">
          <Icon shape={state} />
          <b>{STATE_NAMES[state]}</b>
          <small>{isSilent ? `no sign ${formatDuration(Math.floor((now.value - session.lastAt) / MINUTE_MS) * MINUTE_MS)}` : formatDuration(now.value - since)}</small>
        </div>
        <div>
          <h3 class="cut">{pinned === true && <Icon shape="pin" label="Pinned" />}{visible(name)}</h3>
          <small class="cut">{agentName(agent)}</small>
        </div>
        <div>
          <p class="title-line cut">{visible(turn?.prompt ?? titleWithoutPrompt(session))}</p>
          <Doing session={session} />
        </div>
        <Ribbon session={session} />
      </a>
    </li>
  );
}

function titleWithoutPrompt({ turns, turn }: Session): string {
  return turns === 0 ? 'No prompt yet' : `Turn ${turns}, ${formatCount(turn?.calls ?? 0, 'call')}`;
}

function Doing({ session: { state, asks, doing, turn, lastAt, inferred } }: { readonly session: Session }): VNode {
  const shown = state === 'asks-you' ? asks : state === 'working' ? doing : null;
  if (shown !== null) {
    const usualMs = state === 'working' ? (doing?.usualMs ?? 0) : 0;
    return (
      <p class={shown.tool === null ? 'last cut' : 'mono cut'}>
        {shown.tool !== null && <span class="tool">{visible(shown.tool)}</span>}
        {shown.text === null && state === 'working' && doing !== null ? <small>for {formatDuration(now.value - doing.startedAt)}</small> : visible(shown.text ?? '')}
        {usualMs >= LONG_CALL_MS && <small> · last time {formatDuration(usualMs)}</small>}
      </p>
    );
  }
  if (state === 'quiet' && inferred) return <p class="last cut">No sign for {formatDuration(now.value - lastAt)}. The end was not reported.</p>;
  const last = state === 'failed' ? turn?.error : turn?.answer;
  if (last !== null && last !== undefined) return <p class="last cut">{visible(last)}</p>;
  return <p class="last cut">{turn === null ? '' : turn.calls === 0 ? 'No call yet' : turn.prompt === null && turn.failedCalls === 0 ? 'No call failed' : `${formatCount(turn.calls, 'call')}${turn.failedCalls === 0 ? '' : `, ${turn.failedCalls} failed`}`}</p>;
}
