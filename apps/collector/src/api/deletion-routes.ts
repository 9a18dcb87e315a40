import { ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { Lifecycle } from '@aepkit/endpoint';
import { type Deleted, type History, HistoryError } from '@aepkit/history';
import { RouteError } from '@aepkit/utils/http';

import { sentOffset } from '../uplink/sender.js';
import type { CollectorContext } from './api.js';

const DAY_MS = 86_400_000;
const INTERVAL_MS = 3_600_000;

/** Adds `POST /api/delete`. */
export function deletionRoutes(api: AddRoute, history: History): void {
  api(ROUTES['POST /api/delete'], async ({ body }) => {
    try {
      return await history.delete(body.sessionIds);
    } catch (error) {
      // This message says what the person has to do. `readError` would replace it with a general
      // one.
      if (error instanceof HistoryError && error.code === 'unavailable') {
        throw new RouteError(503, 'unavailable', error.message);
      }
      throw error;
    }
  });
}

/**
 * Deletes old sessions once an hour, and adds `POST /api/prune`, which does it now. It keeps pinned
 * sessions, and sessions that the uplink has not sent.
 */
export function retention(collector: CollectorContext): Lifecycle | undefined {
  const { api, history, settings, centre, log } = collector;
  // These two settings change only with a restart. 0 means no limit.
  const { 'keep-days': days, 'keep-mb': megabytes } = settings.current();
  const hasLimit = days !== 0 || megabytes !== 0;

  async function prune(): Promise<Deleted> {
    const deleted = await history.prune({
      keepAfter: centre && (await sentOffset(history, centre)),
      before: days === 0 ? undefined : Date.now() - days * DAY_MS,
      maxBytes: megabytes === 0 ? undefined : megabytes * 1024 ** 2,
    });
    if (deleted.sessions > 0) {
      log.info({ ...deleted }, 'old sessions were deleted, as the settings say');
    }
    return deleted;
  }

  function pruneInBackground(): void {
    prune().catch((error: unknown) => log.warn({ err: error }, 'old sessions cannot be deleted'));
  }

  api(ROUTES['POST /api/prune'], async () => {
    if (hasLimit) return await prune();
    throw new RouteError(
      409,
      'no-limit',
      'no limit is set. Set `keep-days` or `keep-mb`, and start the collector again',
    );
  });
  if (!hasLimit) return undefined;

  pruneInBackground();
  const timer = setInterval(pruneInBackground, INTERVAL_MS).unref();
  return { close: () => clearInterval(timer) };
}
