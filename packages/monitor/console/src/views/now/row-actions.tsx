// A row's buttons, which appear on hover or focus if the agent supports them.
import { OWNER } from '@aepkit/access/internal/principal';
import type { Reply, ReplyState, Session } from '@aepkit/model/api';
import { useEffect, useState } from 'preact/hooks';

import { agents, isMidTurn, minute, now, offlineReason } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { api, isPaired } from '../../data/source.js';
import { RowHandoffButton } from '../../launch/entry.js';
import { visible } from '../../lib/format.js';
import { sessionHref } from '../../lib/route.js';
import { classes } from '../../lib/utils.js';
import { useAction } from '../../ui/action.js';
import { Button, LinkButton } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { lazy } from '../../ui/lazy.js';
import { isUnread } from './session-row.js';

const StopDialog = lazy(async () => (await import('../../steering/stop-dialog.js')).StopDialog);
const ReplyDialog = lazy(async () => (await import('../../reply/reply-dialog.js')).ReplyDialog);
const DIALOGS = { Stop: StopDialog, Resume: StopDialog, Reply: ReplyDialog };
type Action = keyof typeof DIALOGS;

const FAILED_REPLIES: Partial<Record<Reply['state'], string>> = {
  'not-sent': 'Reply not sent',
  unconfirmed: 'Reply not confirmed',
};

/** Only the owner's sessions run on the monitor's machine. */
function findAgent({ agent, sender }: Session) {
  return sender === OWNER ? agents.value.get(agent) : undefined;
}

function getAction(session: Session, replies: ReplyState | undefined): Action | undefined {
  const { state, inferred, phase } = session;
  if (state === 'working' && findAgent(session)?.canStop) {
    return phase?.name === 'paused' ? 'Resume' : 'Stop';
  }
  const isIdle = state === 'your-turn' || state === 'failed' || (state === 'quiet' && !inferred);
  return isIdle && replies && !replies.obstacle?.isLasting ? 'Reply' : undefined;
}

/** Polls while a reply is on its way, since no Event says that it has failed. */
function useReplies(session: Session, openDialog: Action | undefined): ReplyState | undefined {
  const { sessionId, lastAt } = session;
  const input = findAgent(session) && !isMidTurn(session) && isPaired() ? { sessionId } : undefined;
  const revision = `${lastAt} ${openDialog} ${minute.value}`;
  const { data, reload } = useLoad('GET /api/sessions/{sessionId}/replies', input, { revision });
  const tick = input && ['queued', 'sending'].includes(data?.latest?.state ?? '') && now.value;
  useEffect(() => void (tick && reload()), [tick, reload]);
  return input && data;
}

function needsReview({ turn, review }: Session): boolean {
  return !!turn?.changedFiles && (turn.endedAt ?? 0) > (review?.time ?? 0);
}

export function RowActions({ session }: { session: Session }) {
  // Stored separately from `action`, so that the dialog stays open if the session's state changes.
  const [openDialog, setOpenDialog] = useState<Action>();
  const { run, alert } = useAction();
  const replies = useReplies(session, openDialog);
  if (!isPaired()) return null;

  const { sessionId, name, lastAt } = session;
  const action = getAction(session, replies);
  const failure = replies?.latest && FAILED_REPLIES[replies.latest.state];
  const Dialog = openDialog && DIALOGS[openDialog];
  const body = { seenAt: Math.max(now.peek(), lastAt) };
  const dismiss = () => api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body });
  return (
    <>
      {alert}
      {failure && <span class="unsent small bad">{failure}</span>}
      <div class={classes('row-actions not-phone', action === 'Resume' && 'always')}>
        {needsReview(session) && (
          <LinkButton
            label={`View changes: ${visible(name)}`}
            href={sessionHref(sessionId, { tab: 'changes' })}
          >
            View changes
          </LinkButton>
        )}
        {action && (
          <Button
            label={`${action}: ${visible(name)}`}
            disabledReason={offlineReason()}
            onClick={() => setOpenDialog(action)}
          >
            {action}
          </Button>
        )}
        {isUnread(session) && (
          <Button
            variant="ghost"
            icon={icons.x}
            label="Dismiss"
            disabledReason={offlineReason()}
            onClick={({ currentTarget }) => {
              // This row is about to disappear, so move focus to its neighbor.
              const row = currentTarget.closest('li');
              const next = row?.nextElementSibling ?? row?.previousElementSibling ?? row;
              next?.querySelector('a')?.focus({ preventScroll: true });
              run(dismiss);
            }}
          />
        )}
      </div>
      <RowHandoffButton session={session} />
      {Dialog && <Dialog session={session} onClose={() => setOpenDialog(undefined)} />}
    </>
  );
}
