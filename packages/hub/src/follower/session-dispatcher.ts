import { backgroundTimers, coalesced, delay, Wakeup } from '@aepkit/utils';

import type { Dispatcher, Entry, Progress, TurnContext } from './contracts.js';
import { limitConcurrency } from './limit-concurrency.js';
import { tooManySessionsError } from './losses.js';
import { rereadPage } from './reread.js';
import { type SessionHandling, SessionWorker, type WorkerContext } from './session-worker.js';

/** A slow call no longer counts, or calls that never return would end all others. */
const MAX_CALLS = 500;
/** The part of those that may be retries, so that hanging ones leave room for healthy sessions. */
const MAX_RETRIES = MAX_CALLS / 2;
/** With this many sessions that have unhandled Events, later Events wait in the log. */
const MAX_SESSIONS = 10_000;
/** For the Events in memory, in UTF-16 code units of JSON. One more page may exceed it. */
const MAX_SIZE = 16_777_216;
/** The part of that which failing sessions may fill with Events that the log may not replay. */
const MAX_KEPT_SIZE = MAX_SIZE / 2;
/** If memory is full for this long, the sessions whose calls haven't returned make room. */
const STALL_MS = 1000;

/**
 * Gives each session with unhandled Events a worker, so that a failing Event holds up no other
 * session. When memory is full, the largest queues leave their Events to the log, and read them
 * back later. If none can, `dispatch` waits instead.
 */
export class SessionDispatcher implements Dispatcher {
  readonly #context: WorkerContext;
  readonly #workers = new Map<string | undefined, SessionWorker>();
  readonly #running = new Set<Promise<void>>();
  /** Workers that may be waiting for a read. */
  readonly #reading = new Set<SessionWorker>();
  readonly #changed = new Wakeup();
  #size = 0;
  #hasReportedLimit = false;
  #isWatchingStalls = false;
  #isStopping = false;

  constructor(turn: TurnContext, handling: SessionHandling) {
    this.#context = {
      ...turn,
      ...handling,
      limitCalls: limitConcurrency(MAX_CALLS),
      limitRetries: limitConcurrency(MAX_RETRIES),
      isStopping: () => this.#isStopping,
      requestRead: (worker) => {
        this.#reading.add(worker);
        void this.#reread();
      },
      onResize: (change) => {
        this.#size += change;
        if (change < 0) this.#changed.wake();
      },
      onBackoff: () => this.#changed.wake(),
    };
    const hurry = (): void => {
      this.#changed.wake();
      for (const worker of this.#workers.values()) worker.wake();
    };
    turn.closing.addEventListener('abort', hurry);
    turn.ended.addEventListener('abort', () => {
      turn.closing.removeEventListener('abort', hurry);
      hurry();
    });
  }

