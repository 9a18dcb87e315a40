import type { WireEvent } from '@aepkit/envelope';
import { after, backoffMs, delay, ignoreErrors, Wakeup, withDeadline, within } from '@aepkit/envelope/internal';

import { transportErrorInfo } from './errors.js';
import type { EventQueue } from './event-queue.js';
import type { LossReason } from './losses.js';
import { DEFAULT_FLUSH_TIMEOUT_MS, type EmitterSettings, milliseconds } from './options.js';
import { describeFailure, OUT_OF_TIME, pendingOf, type TransportIssue } from './transport.js';

/** Options of `flush` and `close`. */
export interface FlushOptions {
  /** Maximum wait in milliseconds. `Infinity` turns it off. Default {@link DEFAULT_FLUSH_TIMEOUT_MS}. */
  readonly timeoutMs?: number;
}

/** Result of `flush` and `close`. */
export interface FlushOutcome {
  /**
   * Whether no Event is left in memory. All were delivered, stored in a spool (`spooled`) or lost (`lost`).
   */
  readonly done: boolean;
  /** Number of Events that are still in memory. After `close`, they are lost. */
  readonly left: number;
  readonly leftBytes: number;
  /** Number of Events in a spool, including those of other programs. They are sent when the spool is opened again. */
  readonly spooled: number;
  /** Number of Events lost since the emitter was created. A spool reports its own losses to `onDropped` and `onRefused`. */
  readonly lost: number;
  /** Last error of the transport, if Events are undelivered or were lost because of it. */
  readonly issue?: TransportIssue;
}

/** Returns the timeout. Throws RangeError for an invalid one. */
export function flushTimeout(options: FlushOptions): number {
  const { timeoutMs = DEFAULT_FLUSH_TIMEOUT_MS } = options;
  return timeoutMs === Infinity ? timeoutMs : milliseconds('timeoutMs', timeoutMs);
}

/** Time for a transport to settle after the timeout of a flush, in milliseconds. */
const FLUSH_GRACE_MS = 100;

/** Longest delay before a retry during a flush, in milliseconds. */
const FLUSH_PAUSE_MS = 1_000;

/**
 * Sends the Events of a queue in batches, one after the other. After an error, it sends the same Events again after a delay. Later Events wait, so that
 * the order stays.
 */
export class Sender {
  /** Number of failed attempts. */
  failures = 0;
  readonly #queue: EventQueue;
  readonly #settings: EmitterSettings;
  readonly #onLost: (reason: LossReason, wire: WireEvent, error: unknown) => void;
  readonly #stop = new AbortController();
  /** Wakes flushes after each attempt. */
  readonly #progress = new Wakeup();
  /** Ends the delay before a retry. */
  #retryNow = new AbortController();
  #cancelDelay: (() => void) | undefined;
  #running: Promise<void> | undefined;
  #flushes = 0;
  #attempts = 0;
  /** Whether the Events in flight are sent separately, to find the one that the endpoint rejects. */
  #isOneByOne = false;
  #accepted = 0;
  /** Number of accepted Events that may still be in a spool. */
  #maybeSpooled = 0;
  /** Last errors: of `send` since the last success, of the last flush, and the last one that lost an Event. */
  readonly #errors: Partial<Record<'send' | 'flush' | 'loss', TransportIssue | undefined>> = {};

  constructor(queue: EventQueue, settings: EmitterSettings, onLost: (reason: LossReason, wire: WireEvent, error: unknown) => void) {
    this.#queue = queue;
    this.#settings = settings;
    this.#onLost = onLost;
  }

  /** Number of delivered Events. A spool is first in, first out, so the latest Events are the ones that wait there. */
  get sent(): number {
    return this.#accepted - Math.min(this.#maybeSpooled, pendingOf(this.#settings.transport));
  }

  /** Returns the error for the outcome of a flush. */
  lastError(hasUndelivered: boolean): TransportIssue | undefined {
    return this.#errors.flush ?? (hasUndelivered ? (this.#errors.send ?? OUT_OF_TIME) : this.#errors.loss);
  }

