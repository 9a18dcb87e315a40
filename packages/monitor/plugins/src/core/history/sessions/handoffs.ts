// Only the session that took over records a handoff. This links both ends.
import type { Session } from '@aepkit/model/api';

import type { Entry } from './catalog.js';

type Links = Pick<Session, 'continues' | 'continuedIn'>;

/** Returns the links of each session that has any, by its id. */
export function linkHandoffs(entries: readonly Entry[]): ReadonlyMap<number, Links> {
  const successors = entries
    .filter(({ continues }) => continues !== undefined)
    .sort((a, b) => a.startedAt - b.startedAt);
  const names = new Set(successors.map(({ continues }) => continues));
  const predecessors = entries.filter(({ session }) => names.has(session));
  // Otherwise any sender could add a link to someone else's session.
  const bySender = new Map(
    predecessors.map((entry) => [`${entry.sender} ${entry.session}`, entry]),
  );

  const links = new Map<number, Links>();
  const link = (from: Entry, name: keyof Links, { sessionId, agent }: Entry): void => {
    links.set(from.sessionId, { ...links.get(from.sessionId), [name]: { sessionId, agent } });
  };
  for (const successor of successors) {
    const predecessor = bySender.get(`${successor.sender} ${successor.continues ?? ''}`);
    if (predecessor === undefined || predecessor === successor) continue;
    link(successor, 'continues', predecessor);
    link(predecessor, 'continuedIn', successor);
  }
  return links;
}
