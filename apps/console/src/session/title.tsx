// The first line in the view of a session.
import type { Cost, Session } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import { Dialog, takeFocus, withValues } from '../controls.js';
import { Icon } from '../drawing.js';
import { formatCost, formatCount, formatDuration, visible } from '../format.js';
import { agentName, agents, describeSession, now } from '../live.js';
import { useAction } from '../load.js';
import { go } from '../route.js';
import { SessionName } from '../strip.js';

/** Name of the session, which people can change, and its numbers. */
export function Title({
  session,
  cost,
  onChange,
}: {
  session: Session;
  cost: Cost | undefined;
  onChange: () => Promise<void>;
}) {
  const [isEditing, setEditing] = useState(false);
  const { run, alert } = useAction();
  const { sessionId, name, agent, pinned } = session;
  const limits = agents.value.get(agent)?.limits.map((limit) => <p key={limit}>{limit}</p>) ?? [];
  const mark = (marks: { readonly name: string | null } | { readonly pinned: boolean }): void => {
    setEditing(false);
    run(async () => {
      await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body: marks });
      void onChange();
    });
  };
  // An empty name brings back the name of the folder.
  const rename = (values: FormData): void =>
    mark({ name: (values.get('name') as string).trim() || null });
  return (
    <div class="title wrap apart">
      <div class="line">
        <a class="square" href="./">
          <Icon shape="back" label="Back" />
        </a>
        {isEditing ? (
          <form
            onSubmit={withValues(rename)}
            onKeyDown={(event) => {
              if (event.key === 'Escape') setEditing(false);
            }}
          >
            <input
              class="field"
              name="name"
              aria-label="Name of the session"
              defaultValue={name}
              maxLength={100}
              ref={takeFocus}
            />
          </form>
        ) : (
          <h1 class="large line">
            <SessionName name={name} id={sessionId} />
          </h1>
        )}
        <span class="grow quiet cut">{describeSession(session)}</span>
      </div>
      <div class="actions wrap apart">
        {hasBrowserKey() && (
          <button class="text-btn" onClick={() => setEditing(!isEditing)}>
            {isEditing ? 'Cancel' : 'Rename'}
          </button>
        )}
        {hasBrowserKey() && (
          <button class="text-btn" onClick={() => mark({ pinned: !pinned })}>
            {pinned ? 'Unpin' : 'Pin'}
          </button>
        )}
        {hasBrowserKey() && <Delete session={session} />}
        {limits.length > 0 && (
          <Dialog label="What is missing?" title={`Limits with ${agentName(agent)}`}>
            {limits}
          </Dialog>
        )}
        {alert}
      </div>
      <Totals session={session} cost={cost} />
    </div>
  );
}

function Totals({ session, cost }: { session: Session; cost: Cost | undefined }) {
  const { turns, calls, failedCalls, inputTokens, outputTokens } = session;
  // `session.waitedMs` counts only waits that have ended, so add the current one.
  const waitedMs =
    session.waitedMs + (session.state === 'asks-you' ? now.value - session.since : 0);
  return (
    <div class="totals wrap apart num quiet">
      <span>
        <b>{turns}</b> {turns === 1 ? 'turn' : 'turns'}
      </span>
      <span class="desktop">
        <b>{calls.toLocaleString('en')}</b> {calls === 1 ? 'call' : 'calls'}
      </span>
      <span>
        <b>{failedCalls}</b> failed{turns > 1 && <span class="desktop"> in all turns</span>}
      </span>
      {waitedMs > 0 && (
        <span>
          <b>{formatDuration(waitedMs)}</b> waited<span class="desktop"> for you</span>
        </span>
      )}
      {inputTokens + outputTokens > 0 && (
        <span class="desktop">
          <b>{(inputTokens + outputTokens).toLocaleString('en')}</b> tokens
        </span>
      )}
      {cost !== undefined && (
        <span>
          <b>{formatCost(cost.usd)}</b> {cost.estimatedUsd > 0 ? 'estimate' : 'reported'}
        </span>
      )}
    </div>
  );
}

/** Says what is deleted, and deletes the session after a second click. */
function Delete({ session }: { session: Session }) {
  const { sessionId, name, agent, turns, calls, state } = session;
  const { run, isBusy, alert } = useAction();
  const remove = async (): Promise<void> => {
    await api.call('POST /api/delete', { body: { sessionIds: [sessionId] } });
    go('./', { replace: true });
  };
  const confirm = (
    <button class="btn primary" onClick={() => run(remove)}>
      {isBusy ? 'Deleting …' : 'Delete session'}
    </button>
  );
  return (
    <Dialog label="Delete" title={`Delete ${visible(name)}?`} confirm={confirm}>
      <p>
        aepkit deletes {formatCount(turns, 'turn')} and {formatCount(calls, 'call')} for good, with
        their prompts, commands, answers and costs.
      </p>
      <p class="quiet">
        Your files stay, and so does the transcript that {agentName(agent)} keeps.
      </p>
      {(state === 'working' || state === 'asks-you') && (
        <p class="quiet">The agent continues, and aepkit stores its new work.</p>
      )}
      {alert}
    </Dialog>
  );
}
