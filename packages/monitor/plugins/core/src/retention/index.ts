import { ROUTES } from '@aepkit/api';
import { integer } from '@aepkit/config';
import type { Deleted } from '@aepkit/history';
import { definePlugin, defineService, RouteError } from '@aepkit/plugin';
import { HISTORY } from '@aepkit/storage';

import { API } from '../api/index.js';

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
export const RETENTION = defineService<Retention>('@aepkit/plugin-core/retention');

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
      live: true,
      editable: true,
      help: 'Deletes a session this long after its last Event arrived. 0 keeps all sessions. Pinned sessions stay.',
    }),
    'keep-mb': integer({
      default: 0,
      unit: 'MB',
      live: true,
      editable: true,
      help: 'Deletes the oldest sessions of the largest sender when the history is larger. 0 keeps all sessions. Pinned sessions stay.',
    }),
  },
  needs: { api: API, history: HISTORY },
  provides: [RETENTION],
  setup(host, values, { api, history }) {
    const { log } = host;
    let { 'keep-days': days, 'keep-mb': megabytes } = values;
    const hasLimit = (): boolean => days !== 0 || megabytes !== 0;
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

    function restartTimer(): void {
      clearInterval(timer);
      if (hasLimit()) timer = setInterval(pruneInBackground, INTERVAL_MS).unref();
    }

    host.provide(RETENTION, {
      keepAfter(readOffset) {
        offsetReaders.push(readOffset);
      },
    });
    api(ROUTES['GET /api/storage'], async () => {
      const { databaseBytes, walBytes, sessions, events } = await history.stats();
      return { bytes: databaseBytes + walBytes, sessions, events };
    });
    api(ROUTES['POST /api/prune'], async () => {
      if (hasLimit()) return await prune();
      throw new RouteError(409, 'no-limit', 'no limit is set. Set `keep-days` or `keep-mb`');
    });

    return {
      // Not in `start`: a start that fails later must not have deleted anything.
      ready() {
        if (hasLimit()) pruneInBackground();
        restartTimer();
      },
      // A new limit deletes nothing for an hour, so that a typing error can be corrected.
      reload(changed) {
        ({ 'keep-days': days, 'keep-mb': megabytes } = changed);
        restartTimer();
      },
      stop: () => clearInterval(timer),
    };
  },
});
