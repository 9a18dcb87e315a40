// The box for the next prompt. It says how a reply will arrive before a person sends it.
import type { Reply, ReplyObstacle, ReplyState, Session } from '@aepkit/api';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { hasBrowserKey } from '../browser-key.js';
import { CopyButton } from '../controls.js';
import { formatTime, visible } from '../format.js';
import { agentName, connection, minute } from '../live.js';
import { useAction, useLoad } from '../load.js';
import { useShortcuts } from '../shortcuts.js';
import { TerminalButton } from '../terminal-buttons.js';
import { useReply } from './use-reply.js';

/** With these obstacles, a person has no reason to start writing. */
const PERMANENT_OBSTACLES: readonly string[] = [
  'replies-off',
  'unsupported',
  'elsewhere',
  'ended',
  'no-way',
];

interface ReplyBoxProps {
  readonly session: Session;
  readonly takesFocus?: boolean;
  /** A further sentence below the field. */
  readonly remark?: string | undefined;
  /** Called when the agent has started a turn with a reply from this page. */
  readonly onArrival?: () => void;
}

/** The reply of a session, or why it does not take one. */
export function ReplyBox({ session, takesFocus = false, remark, onArrival }: ReplyBoxProps) {
  const reply = useReply(session, onArrival);
  const { run, isBusy, alert } = useAction();
  const [hasFocus, setFocus] = useState(false);
  const { data, text } = reply;
  const isInUse = hasFocus || text !== '';
  const givesWay = useGivesWay(session, isInUse);
  if (!hasBrowserKey()) return <p class="reply note">This browser may look, not reply.</p>;
  if (data === undefined) return null;

  const { latest, obstacle } = data;
  if (givesWay && latest?.state !== 'queued') return null;
  const isClosed = obstacle !== null && PERMANENT_OBSTACLES.includes(obstacle.code) && !isInUse;
  return (
    <div class="reply list" aria-busy={isBusy}>
      <span class="sr-only" role="status">
        {reply.isOwn && latest && STATE_NAMES[latest.state]}
      </span>
      {latest && (
        <Pending
          reply={latest}
          session={session}
          onTakeBack={() => run(() => reply.takeBack(latest))}
        />
      )}
      {isClosed ? (
        <Closed obstacle={obstacle} session={session} />
      ) : (
        <Field
          {...{ session, text, takesFocus }}
          state={data}
          onInput={reply.write}
          onFocus={setFocus}
          onSend={() => run(reply.send)}
        >
          <Sentence state={data} agent={agentName(session.agent)} /> {remark}
        </Field>
      )}
      {alert}
    </div>
  );
}

/**
 * Whether the card of a question takes the place of the box. A box that was in use stays: pressing
 * a button on the card takes the focus, and the card must not move in the middle of that click.
 */
function useGivesWay({ state }: Session, isInUse: boolean): boolean {
  const wasInUse = useRef(false);
  const isAsking = state === 'asks-you';
  wasInUse.current = isAsking && (isInUse || wasInUse.current);
  return isAsking && !wasInUse.current;
}

interface FieldProps {
  readonly session: Session;
  readonly state: ReplyState;
  readonly text: string;
  readonly takesFocus: boolean;
  readonly onInput: (text: string) => void;
  readonly onFocus: (hasFocus: boolean) => void;
  readonly onSend: () => void;
  /** The description of the field. */
  readonly children: ComponentChildren;
}

function Field(props: FieldProps) {
  const { session, state, text, takesFocus, onInput, onFocus, onSend, children } = props;
  const field = useRef<HTMLTextAreaElement>(null);
  const id = useId();
  const focus = (): void => field.current?.focus();
  useShortcuts({ r: focus });
  useLayoutEffect(() => {
    if (takesFocus) focus();
  }, []);

  const { channel, latest } = state;
  const canSend = channel !== null && connection.value.live;
  const send = (): void => {
    if (canSend && text.trim() !== '') onSend();
    focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') field.current?.blur();
    else if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) send();
    else return;
    event.preventDefault();
  };
  const label = `Reply to ${agentName(session.agent)}`;
  const verb = channel?.when === 'after-turn' ? 'Queue' : 'Send';
  return (
    <>
      <div class="line">
        <textarea
          ref={field}
          class="field"
          rows={1}
          aria-label={label}
          aria-describedby={id}
          placeholder={latest?.state === 'queued' ? 'Add to the queued reply' : label}
          value={text}
          onInput={({ currentTarget }) => onInput(currentTarget.value)}
          onKeyDown={onKeyDown}
          onFocus={() => onFocus(true)}
          onBlur={() => onFocus(false)}
        />
        <button class={text === '' ? 'btn' : 'btn primary'} disabled={!canSend} onClick={send}>
          {channel?.kind === 'note' ? `${verb} note` : verb}
        </button>
      </div>
      <p id={id} class="note">
        {children}
      </p>
    </>
  );
}

