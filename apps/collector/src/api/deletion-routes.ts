import { RouteError } from '@aepkit/endpoint';
import { type Deleted, type History, HistoryError } from '@aepkit/history';

import type { AddRoute } from './api.js';
import { jsonBody } from './body.js';
import { list, number, object, type Schema } from './schema.js';

const MAX_SESSIONS = 10_000;
const MAX_BODY_BYTES = 200_000;

/** Numbers of deleted sessions and Events. */
export const DELETED: Schema<Deleted> = object({ sessions: number, events: number });

/** Adds `POST /api/delete`. */
export function deletionRoutes(api: AddRoute, history: History): void {
  const body = object({ sessions: list(number) });
  api('POST /api/delete', { summary: 'deletes the sessions whose keys are in the body, and their text from the disk', scope: 'owner', body, answer: DELETED }, async (_parameters, _caller, c) => {
    const { sessions } = await jsonBody(c, MAX_BODY_BYTES);
    if (!areKeys(sessions)) throw new RouteError(400, 'invalid-parameter', `sessions must be a list of up to ${MAX_SESSIONS} keys`);
    try {
      return await history.delete(sessions);
    } catch (error) {
      // It says what the person has to do.
      if (error instanceof HistoryError && error.code === 'unavailable') throw new RouteError(503, 'unavailable', error.message);
      throw error;
    }
  });
}

function areKeys(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.length <= MAX_SESSIONS && value.every((key) => Number.isSafeInteger(key));
}
