import type { WireEvent } from '@aepkit/envelope';
import { backgroundTimers, delay, notify, Wakeup, within } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import type { LogOffset } from '../event-log.js';
import { isNextEvicted } from '../log-order.js';
import { BACKOFF, type Entry, type TurnContext } from './contracts.js';
import type { Limiter } from './limit-concurrency.js';
import { evictedError, onlyInMemoryError, overflowError, stoppedError } from './losses.js';
import type { Rereader } from './reread.js';
import { type Range, SessionQueue } from './session-queue.js';

/** `close` only waits a few seconds. */
const CLOSING_BACKOFF = { ...BACKOFF, maxMs: 1000 };
/** A call that takes longer is reported, and gives up its slot and its session's memory. */
const SLOW_MS = 30_000;

/** A call that threw `error`, or that timed out if `error` is absent. */
interface CallFailure {
  readonly wire: WireEvent;
  /** How many calls for this Event have failed, including this one. */
  readonly attempts: number;
  readonly error?: unknown;
}

export interface SessionHandling {
  readonly handler: (wire: WireEvent) => unknown;
  /** A call that takes longer counts as failed, unless it still succeeds. */
  readonly timeoutMs: number;
  readonly onFailure: (failure: CallFailure) => void;
  /** Called once for a call that's still running after `ms`, and hasn't timed out. */
  readonly onSlow: (wire: WireEvent, ms: number) => void;
}

/** What the workers of a turn share. */
export interface WorkerContext extends TurnContext, SessionHandling {
  /** Runs a call, once there aren't too many others. */
  readonly limitCalls: Limiter;
  /** A retry has to pass this first. */
  readonly limitRetries: Limiter;
  /** Whether `close` is only waiting for the calls in progress. */
  readonly isStopping: () => boolean;
  /** Asks for a call of `load`. */
  readonly requestRead: (worker: SessionWorker) => void;
  /** Call it with each change in `queue.size`. */
  readonly onResize: (change: number) => void;
  /** Call it when `isBackingOff` has become true. */
  readonly onBackoff: () => void;
}

/** The calls for one Event. */
interface Attempts {
  readonly offset: LogOffset | undefined;
  failures: number;
  /** A call that has timed out can still set this. */
  hasSucceeded: boolean;
  isSlow: boolean;
}

/** Has `error` if the call has failed. */
interface Outcome {
  readonly error?: unknown;
}

/** A call that has had its time in a slot. */
interface Call {
  readonly attempts: Attempts;
  readonly outcome: Outcome | undefined;
  /** Set if it's still running, and has yet to time out. */
  readonly slow?: Promise<Outcome>;
}

/** Handles one session's Events in order, and retries each until it succeeds. */
export class SessionWorker implements Rereader {
  readonly queue: SessionQueue;
  /** How many Events it has handled. */
  handled = 0;
  readonly #context: WorkerContext;
  /** For the first Event in the queue, even while that's unloaded. */
  #attempts: Attempts | undefined;
  /** Set during a slow call, and between a failure and its retry, which an abort brings forward. */
  #backoff: AbortController | undefined;
  /** Ends the wait for a read. */
  readonly #loaded = new Wakeup();
  /** The worst that has been reported since the session last caught up with the log. */
  #reported: 'nothing' | 'only-in-memory' | 'lost' = 'nothing';
  /** The log's offset at the report of `only-in-memory`, which says nothing about later Events. */
  #reportedUpTo: LogOffset = 0;

  constructor(context: WorkerContext, session: string | undefined) {
    this.#context = context;
    this.queue = new SessionQueue(session);
  }

  /** Whether it's waiting for a retry or a slow call, so that its queue may be unloaded. */
  get isBackingOff(): boolean {
    return this.#backoff !== undefined;
  }

