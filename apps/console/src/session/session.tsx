// The view of one session, at `/s/{sessionId}`.
import type { Cost, SessionDetails, Turn } from '@aepkit/api';
import { useSignal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';

import { api, asErrorResponse } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import type { Span } from '../drawing.js';
import { callCount, formatCost, formatTime, visible } from '../format.js';
import { useKeys } from '../keys.js';
import { deletions, minute, now, sessions } from '../live.js';
import { LoadError, useCosts, useLoad } from '../load.js';
import { isDrawerOpen } from '../requests.js';
import { address, chosenCall, setQuery } from '../route.js';
import { CallDetails } from './call-details.js';
import { Overview, turnAt } from './overview.js';
import { Title } from './title.js';
import { TurnFlow } from './turn-flow.js';

/**
 * Pause between two loads of a session, in milliseconds. The collector reports the changes of a
 * busy session up to four times a second.
 */
const RELOAD_MS = 500;

/** Loads a session, and marks it as seen when you come and when you leave. */
export function SessionPage({ sessionId }: { sessionId: number }) {
  // An old session is not in `sessions`. It is reloaded after any deletion, to see whether it still
  // exists.
  const revision = sessions.value.get(sessionId) ?? deletions.value;
  const { data, error, reload } = useLoad(
    'GET /api/sessions/{sessionId}',
    { sessionId },
    { revision, pauseMs: RELOAD_MS },
  );

  useEffect(() => {
    if (!hasBrowserKey()) return;
    const markSeen = (): void => {
      const input = { sessionId, body: { seenAt: now.peek() } };
      api.call('PUT /api/sessions/{sessionId}/marks', input).catch(() => undefined);
    };
    markSeen();
    return markSeen;
  }, [hasBrowserKey()]);

  const isGone = asErrorResponse(error)?.status === 404;
  if (isGone) {
    return (
      <main>
        <p>
          This session does not exist, or it was deleted. <a href="./">See all sessions</a>
        </p>
      </main>
    );
  }
  return data === undefined ? (
    <main>
      <LoadError error={error} reload={reload} />
    </main>
  ) : (
    <SessionView {...data} reload={reload} />
  );
}

/**
 * The session at a glance, its turns (the latest first), the rows of one turn, and one call in
 * full. The address says which turn and call.
 */
function SessionView({ session, turns, reload }: SessionDetails & { reload: () => Promise<void> }) {
  // The time span of the rows on the screen. `TurnFlow` sets it for `Overview`, and scrolls to
  // `seekTime` when that changes.
  const sight = useSignal<Span | undefined>(undefined);
  const [seekTime, setSeekTime] = useState<number>();

  const wantedTurn = address.value.searchParams.get('turn');
  const wantedIndex = turns.findIndex(({ number }) => String(number) === wantedTurn);
  // If the address names none of these turns, the latest one is shown.
  const index = Math.max(0, wantedIndex);
  const turn = turns[index];
  const call = chosenCall.value;
  // The costs are reloaded when the tokens change, and when a turn ends: an agent can then state a
  // cost without tokens.
  const { each: costs, total: totalCost } = useCosts(
    'turn',
    { sessionId: session.sessionId },
    `${session.inputTokens + session.outputTokens} ${session.turn?.endedAt}`,
  );

  const show = (wanted: Turn | undefined): void => {
    setSeekTime(undefined);
    if (wanted !== undefined) setQuery({ turn: wanted.number, call: null }, { replace: true });
  };
  const seek = (moment: number): void => {
    if (turnAt(turns, moment) !== turn) show(turnAt(turns, moment));
    setSeekTime(moment);
  };
  const stepBy = (count: number): void => show(turns[index - count]);
  const closeCall = (): void => show(turn);
  useKeys({
    '[': () => stepBy(-1),
    ']': () => stepBy(1),
    Escape: call && !isDrawerOpen.value ? closeCall : undefined,
  });
  return (
    <main class="session-view stack">
      <Title session={session} cost={totalCost} onChange={reload} />
      <Overview session={session} turns={turns} sight={sight} onSeek={seek} onStep={stepBy} />
      <div class={call ? 'session stack has-call' : 'session stack'}>
        <Turns turns={turns} costs={costs} total={session.turns} chosen={turn} onChoose={show} />
        <section class="flow" aria-label="Calls">
          {turn && (
            <TurnFlow
              key={turn.number}
              turn={turn}
              previous={turns[index + 1]}
              seekTime={seekTime}
              sight={sight}
            />
          )}
          {!turn && <p class="nothing">No prompt yet.</p>}
        </section>
        {call && (
          <CallDetails
            key={call}
            session={session}
            number={call}
            turn={turn}
            cost={costs.get(turn?.number)}
            onClose={closeCall}
          />
        )}
        {!call && (
          <aside class="details box empty quiet">Choose a call to see its input and output.</aside>
        )}
      </div>
    </main>
  );
}

interface TurnsProps {
  readonly costs: ReadonlyMap<number | undefined, Cost>;
  readonly turns: readonly Turn[];
  readonly total: number;
  readonly chosen: Turn | undefined;
  readonly onChoose: (turn: Turn) => void;
}

function Turns({ turns, costs, total, chosen, onChoose }: TurnsProps) {
  return (
    <nav class="turns" aria-label="Turns">
      <ol reversed>
        {turns.map((turn) => (
          <li key={turn.number}>
            <button
              class="choice"
              ref={turn === chosen ? bringIntoSight : null}
              aria-current={turn === chosen}
              onClick={() => onChoose(turn)}
            >
              <span class={turn === chosen ? 'strong' : undefined}>
                {visible(turn.prompt ?? `Turn ${turn.number}`)}
              </span>
              <small class="line">
                {formatTime(turn.startedAt, minute.value)}
                <span class="cut">{callCount(turn)}</span>
                {costs.has(turn.number) && (
                  <span class="num push">{formatCost(costs.get(turn.number)?.usd)}</span>
                )}
              </small>
            </button>
          </li>
        ))}
      </ol>
      {total > turns.length && (
        <p class="nothing">
          The latest {turns.length} of {total} turns. <a href="find">Find</a> looks through all.
        </p>
      )}
    </nav>
  );
}

function bringIntoSight(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}
