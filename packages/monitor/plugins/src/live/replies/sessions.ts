import { OWNER } from '@aepkit/access';
import type { HistoryReader } from '@aepkit/history';
import { computeStatus, type Turn } from '@aepkit/model/activity';

import { tryLoadAgent } from '../shared/agents.js';
import type { SessionName } from '../shared/session-name.js';
import type { Recipient } from './channels.js';
import type { ObstacleCode } from './obstacles.js';

/** A snapshot of a session, as the reply queue needs it. */
export interface SessionState extends Recipient {
  readonly sessionId: number;
  /** The agent's display name. */
  readonly title: string;
  /** The number of the latest turn. */
  readonly turn: number;
  /** Oldest first. */
  readonly recentTurns: readonly Pick<Turn, 'number' | 'outcome' | 'prompt'>[];
  /** What prevents a reply, regardless of the agent's channels. */
  readonly obstacle: ObstacleCode | undefined;
}

export async function readSession(
  history: HistoryReader,
  sessionId: number,
): Promise<SessionState | undefined> {
  const [summary] = await history.sessions({ sessionId });
  if (summary?.activity === undefined) return undefined;
  const { activity, sender } = summary;
  const name: SessionName = { agent: summary.agent, session: summary.session };
  const agent = await tryLoadAgent(name.agent);
  const { state, inferred } = computeStatus(activity, Date.now());
  const { outcome } = activity.recentTurns.at(-1) ?? {};
  // The turn is still open while a long call keeps the session quiet, or a request is pending.
  const isWorking =
    state === 'working' ||
    (state === 'quiet' && inferred) ||
    (state === 'asks-you' && outcome === 'working');

  const findObstacle = (): ObstacleCode | undefined => {
    if (state === 'ended') return 'ended';
    if (agent?.replies === undefined) return 'unsupported';
    // Another sender could reuse one of the owner's session ids.
    if (sender !== OWNER) return 'elsewhere';
    // During a turn, a reply is queued until the end, so it can't land in a request's dialog.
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
