// A row's buttons, which appear on hover or focus if the agent supports them.
import { OWNER } from '@aepkit/access/internal/principal';
import type { Session } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { agents, minute, now, offlineReason } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { api, isPaired } from '../../data/source.js';
import { RowHandoffButton } from '../../launch/entry.js';
import { visible } from '../../lib/format.js';
import { isPhone } from '../../lib/hooks.js';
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

function getAction({ agent, state, inferred, sender, phase }: Session): Action | undefined {
  // Only the owner's sessions run on the monitor's machine.
  const agentInfo = sender === OWNER ? agents.value.get(agent) : undefined;
  if (state === 'working' && agentInfo?.canStop) {
    return phase?.name === 'paused' ? 'Resume' : 'Stop';
  }
  const isIdle = state === 'your-turn' || state === 'failed' || (state === 'quiet' && !inferred);
  return isIdle && agentInfo ? 'Reply' : undefined;
}

/** Asks the monitor before offering Reply. Phones skip the check, since they hide these buttons. */
function useRowAction(session: Session): Action | undefined {
  const { sessionId, lastAt } = session;
  const action = getAction(session);
  const input = action === 'Reply' && isPaired() && !isPhone.value ? { sessionId } : undefined;
  const revision = `${lastAt} ${minute.value}`;
  const { data } = useLoad('GET /api/sessions/{sessionId}/replies', input, { revision });
  return action === 'Reply' && (data === undefined || data.obstacle?.isLasting)
    ? undefined
    : action;
}

function needsReview({ turn, review }: Session): boolean {
  return !!turn?.changedFiles && (turn.endedAt ?? 0) > (review?.time ?? 0);
}

export function RowActions({ session }: { session: Session }) {
  // Stored separately from `action`, so that the dialog stays open if the session's state changes.
  const [openDialog, setOpenDialog] = useState<Action>();
  const { run, alert } = useAction();
  const action = useRowAction(session);
  if (!isPaired()) return null;

  const { sessionId, name, lastAt } = session;
  const Dialog = openDialog && DIALOGS[openDialog];
  const body = { seenAt: Math.max(now.peek(), lastAt) };
  const dismiss = () => api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body });
  return (
    <>
      {alert}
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
