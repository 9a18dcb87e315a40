import { firstEventCommand } from '@aepkit/model/api/client';

import { sessions } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { changePreferences } from '../../data/preferences.js';
import { sentence } from '../../lib/format.js';
import { ROOT, sessionHref } from '../../lib/route.js';
import { CopyButton, LinkButton } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { StateMark } from '../../ui/marks.js';
import { useRefusals } from '../events/poll.js';
import { LatestEvent } from '../now/session-row.js';

const RELOAD_MS = 500;

/** Tells someone who came for the kit how to send an Event, and what became of it. */
export function FirstEvent({ hasNoAgents }: { hasNoAgents: boolean }) {
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const session = useLoad('GET /api/sessions', { limit: 1 }, refresh).data?.sessions[0];
  const refusal = useRefusals().find(({ remedy }) => remedy !== null);
  // With no agent to connect, there's no reason to come back to this screen.
  const leave = (): void => changePreferences({ isWelcomed: hasNoAgents });
  return (
    <div class="arrival card" aria-live="polite">
      <StateMark state={session ? 'done' : 'idle'} isDecorative />
      <p>
        <b>{session ? 'Event received' : 'Here for the protocol?'}</b>
        <span class="dim">
          {session ? <LatestEvent session={session} /> : `POST your own Events to ${ROOT}events`}
        </span>{' '}
        {!refusal && (
          <a class="address events-link" href="inspect" onClick={leave}>
            Watch Events
          </a>
        )}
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
      {refusal && (
        <>
          <StateMark state="failed" isDecorative />
          <p>
            <b>Not accepted</b>
            <span class="dim">{sentence(refusal.remedy ?? '')}</span>
          </p>
          <LinkButton href="inspect" onClick={leave}>
            View Events
          </LinkButton>
        </>
      )}
    </div>
  );
}
