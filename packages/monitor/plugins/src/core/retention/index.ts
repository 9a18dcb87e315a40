import { integer } from '@aepkit/config';
import type { Deleted, History } from '@aepkit/history';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin, defineService, RouteError } from '@aepkit/plugin';
import { serial } from '@aepkit/utils';
import { freeBytes } from '@aepkit/utils/files';

import { API } from '../api/index.js';
import { describePrune } from '../audit/describe.js';
import { appendAudit } from '../audit/log.js';
import { DAY_MS } from '../history/days.js';
import { forgetDeleted } from '../history/deletion-routes.js';
import { readClock, readLastUse } from './clock.js';

const MB = 1024 ** 2;
const INTERVAL_MS = 3_600_000;
const NOTICE_ID = 'clock-jumped';

/** Lets a plugin protect Events that it has not sent yet. */
export interface Retention {
  /** Protects sessions with Events after the offset that `readOffset` returns. Call in `setup`. */
  keepAfter(readOffset: () => Promise<number>): void;
}

export const RETENTION = defineService<Retention>('@aepkit/monitor/retention');

/** Prunes old, unpinned sessions every hour, or on demand with `POST /api/prune`. */
export const retentionPlugin = definePlugin({
  name: 'retention',
  settings: {
    'keep-days': integer({
      default: 0,
      max: 36_500,
      unit: 'days',
      live: true,
      editable: true,
      help: 'Deletes a session this long after its last Event arrived. 0 means no limit. Pinned sessions are always kept.',
    }),
    'keep-mb': integer({
      default: 0,
      unit: 'MB',
      live: true,
      editable: true,
      help: 'Deletes the oldest sessions from the largest sender when the history exceeds this size. 0 means no limit. Pinned sessions are always kept.',
    }),
  },
  needs: { api: API, history: HISTORY, data: DATA_FOLDER },
  provides: [RETENTION],
  async setup(host, values, { api, history, data }) {
    const { logger, notices, state } = host;
    let { 'keep-days': days, 'keep-mb': megabytes } = values;
    const hasLimit = (): boolean => days !== 0 || megabytes !== 0;
    const offsetReaders: (() => Promise<number>)[] = [];
    let timer: NodeJS.Timeout | undefined;

    const roomMb =
      megabytes === 0 ? Infinity : await findRoomMb(history, data, values['min-free-mb']);
    if (megabytes > roomMb) {
      logger.warn(
        {},
        `the disk only has room for about ${roomMb} MB of history, so it will fill up before the limit of ${megabytes} MB frees any space. Lower keep-mb, or enlarge the disk`,
      );
    }

    const lastUse = await readLastUse(history);
    const inOrder = serial();
    const expiries = serial();
    const stopping = new AbortController();

    /** Returns the expiry cutoff, or undefined if there is no age limit. */
    async function computeCutoff(
      keepDays: number,
      isConfirmed = false,
    ): Promise<number | undefined> {
      const keepMs = keepDays === 0 ? Infinity : keepDays * DAY_MS;
      const { now, trusted, hasJumped } = await readClock(history, {
        keepMs,
        lastUse,
        isConfirmed,
      });
      if (now - trusted <= keepMs) await notices.remove(NOTICE_ID);
      else if (hasJumped) {
        await notices.add({
          id: NOTICE_ID,
          text: `The date has jumped from ${toDate(trusted)} to ${toDate(now)}, so aepkit is holding off on deleting old sessions.`,
          remedy:
            'If the date is right and you want to delete them now, run: aep history prune --trust-clock',
        });
      }
      return keepDays === 0 ? undefined : trusted - keepMs;
    }

    /** Takes the limits as arguments, since the settings can change while it waits. */
    async function prune(
      keepDays: number,
      keepMb: number,
      isConfirmed = false,
      signal?: AbortSignal,
    ): Promise<Deleted> {
      // A full disk keeps the clock from being saved, but that's when `keep-mb` is needed most.
      const before = await inOrder(() => computeCutoff(keepDays, isConfirmed)).catch(
        (error: unknown) => {
          if (keepMb === 0) throw error;
          return undefined;
        },
      );
      const offsets = await Promise.all(offsetReaders.map((read) => read()));
      const retention = {
        keepAfter: offsets.length === 0 ? undefined : Math.min(...offsets),
        before,
        maxBytes: keepMb === 0 ? undefined : keepMb * MB,
      };
      const deleted = await history.prune(retention, signal);
      if (deleted.events > 0) {
        logger.info({ ...deleted }, 'deleted old sessions under the retention settings');
        await forgetDeleted(history, state);
      }
      return deleted;
    }

    async function expire(): Promise<void> {
      const deleted = await prune(days, megabytes, false, stopping.signal);
      if (deleted.events === 0) return;
      const entry = { outcome: 'done', by: 'the monitor', text: describePrune(deleted) } as const;
      await appendAudit(data, entry).catch((err: unknown) => {
        logger.error({ ...entry, err }, 'cannot write the audit log');
      });
    }

    /** The clock is read even without a limit, since one can be set at any time. */
    function tick(): void {
      const task = hasLimit() ? expiries(expire) : inOrder(() => computeCutoff(days));
      task.catch((error: unknown) => logger.warn({ err: error }, 'old sessions cannot be deleted'));
    }

    function restartTimer(): void {
      clearInterval(timer);
      timer = setInterval(tick, INTERVAL_MS).unref();
    }

    host.provide(RETENTION, {
      keepAfter(readOffset) {
        offsetReaders.push(readOffset);
      },
    });
    api(ROUTES['GET /api/storage'], async () => {
      const { usedBytes, sessions, events } = await history.stats();
      return { bytes: usedBytes, sessions, events };
    });
    api(ROUTES['POST /api/prune'], async ({ trustClock, keepDays = days, keepMb = megabytes }) => {
      if (keepDays !== days || keepMb !== megabytes) {
        const detail = 'the limits have changed, so nothing was deleted. Check them, and try again';
        throw new RouteError(409, 'limits-changed', detail);
      }
      if (hasLimit()) return await prune(keepDays, keepMb, trustClock);
      throw new RouteError(409, 'no-limit', 'no limit is set. Set `keep-days` or `keep-mb`');
    });

    return {
      // Wait for `ready`, so that a failed startup never deletes anything.
      ready() {
        tick();
        // Catch up after a restore, or a crash right after a deletion.
        inOrder(() => forgetDeleted(history, state)).catch((error: unknown) => {
          logger.warn({ err: error }, 'cannot remove deleted sessions from the state of plugins');
        });
        restartTimer();
      },
      // A new limit deletes nothing for an hour, which leaves time to fix a typo.
      reload(newValues) {
        ({ 'keep-days': days, 'keep-mb': megabytes } = newValues);
        restartTimer();
      },
      async stop() {
        clearInterval(timer);
        stopping.abort();
        // If the history closed during an expiry, its deletions would miss the audit log.
        await expiries(() => undefined);
        await inOrder(() => undefined);
      },
    };
  },
});

/** Returns how large the history can get before Events are rejected. */
async function findRoomMb(history: History, data: string, minFreeMb = 0): Promise<number> {
  const { databaseBytes } = await history.stats();
  const bytes = databaseBytes + ((await freeBytes(data)) ?? Infinity);
  return Math.max(0, Math.floor(bytes / MB) - minFreeMb);
}

function toDate(time: number): string {
  return new Date(time).toISOString().slice(0, 10);
}
