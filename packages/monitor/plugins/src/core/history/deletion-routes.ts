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
    for (const number of body.bareNumbers ?? []) {
      if ((await history.deletedAt(number)) === undefined) continue;
      const message = `${number} was the id of a session that's already deleted. To delete the session with that number, write "#${number}"`;
      throw new RouteError(409, 'changed', message);
    }
    try {
      const deleted = await history.delete(body.sessionIds);
      // They were never listed, so they don't count.
      const placeholders = await history.placeholders(body.prefixes ?? []);
      if (placeholders.length > 0) await history.delete(placeholders);
      return deleted;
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
