import type { AepEvent, Severity, WireEvent } from '@aepkit/envelope';
import {
  after,
  backgroundTimers,
  defined,
  delay,
  ignoreErrors,
  systemTimers,
  utf8Length,
  Wakeup,
  withDeadline,
  within,
} from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import { EmitterError, transportErrorInfo } from './errors.js';
import { EventQueue, isDroppable } from './event-queue.js';
import { Losses, type LossReason } from './losses.js';
import type { EmitterSettings } from './options.js';
import { countPending, describeFailure, OUT_OF_TIME, type TransportIssue } from './transport.js';

/** Options of `flush` and `close`. */
export interface FlushOptions {
  /** Maximum wait in milliseconds. `Infinity` turns it off. Default 5,000. */
  readonly timeoutMs?: number;
}

/** Result of `flush` and `close`. */
export interface FlushOutcome {
  /**
   * Whether no Event is left in memory. All were delivered, stored in a spool (`spooled`) or lost
   * (`lost`).
   */
  readonly done: boolean;
  /** Number of Events that are still in memory. After `close`, they are lost. */
  readonly left: number;
  readonly leftBytes: number;
  /**
   * Number of Events in a spool, including those of other programs. They are sent when the spool is
   * opened again.
   */
  readonly spooled: number;
  /**
   * Number of Events lost since the emitter was created. A spool reports its own losses to
   * `onDropped` and `onRejected`.
   */
  readonly lost: number;
  /** The last transport error, if Events are undelivered or were lost because of it. */
  readonly issue?: TransportIssue;
}

/** Statistics of an emitter. */
export interface EmitterStats {
  readonly emitted: number;
  /** Number of delivered Events. Events in a spool do not count yet. */
  readonly sent: number;
  /** Number of Events in a spool, as in {@link FlushOutcome}. */
  readonly spooled: number;
  /** Number of queued Events, including those in flight. */
  readonly queued: number;
  readonly queuedBytes: number;
  readonly failures: number;
  /** Number of open sessions. */
  readonly sessions: number;
  readonly lost: Readonly<Record<LossReason, number>>;
  readonly lostBySeverity: Readonly<Record<Severity, number>>;
}

/** Maximum time for a transport or store to close, in milliseconds. */
const CLOSE_GRACE_MS = 1_000;

/**
 * Extra wait for `transport.flush` to resolve or reject after the timeout of a flush, in
 * milliseconds.
 */
const FLUSH_GRACE_MS = 100;

/** Longest delay before a retry during a flush, in milliseconds. */
const FLUSH_PAUSE_MS = 1_000;

/**
 * Queues Events and sends them in batches, one after the other. After an error, it sends the same
 * Events again after a delay. Later Events wait, so that the order stays.
 */
export class Uploader {
  readonly #losses: Losses;
  readonly #queue: EventQueue;
  readonly #settings: EmitterSettings;
  readonly #onLost: (event: AepEvent) => void;
  readonly #stop = new AbortController();
  /** Wakes flushes after each attempt. */
  readonly #progress = new Wakeup();
  /** Ends the delay before a retry. */
  #retryNow = new AbortController();
  #cancelDelay: (() => void) | undefined;
  #running: Promise<void> | undefined;
  /** Number of flushes that are waiting. */
  #flushes = 0;
  #emitted = 0;
  #failures = 0;
  /** Failed attempts since the last success. */
  #attempts = 0;
  /**
   * Whether the Events in flight are sent separately, to find the one that the endpoint rejects.
   */
  #isOneByOne = false;
  #accepted = 0;
  /** Number of accepted Events that may still be in a spool. */
  #maybeSpooled = 0;
  /**
   * Last errors: of `send` since the last success, of the last flush, and the last one that lost an
   * Event.
   */
  readonly #errors: Partial<Record<'send' | 'flush' | 'loss', TransportIssue | undefined>> = {};

  constructor(settings: EmitterSettings, onLost: (event: AepEvent) => void) {
    this.#queue = new EventQueue(settings);
    this.#losses = new Losses(settings.onLoss);
    this.#settings = settings;
    this.#onLost = onLost;
  }

  /**
   * Adds an Event to the queue. If that is full, this or other Events are lost. With
   * `whenFull: 'throw'`, it may throw `queue-full` instead.
   */
  add(wire: WireEvent): void {
    // `offer` returns the Events that it dropped to make room, or undefined if the new one does not
    // fit.
    const dropped = this.#queue.offer(wire, utf8Length(wire.json));
    if (dropped === undefined && this.#settings.whenFull === 'throw' && !isDroppable(wire)) {
      throw new EmitterError(
        'queue-full',
        'the queue is full of Events that are never dropped. Wait for flush, and emit again',
      );
    }
    this.#emitted += 1;
    this.#lose('queue-full', dropped ?? [{ wire }]);
    this.#wake();
  }

