// Reads the state of a session for the queue.
import { OWNER } from '@aepkit/access';
import { computeStatus, type Turn } from '@aepkit/activity';
import { AGENTS } from '@aepkit/agents';
import type { HistoryReader } from '@aepkit/history';

import type { SessionName } from '../shared/session-name.js';
import type { Recipient } from './channels.js';
import type { ObstacleCode } from './obstacles.js';

/** A session at one moment. */
export interface SessionState extends Recipient {
  readonly sessionId: number;
  /** Name of its agent for people. */
  readonly title: string;
  /** Number of its latest turn. */
  readonly turn: number;
  /** Its latest turns, oldest first. */
  readonly recentTurns: readonly Pick<Turn, 'number' | 'outcome' | 'prompt'>[];
  /** Whether a person has asked its latest turn to stop. That turn can still finish. */
  readonly wasStopped: boolean;
  /** Why it does not take a reply, whatever channels its agent has. */
  readonly obstacle: ObstacleCode | undefined;
}

/** Returns the state of a session. Undefined if the history does not have it. */
export async function readSession(
  history: HistoryReader,
  sessionId: number,
): Promise<SessionState | undefined> {
  const [summary] = await history.sessions({ sessionId });
  if (summary?.activity === undefined) return undefined;
  const { activity, sender } = summary;
  const name: SessionName = { agent: summary.agent, session: summary.session };
  const agent = await AGENTS.get(name.agent)?.();
  const { state, inferred } = computeStatus(activity, Date.now());
  const { outcome } = activity.recentTurns.at(-1) ?? {};
  // A long call makes a session quiet, and a request interrupts it, but its turn is still open.
  const isWorking =
    state === 'working' ||
    (state === 'quiet' && inferred) ||
    (state === 'asks-you' && outcome === 'working');

  const findObstacle = (): ObstacleCode | undefined => {
    if (state === 'ended') return 'ended';
    if (agent?.replies === undefined) return 'unsupported';
    // Another sender could use the id of a session of the owner.
    if (sender !== OWNER) return 'elsewhere';
    // A reply waits for the end of the turn, so it never lands in the prompt of a request.
    return state === 'asks-you' && !isWorking ? 'asks-you' : undefined;
  };
  return {
    sessionId,
    name,
    agent,
    title: agent?.hookSettings.title ?? 'This agent',
    replies: agent?.replies ?? {},
    turn: activity.turns,
    recentTurns: activity.recentTurns,
    isWorking,
    isInterrupted: outcome === 'cancelled',
    wasStopped: activity.phase?.name === 'cancelling' && activity.phase.turn === activity.turns,
    obstacle: findObstacle(),
  };
}
