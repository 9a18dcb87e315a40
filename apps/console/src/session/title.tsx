import { formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { errorText, hasKey, send, type Session } from '../api.js';
import { time, visible } from '../format.js';
import { Icon } from '../icons.js';
import { agentName, minute, now } from '../live.js';
import { money } from '../trends/numbers.js';
import { AgentLimits } from './agent-limits.js';
import { DeleteDialog } from './delete.js';

/** Name of the session, which people can change, and its numbers. */
export function Title({ session, cost, onChange }: { readonly session: Session; readonly cost: number | undefined; readonly onChange: () => void }): VNode {
  const [editing, setEditing] = useState(false);
  const [deleting, setDeleting] = useState(false);
  const [error, setError] = useState<string>();
  const { key, name, agent, startedAt, model, branch, turns, calls, failedCalls, inputTokens, outputTokens, pinned } = session;
  const waitedMs = session.waitedMs + (session.state === 'asks-you' ? now.value - session.since : 0);
  const mark = async (marks: { readonly name: string | null } | { readonly pinned: boolean }): Promise<void> => {
    setEditing(false);
    try {
      await send('PUT', `sessions/${key}/marks`, marks);
      setError(undefined);
      onChange();
    } catch (thrown) {
      setError(errorText(thrown));
    }
  };
  return (
    <div class="title">
      <a class="back" href="/"><Icon shape="back" label="Back" /></a>
      {editing ? (
        <form onSubmit={(event) => { event.preventDefault(); void mark({ name: (new FormData(event.currentTarget).get('name') as string).trim() || null }); }} onKeyDown={(event) => event.key === 'Escape' && setEditing(false)}>
          <input class="text" name="name" aria-label="Name of the session" defaultValue={name} maxLength={100} ref={(input) => { if (input !== null && document.activeElement !== input) input.select(); }} />
        </form>
      ) : (
        <h1 class="cut">{visible(name)}</h1>
      )}
      <span class="quiet cut">{agentName(agent)} since {time(startedAt, minute.value)}{model === null ? '' : `, ${visible(model)}`}{branch === null ? '' : `, on ${visible(branch)}`}</span>
      {hasKey() && !editing && <button type="button" class="say" onClick={() => setEditing(true)}>Rename</button>}
      {hasKey() && !editing && <button type="button" class="say" aria-pressed={pinned === true} onClick={() => void mark({ pinned: pinned !== true })}>{pinned === true ? 'Unpin' : 'Pin'}</button>}
      {hasKey() && !editing && <button type="button" class="say" onClick={() => setDeleting(true)}>Delete</button>}
      {!editing && <AgentLimits agent={agent} />}
      {deleting && <DeleteDialog session={session} onClose={() => setDeleting(false)} />}
      {error !== undefined && <span class="fail" role="alert">{error}</span>}
      <div class="facts">
        <span><b>{turns}</b> {turns === 1 ? 'turn' : 'turns'}</span>
        <span class="more-facts"><b>{calls.toLocaleString('en')}</b> {calls === 1 ? 'call' : 'calls'}</span>
        <span><b>{failedCalls}</b> failed</span>
        {waitedMs > 0 && <span><b>{formatDuration(waitedMs)}</b> waited for you</span>}
        {inputTokens + outputTokens > 0 && <span class="more-facts"><b>{(inputTokens + outputTokens).toLocaleString('en')}</b> tokens</span>}
        {cost !== undefined && <span><b>{money(cost)}</b> estimate</span>}
      </div>
    </div>
  );
}
