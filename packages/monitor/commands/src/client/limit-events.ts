import { listSessions } from '@aepkit/api/client';
import type { WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { BoundedMap } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { findSelection } from './agent-scope.js';
import { HistoryClient } from './history-client.js';

/** `unknown`: the session has no folder, or none yet. */
type SessionScope = 'inside' | 'outside' | 'unknown';

const MAX_SESSIONS = 10_000;
/** How long to cache `unknown` before looking the session up again. */
const RECHECK_MS = 1000;

/**
 * Returns a function that hides the Events of other projects from an agent. Those without a
 * project, such as the ones it has emitted itself, keep only their metadata.
 */
export async function limitEvents(context: MonitorContext, url: string) {
  const selection = await findSelection(context);
  if (selection === undefined) return undefined;
  const { includes, description } = selection;
  const history = new HistoryClient(context, { url }).unlimited;
  const cache = new BoundedMap<{ scope: SessionScope; until: number }>(MAX_SESSIONS);

  async function loadScope(id: string): Promise<SessionScope> {
    const list = await listSessions(history, { prefix: id }).catch(() => undefined);
    // Several sources can report one session.
    const sessions = list?.sessions.filter(({ session }) => session === id) ?? [];
    if (sessions.length > 0 && sessions.every(includes)) return 'inside';
    return sessions.some(({ folder }) => folder !== null) ? 'outside' : 'unknown';
  }

  function withoutText(wire: WireEvent): WireEvent {
    if (wire.event.capture === 'redacted' || wire.event.capture === 'full') {
      context.sayOnce(
        'Text in sessions without a project is hidden from agents. To read it, ask your user to run: aep tail --from-start',
      );
    }
    return gate(wire, 'metadata');
  }

  return async (wire: WireEvent): Promise<WireEvent | undefined> => {
    const { session } = wire.event;
    if (session === undefined) return withoutText(wire);
    let entry = cache.get(session);
    if (entry === undefined || performance.now() > entry.until) {
      const scope = await loadScope(session);
      entry = { scope, until: scope === 'unknown' ? performance.now() + RECHECK_MS : Infinity };
      cache.set(session, entry);
    }
    if (entry.scope === 'inside') return wire;
    context.sayOnce(`Showing ${description}.`);
    return entry.scope === 'unknown' ? withoutText(wire) : undefined;
  };
}