function Sentence({ state, agent }: { state: ReplyState; agent: string }) {
  const [main, rest] = describeChannel(state, agent);
  return (
    <>
      <b>{main}</b> {rest}
    </>
  );
}

function describeChannel(
  { channel, obstacle, latest }: ReplyState,
  agent: string,
): [main: string, rest?: string] {
  if (!connection.value.live) return ['Not connected.', 'Your text stays here.'];
  if (channel === null) return [obstacle?.message ?? ''];

  const isNote = channel.kind === 'note';
  const kind = isNote ? 'a note' : 'your prompt';
  const warning = isNote
    ? `${agent} does not count a note as your approval. To say yes, use its terminal.`
    : '';
  if (channel.when === 'after-turn') {
    return ['Waits until this turn ends.', `Then it arrives as ${kind}. ${warning}`];
  }
  const main = `Arrives ${channel.when === 'now' ? 'now' : 'in a few seconds'}, as ${kind}.`;
  return [main, latest?.state === 'unconfirmed' ? `${warning} ${MAY_ARRIVE}` : warning];
}

const MAY_ARRIVE = 'The last one may still arrive. Look at its terminal before you send it again.';

const STATE_NAMES: Readonly<Record<Reply['state'], string>> = {
  queued: 'Queued',
  sending: 'Sending',
  arrived: 'Arrived',
  unconfirmed: 'Not confirmed',
  'not-sent': 'Not sent',
  'taken-back': 'Taken back',
};

/** Text that the agent does not have yet. */
function Pending(props: { reply: Reply; session: Session; onTakeBack: () => void }) {
  const { reply, session, onTakeBack } = props;
  const { state, text, obstacle } = reply;
  if (state === 'arrived' || state === 'taken-back') return null;
  const hasFailed = state === 'unconfirmed' || state === 'not-sent';
  return (
    <div class="pending line">
      <span class={hasFailed ? 'note fail' : 'note'}>{STATE_NAMES[state]}</span>
      <p class="grow">{obstacle?.message ?? visible(text ?? '')}</p>
      {state === 'unconfirmed' && <TerminalButton session={session} />}
      {(state === 'queued' || state === 'not-sent') && (
        <button class="text-btn" onClick={onTakeBack}>
          {state === 'queued' ? 'Take back' : 'Dismiss'}
        </button>
      )}
    </div>
  );
}

function Closed({ obstacle, session }: { obstacle: ReplyObstacle; session: Session }) {
  const { code, message } = obstacle;
  if (code === 'ended') return <Ended session={session} />;
  return (
    <div class="closed wrap">
      <p class="grow">{message}</p>
      {(code === 'replies-off' || code === 'no-way') && (
        <a class="text-btn" href="settings#replies">
          {code === 'no-way' ? 'What it needs' : 'How to turn them on'}
        </a>
      )}
    </div>
  );
}

function Ended({ session: { sessionId, since } }: { session: Session }) {
  const command = useLoad('GET /api/sessions/{sessionId}/terminal', { sessionId }).data
    ?.resumeCommand;
  return (
    <>
      {typeof command === 'string' && (
        <div class="line">
          <code class="well cut">{visible(command)}</code>
          <CopyButton text={command} className="btn" />
        </div>
      )}
      <p class="note">
        <b>Ended at {formatTime(since, minute.value)}.</b>{' '}
        {typeof command === 'string' && 'Run this in a terminal to continue.'}
      </p>
    </>
  );
}
