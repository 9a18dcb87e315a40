// The view of one session, at `/s/{key}`.
import type { Turn } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { ApiError, send, type SessionDetails } from '../api.js';
import { hasKey } from '../browser-key.js';
import { callCount, money, time, visible, withQuery } from '../format.js';
import { useKeys } from '../keys.js';
import { changed, minute, now } from '../live.js';
import { LoadError, useCosts, useLoad } from '../load.js';
import { isDrawerOpen } from '../requests.js';
import { address, go } from '../route.js';
import { CallDetails } from './call-details.js';
import { Overview, turnAt } from './overview.js';
import type { HrefOf } from './rows.js';
import { Title } from './title.js';
import { TurnFlow } from './turn-flow.js';

/** A busy session changes four times a second. Its turns and rows are loaded less often. */
const RELOAD_MS = 500;

/** One session: all of it at a glance, its turns, the rows of one turn, and one call in full. The address says which turn and call. */
export function SessionPage({ id }: { readonly id: number }): VNode {
  const [sight, setSight] = useState<readonly [number, number]>();
  const [seek, setSeek] = useState<number>();
  // Rows and the chosen call are loaded again with each new answer.
  const { data: details, error, reload } = useLoad<SessionDetails>(`sessions/${id}`, changed.value.get(id), RELOAD_MS);
  const { searchParams } = address.value;
  const mayMark = hasKey();
  useEffect(() => {
    if (!mayMark) return;
    const markSeen = (): void => void send('PUT', `sessions/${id}/marks`, { seenAt: now.peek() }).catch(() => undefined);
    markSeen();
    return markSeen;
  }, [id, mayMark]);
  const index = Math.max(0, details?.turns.findIndex(({ number }) => String(number) === searchParams.get('turn')) ?? 0);
  const call = Number(searchParams.get('call') ?? 0) || undefined;
  const hrefOf: HrefOf = (place) => withQuery(`/s/${id}`, { turn: place.turn, call: place.number });
  const show = (turn: Turn | undefined): void => {
    setSeek(undefined);
    if (turn !== undefined) go(hrefOf({ turn: turn.number }), { replace: true });
  };
  const tokens = details === undefined ? 0 : details.session.inputTokens + details.session.outputTokens;
  const costs = useCosts('turn', tokens === 0 ? undefined : `session=${id}`, tokens);
  useKeys({
    '[': () => show(details?.turns[index + 1]),
    ']': () => show(details?.turns[index - 1]),
    Escape: call === undefined || isDrawerOpen.value ? undefined : () => show(details?.turns[index]),
  });
  if (error instanceof ApiError && error.status === 404) return <main><p>This session does not exist, or it was deleted. <a href="/">See all sessions</a></p></main>;
  if (details === undefined) return <main><LoadError error={error} reload={reload} /></main>;
  const { session, turns } = details;
  const turn = turns[index];
  const seekTo = (moment: number): void => {
    const target = turnAt(turns, moment);
    if (target !== turn && target !== undefined) go(hrefOf({ turn: target.number }), { replace: true });
    setSeek(moment);
  };
  return (
    <main class="session-view stack">
      <Title session={session} cost={costs.size === 0 ? undefined : [...costs.values()].reduce((sum, cost) => sum + cost, 0)} onChange={reload} />
      <Overview session={session} turns={turns} sight={sight} onSeek={seekTo} onStep={(step) => show(turns[index - step])} />
      <div class={`session stack${call === undefined ? '' : ' has-call'}`}>
        <Turns turns={turns} costs={costs} total={session.turns} chosen={turn} onChoose={show} />
        <section class="flow" aria-label="Calls">
          {turn === undefined ? <p class="nothing">No prompt yet.</p> : (
            <TurnFlow
              key={turn.number} session={id} turn={turn} before={turns[index + 1]} revision={details} picked={call} seek={seek} hrefOf={hrefOf}
              onSight={(from, to) => setSight((known) => (known?.[0] === from && known[1] === to ? known : [from, to]))}
            />
          )}
        </section>
        {call === undefined ? <aside class="details box empty"><p class="quiet">Choose a call to see its input and output.</p></aside> : (
          <CallDetails key={call} session={id} number={call} turn={turn} cost={costs.get(turn?.number ?? 0)} revision={details} hrefOf={hrefOf} onClose={() => show(turn)} />
        )}
      </div>
    </main>
  );
}

interface TurnsProps {
  readonly costs: ReturnType<typeof useCosts>;
  readonly turns: readonly Turn[];
  readonly total: number;
  readonly chosen: Turn | undefined;
  readonly onChoose: (turn: Turn) => void;
}

function Turns({ turns, costs, total, chosen, onChoose }: TurnsProps): VNode {
  return (
    <nav class="turns" aria-label="Turns">
      <ol reversed>
        {turns.map((turn) => (
          <li key={turn.number}>
            <button class="choice" ref={turn === chosen ? bringIntoSight : null} aria-current={turn === chosen} onClick={() => onChoose(turn)}>
              <span>{visible(turn.prompt ?? `Turn ${turn.number}`)}</span>
              <small class="line">
                {time(turn.startedAt, minute.value)}
                <span class="cut">{callCount(turn)}</span>
                {costs.has(turn.number) && <span class="num push">{money(costs.get(turn.number))}</span>}
              </small>
            </button>
          </li>
        ))}
      </ol>
      {total > turns.length && <p class="nothing">The latest {turns.length} of {total} turns. <a href="/find">Find</a> looks through all.</p>}
    </nav>
  );
}

function bringIntoSight(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}
