import type { Principal } from '@aepkit/access';
import { overviewOf, type SessionOverview } from '@aepkit/activity';
import type { SessionSummary } from '@aepkit/history';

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
