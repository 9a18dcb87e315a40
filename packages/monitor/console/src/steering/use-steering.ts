// Stop, pause and resume for the open turn of a session.
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import type { Abilities, Session } from '@aepkit/model/api';

import { agents, now, offlineReason } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { useAction } from '../ui/action.js';

/** Reloads are throttled, because the monitor has to probe terminals and servers each time. */
const ABILITIES_RELOAD_MS = 3000;

export type Steering = ReturnType<typeof useSteering>;

/** Loads the commands that a session currently accepts, and returns a function to send them. */
export function useSteering(session: Session) {
  const { sessionId, state, turn, lastAt } = session;
  const input = isPaired() && state !== 'ended' ? { sessionId } : undefined;
  const refresh = { revision: lastAt, throttleMs: ABILITIES_RELOAD_MS };
  const { data } = useLoad('GET /api/sessions/{sessionId}/commands', input, refresh);
  const { run, alert } = useAction();

  /** Each command names its turn, so that a late click can't affect the next one. */
  const send = (command: 'stop' | 'pause' | 'resume', turnNumber: number, onSent?: () => void) =>
    run(async () => {
      const body = { command, turn: turnNumber };
      await api.call('POST /api/sessions/{sessionId}/commands', { sessionId, body });
      onSent?.();
    });

  const openTurn = turn?.outcome === 'working' ? turn.number : undefined;
  const disabledReason = offlineReason();
  return { abilities: input && data, openTurn, disabledReason, send, alert };
}

/** Whether a stop has to wait for the running call to finish. */
export function waitsForCall({ doing, phase }: Session, { stop }: Abilities): boolean {
  return stop === 'after-call' && doing !== null && phase?.name !== 'paused';
}

/** Whether the agent should have confirmed its stop by now. */
export function isOverdue({ phase }: Session, abilities: Abilities | undefined): boolean {
  const isLate = phase?.name === 'cancelling' && now.value - phase.since >= CONFIRM_WITHIN_MS;
  return isLate && abilities?.stop === 'now';
}

/** Says how to end a command, if this session's agent leaves it running after a stop. */
export function describeLeftover({ agent }: Session): string | undefined {
  const { title, killCommand } = agents.value.get(agent) ?? {};
  return (
    killCommand &&
    `Stopping ${title} doesn’t end a running command. To do that, type ${killCommand} in ${title}.`
  );
}

export function describeStop(session: Session, abilities: Abilities): string {
  const consequences = 'Changed files stay as they are, and the session stays open.';
  const first = session.state === 'asks-you' ? 'Answer its request' : 'The running call finishes';
  if (waitsForCall(session, abilities)) return `${first} first. ${consequences}`;
  if (session.phase?.name === 'paused') return consequences;
  const leftover = session.lastCommand?.outcome === 'running' && describeLeftover(session);
  if (leftover) return `${leftover} ${consequences}`;
  const isDeferred = abilities.stop === 'after-call';
  return isDeferred ? `It stops before its next tool call. ${consequences}` : consequences;
}
