// A strip is the row of one session in a list.
import { formatCount, formatDuration, STATE_NAMES } from '@aepkit/activity';
import type { VNode } from 'preact';

import type { Session } from './api.js';
import { callCount, MINUTE_MS, visible } from './format.js';
import { Icon } from './icons.js';
import { agentName, now } from './live.js';
import { Ribbon } from './ribbon.js';
import { seen } from './since.js';

/** After this time without an Event, a working session shows "no sign". It may still run one long call. */
const SILENT_MS = 300_000;
/** If the same call took at least this long before, the row says so. */
const LONG_CALL_MS = 10_000;

/** One session in the list: state, name, what it does, and the last hour. Each field always has the same place. */
export function Strip({ session }: { readonly session: Session }): VNode {
  const { key, state, since, name, agent, turn, pinned, seenAt } = session;
  const isSilent = state === 'working' && now.value - session.lastAt > SILENT_MS;
  const isNew = state === 'your-turn' && since > Math.max(seenAt, seen.value?.seenAt ?? 0);
  return (
    <li>
      <a data-row class={`strip sheet cells is-${state}${isNew ? ' new' : ''}`} href={`/s/${key}`}>
        <div class="state">
          <p class="line"><Icon shape={state} /><span>{STATE_NAMES[state]}</span></p>
          <small class="wide">{isSilent ? `no sign ${formatDuration(Math.floor((now.value - session.lastAt) / MINUTE_MS) * MINUTE_MS)}` : formatDuration(now.value - since)}</small>
        </div>
        <div class="name">
          <h3 class="line">{pinned && <Icon shape="pin" label="Pinned" />}<span class="cut">{visible(name)}</span></h3>
          <small class="cut">{agentName(agent)}</small>
        </div>
        <div class="work">
          <p class="prompt cut">{visible(turn?.prompt ?? titleWithoutPrompt(session))}</p>
          <p class="doing cut">{doingOf(session)}</p>
        </div>
        <Ribbon session={session} />
      </a>
    </li>
  );
}

function titleWithoutPrompt({ turns, turn }: Session): string {
  return turns === 0 ? 'No prompt yet' : `Turn ${turns}, ${formatCount(turn?.calls ?? 0, 'call')}`;
}

/** Returns the second line of a strip: the question, the call that runs, or how the turn went. */
function doingOf({ state, asks, doing, turn, lastAt, inferred }: Session): VNode | string {
  if (state === 'asks-you' && asks !== null) return asks.tool === null ? visible(asks.text ?? '') : callOf(asks.tool, asks.text);
  if (state === 'working' && doing !== null) {
    const age = doing.text === null && `for ${formatDuration(now.value - doing.startedAt)}`;
    const usualMs = doing.usualMs ?? 0;
    return <>{callOf(doing.tool, doing.text)}<span class="note">{age}{usualMs >= LONG_CALL_MS && ` · last time ${formatDuration(usualMs)}`}</span></>;
  }
  if (state === 'quiet' && inferred) return `No sign for ${formatDuration(now.value - lastAt)}. The end was not reported.`;
  if (turn === null) return '';
  const last = state === 'failed' ? turn.error : turn.answer;
  if (last !== null) return visible(last);
  if (turn.calls === 0) return 'No call yet';
  // Without a prompt, the first line has the number of calls.
  return turn.prompt === null && turn.failedCalls === 0 ? 'No call failed' : callCount(turn);
}

function callOf(tool: string, text: string | null): VNode {
  return <code><span class="quiet">{visible(tool)}</span> {visible(text ?? '')}</code>;
}
