import { firstEventCommand } from '@aepkit/model/api/client';

import { sessions } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { changePreferences } from '../../data/preferences.js';
import { ROOT, sessionHref } from '../../lib/route.js';
import { CopyButton, LinkButton } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { StateMark } from '../../ui/marks.js';
import { LatestEvent } from '../now/session-row.js';

const RELOAD_MS = 500;

/** Tells someone who came for the kit how to send an Event, and confirms that it has arrived. */
export function FirstEvent({ hasNoAgents }: { hasNoAgents: boolean }) {
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const session = useLoad('GET /api/sessions', { limit: 1 }, refresh).data?.sessions[0];
  // With no agent to connect, there's no reason to come back to this screen.
  const leave = (): void => changePreferences({ isWelcomed: hasNoAgents });
  return (
    <div class="arrival card" aria-live="polite">
      <StateMark state={session ? 'done' : 'idle'} isDecorative />
      <p>
        <b>{session ? 'Event received' : 'Here for the protocol?'}</b>
        <span class="dim">
          {session ? <LatestEvent session={session} /> : `POST your own Events to ${ROOT}events`}
        </span>
      </p>
      {session ? (
        <LinkButton href={sessionHref(session.sessionId)} onClick={leave}>
          View session
        </LinkButton>
      ) : (
        <CopyButton icon={icons.copy} text={firstEventCommand(ROOT)}>
          Copy curl
        </CopyButton>
      )}
    </div>
  );
}
