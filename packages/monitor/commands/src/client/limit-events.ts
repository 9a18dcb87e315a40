import { listSessions } from '@aepkit/api/client';
import type { WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { BoundedMap } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { findSelection } from './agent-scope.js';
import { HistoryClient } from './history-client.js';

/** `unplaced`: the session has no folder, or none yet. */
type Place = 'inside' | 'outside' | 'unplaced';

const MAX_SESSIONS = 10_000;
/** How long to cache `unplaced` before looking the session up again. */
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
  const known = new BoundedMap<{ place: Place; until: number }>(MAX_SESSIONS);

  async function findPlace(id: string): Promise<Place> {
    const found = await listSessions(history, { prefix: id }).catch(() => undefined);
    // Several sources can report one session.
    const all = found?.sessions.filter(({ session }) => session === id) ?? [];
    if (all.length > 0 && all.every(includes)) return 'inside';
    return all.some(({ folder }) => folder !== null) ? 'outside' : 'unplaced';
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
    let entry = known.get(session);
    if (entry === undefined || performance.now() > entry.until) {
      const place = await findPlace(session);
      entry = { place, until: place === 'unplaced' ? performance.now() + RECHECK_MS : Infinity };
      known.set(session, entry);
    }
    if (entry.place === 'inside') return wire;
    context.sayOnce(`Showing ${description}.`);
    return entry.place === 'unplaced' ? withoutText(wire) : undefined;
  };
}
