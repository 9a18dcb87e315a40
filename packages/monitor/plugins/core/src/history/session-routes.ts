import { viewTurn } from '@aepkit/activity';
import { ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { HistoryReader, SessionSummary } from '@aepkit/history';

import { sessionsWith } from './find-routes.js';
import { readTimeline } from './overview.js';
import { expandFolders, formatCursor, parseCursor, readFilter } from './parameters.js';
import {
  findEvent,
  requireContentRight,
  unknownEvent,
  unknownSession,
  viewEvent,
  viewSession,
  viewSessions,
} from './views.js';

/** Turns in the details of a session. */
const MAX_TURNS = 500;

const EVENT_HEADERS = {
  'content-type': 'application/json',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
};

/** Adds the routes for sessions: what agents did, and what they do now. */
export function sessionRoutes(api: AddRoute, history: HistoryReader): void {
  listRoute(api, history);

  api(ROUTES['GET /api/sessions/{sessionId}'], async ({ sessionId }, caller) => {
    const [session] = await viewSessions(history, [sessionId], caller);
    if (session === undefined) throw unknownSession();

    const query = { sessionId, order: 'descending', limit: MAX_TURNS } as const;
    const rows = await history.rows('turns', query);
    // Turns are numbered in the order of arrival, and an import can add past turns after newer
    // ones.
    const turns = rows.toSorted((a, b) => b.startedAt - a.startedAt || b.number - a.number);
    return { now: Date.now(), session, turns: turns.map((turn) => viewTurn(turn, session)) };
  });

  api(ROUTES['GET /api/sessions/{sessionId}/overview'], ({ sessionId }) =>
    readTimeline(history, sessionId, Date.now()),
  );

  api(ROUTES['GET /api/sessions/{sessionId}/events/{id}'], async ({ sessionId, id }, caller) => {
    const event = await findEvent(history, sessionId, id);
    if (event === undefined) throw unknownEvent();
    // The stored JSON text keeps numbers that parsing would round.
    const headers = { ...EVENT_HEADERS, 'aep-sender': event.sender };
    return new Response(viewEvent(event, caller).json, { headers });
  });
}

function listRoute(api: AddRoute, history: HistoryReader): void {
  api(ROUTES['GET /api/sessions'], async (input, caller) => {
    const { text, folder, state, limit } = input;
    const filter = readFilter(input.filter);
    const cursor = input.before === undefined ? undefined : parseCursor(input.before);
    if (folder !== undefined || text !== undefined) requireContentRight(caller);

    const now = Date.now();
    // Read the revision before the sessions. A client continues `/api/changes` from it, and so also
    // gets the changes made during this request.
    const revision = history.revision();
    const summaries = await history.sessions({
      prefix: input.prefix,
      folders: expandFolders(folder),
      since: input.since,
      until: input.until,
      before: cursor,
      limit,
    });

    const isSearch = text !== undefined || filter !== undefined;
    const { found, next = cursorAfter(summaries[limit - 1]) } = isSearch
      ? await sessionsWith(history, summaries, {
          text,
          matches: (event) => filter?.matches(event) !== false,
          cursor,
        })
      : { found: summaries };

    const sessions = found
      .flatMap((summary) => viewSession(summary, now, caller) ?? [])
      .filter((session) => state === undefined || state.includes(session.state));
    return { now, revision, sessions, next: next && formatCursor(next) };
  });
}

/** Returns where the next page begins. Without a last session, the page was not full. */
function cursorAfter(last: SessionSummary | undefined) {
  return last && { lastTime: last.lastTime, sessionId: last.sessionId };
}
