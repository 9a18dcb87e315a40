// Imported, like the timers below, so that it stays real when a plugin's test fakes the clock.
import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';

import { OWNER, type Principal, senderOf } from '@aepkit/access';
import { RouteError } from '@aepkit/utils/http';

/** Concurrent tasks per caller. With two, a single slow task doesn't block the rest. */
const MAX_RUNNING = 2;
/** Queued tasks per caller. */
const MAX_QUEUED = 256;
/** Tasks that block the thread for less than this aren't followed by a pause. */
const PAUSE_THRESHOLD_MS = 10;
const MAX_PAUSE_MS = 200;

interface CallerTasks {
  running: number;
  /** Each function starts a task. */
  readonly queue: (() => void)[];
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

    const tasks = this.#callers.get(sender) ?? { running: 0, queue: [], notBefore: 0 };
    this.#callers.set(sender, tasks);
    await acquireSlot(tasks);

    const baseline = performance.eventLoopUtilization();
    try {
      return await task();
    } finally {
      const busyMs = performance.eventLoopUtilization(baseline).active;
      if (busyMs >= PAUSE_THRESHOLD_MS) {
        tasks.notBefore = performance.now() + Math.min(busyMs, MAX_PAUSE_MS);
      }
      releaseSlot(tasks);
      if (tasks.running === 0) this.#callers.delete(sender);
    }
  }
}

async function acquireSlot(tasks: CallerTasks): Promise<void> {
  if (tasks.running < MAX_RUNNING) {
    tasks.running += 1;
  } else if (tasks.queue.length < MAX_QUEUED) {
    await new Promise<void>((start) => tasks.queue.push(start));
  } else {
    const detail = 'too many requests from this caller are queued. Send fewer at a time';
    throw new RouteError(429, 'rate-limited', detail, { headers: { 'retry-after': '1' } });
  }

  // Yield first, or a synchronous task would finish before the next request is even read.
  await setImmediate();
  // The caller's other running task may extend the pause.
  while (tasks.notBefore > performance.now()) {
    await setTimeout(Math.max(0, tasks.notBefore - performance.now()));
  }
}

function releaseSlot(tasks: CallerTasks): void {
  const start = tasks.queue.shift();
  if (start === undefined) tasks.running -= 1;
  else start();
}
