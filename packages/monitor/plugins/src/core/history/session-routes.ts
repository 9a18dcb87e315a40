import { viewTurn } from '@aepkit/model/activity';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';

import type { CatalogReader } from './sessions/catalog.js';
import { viewSessions } from './sessions/rows.js';
import { findEvent, unknownEvent, unknownSession, viewEvent } from './views.js';

const MAX_TURNS = 500;

const EVENT_HEADERS = {
  'content-type': 'application/json',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
};

export function sessionRoutes(api: AddRoute, history: CatalogReader): void {
  api(ROUTES['GET /api/sessions/{sessionId}'], async ({ sessionId }, caller) => {
    const [session] = await viewSessions(history, await history.sessions({ sessionId }), caller);
    if (session === undefined) throw unknownSession();

    const query = { sessionId, order: 'descending', limit: MAX_TURNS } as const;
    const rows = await history.rows('turns', query);
    // Turns are numbered in the order of arrival, and an import can add past turns after newer
    // ones.
    const turns = rows.toSorted((a, b) => b.startedAt - a.startedAt || b.number - a.number);
    return { now: Date.now(), session, turns: turns.map((turn) => viewTurn(turn, session)) };
  });

  api(ROUTES['GET /api/sessions/{sessionId}/events/{id}'], async ({ sessionId, id }, caller) => {
    const event = await findEvent(history, sessionId, id);
    if (event === undefined) throw unknownEvent();
    // Send the stored JSON as is, since parsing it would round large numbers.
    const headers = { ...EVENT_HEADERS, 'aep-sender': event.sender };
    return new Response(viewEvent(event, caller).json, { headers });
  });
}
