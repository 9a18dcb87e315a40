import type { CollectorValues } from '@aepkit/config';
import { list, number, object, type Schema } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import { type Deleted, type History, HistoryError } from '@aepkit/history';

import type { UplinkSettings } from '../uplink/centre.js';
import { sentOffset } from '../uplink/sender.js';
import type { AddRoute, ApiPlugin } from './api.js';
import { jsonBody } from './parameters.js';

const MAX_SESSIONS = 10_000;
const MAX_BODY_BYTES = 200_000;

/** Numbers of deleted sessions and Events. */
const DELETED: Schema<Deleted> = object({ sessions: number, events: number });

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

const DAY_MS = 86_400_000;
const INTERVAL_MS = 3_600_000;

/** Deletes old sessions once an hour, and adds `POST /api/prune`, which does it now. Pinned sessions stay, and those that the uplink has not sent. */
export function retention(history: History, { 'keep-days': days, 'keep-mb': megabytes }: CollectorValues, uplink: UplinkSettings | undefined): ApiPlugin {
  return ({ api, log }) => {
    const prune = async (): Promise<Deleted> => {
      const deleted = await history.prune({
        keepAfter: uplink && (await sentOffset(history, uplink)),
        before: days === 0 ? undefined : Date.now() - days * DAY_MS,
        maxBytes: megabytes === 0 ? undefined : megabytes * 1024 ** 2,
      });
      if (deleted.sessions > 0) log.info({ ...deleted }, 'old sessions were deleted, as the settings say');
      return deleted;
    };
    api('POST /api/prune', { summary: 'deletes old sessions now, as the settings `keep-days` and `keep-mb` say', scope: 'owner', answer: DELETED }, async () => {
      if (days === 0 && megabytes === 0) throw new RouteError(409, 'no-limit', 'no limit is set. Set `keep-days` or `keep-mb`, and start the collector again');
      return await prune();
    });
    if (days === 0 && megabytes === 0) return undefined;
    const run = (): void => {
      prune().catch((error: unknown) => {
        log.warn({ err: error }, 'old sessions cannot be deleted');
      });
    };
    run();
    const timer = setInterval(run, INTERVAL_MS).unref();
    return {
      close: () => {
        clearInterval(timer);
      },
    };
  };
}
