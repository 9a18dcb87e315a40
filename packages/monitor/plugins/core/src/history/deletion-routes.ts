import { ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import { type History } from '@aepkit/history';
import { LogError } from '@aepkit/hub/durable';
import type { StateStore } from '@aepkit/plugin';
import { RouteError } from '@aepkit/utils/http';

/** Adds `POST /api/delete`. */
export function deletionRoutes(api: AddRoute, history: History, state: StateStore): void {
  api(ROUTES['POST /api/delete'], async ({ body }) => {
    try {
      return await history.delete(body.sessionIds);
    } catch (error) {
      // This message says what the person has to do. `mapHistoryError` would replace it with a
      // general one.
      if (error instanceof LogError && error.code === 'unavailable') {
        throw new RouteError(503, 'unavailable', error.message);
      }
      throw error;
    } finally {
      // A deletion that fails halfway has still removed the sessions.
      await forgetDeleted(history, state);
    }
  });
}

/** Removes the sessions that the history no longer has from the state of all plugins. */
export function forgetDeleted(history: History, state: StateStore): Promise<void> {
  return state.forgetSessions(async ({ agent, session }) =>
    (await history.sessions({ session })).some((summary) => summary.agent === agent),
  );
}
