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

/**
 * Confirms that the first Event has arrived. If no agents were found, it offers a way to send one.
 */
export function FirstEvent({ hasNoAgents }: { hasNoAgents: boolean }) {
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const session = useLoad('GET /api/sessions', { limit: 1 }, refresh).data?.sessions[0];
  if (!session && !hasNoAgents) return null;
  // With no agent to connect, there's no reason to come back to this screen.
  const leave = (): void => changePreferences({ isWelcomed: hasNoAgents });
  return (
    <div class="arrival card" aria-live="polite">
      <StateMark state={session ? 'done' : 'idle'} isDecorative />
      <p>
        <b>{session ? 'Event received' : 'No Events yet'}</b>
        <span class="dim">
          {session ? <LatestEvent session={session} /> : 'Any program can send one.'}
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
