// The first two lines in the view of a session: its name, its state, and what you can do with it.
import type { Cost, Session } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import { Dialog, takeFocus, withValues } from '../controls.js';
import { splitPath } from '../conversation/parts.js';
import { findStateShape, Icon } from '../drawing.js';
import { describeState, formatCost, GUESS_NOTE, visible } from '../format.js';
import { ConnectionState } from '../header.js';
import { ContextMeter } from '../limits/session-gauges.js';
import { agentName, agents, connection, describeSession, isNameShared } from '../live.js';
import { useAction } from '../load.js';
import { Menu } from '../menu.js';
import { go } from '../route.js';
import { PauseButton, StopButton } from '../steering/buttons.js';
import { useSteering } from '../steering/use-steering.js';
import { SessionPlace, TerminalButtons } from '../terminal-buttons.js';
import { CopyMarkdown, SaveAs } from './export.js';

interface TitleProps {
  readonly session: Session;
  readonly cost: Cost | undefined;
  readonly onChange: () => Promise<void>;
}

/** Name of the session, which people can change, its state and its actions. */
export function Title({ session, cost, onChange }: TitleProps) {
  const [isEditing, setEditing] = useState(false);
  const { run, alert } = useAction();
  const steering = useSteering(session);
  const { sessionId, name, pinned } = session;
  const mark = (marks: { readonly name: string | null } | { readonly pinned: boolean }): void => {
    setEditing(false);
    run(async () => {
      await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body: marks });
      void onChange();
    });
  };
  // An empty name brings back the title of the agent, or the name of the folder.
  const rename = (values: FormData): void =>
    mark({ name: (values.get('name') as string).trim() || null });

  // A narrow window has these in the menu.
  const links = (
    <>
      <TerminalButtons session={session} />
      <CopyMarkdown session={session} />
      <PauseButton session={session} steering={steering} />
    </>
  );
  return (
    <div class="title">
      <div class="line">
        <a class="square" href="./">
          <Icon shape="back" label="Back" />
        </a>
        {isEditing ? (
          <form
            onSubmit={withValues(rename)}
            onKeyDown={(event) => {
              if (event.key !== 'Escape') return;
              // Otherwise the key would also leave the session.
              event.preventDefault();
              setEditing(false);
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
            <span class="cut">{visible(session.name)}</span>
            {isNameShared(name) && <span class="num quiet">#{sessionId}</span>}
            {pinned && <Icon shape="pin" label="Pinned" />}
          </h1>
        )}
      </div>
      <About session={session} cost={cost} />
      <div class="actions line apart">
        {alert}
        {steering.alert}
        <div class="links line apart">{links}</div>
        <Menu label="More" className="list">
          {(close) => (
            <>
              <div class="links list">{links}</div>
              <SaveAs session={session} format="Markdown" />
              <SaveAs session={session} format="HTML" />
              {hasBrowserKey() && (
                <>
                  <Entry label="Rename" close={close} onChoose={() => setEditing(true)} />
                  <Entry
                    label={pinned ? 'Unpin' : 'Pin'}
                    close={close}
                    onChoose={() => mark({ pinned: !pinned })}
                  />
                </>
              )}
              <Dialog label="Folder and id" title="Folder and id">
                <SessionPlace session={session} />
              </Dialog>
              <Missing agent={session.agent} />
              {hasBrowserKey() && <Delete session={session} />}
            </>
          )}
        </Menu>
        <StopButton session={session} steering={steering} />
      </div>
    </div>
  );
}

/** An entry of the menu. It closes the menu first, so that what it opens can take the focus. */
function Entry(props: { label: string; close: () => void; onChoose: () => void }) {
  const choose = (): void => {
    props.close();
    props.onChoose();
  };
  return (
    <button class="text-btn" onClick={choose}>
      {props.label}
    </button>
  );
}

function About({ session, cost }: Pick<TitleProps, 'session' | 'cost'>) {
  const { state } = session;
  const { folder, base } = splitPath(session.folder ?? '');
  return (
    <div class="about line quiet">
      {/* On a phone, a session has no header that could say this. */}
      {!connection.value.live && (
        <span class="offline">
          <ConnectionState />
        </span>
      )}
      <span class={`line num state-${state}`}>
        <Icon shape={findStateShape(session)} />
        <span class="word">{describeState(session)}</span>
      </span>
      <span class="cut">
        <span class="desktop">{visible(folder)}</span>
        {visible(base)}
        <span class={base === '' ? undefined : 'desktop'}>
          {base !== '' && ', '}
          {describeSession(session)}
        </span>
      </span>
      {cost !== undefined && (
        <span class="num desktop" title={cost.guessedUsd > 0 ? GUESS_NOTE : undefined}>
          {formatCost(cost)} {cost.estimatedUsd > 0 ? 'estimate' : 'reported'}
        </span>
      )}
      <ContextMeter session={session} />
    </div>
  );
}

/** Says what an agent cannot report. */
function Missing({ agent }: { agent: string }) {
  const { limits = [], untried = false } = agents.value.get(agent) ?? {};
  if (limits.length === 0) return null;
  return (
    <Dialog
      label={untried ? 'Untried agent' : 'What is missing?'}
      title={`Limits with ${agentName(agent)}`}
    >
      {limits.map((limit) => (
        <p key={limit}>{limit}</p>
      ))}
    </Dialog>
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
        aepkit deletes {formatCount(turns, 'turn')} and{' '}
        {calls === null ? 'their calls' : formatCount(calls, 'call')} for good, with their prompts,
        commands, answers and costs.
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
