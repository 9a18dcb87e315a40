import { ROUTES } from '@aepkit/api';
import { integer } from '@aepkit/config';
import type { Deleted } from '@aepkit/history';
import { definePlugin, defineService, RouteError } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-api';
import { HISTORY } from '@aepkit/storage';

const DAY_MS = 86_400_000;
const MB = 1024 ** 2;
const INTERVAL_MS = 3_600_000;

/** Lets a plugin protect Events that it has not sent yet. */
export interface Retention {
  /**
   * Keeps each session that has an Event after the offset that `readOffset` returns. Call it in
   * `setup`.
   */
  keepAfter(readOffset: () => Promise<number>): void;
}

/** See {@link Retention}. */
export const RETENTION = defineService<Retention>('@aepkit/plugin-retention');

/**
 * Deletes old sessions once an hour, and adds `POST /api/prune`, which does it now. It keeps pinned
 * sessions.
 */
export const retentionPlugin = definePlugin({
  name: 'retention',
  settings: {
    'keep-days': integer({
      default: 0,
      max: 36_500,
      unit: 'days',
      help: 'Deletes a session this long after its last Event arrived. 0 keeps all sessions. Pinned sessions stay.',
    }),
    'keep-mb': integer({
      default: 0,
      unit: 'MB',
      help: 'Deletes the oldest sessions of the largest sender when the history is larger. 0 keeps all sessions. Pinned sessions stay.',
    }),
  },
  needs: { api: API, history: HISTORY },
  provides: [RETENTION],
  setup(host, { 'keep-days': days, 'keep-mb': megabytes }, { api, history }) {
    const { log } = host;
    const hasLimit = days !== 0 || megabytes !== 0;
    const offsetReaders: (() => Promise<number>)[] = [];
    let timer: NodeJS.Timeout | undefined;

    async function prune(): Promise<Deleted> {
      const offsets = await Promise.all(offsetReaders.map((read) => read()));
      const deleted = await history.prune({
        keepAfter: offsets.length === 0 ? undefined : Math.min(...offsets),
        before: days === 0 ? undefined : Date.now() - days * DAY_MS,
        maxBytes: megabytes === 0 ? undefined : megabytes * MB,
      });
      if (deleted.events > 0) {
        log.info({ ...deleted }, 'old sessions were deleted, as the settings say');
      }
      return deleted;
    }

    function pruneInBackground(): void {
      prune().catch((error: unknown) => log.warn({ err: error }, 'old sessions cannot be deleted'));
    }

    host.provide(RETENTION, {
      keepAfter(readOffset) {
        offsetReaders.push(readOffset);
      },
    });
    api(ROUTES['POST /api/prune'], async () => {
      if (hasLimit) return await prune();
      throw new RouteError(
        409,
        'no-limit',
        'no limit is set. Set `keep-days` or `keep-mb`, and start the collector again',
      );
    });

    return {
      // Not in `start`: a start that fails later must not have deleted anything.
      ready() {
        if (!hasLimit) return;
        pruneInBackground();
        timer = setInterval(pruneInBackground, INTERVAL_MS).unref();
      },
      stop: () => clearInterval(timer),
    };
  },
});
