import type { CollectorValues } from '@aepkit/config';
import { RouteError } from '@aepkit/endpoint';
import type { Deleted, History } from '@aepkit/history';

import type { ApiPlugin } from './api/api.js';
import { DELETED } from './api/deletion-routes.js';
import type { UplinkSettings } from './uplink/centre.js';
import { sentOffset } from './uplink/sender.js';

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
