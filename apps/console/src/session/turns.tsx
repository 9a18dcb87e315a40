// The left column in the view of a session: its turns, the latest first, and its sums.
import type { Cost, Session, Turn } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';

import { callCount, formatCost, formatDuration, formatTime } from '../format.js';
import { minute, now } from '../live.js';
import { toPlainLine } from '../text.js';

interface TurnsProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  readonly costs: ReadonlyMap<number | undefined, Cost>;
  /** Number of the turn in view. */
  readonly chosen: number | undefined;
  readonly onChoose: (turn: number) => void;
}

/** A button for each turn. */
export function Turns({ session, turns, costs, chosen, onChoose }: TurnsProps) {
  return (
    <nav class="turns" aria-label="Turns">
      <ol reversed>
        {turns.map((turn) => (
          <TurnButton
            key={turn.number}
            turn={turn}
            cost={costs.get(turn.number)}
            isChosen={turn.number === chosen}
            onChoose={onChoose}
          />
        ))}
      </ol>
      {session.turns > turns.length && (
        <p class="nothing">
          These are the latest {turns.length} turns. The conversation has all of them.
        </p>
      )}
      <Sums session={session} />
    </nav>
  );
}

interface TurnButtonProps extends Pick<TurnsProps, 'onChoose'> {
  readonly turn: Turn;
  readonly cost: Cost | undefined;
  readonly isChosen: boolean;
}

/** It reads a signal, so it is drawn again only if a property changes. */
function TurnButton({ turn, cost, isChosen, onChoose }: TurnButtonProps) {
  return (
    <li>
      <button
        class="choice"
        ref={isChosen ? scrollIntoView : null}
        aria-current={isChosen}
        onClick={() => onChoose(turn.number)}
      >
        <span class={isChosen ? 'strong' : undefined}>
          {toPlainLine(turn.prompt ?? `Turn ${turn.number}`)}
        </span>
        <small class="line">
          {formatTime(turn.startedAt, minute.value)}
          <span class="cut">{callCount(turn)}</span>
          {cost !== undefined && <span class="num push">{formatCost(cost)}</span>}
        </small>
      </button>
    </li>
  );
}

function scrollIntoView(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}

function Sums({ session }: { session: Session }) {
  const tokens = session.inputTokens + session.outputTokens;
  // `session.waitedMs` counts only waits that have ended, so add the current one.
  const waitedMs =
    session.waitedMs + (session.state === 'asks-you' ? now.value - session.since : 0);
  return (
    <div class="sum note">
      <p>
        {formatCount(session.turns, 'turn')}, {callCount(session)}
      </p>
      {tokens > 0 && <p>{formatCount(tokens, 'token')} in all</p>}
      {waitedMs >= 1000 && <p>Waited {formatDuration(waitedMs)} for you</p>}
    </div>
  );
}
