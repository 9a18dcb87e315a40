import { type History } from '@aepkit/history';
import { isHistoryFailure } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { defineService, type StateStore } from '@aepkit/plugin';
import { RouteError } from '@aepkit/utils/http';

type OnDelete = (erase: () => Promise<void>) => void;

/** Makes a deletion wait for a plugin to erase what it keeps outside the history and its state. */
export const ON_DELETE = defineService<OnDelete>('@aepkit/monitor/on-delete');

export function deletionRoutes(api: AddRoute, history: History, state: StateStore): OnDelete {
  const erasers: (() => Promise<void>)[] = [];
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
      await Promise.all([forgetDeleted(history, state), ...erasers.map((erase) => erase())]);
    }
  });
  return (erase) => void erasers.push(erase);
}

/** Purges deleted sessions from every plugin's state. */
export function forgetDeleted(history: History, state: StateStore): Promise<void> {
  return state.forgetSessions(async ({ agent, session }) =>
    (await history.sessions({ session })).some((summary) => summary.agent === agent),
  );
}
