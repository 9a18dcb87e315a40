// Marks are what people add to the history: names of sessions, pins, and the time of their last
// look.
import { boolean, number, object, optional, SEEN, stringOrNull } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { History, HistoryReader } from '@aepkit/history';
import { defined } from '@aepkit/utils';

import type { AddRoute } from './api.js';
import { sessionKey } from './parameters.js';
import { lengthOfWait } from './trend-routes.js';

const MAX_NAME_CHARS = 100;
/** Only this many of the latest turns and questions are counted. */
const MAX_ROWS = 5000;
/**
 * Turns are looked up by their start. A turn that began more than this before the last look is not
 * counted.
 */
const LONGEST_TURN_MS = 86_400_000;

/** Adds `GET /api/seen`. */
export function seenRoute(api: AddRoute, history: HistoryReader): void {
  api(
    'GET /api/seen',
    { summary: 'turns and waits since a person looked', scope: 'observe', answer: SEEN },
    async () => {
      const seenAt = (await history.checkpoint('seenAt')) ?? 0;
      const turns = await history.rows('turns', {
        since: seenAt - LONGEST_TURN_MS,
        order: 'descending',
        limit: MAX_ROWS,
        columns: ['endedAt', 'outcome'],
      });
      const ended = turns.filter(({ endedAt }) => endedAt !== null && endedAt > seenAt);
      const requests = await history.rows('requests', {
        since: seenAt,
        order: 'descending',
        limit: MAX_ROWS,
        columns: ['askedAt', 'settledAt', 'expiresAt'],
      });
      const now = Date.now();
      const waitedMs = requests.reduce((sum, request) => sum + lengthOfWait(request, now), 0);
      return {
        seenAt,
        finished: ended.length,
        failed: ended.filter(({ outcome }) => outcome === 'failed').length,
        waitedMs,
      };
    },
  );
}

/** Adds the routes that store marks. */
export function marksRoutes(api: AddRoute, history: History): void {
  api(
    'PUT /api/seen',
    {
      summary: 'marks everything up to a time as seen',
      scope: 'control',
      body: object({ at: number }),
      answer: object({ seenAt: number }),
    },
    async ({ body: { at } }) => {
      // The clock of the browser may be a second ahead.
      if (typeof at !== 'number' || !(at >= 0 && at <= Date.now() + 1000)) {
        throw invalid('at must be a time that has passed, in milliseconds since 1970');
      }
      await history.setCheckpoint('seenAt', Math.floor(at));
      return { seenAt: at };
    },
  );

  const change = {
    summary:
      'changes the name of a session, whether it is pinned, and when a person saw it. `null` removes the name',
    scope: 'control',
    parameters: { key: sessionKey },
    body: object({
      name: optional(stringOrNull),
      pinned: optional(boolean),
      seenAt: optional(number),
    }),
    answer: object({ name: stringOrNull, pinned: boolean, seenAt: number }),
  } as const;
  api('PUT /api/sessions/{key}/marks', change, async ({ key, body: { name, pinned, seenAt } }) => {
    const [session] = await history.sessions({ key });
    if (session === undefined) {
      throw new RouteError(404, 'unknown-session', 'there is no such session');
    }
    const isName = typeof name === 'string' && name.trim() !== '' && name.length <= MAX_NAME_CHARS;
    if (name !== undefined && name !== null && !isName) {
      throw invalid(`name must have 1 to ${MAX_NAME_CHARS} characters, or be null`);
    }
    if (pinned !== undefined && typeof pinned !== 'boolean') {
      throw invalid('pinned must be true or false');
    }
    if (
      seenAt !== undefined &&
      (typeof seenAt !== 'number' || Math.abs(seenAt) > Number.MAX_SAFE_INTEGER)
    ) {
      throw invalid('seenAt must be milliseconds since 1970');
    }
    const marks = defined({
      name: isName ? name.trim() : name,
      pinned,
      seenAt: seenAt && Math.floor(seenAt),
    });
    await history.mark(key, marks);
    return { ...session.marks, ...marks };
  });
}

function invalid(detail: string): RouteError {
  return new RouteError(400, 'invalid-body', detail);
}