  /** Whether a call for its first Event has failed, or is slow. */
  get isFailing(): boolean {
    return (this.#attempts?.failures ?? 0) > 0 || this.#attempts?.isSlow === true;
  }

  /** Whether it has Events that the log never had, or is known to have dropped. */
  get hasUnreplayable(): boolean {
    return this.queue.unreplayable > 0 || this.#reported === 'only-in-memory';
  }

  get session(): string | undefined {
    return this.queue.session;
  }

  get wanted(): Range | undefined {
    const { unread } = this.queue;
    if (unread === undefined || this.isBackingOff) return undefined;
    if (!this.isFailing) return unread;
    // While an Event keeps failing, those after it would only be unloaded again.
    if (this.queue.first !== undefined) return undefined;
    const next = unread.after + 1;
    return this.#attempts?.offset === next ? { after: unread.after, upTo: next } : unread;
  }

  /** Resolves once the queue is empty, or its rest is left to the next turn. Never rejects. */
  async run(onEmpty: () => void): Promise<void> {
    const { ended, closing, log, name, report, mayRetry, isStopping } = this.#context;
    const { queue } = this;
    while (!ended.aborted) {
      // In the same tick as the check, or an Event could be added to a queue that nobody serves.
      if (queue.first === undefined && queue.unread === undefined) {
        onEmpty();
        return;
      }
      const failures = await this.#step();
      if (isStopping()) return;
      if (failures === 0) continue;
      this.#backoff = new AbortController();
      this.#context.onBackoff();
      if (closing.aborted && log.durable === true && !this.hasUnreplayable) return;
      const ms = backoffMs(failures - 1, closing.aborted ? CLOSING_BACKOFF : BACKOFF);
      if (!this.#context.ended.aborted) await delay(backgroundTimers, ms, this.#backoff.signal);
      this.#backoff = undefined;
      if (this.#attempts?.hasSucceeded === false && mayRetry?.() === false) {
        report(stoppedError(name, 'On Cloudflare Workers, `close` ends the retries'));
        return;
      }
    }
  }

  /** Ends the wait for a retry or a read. */
  wake(): void {
    this.#backoff?.abort();
    this.#loaded.wake();
  }

  push(entry: Entry): void {
    this.#resize(() => this.queue.push(entry));
    if (this.queue.first !== undefined) this.#loaded.wake();
  }

  load(entries: readonly Entry[], offset: LogOffset): void {
    this.#resize(() => this.queue.load(entries, offset));
    if (this.queue.unread === undefined && this.#reported === 'lost') this.#reported = 'nothing';
    this.#context.onProgress();
    this.#loaded.wake();
  }

  reportLoss(): void {
    const { name, report } = this.#context;
    if (this.#reported !== 'lost') report(evictedError(name, this.session));
    this.#reported = 'lost';
  }

  /** Leaves the Events to the log, as far as it can replay them. A busy worker keeps its first. */
  unload(): void {
    if (this.#reported === 'only-in-memory') return;
    this.#resize(() => this.queue.unload(this.isBackingOff ? 0 : 1));
  }

  /** Frees all of its memory, even if that loses Events. The worker must be backing off. */
  dropUnreplayable(): void {
    const { name, report } = this.#context;
    // `checkRetention` reports those that the log has dropped.
    this.#resize(() => this.queue.unload(0));
    const count = this.queue.unreplayable;
    if (count === 0) return;
    this.#resize(() => {
      while (this.queue.first !== undefined) this.queue.shift();
    });
    this.#attempts = undefined;
    report(overflowError(name, count));
  }

  /** The offset for `checkRetention`, unless the session is healthy or its loss is reported. */
  get offsetToCheck(): LogOffset | undefined {
    if (this.#reported === 'lost') return undefined;
    const checksQueue = this.isFailing && this.#reported === 'nothing';
    return checksQueue ? this.queue.place : this.queue.unread?.after;
  }

  /** Reports it if the log has dropped an unhandled Event. Gives `unknown` if it moved on. */
  async checkRetention(): Promise<'retained' | 'evicted' | 'unknown'> {
    const { log, name, report } = this.#context;
    const { session } = this.queue;
    const after = this.offsetToCheck;
    if (after === undefined || session === undefined) return 'unknown';
    if (!(await isNextEvicted(log, after, { sessions: new Set([session]) }))) return 'retained';
    if (after !== this.offsetToCheck) return 'unknown';
    if (after === this.queue.unread?.after) {
      this.reportLoss();
    } else {
      this.#reported = 'only-in-memory';
      this.#reportedUpTo = log.offset();
      report(onlyInMemoryError(name, session));
    }
    return 'evicted';
  }

  /** Makes one call or one read. Returns how often the call has failed, or 0. */
  async #step(): Promise<number> {
    const { limitCalls, limitRetries, requestRead, isStopping } = this.#context;
    if (isStopping()) return 0;
    const entry = this.queue.first;
    if (entry === undefined) {
      requestRead(this);
      await this.#loaded.wait();
      return 0;
    }
    const start = (): Promise<Call | undefined> => limitCalls(() => this.#start(entry));
    const call = await (this.#attempts?.hasSucceeded === false ? limitRetries(start) : start());
    if (call === undefined) return 0;
    const { attempts, outcome, slow } = call;
    return this.#settle(
      entry,
      attempts,
      slow ? await this.#awaitSlow(entry, attempts, slow) : outcome,
    );
  }

  async #start({ wire, offset }: Entry): Promise<Call | undefined> {
    const { ended, timeoutMs, isStopping } = this.#context;
    if (ended.aborted || isStopping()) return undefined;
    if (this.#attempts === undefined || this.#attempts.offset !== offset) {
      this.#attempts = { offset, failures: 0, hasSucceeded: false, isSlow: false };
    }
    const attempts = this.#attempts;
    if (attempts.hasSucceeded) return { attempts, outcome: undefined };
    const calling = this.#call(wire, attempts);
    const outcome = await within(backgroundTimers, Math.min(timeoutMs, SLOW_MS), calling);
    const isSlow = outcome === undefined && timeoutMs > SLOW_MS;
    return isSlow ? { attempts, outcome, slow: calling } : { attempts, outcome };
  }

  async #awaitSlow(
    { wire }: Entry,
    attempts: Attempts,
    calling: Promise<Outcome>,
  ): Promise<Outcome | undefined> {
    const { timeoutMs, onSlow, onBackoff } = this.#context;
    notify(onSlow, wire, SLOW_MS);
    attempts.isSlow = true;
    this.#backoff = new AbortController();
    onBackoff();
    const outcome = await within(backgroundTimers, timeoutMs - SLOW_MS, calling);
    this.#backoff = undefined;
    return outcome;
  }

  /** Returns how often the call has failed, or 0. */
  #settle(entry: Entry, attempts: Attempts, outcome: Outcome | undefined): number {
    const { ended, onFailure, onProgress } = this.#context;
    // Another follower may have taken over, so this one's progress no longer counts.
    if (ended.aborted) return 0;
    if (!attempts.hasSucceeded) {
      attempts.failures += 1;
      notify(onFailure, { wire: entry.wire, attempts: attempts.failures, ...outcome });
      return attempts.failures;
    }
    // It was unloaded during a slow call, so it counts as handled once it's read again.
    if (!Object.is(this.queue.first, entry)) return 0;
    this.#attempts = undefined;
    this.#resize(() => this.queue.shift());
    this.handled += 1;
    const isPastReport = (this.queue.first?.offset ?? 0) > this.#reportedUpTo;
    if (this.#reported === 'only-in-memory' && isPastReport) this.#reported = 'nothing';
    onProgress();
    return 0;
  }

  async #call(wire: WireEvent, attempts: Attempts): Promise<Outcome> {
    try {
      await this.#context.handler(wire);
    } catch (error) {
      return { error };
    }
    attempts.hasSucceeded = true;
    if (attempts === this.#attempts) this.wake();
    return {};
  }

  #resize(change: () => unknown): void {
    const { size } = this.queue;
    change();
    this.#context.onResize(this.queue.size - size);
  }
}
