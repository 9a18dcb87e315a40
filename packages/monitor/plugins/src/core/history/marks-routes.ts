// Marks are the user's additions to the history: session names, pins, and what they've seen.
import { timeMs } from '@aepkit/envelope';
import type { History, HistoryReader } from '@aepkit/history';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { findSummary, unknownSession } from './views.js';

const MAX_CLIENT_AHEAD_MS = 300_000;

export function seenRoute(api: AddRoute, history: HistoryReader): void {
  api(ROUTES['GET /api/seen'], async () => ({ seenAt: await readSeenAt(history) }));
}

/** If `seenAt` is in the future, the clock was wrong, so use the time of the last Event seen. */
async function readSeenAt(history: HistoryReader): Promise<number> {
  const seenAt = (await history.checkpoint('seenAt')) ?? 0;
  if (seenAt <= Date.now()) return seenAt;
  const seenOffset = (await history.checkpoint('seenOffset')) ?? 0;
  if (seenOffset === 0) return 0;
  for await (const { event } of history.events({ after: seenOffset - 1 })) {
    return Math.min(timeMs(event.time), Date.now());
  }
  return Date.now();
}

/** Adds `PUT /api/seen`, which applies to all sessions. */
export function markSeenRoute(api: AddRoute, history: History): void {
  api(ROUTES['PUT /api/seen'], async ({ body }) => {
    const now = Date.now();
    if (body.at > now + MAX_CLIENT_AHEAD_MS) {
      throw new RouteError(
        400,
        'invalid-body',
        'at must not be in the future. Check your system clock',
      );
    }

    // A time in the future would mark work as seen that has not happened yet.
    const seenAt = Math.min(Math.floor(body.at), now);
    await history.setCheckpoint('seenOffset', history.offset());
    await history.setCheckpoint('seenAt', seenAt);
    return { seenAt };
  });
}

export function markRoute(api: AddRoute, history: History): void {
  api(ROUTES['PUT /api/sessions/{sessionId}/marks'], async ({ sessionId, body }) => {
    const summary = await findSummary(history, sessionId);
    if (summary === undefined) throw unknownSession();
    const { reviewed } = body;
    if (reviewed !== undefined && (await history.event(summary.source, reviewed)) === undefined) {
      throw new RouteError(404, 'unknown-edit', 'this session has no such edit');
    }

    const marks = defined({
      name: body.name === null ? null : body.name?.trim(),
      pinned: body.pinned,
      seenAt: body.seenAt === undefined ? undefined : Math.floor(body.seenAt),
      review: reviewed === undefined ? undefined : { lastEdit: reviewed, time: Date.now() },
    });
    await history.mark(sessionId, marks);
    const { name, pinned, seenAt } = { ...summary.marks, ...marks };
    return { name, pinned, seenAt };
  });
}
