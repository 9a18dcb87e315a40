// The input for a session's next prompt, which explains up front how the reply will be delivered.
import './reply.css';

import type { Reply, ReplyObstacle, ReplyState, Session } from '@aepkit/model/api';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { agentName, connection, minute, offlineReason } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { formatTime, visible } from '../lib/format.js';
import { isTouch } from '../lib/hooks.js';
import { OpenTerminal, useTerminal } from '../steering/terminal.js';
import { useAction } from '../ui/action.js';
import { Button, CopyButton, LinkButton } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { useKeys } from '../ui/keys.js';
import { useReply, type WithdrawMode } from './use-reply.js';

const MAX_ROWS = 8;
const STATE_NAMES: Readonly<Record<Reply['state'], string>> = {
  queued: 'Queued',
  sending: 'Sending…',
  arrived: 'Sent',
  unconfirmed: 'Not confirmed',
  'not-sent': 'Not sent',
  'taken-back': 'Removed from queue',
};

interface ReplyBoxProps {
  readonly session: Session;
  readonly takesFocus?: boolean;
  /** Called when the agent has started a turn with a reply from this page. */
  readonly onArrival?: () => void;
}

/** Renders a session's reply box, or explains why it can't take replies. */
export function ReplyBox({ session, takesFocus = false, onArrival }: ReplyBoxProps) {
  const reply = useReply(session, onArrival);
  const { run, isBusy, alert } = useAction();
  const [hasFocus, setFocus] = useState(false);
  const { data, text } = reply;
  if (!isPaired() || data === undefined) return null;

  const { latest, obstacle } = data;
  const isInUse = hasFocus || text !== '';
  const isClosed = obstacle?.isLasting === true && !isInUse;
  return (
    <div class="reply" aria-busy={isBusy}>
      <span class="sr-only" role="status">
        {reply.delivery !== 'foreign' && latest && STATE_NAMES[latest.state]}
      </span>
      {latest && (
        <PendingReply
          reply={latest}
          sessionId={session.sessionId}
          onWithdraw={(mode) => run(() => reply.withdraw(latest, mode))}
        />
      )}
      {isClosed ? (
        <UnavailableNotice obstacle={obstacle} session={session} />
      ) : (
        <ReplyField
          session={session}
          text={text}
          takesFocus={takesFocus}
          state={data}
          onInput={reply.write}
          onFocus={setFocus}
          onSend={() => run(reply.send)}
        />
      )}
      {alert}
    </div>
  );
}

interface ReplyFieldProps {
  readonly session: Session;
  readonly state: ReplyState;
  readonly text: string;
  readonly takesFocus: boolean;
  readonly onInput: (text: string) => void;
  readonly onFocus: (hasFocus: boolean) => void;
  readonly onSend: () => void;
}

function ReplyField(props: ReplyFieldProps) {
  const { session, state, text, takesFocus, onInput, onFocus, onSend } = props;
  const field = useRef<HTMLTextAreaElement>(null);
  const id = useId();
  useKeys({ r: () => field.current?.focus() });
  useLayoutEffect(() => {
    if (takesFocus) field.current?.focus();
  }, [takesFocus]);

  const { channel } = state;
  const canSend = channel !== null && connection.value.live && text.trim() !== '';
  const send = (): void => {
    if (canSend) onSend();
    field.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const isPlain = !event.shiftKey && !event.altKey;
    const hasModifier = event.ctrlKey || event.metaKey;
    if (event.key !== 'Enter' || !isPlain || (isTouch.value && !hasModifier)) return;
    event.preventDefault();
    if (!event.repeat) send();
  };

  const label = `Reply to ${agentName(session.agent)}`;
  const isQueued = channel?.when === 'after-turn';
  const verb = isQueued ? 'Queue' : 'Send';
  return (
    <>
      <div class="field">
        <textarea
          ref={field}
          rows={Math.min(MAX_ROWS, text.split('\n').length)}
          aria-label={label}
          aria-describedby={`${id}-when ${id}-warning`}
          placeholder={isQueued ? 'Queue a follow-up…' : `${label}…`}
          value={text}
          onInput={({ currentTarget }) => onInput(currentTarget.value)}
          onKeyDown={onKeyDown}
          onFocus={() => onFocus(true)}
          onBlur={() => onFocus(false)}
        />
        <span id={`${id}-when`} class="when not-phone small dim">
          {getTimingHint(state)}
        </span>
        <Button
          variant="primary"
          icon={icons.arrowUp}
          label={verb}
          disabled={!canSend}
          onClick={send}
        />
      </div>
      {text !== '' && <p class="warning phone-only small dim">{getTimingHint(state)}</p>}
      <p id={`${id}-warning`} class="warning small dim">
        {getWarning(state)}
      </p>
    </>
  );
}

function getTimingHint({ channel }: ReplyState): string | undefined {
  return channel?.when === 'after-turn' ? 'Sent when this turn ends' : undefined;
}

function getWarning({ channel, obstacle, latest }: ReplyState): string {
  if (!connection.value.live) return 'Reconnect to reply. Your draft is kept.';
  if (channel === null) return obstacle?.message ?? '';
  return latest?.state === 'unconfirmed'
    ? 'Your last message may still arrive. Check the terminal before you send it again.'
    : '';
}

interface PendingReplyProps {
  readonly reply: Reply;
  readonly sessionId: number;
  readonly onWithdraw: (mode: WithdrawMode) => void;
}

/** Shows a reply that hasn't reached the agent yet. */
function PendingReply({ reply, sessionId, onWithdraw }: PendingReplyProps) {
  const { state, text, obstacle } = reply;
  if (state === 'arrived' || state === 'taken-back') return null;
  const hasFailed = state === 'unconfirmed' || state === 'not-sent';
  const action = (icon: string, label: string, mode: WithdrawMode) => (
    <Button
      variant="ghost"
      icon={icon}
      label={label}
      disabledReason={offlineReason()}
      onClick={() => onWithdraw(mode)}
    />
  );
  return (
    <div class="pending inline">
      <span class={hasFailed ? 'number bad' : 'number dim'}>{STATE_NAMES[state]}</span>
      <p>{obstacle?.message ?? visible(text ?? '')}</p>
      {state === 'unconfirmed' && <OpenTerminal sessionId={sessionId} />}
      {state === 'queued' && action(icons.pencil, 'Edit', 'restore')}
      {state === 'queued' && action(icons.x, 'Remove from queue', 'discard')}
      {state === 'not-sent' && action(icons.x, 'Dismiss', 'restore')}
    </div>
  );
}

function UnavailableNotice({ obstacle, session }: { obstacle: ReplyObstacle; session: Session }) {
  const { code, message } = obstacle;
  if (code === 'ended') return <EndedNotice session={session} />;
  return (
    <div class="closed inline">
      <p>{message}</p>
      {code === 'replies-off' && <LinkButton href="settings">Open Settings</LinkButton>}
    </div>
  );
}

function EndedNotice({ session }: { session: Session }) {
  const { resumeCommand } = useTerminal(session.sessionId);

  return (
    <div class="closed inline">
      <p>
        Ended {formatTime(session.since, minute.value)}.
        {resumeCommand !== undefined && ' To continue, resume it in a terminal.'}
      </p>
      {resumeCommand !== undefined && (
        <CopyButton variant="secondary" icon={icons.copy} text={resumeCommand}>
          Copy resume command
        </CopyButton>
      )}
    </div>
  );
}
