// Converts stored rows to API data. The server hides content afterwards, based on the route's
// schema. Only Events and session titles are filtered here, so their schemas are `prefiltered`.
import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary, StoredEvent, StoredRow } from '@aepkit/history';
import {
  computeOutcome,
  computeStatus,
  findTitle,
  type SessionStatus,
  toOverview,
} from '@aepkit/model/activity';
import type { Request, Session } from '@aepkit/model/api';
import { mayReadContent } from '@aepkit/model/api/server';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { RouteError } from '@aepkit/utils/http';

import { abbreviateHome } from './parameters.js';

/**
 * Throws a `key-needed` RouteError unless the caller has content access. Use it for queries by text
 * or folder, where even the number of hits reveals content.
 */
export function requireContentAccess(caller: Principal): void {
  if (mayReadContent(caller)) return;
  throw new RouteError(
    403,
    'key-needed',
    'searching text and folders needs a key. Send a token, or to pair a browser, run: aep open',
  );
}

/** Returns an Event as a caller may see it. */
export function viewEvent(event: WireEvent, { ceiling = 'full' }: Principal): WireEvent {
  return gateTrusted(event, ceiling);
}

export function viewRequest(row: StoredRow<'requests'>): Request {
  const { answer, answeredBy, answeredVia, ...request } = row;
  return {
    ...request,
    outcome: computeOutcome(row, Date.now()),
    decision: answer,
    decidedBy: answeredBy,
    decidedVia: answeredVia,
  };
}

/** Returns undefined until the session's state has been derived, for example after an upgrade. */
export function viewSession(
  summary: SessionSummary,
  now: number,
  caller: Principal,
): Session | undefined {
  const { activity, marks } = summary;
  if (activity === undefined) return undefined;

  const seenAt = getSeenAt(summary, now);
  // Session titles are content.
  const visibleActivity = mayReadContent(caller)
    ? { ...activity, label: marks.name ?? activity.label }
    : { ...activity, label: null, firstPrompt: null, project: null, folder: null };
  const overview = toOverview(visibleActivity, now, seenAt);
  return {
    sessionId: summary.sessionId,
    sender: summary.sender,
    lastType: summary.lastType,
    pinned: marks.pinned,
    seenAt,
    ...(marks.review && { review: marks.review }),
    ...overview,
    name: findTitle(visibleActivity, summary.sessionId),
    project: abbreviateHome(activity.project),
    worktree: abbreviateHome(activity.worktree),
  };
}

/** Future timestamps come from a wrong clock, in which case arrival order decides what was seen. */
function getSeenAt({ marks, offset, seenOffset, lastTime }: SessionSummary, now: number): number {
  const hasSeenAll = offset <= seenOffset;
  if (hasSeenAll) return lastTime > now ? Math.max(lastTime, marks.seenAt) : marks.seenAt;
  return marks.seenAt > now ? 0 : marks.seenAt;
}

export async function findSummary(
  history: HistoryReader,
  sessionId: number,
): Promise<SessionSummary | undefined> {
  const [summary] = await history.sessions({ sessionId });
  return summary;
}

/** Assumes `working` until the state has been derived, which leaves the rows as stored. */
export function statusOf(summary: SessionSummary | undefined): SessionStatus {
  if (summary?.activity === undefined) return { state: 'working', since: 0, inferred: true };
  return computeStatus(summary.activity, Date.now());
}

/** Like {@link viewSession}, but by id. Returns undefined for an unknown session. */
export async function findSession(
  history: HistoryReader,
  sessionId: number,
  caller: Principal,
): Promise<Session | undefined> {
  const summary = await findSummary(history, sessionId);
  return summary && viewSession(summary, Date.now(), caller);
}

export async function findEvent(
  history: HistoryReader,
  sessionId: number,
  id: string,
): Promise<StoredEvent | undefined> {
  const summary = await findSummary(history, sessionId);
  if (summary === undefined) return undefined;

  const stored = await history.event(summary.source, id);
  return stored?.event.session === summary.session ? stored : undefined;
}

/** Returns the sessions of the latest `limit` open requests, most recent first. */
export async function findAskingSessions(
  history: HistoryReader,
  limit: number,
): Promise<SessionSummary[]> {
  const rows = await history.rows('requests', { outcomes: ['open'], order: 'descending', limit });
  const sessionIds = new Set(rows.map(({ sessionId }) => sessionId));
  const summaries = await Promise.all(
    Array.from(sessionIds, (sessionId) => history.sessions({ sessionId })),
  );
  return summaries.flat();
}

export function unknownSession(): RouteError {
  return new RouteError(404, 'unknown-session', 'there is no such session');
}

export function unknownEvent(): RouteError {
  return new RouteError(404, 'unknown-event', 'the session has no such Event');
}

export function unknownCall(): RouteError {
  return new RouteError(404, 'unknown-call', 'the session has no such call');
}
