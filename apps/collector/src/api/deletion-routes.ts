import { list, number, object, type Schema } from '@aepkit/console/schemas';
import { type Lifecycle, RouteError } from '@aepkit/endpoint';
import { type Deleted, type History, HistoryError } from '@aepkit/history';

import { sentOffset } from '../uplink/sender.js';
import type { AddRoute, CollectorContext } from './api.js';

const MAX_SESSIONS = 10_000;
const MAX_BODY_BYTES = 200_000;

/** Numbers of deleted sessions and Events. */
const DELETED: Schema<Deleted> = object({ sessions: number, events: number });

/** Adds `POST /api/delete`. */
export function deletionRoutes(api: AddRoute, history: History): void {
  const summary = 'deletes the sessions whose keys are in the body, and their text from the disk';
  const body = object({ sessions: list(number) });
  api(
    'POST /api/delete',
    { summary, scope: 'owner', body, maxBodyBytes: MAX_BODY_BYTES, answer: DELETED },
    async ({ body: { sessions } }) => {
      if (!areKeys(sessions)) {
        throw new RouteError(
          400,
          'invalid-parameter',
          `sessions must be a list of up to ${MAX_SESSIONS} keys`,
        );
      }
      try {
        return await history.delete(sessions);
      } catch (error) {
        // This message says what the person has to do. `readError` in api.ts would replace it with
        // a general one.
        if (error instanceof HistoryError && error.code === 'unavailable') {
          throw new RouteError(503, 'unavailable', error.message);
        }
        throw error;
      }
    },
  );
}

function areKeys(value: unknown): value is readonly number[] {
  return (
    Array.isArray(value) &&
    value.length <= MAX_SESSIONS &&
    value.every((key) => Number.isSafeInteger(key))
  );
}

const DAY_MS = 86_400_000;
const INTERVAL_MS = 3_600_000;

/**
 * Deletes old sessions once an hour, and adds `POST /api/prune`, which does it now. It keeps pinned
 * sessions, and sessions that the uplink has not sent.
 */
export function retention({
  api,
  history,
  settings,
  centre,
  log,
}: CollectorContext): Lifecycle | undefined {
  // These two settings change only with a restart. 0 means no limit.
  const { 'keep-days': days, 'keep-mb': megabytes } = settings.current();
  const prune = async (): Promise<Deleted> => {
    const deleted = await history.prune({
      keepAfter: centre && (await sentOffset(history, centre)),
      before: days === 0 ? undefined : Date.now() - days * DAY_MS,
      maxBytes: megabytes === 0 ? undefined : megabytes * 1024 ** 2,
    });
    if (deleted.sessions > 0) {
      log.info({ ...deleted }, 'old sessions were deleted, as the settings say');
    }
    return deleted;
  };
  api(
    'POST /api/prune',
    {
      summary: 'deletes old sessions now, as the settings `keep-days` and `keep-mb` say',
      scope: 'owner',
      answer: DELETED,
    },
    async () => {
      if (days === 0 && megabytes === 0) {
        throw new RouteError(
          409,
          'no-limit',
          'no limit is set. Set `keep-days` or `keep-mb`, and start the collector again',
        );
      }
      return await prune();
    },
  );
  if (days === 0 && megabytes === 0) return undefined;
  const run = (): void =>
    void prune().catch((error: unknown) =>
      log.warn({ err: error }, 'old sessions cannot be deleted'),
    );
  run();
  const timer = setInterval(run, INTERVAL_MS).unref();
  return { close: () => clearInterval(timer) };
}
