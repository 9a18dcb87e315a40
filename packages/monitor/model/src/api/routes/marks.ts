// Marks are the user's additions to the history: session names, pins, and what they've seen.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, EXPECTED, nullable, NUMBER } from '../schema.js';
import { SESSION_ID } from './parameters.js';

const MAX_NAME_CHARS = 100;

const SEEN = Type.Object({ seenAt: NUMBER });
/** Everything up to `seenAt` is marked as seen. */
export type Seen = Data<typeof SEEN>;

const NAME = nullable(Type.String({ pattern: '\\S', maxLength: MAX_NAME_CHARS }), {
  [EXPECTED]: `a string of 1 to ${MAX_NAME_CHARS} characters, or null`,
});

function time(minimum: number) {
  const maximum = Number.MAX_SAFE_INTEGER;
  return Type.Number({ minimum, maximum, [EXPECTED]: 'a time in milliseconds since 1970' });
}

export const MARK_ROUTES = routeTable(
  defineRoute('GET /api/seen', {
    summary: 'the time up to which everything is marked as seen',
    scope: 'observe',
    response: SEEN,
  }),

  defineRoute('PUT /api/seen', {
    summary: 'marks everything up to a time as seen. A time slightly in the future counts as now',
    scope: 'control',
    body: Type.Object({ at: time(0) }),
    response: SEEN,
  }),

  defineRoute('PUT /api/sessions/{sessionId}/marks', {
    summary:
      'renames or pins a session, or marks it as seen. ' +
      '`null` removes the name. `reviewed` is the `lastEdit` of the changes that they reviewed',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    body: Type.Object({
      name: Type.Optional(NAME),
      pinned: Type.Optional(Type.Boolean()),
      // Senders choose their own timestamps, so a session can predate 1970.
      seenAt: Type.Optional(time(Number.MIN_SAFE_INTEGER)),
      reviewed: Type.Optional(Type.String()),
    }),
    response: Type.Object({ name: CONTENT, pinned: Type.Boolean(), seenAt: NUMBER }),
  }),
);
