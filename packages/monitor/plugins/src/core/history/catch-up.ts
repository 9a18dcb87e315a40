import { type Derived, type HistoryReader, RECENT_MS } from '@aepkit/history';
import { isHistoryFailure } from '@aepkit/history/storage';
import type { AddRoute } from '@aepkit/model/api/server';
import { backgroundTimers, within } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

/**
 * Wraps `api` so that each response reflects every Event acknowledged before the request. Indexing
 * and rebuilds lag behind commits, so handlers wait up to `maxWaitMs` for them, and then respond
 * with 503 `catching-up`.
 */
export function afterCatchingUp(
  api: AddRoute,
  history: HistoryReader,
  maxWaitMs: number,
): AddRoute {
  return (contract, handler, options) => {
    api(
      contract,
      async (input, caller, c) => {
        const part = await neededPart(history, contract.path, input);
        const isReady = await within(backgroundTimers, maxWaitMs, catchUp(history, part));
        if (isReady) return handler(input, caller, c);

        throw new RouteError(
          503,
          'catching-up',
          'the history is still catching up after an import or an upgrade. Try again in a moment',
          { headers: { 'retry-after': '1' } },
        );
      },
      options,
    );
  };
}

/**
 * An upgrade rebuilds old sessions last. What agents are doing now doesn't wait for that, and
 * neither does a session that has been rebuilt. Searches and older totals do, or they'd be wrong.
 */
async function neededPart(history: HistoryReader, path: string, input: object): Promise<Derived> {
  if ('text' in input) return 'search';
  if ('finding' in input) return 'rows';
  const { since = 0 } = input as { readonly since?: number };
  if (path === '/api/usage' && since > Date.now() - RECENT_MS) return 'recent';
  if (/^\/api\/(?:sessions$|facets$|projects$|seen$|requests)/.test(path)) return 'recent';
  if (!('sessionId' in input) || typeof input.sessionId !== 'number') return 'rows';
  const [summary] = await history.sessions({ sessionId: input.sessionId });
  return summary !== undefined && summary.activity === undefined ? 'rows' : 'recent';
}

async function catchUp(history: HistoryReader, part: Derived): Promise<true> {
  try {
    await history.caughtUp(part);
  } catch (error) {
    // Fall back to stale rows. On a full disk, the user needs the session list to delete some.
    if (!isHistoryFailure(error)) throw error;
  }
  return true;
}
