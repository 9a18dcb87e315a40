import { formatCount, formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { send, type Session } from '../api.js';
import { hasKey } from '../browser-key.js';
import { Dialog, takeFocus, withValues } from '../controls.js';
import { money, time, visible } from '../format.js';
import { Icon } from '../icons.js';
import { agentName, agents, minute, now } from '../live.js';
import { useAction } from '../load.js';
import { go } from '../route.js';

/** Name of the session, which people can change, and its numbers. */
export function Title({ session, cost, onChange }: { readonly session: Session; readonly cost: number | undefined; readonly onChange: () => Promise<void> }): VNode {
  const [isEditing, setEditing] = useState(false);
  const { run, alert } = useAction();
  const { key, name, agent, startedAt, model, branch, turns, calls, failedCalls, inputTokens, outputTokens, pinned } = session;
  const waitedMs = session.waitedMs + (session.state === 'asks-you' ? now.value - session.since : 0);
  const limits = agents.value.get(agent)?.limits ?? [];
  const mark = (marks: { readonly name: string | null } | { readonly pinned: boolean }): void => {
    setEditing(false);
    run(() => send('PUT', `sessions/${key}/marks`, marks).then(() => void onChange()));
  };
  return (
    <div class="title wrap apart">
      <div class="line">
        <a class="square" href="/"><Icon shape="back" label="Back" /></a>
        {isEditing ? (
          <form onSubmit={withValues((values) => mark({ name: (values.get('name') as string).trim() || null }))} onKeyDown={(event) => event.key === 'Escape' && setEditing(false)}>
            <input class="field" name="name" aria-label="Name of the session" defaultValue={name} maxLength={100} ref={takeFocus} />
          </form>
        ) : <h1 class="large cut">{visible(name)}</h1>}
        <span class="about quiet cut">{agentName(agent)} since {time(startedAt, minute.value)}{model === null ? '' : `, ${visible(model)}`}{branch === null ? '' : `, on ${visible(branch)}`}</span>
      </div>
      <div class="actions wrap apart">
        {hasKey() && <button class="say" onClick={() => setEditing(!isEditing)}>{isEditing ? 'Cancel' : 'Rename'}</button>}
        {hasKey() && <button class="say" onClick={() => mark({ pinned: !pinned })}>{pinned ? 'Unpin' : 'Pin'}</button>}
        {hasKey() && <Delete session={session} />}
        {limits.length > 0 && <Dialog label="What is missing?" title={`Limits with ${agentName(agent)}`}>{limits.map((limit) => <p key={limit}>{limit}</p>)}</Dialog>}
        {alert}
      </div>
      <div class="facts wrap apart num quiet">
        <span><b>{turns}</b> {turns === 1 ? 'turn' : 'turns'}</span>
        <span class="wide"><b>{calls.toLocaleString('en')}</b> {calls === 1 ? 'call' : 'calls'}</span>
        <span><b>{failedCalls}</b> failed</span>
        {waitedMs > 0 && <span><b>{formatDuration(waitedMs)}</b> waited<span class="wide"> for you</span></span>}
        {inputTokens + outputTokens > 0 && <span class="wide"><b>{(inputTokens + outputTokens).toLocaleString('en')}</b> tokens</span>}
        {cost !== undefined && <span><b>{money(cost)}</b> estimate</span>}
      </div>
    </div>
  );
}

/** Says what is deleted, and deletes the session after a second click. */
function Delete({ session: { key, name, agent, turns, calls, state } }: { readonly session: Session }): VNode {
  const { run, isBusy, alert } = useAction();
  const remove = (): void => run(() => send('POST', 'delete', { sessions: [key] }).then(() => go('/', { replace: true })));
  return (
    <Dialog label="Delete" title={`Delete ${visible(name)}?`} confirm={<button class="btn main" onClick={remove}>{isBusy ? 'Deleting …' : 'Delete session'}</button>}>
      <p>aepkit deletes {formatCount(turns, 'turn')} and {formatCount(calls, 'call')} for good, with their prompts, commands, answers and costs.</p>
      <p class="quiet">Your files stay, and so does the transcript that {agentName(agent)} keeps.</p>
      {(state === 'working' || state === 'asks-you') && <p class="quiet">The agent continues, and aepkit stores its new work.</p>}
      {alert}
    </Dialog>
  );
}
