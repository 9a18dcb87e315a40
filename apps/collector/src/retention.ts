import { type EndpointLog, RouteError } from '@aepkit/endpoint';
import type { Deleted, History } from '@aepkit/history';

import type { ApiPlugin } from './api/api.js';
import { DELETED } from './api/deletion-routes.js';

const DAY_MS = 86_400_000;
const INTERVAL_MS = 3_600_000;

/** Limits from the settings. 0 means no limit. */
export interface RetentionLimits {
  readonly 'keep-days': number;
  readonly 'keep-mb': number;
}

/** Deletes old sessions once an hour, and adds `POST /api/prune`, which does it now. Pinned sessions stay. */
export function retention({ history, limits, log }: { readonly history: History; readonly limits: RetentionLimits; readonly log: EndpointLog }): ApiPlugin {
  const { 'keep-days': days, 'keep-mb': megabytes } = limits;
  const prune = async (): Promise<Deleted> => {
    const deleted = await history.prune({
      ...(days === 0 ? {} : { before: Date.now() - days * DAY_MS }),
      ...(megabytes === 0 ? {} : { maxBytes: megabytes * 1024 ** 2 }),
    });
    if (deleted.sessions > 0) log.info({ ...deleted }, 'old sessions were deleted, as the settings say');
    return deleted;
  };
  return ({ api }) => {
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
