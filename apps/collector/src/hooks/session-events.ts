import type { HookAdapter } from '@aepkit/emitter/hooks';
import type { AepEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';

type Reads = Pick<History, 'events' | 'sessions'>;

/**
 * Yields the Events from which a session is restored. It does not collect them, because a session can have hundreds of thousands. The last Event
 * comes last, so that Events of later commits are included.
 */
export async function* eventsOf(history: Reads, { agent, stateTypes }: Pick<HookAdapter, 'agent' | 'stateTypes'>, session: string): AsyncGenerator<AepEvent> {
  const source = await newestSource(history, agent, session);
  if (source === undefined) return;
  for await (const { event } of history.events({ session, source, types: stateTypes })) yield event;
  for await (const { event } of history.events({ session, source, order: 'descending' })) {
    // An Event without a position is sorted after another one, so it may come before the last.
    if (event.seq === undefined) continue;
    yield event;
    return;
  }
}

/** Returns the latest source of the session for this agent. Other agents may use the same session id. */
async function newestSource(history: Reads, author: string, session: string): Promise<string | undefined> {
  const sessions = await history.sessions({ session, limit: Infinity });
  return sessions.toSorted((a, b) => b.offset - a.offset).find(({ agent }) => agent === author)?.source;
}