  stats(): Omit<EmitterStats, 'sessions'> {
    const spooled = countPending(this.#settings.transport);
    return {
      emitted: this.#emitted,
      // A spool is first in, first out, so the latest Events are the ones that wait there.
      sent: this.#accepted - Math.min(this.#maybeSpooled, spooled),
      spooled,
      queued: this.#queue.count,
      queuedBytes: this.#queue.bytes,
      failures: this.#failures,
      lost: { ...this.#losses.byReason },
      lostBySeverity: { ...this.#losses.bySeverity },
    };
  }

  /**
   * Sends the queued Events immediately, then flushes the transport. Does not wait for later
   * Events.
   */
  async flush(timeoutMs: number): Promise<FlushOutcome> {
    const { newest } = this.#queue;
    const isDone = (): boolean => (this.#queue.oldest ?? Infinity) > newest;
    await withDeadline(systemTimers, timeoutMs, undefined, async (signal) => {
      signal.addEventListener('abort', () => this.#progress.wake());
      this.#flushes += 1;
      this.#retryNow.abort();
      this.#wake();
      while (!isDone() && !signal.aborted) await this.#progress.wait();
      this.#flushes -= 1;
      const flushed = this.#flushTransport(signal);
      // `Infinity`, because `signal` ends this wait at the deadline.
      await within(systemTimers, Infinity, flushed, signal);
      if (signal.aborted) await within(systemTimers, FLUSH_GRACE_MS, flushed);
    });
    return this.#outcome(isDone());
  }

  /** Flushes, and closes transport and epoch store. Events that are still queued then are lost. */
  async close(timeoutMs: number): Promise<FlushOutcome> {
    const { transport, epochs } = this.#settings;
    await this.flush(timeoutMs);
    this.#stop.abort();
    this.#cancelDelay?.();
    this.#retryNow.abort();
    const closing = [
      Promise.resolve(this.#running).then(() => transport.close?.()),
      Promise.resolve().then(() => epochs?.close?.()),
    ];
    // Do not wait for a transport that hangs, because the program is ending.
    await within(systemTimers, CLOSE_GRACE_MS, Promise.allSettled(closing));
    const outcome = this.#outcome(this.#queue.count === 0);
    this.#lose('closed', this.#queue.clear());
    return { ...outcome, lost: this.#losses.total };
  }

  #outcome(done: boolean): FlushOutcome {
    const { queued: left, queuedBytes: leftBytes, spooled } = this.stats();
    const { flush, loss, send = OUT_OF_TIME } = this.#errors;
    // If nothing is left, only a loss needs an explanation. Otherwise, sending has failed or the
    // time was too short.
    const issue = flush ?? (done && spooled === 0 ? loss : send);
    return defined({ done, left, leftBytes, spooled, lost: this.#losses.total, issue });
  }

  /**
   * Starts the next attempt, now or after `batchDelayMs`. Events that an earlier attempt has left
   * in flight do not wait for that delay.
   */
  #wake(): void {
    if (this.#running !== undefined || this.#stop.signal.aborted || this.#queue.count === 0) return;
    const { maxBatchEvents, maxBatchBytes, batchDelayMs } = this.#settings;
    const isFull = this.#queue.count >= maxBatchEvents || this.#queue.bytes >= maxBatchBytes;
    if (isFull || batchDelayMs === 0 || this.#flushes > 0 || this.#queue.inFlight.length > 0) {
      this.#start();
    } else {
      // This timer keeps the program running. It is short, and the last Events are often the
      // important ones.
      this.#cancelDelay ??= after(systemTimers, batchDelayMs, () => this.#start());
    }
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
      this.#wake();
    });
  }

  async #attempt(): Promise<void> {
    // Let the running code finish, so that the Events that it emits are sent together.
    await Promise.resolve();
    const { signal } = this.#stop;
    const { transport, maxBatchEvents, maxBatchBytes } = this.#settings;
    if (this.#queue.inFlight.length === 0) {
      this.#isOneByOne = false;
      this.#queue.take(maxBatchEvents, maxBatchBytes);
    }
    const batch = this.#queue.inFlight
      .slice(0, this.#isOneByOne ? 1 : Infinity)
      .map(({ wire }) => wire);
    try {
      await transport.send(batch, { signal });
      this.#accept(batch.length);
    } catch (error) {
      if (!signal.aborted) await this.#handleError(error, batch.length);
    }
    this.#progress.wake();
  }

  async #handleError(error: unknown, batchLength: number): Promise<void> {
    const { maxAttempts, minBackoffMs: minMs, maxBackoffMs, onError } = this.#settings;
    const { retryable, accepted, index, retryAfterMs = 0 } = transportErrorInfo(error, batchLength);
    if (accepted > 0) this.#accept(accepted);
    const events = batchLength - accepted;
    if (events === 0) return;

    const attempt = this.#attempts + 1;
    const willRetry = retryable && attempt < maxAttempts;
    const maxMs = this.#flushes > 0 ? Math.min(maxBackoffMs, FLUSH_PAUSE_MS) : maxBackoffMs;
    const delayMs = willRetry
      ? Math.max(retryAfterMs, backoffMs(attempt - 1, { minMs, maxMs }))
      : 0;

    if (retryable) this.#attempts = willRetry ? attempt : 0;
    this.#failures += 1;
    this.#errors.send = describeFailure(error);
    ignoreErrors(() => onError?.({ error, attempt, delayMs, events }));
    this.#retryNow = new AbortController();

    if (willRetry) {
      await delay(backgroundTimers, delayMs, this.#retryNow.signal);
    } else if (retryable) {
      const givenUp = this.#queue.settle((at) => at < events);
      this.#lose('gave-up', givenUp, error);
    } else if (index === undefined) {
      this.#isOneByOne = true;
    } else {
      // `index` counts from the start of the batch, but the accepted Events have left the queue.
      const rejected = this.#queue.settle((at) => at === index - accepted);
      this.#lose('rejected', rejected, error);
    }
  }

  #accept(count: number): void {
    this.#queue.settle((index) => index < count);
    this.#attempts = 0;
    this.#accepted += count;
    this.#maybeSpooled =
      countPending(this.#settings.transport) === 0 ? 0 : this.#maybeSpooled + count;
    this.#errors.send = undefined;
  }

  #lose(
    reason: LossReason,
    entries: readonly { readonly wire: WireEvent }[],
    error?: unknown,
  ): void {
    if (reason === 'gave-up' || reason === 'rejected') this.#errors.loss = describeFailure(error);
    for (const { wire } of entries) {
      this.#losses.add(reason, wire.event, error);
      this.#onLost(wire.event);
    }
  }
}
