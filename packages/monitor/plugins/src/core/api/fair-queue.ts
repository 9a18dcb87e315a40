// Imported, like the timers below, so that it stays real when a plugin's test fakes the clock.
import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';

import { OWNER, type Principal, senderOf } from '@aepkit/access';
import { RouteError } from '@aepkit/utils/http';
import pLimit, { type LimitFunction } from 'p-limit';

/** Concurrent tasks per caller. With two, a single slow task doesn't block the rest. */
const MAX_RUNNING = 2;
/** Queued tasks per caller. */
const MAX_QUEUED = 256;
/** Tasks that block the thread for less than this aren't followed by a pause. */
const PAUSE_THRESHOLD_MS = 10;
const MAX_PAUSE_MS = 200;

interface CallerTasks {
  readonly limit: LimitFunction;
  /** When the current pause ends, on the `performance.now()` clock. */
  notBefore: number;
}

/**
 * Stops one caller from starving the others with main-thread work such as queries. Each caller runs
 * at most two tasks at a time, and a long task is followed by an equally long pause, up to 200 ms.
 * The owner's tasks never wait.
 *
 * @example
 * ```ts
 * const reports = new FairQueue();
 * const report = await reports.run(caller, () => buildReport(query));
 * ```
 */
export class FairQueue {
  /** By sender. Idle callers are removed. */
  readonly #callers = new Map<string, CallerTasks>();

  /**
   * Runs a task when it's the caller's turn.
   *
   * @throws {@link RouteError} `rate-limited` (429) if the caller already has 256 tasks queued
   */
  async run<T>(caller: Principal, task: () => Promise<T>): Promise<T> {
    const sender = senderOf(caller);
    if (sender === OWNER) return await task();

    const tasks = this.#callers.get(sender) ?? { limit: pLimit(MAX_RUNNING), notBefore: 0 };
    this.#callers.set(sender, tasks);
    if (tasks.limit.pendingCount >= MAX_QUEUED) {
      const detail = 'too many requests from this caller are queued. Send fewer at a time';
      throw new RouteError(429, 'rate-limited', detail, { headers: { 'retry-after': '1' } });
    }
    return await tasks.limit(async () => {
      try {
        return await runAfterPause(tasks, task);
      } finally {
        if (tasks.limit.activeCount + tasks.limit.pendingCount === 1) this.#callers.delete(sender);
      }
    });
  }
}

async function runAfterPause<T>(tasks: CallerTasks, task: () => Promise<T>): Promise<T> {
  // Yield first, or a synchronous task would finish before the next request is even read.
  await setImmediate();
  // The caller's other running task may extend the pause.
  while (tasks.notBefore > performance.now()) {
    await setTimeout(Math.max(0, tasks.notBefore - performance.now()));
  }

  const baseline = performance.eventLoopUtilization();
  try {
    return await task();
  } finally {
    const busyMs = performance.eventLoopUtilization(baseline).active;
    if (busyMs >= PAUSE_THRESHOLD_MS) {
      tasks.notBefore = performance.now() + Math.min(busyMs, MAX_PAUSE_MS);
    }
  }
}