  resume({ offset, sessions }: Progress): void {
    for (const [session, after] of sessions) {
      if (after >= offset) continue;
      const worker = new SessionWorker(this.#context, session);
      worker.queue.unread = { after, upTo: offset };
      this.#start(worker);
    }
  }

  dispatch(entries: readonly Entry[]): Promise<void> {
    const { name, report } = this.#context;
    // Not at each page, while the count hovers around the limit.
    if (this.#workers.size < MAX_SESSIONS / 2) this.#hasReportedLimit = false;
    if (this.#workers.size >= MAX_SESSIONS && !this.#hasReportedLimit) {
      this.#hasReportedLimit = true;
      report(tooManySessionsError(name, MAX_SESSIONS));
    }
    const pushAll = (): void => entries.forEach((entry) => this.#push(entry));
    return this.#whenRoom(pushAll, MAX_SESSIONS);
  }

  behind(): Progress['sessions'] {
    return [...this.#workers.values()].flatMap(({ queue: { session, place } }) =>
      session === undefined || place === undefined ? [] : [[session, place] as const],
    );
  }

  hasUnreplayable(): boolean {
    return [...this.#workers.values()].some(({ hasUnreplayable }) => hasUnreplayable);
  }

  async checkRetention(): Promise<void> {
    const { log, ended } = this.#context;
    const workers = [...this.#workers.values()]
      .filter(({ offsetToCheck }) => offsetToCheck !== undefined)
      .sort((a, b) => (a.offsetToCheck ?? 0) - (b.offsetToCheck ?? 0));
    for (const worker of workers) {
      if (ended.aborted) return;
      // A durable log drops its oldest Events first, so one read usually covers all sessions.
      if ((await worker.checkRetention()) === 'retained' && log.durable === true) return;
    }
  }

  stop(): void {
    this.#isStopping = true;
    for (const worker of this.#workers.values()) worker.wake();
  }

  async settled(): Promise<void> {
    await Promise.all(this.#running);
  }

  #push(entry: Entry): void {
    const { session } = entry.wire.event;
    const existing = this.#workers.get(session);
    const worker = existing ?? new SessionWorker(this.#context, session);
    worker.push(entry);
    if (existing === undefined) this.#start(worker);
  }

  #start(worker: SessionWorker): void {
    const { session } = worker.queue;
    this.#workers.set(session, worker);
    const running = worker.run(() => {
      this.#workers.delete(session);
      this.#changed.wake();
    });
    this.#running.add(running);
    void running.then(() => this.#running.delete(running));
  }

  /** Serves the session that's furthest behind first, so that it joins the others. */
  readonly #reread = coalesced(async () => {
    const { ended, retry } = this.#context;
    while (this.#reading.size > 0 && !ended.aborted) {
      await this.#whenRoom(() =>
        retry(async () => {
          const first = this.#findFirstReader();
          if (first !== undefined) {
            await rereadPage(this.#context, first, [...this.#workers.values()]);
          }
        }),
      );
    }
  });

  /** Also forgets the workers that are no longer waiting. */
  #findFirstReader(): SessionWorker | undefined {
    let first: SessionWorker | undefined;
    let lowest = Infinity;
    for (const worker of this.#reading) {
      const after = worker.queue.first === undefined ? worker.wanted?.after : undefined;
      if (after === undefined) {
        this.#reading.delete(worker);
      } else if (after < lowest) {
        first = worker;
        lowest = after;
      }
    }
    return first;
  }

  /** Runs `task` once there's room in memory, unless the turn ends first. */
  async #whenRoom(task: () => void | Promise<void>, maxSessions = Infinity): Promise<void> {
    while (!this.#context.ended.aborted) {
      if (this.#size >= MAX_SIZE) this.#freeMemory();
      if (this.#size < MAX_SIZE && this.#workers.size < maxSessions) {
        await task();
        return;
      }
      if (this.#size >= MAX_SIZE) void this.#unloadStalled();
      await this.#changed.wait();
    }
  }

  /** A session that's merely busy keeps its Events, which the log might drop in the meantime. */
  async #unloadStalled(): Promise<void> {
    const { log, ended } = this.#context;
    if (log.durable !== true || this.#isWatchingStalls) return;
    this.#isWatchingStalls = true;
    const before = Array.from(
      this.#workers.values(),
      (worker) => [worker, worker.handled] as const,
    );
    await delay(backgroundTimers, STALL_MS, ended);
    const stalled = before.flatMap(([worker, handled]) =>
      handled === worker.handled && !worker.hasUnreplayable ? worker : [],
    );
    for (const worker of stalled.sort(largestFirst)) if (this.#size >= MAX_SIZE) worker.unload();
    this.#isWatchingStalls = false;
    this.#changed.wake();
  }

  #freeMemory(): void {
    const failing = [...this.#workers.values()].filter(({ isFailing }) => isFailing);
    // The burst that has filled our memory may also evict their Events from a log in memory.
    if (this.#context.log.durable !== true && totalSize(failing) <= MAX_KEPT_SIZE) return;

    const waiting = failing.filter(({ isBackingOff }) => isBackingOff).sort(largestFirst);
    for (const worker of waiting) {
      worker.unload();
      if (this.#size < MAX_SIZE) return;
    }
    // Only these are known to hold nothing more that the log could replay.
    let keptSize = totalSize(waiting);
    for (const worker of waiting) {
      if (keptSize <= MAX_KEPT_SIZE || this.#size < MAX_SIZE) return;
      keptSize -= worker.queue.size;
      worker.dropUnreplayable();
    }
  }
}

function totalSize(workers: readonly SessionWorker[]): number {
  return workers.reduce((sum, { queue }) => sum + queue.size, 0);
}

function largestFirst(a: SessionWorker, b: SessionWorker): number {
  return b.queue.size - a.queue.size;
}
