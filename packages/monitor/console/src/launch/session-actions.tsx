// The End and "Continue in…" actions, each of which only appears when it's available.
import './session-actions.css';

import { rankByQuota, suggestAgent } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { limits } from '../data/limits.js';
import { agentName, isMidTurn, minute, offlineReason } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { isPaired } from '../data/source.js';
import { sessionHref } from '../lib/route.js';
import { Button, LinkButton } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Agent } from '../ui/labels.js';
import { Banner } from '../ui/states.js';
import { ContinueDialog } from './continue.js';
import { EndDialog } from './end.js';

export type SessionActions = ReturnType<typeof useSessionActions>;

/**
 * `handOff` and `end` each open a dialog, so callers must render `dialog`. `suggested` is the agent
 * to offer if the session has hit its usage limit.
 */
export function useSessionActions(session: Session) {
  const { outcome, continuedIn } = session;
  const { isLoaded, canEnd, otherAgents } = useAvailableActions(session);
  const [openDialog, setOpenDialog] = useState<'continue' | 'end'>();

  const quotas = rankByQuota(otherAgents, limits.value?.agents ?? [], minute.value);
  // Without another connected agent, there's still the handoff to copy.
  const canHandOff = isLoaded && session.turn !== null && !isMidTurn(session);
  const needsHandoff = canHandOff && outcome === 'limited' && continuedIn === undefined;
  const props = { session, onClose: () => setOpenDialog(undefined) };
  return {
    handOff: canHandOff ? () => setOpenDialog('continue') : undefined,
    end: canEnd ? () => setOpenDialog('end') : undefined,
    suggested: needsHandoff ? suggestAgent(quotas)?.agent : undefined,
    dialog: [
      openDialog === 'continue' && <ContinueDialog {...props} quotas={quotas} canEnd={canEnd} />,
      openDialog === 'end' && <EndDialog {...props} />,
    ],
  };
}

function useAvailableActions({ sessionId, state }: Session) {
  const input = isPaired() ? { sessionId } : undefined;
  const { data, isStale } = useLoad('GET /api/sessions/{sessionId}/actions', input, {
    revision: state,
  });
  if (data === undefined || isStale) return { isLoaded: false, canEnd: false, otherAgents: [] };
  return { isLoaded: true, ...data };
}

export function RowButton({ session }: { session: Session }) {
  const actions = useSessionActions(session);
  const { continuedIn } = session;
  if (continuedIn === undefined) return <ContinueButton actions={actions} />;
  return (
    <LinkButton variant="ghost" class="not-phone" href={sessionHref(continuedIn.sessionId)}>
      Continued in {agentName(continuedIn.agent)}
    </LinkButton>
  );
}

function ContinueButton({ actions: { suggested, handOff, dialog } }: { actions: SessionActions }) {
  if (suggested === undefined) return null;
  return (
    <>
      <Button class="continue" disabledReason={offlineReason()} onClick={handOff}>
        <Agent agent={suggested} isDecorative />
        Continue in {agentName(suggested)}
      </Button>
      {dialog}
    </>
  );
}

/** Links the two sessions of a handoff, or offers one at a usage limit. */
export function HandoffBanner({ session }: { session: Session }) {
  const actions = useSessionActions(session);
  const { agent, continues, continuedIn } = session;
  const link = ({ sessionId }: { sessionId: number }) => (
    <LinkButton variant="ghost" href={sessionHref(sessionId)}>
      Open session {sessionId}
    </LinkButton>
  );
  return (
    <>
      {continues && (
        <Banner icon={icons.history} role="group" action={link(continues)}>
          Continued from {agentName(continues.agent)}
        </Banner>
      )}
      {continuedIn && (
        <Banner icon={icons.arrowRight} role="group" action={link(continuedIn)}>
          Continued in {agentName(continuedIn.agent)}
          {session.state !== 'ended' &&
            `. ${agentName(agent)} is still open here, and could overwrite that work.`}
        </Banner>
      )}
      {actions.suggested !== undefined && (
        <Banner icon={icons.info} role="group" action={<ContinueButton actions={actions} />}>
          {agentName(agent)} is at its limit.
        </Banner>
      )}
    </>
  );
}
