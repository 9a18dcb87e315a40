import { type History } from '@aepkit/history';
import { isHistoryFailure } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import type { StateStore } from '@aepkit/plugin';
import { RouteError } from '@aepkit/utils/http';

export function deletionRoutes(api: AddRoute, history: History, state: StateStore): void {
  api(ROUTES['POST /api/delete'], async ({ body }) => {
    try {
      return await history.delete(body.sessionIds);
    } catch (error) {
      // Keep this message's advice, which `mapHistoryError` would replace with a generic one.
      if (isHistoryFailure(error) && error.code === 'unavailable') {
        throw new RouteError(503, 'unavailable', error.message);
      }
      throw error;
    } finally {
      // A deletion that fails halfway has still removed the sessions.
      await forgetDeleted(history, state);
    }
  });
}

/** Purges deleted sessions from every plugin's state. */
export function forgetDeleted(history: History, state: StateStore): Promise<void> {
  return state.forgetSessions(async ({ agent, session }) =>
    (await history.sessions({ session })).some((summary) => summary.agent === agent),
  );
}
