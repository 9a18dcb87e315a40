// An agent can move a conversation to a new session, as Claude Code does when it goes into the
// background. Only the old transcript says so, either before or after the new session has started.
import type { HookAdapter, SessionMove } from '@aepkit/adapters/kit';
import type { History, SessionSummary } from '@aepkit/history';
import type { Logger } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';

import type { Sessions } from '../session/sessions.js';
import { type SessionName, toSessionKey } from '../shared/session-name.js';
import { findOwnSummary } from '../shared/summaries.js';
import { recordHandoff } from './link.js';

const MAX_MOVES = 100;

interface MovesDeps {
  readonly sessions: Pick<Sessions, 'get'>;
  readonly history: Pick<History, 'sessions' | 'mark'>;
  readonly logger: Logger;
}

interface Move extends Pick<SessionMove, 'turn'> {
  readonly from: SessionName;
  /** Set once the new session has started. */
  recording?: Promise<void>;
}

/** Records each move as a handoff, and reopens the turn that was in progress. */
export class Moves {
  readonly #deps: MovesDeps;
  /** By the key of the new session. */
  readonly #moves = new BoundedMap<Move>(MAX_MOVES);

  constructor(deps: MovesDeps) {
    this.#deps = deps;
  }

  /** Never rejects. */
  async add({ agent, session }: SessionName, move: SessionMove): Promise<void> {
    const to = { agent, session: move.session };
    const key = toSessionKey(to);
    if (to.session === session || this.#moves.has(key)) return;
    this.#moves.set(key, { from: { agent, session }, turn: move.turn });
    await this.follow(to);
  }

  /**
   * Records the move to a session, if there is one and the session has started. Await this before
   * storing one of its calls, which needs the turn to be open. Never rejects.
   */
  async follow(to: SessionName): Promise<void> {
    const move = this.#moves.get(toSessionKey(to));
    if (move === undefined || this.#deps.sessions.get(to)?.running === undefined) return;
    move.recording ??= this.#record(move, to).catch((err: unknown) => {
      this.#deps.logger.warn({ err, agent: to.agent }, 'cannot follow a session that has moved');
    });
    await move.recording;
  }

  async #record({ from, turn }: Move, to: SessionName): Promise<void> {
    const { history, sessions } = this.#deps;
    const predecessor = await findOwnSummary(history, from);
    const activity = (await findOwnSummary(history, to))?.activity;
    const successor = sessions.get(to);
    if (predecessor === undefined || activity === undefined || successor === undefined) return;
    // A transcript is read again after a restart. And an agent can write to its own, so that must
    // not be enough to rename a session that has a conversation already.
    if (activity.continues !== undefined || activity.turns > 0) return;
    await recordHandoff(history, successor, predecessor);
    if (turn === undefined || !wasWorking(predecessor)) return;

    const { payload, events } = turn;
    const options = { ...successor.tracker?.saved.levels, events, time: activity.startedAt };
    // A new turn would dismiss the request of a call that got here first.
    const isLate = (adapter: HookAdapter): boolean =>
      adapter.hasOpenCall(to.session) || adapter.openRun(to.session) !== undefined;
    await successor.store((adapter) => (isLate(adapter) ? [] : adapter.handle(payload, options)));
  }
}

/** A transcript shows no end for a turn that was cancelled before its first response. */
function wasWorking({ activity }: SessionSummary): boolean {
  const endedAt = activity?.recentTurns.at(-1)?.endedAt;
  return endedAt === null || endedAt === activity?.endedAt;
}
