// Stop, pause and resume for the open turn of a session.
import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import type { Abilities, Session } from '@aepkit/api';

import { findOfflineReason, now } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { useAction } from '../ui/action.js';

/** The collector looks at terminals and servers for the answer, so do not ask often. */
const ABILITIES_RELOAD_MS = 3000;

/** Result of {@link useSteering}. */
export type Steering = ReturnType<typeof useSteering>;

/** Returns what a session takes now, and `send`. `abilities` is undefined until it has loaded. */
export function useSteering(session: Session) {
  const { sessionId, state, turn, lastAt } = session;
  const input = isPaired() && state !== 'ended' ? { sessionId } : undefined;
  const repetition = { revision: lastAt, pauseMs: ABILITIES_RELOAD_MS };
  const { data } = useLoad('GET /api/sessions/{sessionId}/commands', input, repetition);
  const { run, isBusy, alert } = useAction();

  /** Each command names its turn, so that a late click cannot hit the next one. */
  const send = (command: 'stop' | 'pause' | 'resume', number: number, onSent?: () => void): void =>
    run(async () => {
      const body = { command, turn: number };
      await api.call('POST /api/sessions/{sessionId}/commands', { sessionId, body });
      onSent?.();
    });

  const openTurn = turn?.outcome === 'working' ? turn.number : undefined;
  const disabledReason = findOfflineReason();
  return { abilities: input && data, openTurn, disabledReason, send, isBusy, alert };
}

/** Returns whether a stop has to wait for the call that runs. */
export function waitsForCall({ doing, phase }: Session, { stop }: Abilities): boolean {
  return stop === 'after-call' && doing !== null && phase?.name !== 'paused';
}

/** Returns whether an agent should have stopped by now. */
export function isOverdue({ phase }: Session, abilities: Abilities | undefined): boolean {
  const isLate = phase?.name === 'cancelling' && now.value - phase.since >= CONFIRM_WITHIN_MS;
  return isLate && abilities?.stop === 'now';
}

/** Returns what a stop will do. */
export function describeStop(session: Session, abilities: Abilities): string {
  const rest = 'Changed files stay as they are, and the session stays open.';
  if (waitsForCall(session, abilities)) return `The running call finishes first. ${rest}`;
  const isLater = abilities.stop === 'after-call' && session.phase?.name !== 'paused';
  return isLater ? `It stops before its next tool call. ${rest}` : rest;
}