  /** Called after an Event was added to the queue. */
  wake(): void {
    if (this.#running !== undefined || this.#stop.signal.aborted || this.#queue.count === 0) return;
    const { maxBatchEvents, maxBatchBytes, batchDelayMs, timers } = this.#settings;
    const isFull = this.#queue.count >= maxBatchEvents || this.#queue.bytes >= maxBatchBytes;
    if (isFull || batchDelayMs === 0 || this.#flushes > 0 || this.#queue.inFlight.length > 0) this.#start();
    // This timer keeps the program running. It is short, and the last Events are often the important ones.
    else this.#cancelDelay ??= after(timers, batchDelayMs, () => this.#start());
  }

  /** Sends the queued Events immediately, then flushes the transport. Returns whether all of these Events have left the queue. */
  async flush(timeoutMs: number): Promise<boolean> {
    const { timers } = this.#settings;
    const { newest } = this.#queue;
    const isDone = (): boolean => (this.#queue.oldest ?? Infinity) > newest;
    await withDeadline(timers, timeoutMs, undefined, async (signal) => {
      signal.addEventListener('abort', () => this.#progress.wake());
      this.#flushes += 1;
      this.#retryNow.abort();
      this.wake();
      while (!isDone() && !signal.aborted) await this.#progress.wait();
      this.#flushes -= 1;
      const flushed = this.#flushTransport(signal);
      await within(timers, Infinity, flushed, signal);
      if (signal.aborted) await within(timers, FLUSH_GRACE_MS, flushed);
    });
    return isDone();
  }

  /** Aborts the current attempt. */
  async stop(): Promise<void> {
    this.#stop.abort();
    this.#cancelDelay?.();
    this.#retryNow.abort();
    await this.#running;
  }

  async #flushTransport(signal: AbortSignal): Promise<void> {
    this.#errors.flush = undefined;
    try {
      if (!signal.aborted) await this.#settings.transport.flush?.({ signal });
    } catch (error) {
      this.#errors.flush = describeFailure(error);
    }
  }

  #start(): void {
    this.#cancelDelay?.();
    this.#cancelDelay = undefined;
    this.#running ??= this.#attempt().finally(() => {
      this.#running = undefined;
      this.wake();
    });
  }

  async #attempt(): Promise<void> {
    // Wait for the next tick, so that Events of the same tick are sent together.
    await Promise.resolve();
    const { signal } = this.#stop;
    const { transport, maxBatchEvents, maxBatchBytes } = this.#settings;
    if (this.#queue.inFlight.length === 0) {
      this.#isOneByOne = false;
      this.#queue.take(maxBatchEvents, maxBatchBytes);
    }
    const batch = this.#queue.inFlight.slice(0, this.#isOneByOne ? 1 : Infinity).map(({ wire }) => wire);
    try {
      await transport.send(batch, { signal });
      this.#accept(batch.length);
    } catch (error) {
      if (!signal.aborted) await this.#handleError(error, batch.length);
    }
    this.#progress.wake();
  }

  async #handleError(error: unknown, batchLength: number): Promise<void> {
    const { maxAttempts, retryBaseMs: minMs, retryMaxMs, random, idleTimers, onError } = this.#settings;
    const { retryable = true, accepted = 0, index, retryAfterMs = 0 } = transportErrorInfo(error, batchLength) ?? {};
    if (accepted > 0) this.#accept(accepted);
    const events = batchLength - accepted;
    if (events === 0) return;
    const attempt = this.#attempts + 1;
    const willRetry = retryable && attempt < maxAttempts;
    const maxMs = this.#flushes > 0 ? Math.min(retryMaxMs, FLUSH_PAUSE_MS) : retryMaxMs;
    const delayMs = willRetry ? Math.max(retryAfterMs, backoffMs(attempt - 1, { minMs, maxMs, random })) : 0;
    if (retryable) this.#attempts = willRetry ? attempt : 0;
    this.failures += 1;
    this.#errors.send = describeFailure(error);
    ignoreErrors(() => onError?.({ error, attempt, delayMs, events }));
    this.#retryNow = new AbortController();
    if (willRetry) await delay(idleTimers, delayMs, this.#retryNow.signal);
    else if (retryable) this.#lose('gave-up', (at) => at < events, error);
    else if (index === undefined) this.#isOneByOne = true;
    else this.#lose('refused', (at) => at === index - accepted, error);
  }

  #accept(count: number): void {
    this.#queue.settle((index) => index < count);
    this.#attempts = 0;
    this.#accepted += count;
    this.#maybeSpooled = pendingOf(this.#settings.transport) === 0 ? 0 : this.#maybeSpooled + count;
    this.#errors.send = undefined;
  }

  #lose(reason: LossReason, isLost: (index: number) => boolean, error: unknown): void {
    this.#errors.loss = describeFailure(error);
    for (const { wire } of this.#queue.settle(isLost)) this.#onLost(reason, wire, error);
  }
}
