import { RouteError } from '@aepkit/endpoint';
import { backgroundTimers, within } from '@aepkit/envelope/internal';
import { HistoryError, type HistoryReader } from '@aepkit/history';

import type { AddRoute } from './api.js';

/**
 * Returns a function that adds routes whose answers have every Event that was acknowledged before the request. The history derives turns, calls and
 * the search after a commit, so these routes wait for that. After `maxWaitMs`, they answer 503 `catching-up`.
 */
export function afterCatchingUp(api: AddRoute, history: HistoryReader, maxWaitMs: number): AddRoute {
  return (name, declaration, handle) => api(name, declaration, async (parameters, caller, c) => {
    const caughtUp = history.caughtUp('text' in parameters ? 'search' : 'rows').catch((error: unknown) => {
      // If the disk is full, people need the list of sessions to delete some.
      if (!(error instanceof HistoryError)) throw error;
    });
    if (await within(backgroundTimers, maxWaitMs, caughtUp.then(() => true))) return await handle(parameters, caller, c);
    throw new RouteError(503, 'catching-up', 'the history still reads many new Events, as after an import or an upgrade. Try again in a moment', { 'retry-after': '1' });
  });
}
