// The work of a process in the background: it follows the commits of the others, derives tables,
// and removes what is no longer needed.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';

import { delay, systemTimers, withDeadline } from '@aepkit/utils';

import { checkDurability, type Database } from './database.js';
import { derive } from './derive.js';
import { tidy } from './edits.js';
import type { SharedLog } from './shared-log.js';

const POLL_MS = 1000;
const TIDY_MS = 600_000;
/**
 * If commits arrive during a round of `derive`, the pause after it is this many times as long as
 * the round, up to `POLL_MS`.
 */
const COMMIT_SHARE = 3;

/** Options of {@link follow}. */
export interface FollowOptions {
  /** Ends the work. */
  readonly signal: AbortSignal;
  /** Called with the payload of each `NOTIFY`. */
  readonly onNotice: (payload: string | undefined) => void;
  readonly onError: ((error: unknown) => void) | undefined;
  readonly onWarning: ((message: string) => void) | undefined;
}

/** Follows the commits of other processes, and derives tables, until the signal comes. */
export async function follow(
  db: Database,
  log: SharedLog,
  { signal, onNotice, onError, onWarning }: FollowOptions,
): Promise<void> {
  const worker = randomUUID();
  let tidyAt = performance.now() + TIDY_MS;
  let hasFailed = false;

  async function deriveOrWait(start: number): Promise<void> {
    const { head } = log;
    if (head.derived >= head.pos) {
      await waitFor(log, 'commit', signal);
      return;
    }

    const hasLease = await derive(db.log, worker, head);
    if (!hasLease) {
      await delay(systemTimers, POLL_MS, signal);
      return;
    }

    log.notify();
    if (log.head.pos > head.pos) {
      const pauseMs = Math.min(POLL_MS, COMMIT_SHARE * (performance.now() - start));
      await delay(systemTimers, pauseMs, signal);
    }
  }

  while (!signal.aborted) {
    const start = performance.now();
    try {
      db.listen(onNotice);
      await log.sync();
      await deriveOrWait(start);
      if (start > tidyAt) {
        tidyAt = start + TIDY_MS;
        const upkeep = Promise.all([tidy(db.read), checkDurability(db.read, onWarning)]);
        upkeep.catch((error: unknown) => onError?.(error));
      }
      hasFailed = false;
    } catch (error) {
      if (!hasFailed) onError?.(error);
      hasFailed = true;
      await delay(systemTimers, POLL_MS, signal);
    }
  }

  // Release the lease, so that another process can derive now. If the update fails, the lease
  // expires instead.
  const release = "UPDATE state SET lease = '-infinity' WHERE holder = $1";
  await db.log(release, worker).catch(() => undefined);
}

/** Resolves when the log emits this name, or when it is time to poll. */
export async function waitFor(
  log: SharedLog,
  name: 'commit' | 'change',
  signal: AbortSignal,
): Promise<void> {
  await withDeadline(systemTimers, POLL_MS, signal, (deadline) =>
    once(log, name, { signal: deadline }).catch(() => undefined),
  );
}
