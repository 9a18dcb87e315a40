import type { Principal } from '@aepkit/access';
import { overviewOf, type SessionOverview } from '@aepkit/activity';
import type { HistoryReader, SessionSummary, StoredEvent } from '@aepkit/history';

import { visibleTo } from './content.js';

/** A session in the API. */
export interface ApiSession extends SessionOverview {
  /** Number of the session in this collector. */
  readonly key: number;
  readonly pinned: boolean;
  /** Up to this time, a person has seen what it did. */
  readonly seenAt: number;
}

/** Returns a session for the API. Undefined until its first Events were read. */
export function viewSession({ key, activity, marks: { name, pinned, seenAt } }: SessionSummary, now: number, reader: Principal): ApiSession | undefined {
  return activity && { key, pinned, seenAt, ...overviewOf(visibleTo(reader, { ...activity, label: name ?? activity.label }), now, seenAt) };
}

/** Returns the sessions with some keys for the API. Unknown ones are left out. */
export async function viewSessions(history: HistoryReader, keys: Iterable<number>, reader: Principal): Promise<ApiSession[]> {
  const summaries = await Promise.all(Array.from(keys, (key) => history.sessions({ key })));
  return summaries.flat().flatMap((summary) => viewSession(summary, Date.now(), reader) ?? []);
}

/** Returns an Event of a session. Undefined if the session has none with this id. */
export async function eventOfSession(history: HistoryReader, key: number, id: string): Promise<StoredEvent | undefined> {
  const [summary] = await history.sessions({ key });
  const stored = summary && (await history.event(summary.source, id));
  return stored?.event.session === summary?.session ? stored : undefined;
}
