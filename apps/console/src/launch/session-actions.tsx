// The Resume, End and "Continue in…" actions, each of which only appears when it's available.
import './session-actions.css';

import { suggestAgent } from '@aepkit/activity';
import type { Session, SessionLaunch } from '@aepkit/api';
import { useEffect, useMemo } from 'preact/hooks';

import { isOffered, launchOptions, showLaunchDialog, startableAgents } from '../data/launch.js';
import { agentName, isMidTurn, offlineReason } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { visible } from '../lib/format.js';
import { isPhone, useLatest } from '../lib/hooks.js';
import { readQuery, sessionHref, setQuery } from '../lib/route.js';
import { Button, LinkButton } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Agent } from '../ui/labels.js';
import { MenuItem } from '../ui/menu.js';
import { Banner } from '../ui/states.js';
import { rankAgents } from './quotas.js';

/** The actions available for a session. Each function opens a dialog. */
export interface LaunchActions {
  readonly resume?: (() => void) | undefined;
  readonly handOff?: ((agent?: string) => void) | undefined;
  readonly end?: (() => void) | undefined;
  /** The agent to suggest if the session has hit its usage limit. */
  readonly suggested?: string | undefined;
}

export function useLaunchActions(session: Session | undefined): LaunchActions {
  const options = launchOptions.value;
  const input = session && options && { sessionId: session.sessionId };
  const revision = useMemo(() => [session?.state, options], [session?.state, options]);
  const { data, isStale } = useLoad('GET /api/sessions/{sessionId}/launch', input, { revision });
  if (session === undefined || data === undefined || isStale) return {};
  return {
    ...(!isMidTurn(session) && data.worktree !== null && listActions(session, data)),
    end: data.canEnd ? () => showLaunchDialog({ kind: 'end', session }) : undefined,
  };
}

function listActions(session: Session, launch: SessionLaunch): LaunchActions {
  const { agent, state, outcome, continuedIn } = session;
  const agents = startableAgents.value;
  const canResume = state === 'ended' && agents.includes(agent) && isOffered(launch.resumeObstacle);
  const needsHandoff = outcome === 'limited' && continuedIn === undefined;
  const quotas = rankAgents();
  const handOff = (to?: string): void =>
    showLaunchDialog({ kind: 'continue', session, ...(to && { agent: to }) });
  return {
    resume: canResume ? () => showLaunchDialog({ kind: 'resume', session }) : undefined,
    handOff: agents.some((each) => each !== agent) ? handOff : undefined,
    suggested: needsHandoff ? suggestAgent(quotas, agent)?.agent : undefined,
  };
}

export function RowButton({ session }: { session: Session }) {
  const actions = useLaunchActions(session);
  const { continuedIn, name } = session;
  if (continuedIn) {
    return (
      <LinkButton variant="ghost" class="not-phone" href={sessionHref(continuedIn.sessionId)}>
        Continued in {agentName(continuedIn.agent)}
      </LinkButton>
    );
  }
  if (actions.suggested !== undefined) return <ContinueButton actions={actions} />;
  return isPhone.value ? null : <ResumeButton actions={actions} about={visible(name)} />;
}

function ContinueButton({ actions: { suggested = '', handOff } }: { actions: LaunchActions }) {
  return (
    <Button class="continue" disabledReason={offlineReason()} onClick={() => handOff?.(suggested)}>
      <Agent agent={suggested} isDecorative />
      Continue in {agentName(suggested)}
    </Button>
  );
}

/** Pass the session's name as `about` to tell several of these buttons apart. */
export function ResumeButton({ actions, about }: { actions: LaunchActions; about?: string }) {
  if (actions.resume === undefined) return null;
  return (
    <Button
      variant={isPhone.value ? 'ghost' : 'secondary'}
      label={about && `Resume: ${about}`}
      disabledReason={offlineReason()}
      onClick={actions.resume}
    >
      Resume
    </Button>
  );
}

export function ContinueItem({ actions: { handOff } }: { actions: LaunchActions }) {
  if (handOff === undefined) return null;
  return (
    <MenuItem icon={icons.arrowRight} disabledReason={offlineReason()} onChoose={() => handOff()}>
      Continue in another agent…
    </MenuItem>
  );
}

/** Links the two sessions of a handoff, or offers one at a usage limit. */
export function HandoffBanner({ session }: { session: Session }) {
  const actions = useLaunchActions(session);
  useContinueLink(actions);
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

/**
 * Handles a notification's `?continue=codex` link, which opens the dialog once but starts nothing.
 */
function useContinueLink({ handOff, suggested }: LaunchActions): void {
  const requestedAgent = suggested === undefined ? undefined : readQuery('continue');
  const open = useLatest(handOff);
  useEffect(() => {
    if (requestedAgent === undefined) return;
    setQuery({ continue: undefined });
    open.current?.(requestedAgent);
  }, [requestedAgent, open]);
}
