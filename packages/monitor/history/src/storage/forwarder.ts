// Sends a history to another program.
import type { WireEvent } from '@aepkit/envelope';
import type { Logger } from '@aepkit/plugin';
import { delay, own, rootCause, systemTimers, Wakeup, within } from '@aepkit/utils';
import { backoffMs, describeBadPort } from '@aepkit/utils/http';
import { Slices } from '@aepkit/utils/slices';

import type { History, StoredEvent } from '../index.js';

/** How long to wait for more Events before sending a batch. */
const LINGER_MS = 100;
const DRAIN_POLL_MS = 20;
const BACKOFF = { minMs: 500, maxMs: 60_000 };
/** Caps `Retry-After`. An idle forwarder also calls `agree` at this interval. */
const MAX_WAIT_MS = 3_600_000;

export interface Outgoing extends Pick<StoredEvent, 'offset' | 'sender'> {
  /** The result of {@link Destination.select}. */
  readonly wire: WireEvent;
}

export interface Destination {
  /** How log messages refer to it, such as `the uplink`. */
  readonly name: string;
  readonly url: string;
  /** A batch ends at this number of Events, or once its Events have this many characters. */
  readonly batch: { readonly maxEvents: number; readonly maxChars: number };
  /** Returns the stored offset after which to continue. See {@link sentCheckpoint}. */
  readOffset(): Promise<number>;
  /**
   * Reconciles our offset with the receiver's, and returns the one to resume from. Called at
   * startup, after each failure, and hourly while idle.
   */
  agree?(offset: number): Promise<number>;
  /** Returns an Event as the receiver may see it, or undefined to leave it out. */
  select(stored: StoredEvent): WireEvent | undefined;
  /**
   * Sends a batch, which may be empty, and then saves its progress in {@link sentCheckpoint}. If it
   * rejects, the forwarder retries with backoff, plus the error's `retryAfterMs`.
   *
   * @param through the last offset that the batch covers, including skipped Events
   */
  send(batch: readonly Outgoing[], through: number): Promise<void>;
}

export interface ForwarderDeps {
  readonly history: Pick<History, 'events' | 'offset' | 'onCommit'>;
  readonly logger: Logger;
  readonly destination: Destination;
  /** Stops the forwarder. Pass it to the destination's requests too. */
  readonly signal: AbortSignal;
}

/**
 * Names the checkpoint with the offset up to which a receiver has acknowledged a history. The
 * prefix tells a repair to give new Events higher offsets, so they aren't skipped.
 */
export function sentCheckpoint(url: string): string {
  return `sent to ${url}`;
}

/**
 * Sends a history in batches, in log order, and then tails it. The offset is saved after each
 * batch, so a crash loses nothing and repeats at most one batch.
 */
export class Forwarder {
  /** Resolves once the forwarder has stopped. Never rejects. */
  readonly ended: Promise<void>;
  readonly #deps: ForwarderDeps;
  /** Offset of the last Event that was sent or left out. */
  #offset = 0;
  #error: string | null = null;
  #failures = 0;

  /** Starts sending immediately. */
  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
    this.ended = this.#run();
  }

  /** Number of Events that are not sent yet. */
  get waiting(): number {
    return this.#deps.history.offset() - this.#offset;
  }

  /** Why the last attempt failed, or null if it succeeded. */
  get error(): string | null {
    return this.#error;
  }

  /** Waits until all Events are sent, an attempt fails, or the time is up. */
  async drain(maxMs: number): Promise<void> {
    const deadline = performance.now() + maxMs;
    while (this.#error === null && this.waiting > 0 && performance.now() < deadline) {
      await delay(systemTimers, DRAIN_POLL_MS);
    }
  }

  async #run(): Promise<void> {
    const { history, signal } = this.#deps;
    const commits = new Wakeup();
    const stopListening = history.onCommit(() => commits.wake());
    let mustResume = true;
    while (!signal.aborted) {
      try {
        if (mustResume) await this.#resume();
        mustResume = false;
        await this.#sendNext();
        this.#recordSuccess();
        if (this.waiting > 0) continue;
        await within(systemTimers, MAX_WAIT_MS, commits.wait(), signal);
        mustResume = this.#offset >= history.offset();
        await delay(systemTimers, LINGER_MS, signal);
      } catch (error) {
        mustResume = true;
        await delay(systemTimers, this.#recordFailure(error), signal);
      }
    }
    stopListening();
  }

  async #resume(): Promise<void> {
    const { destination } = this.#deps;
    this.#offset = await destination.readOffset();
    this.#offset = (await destination.agree?.(this.#offset)) ?? this.#offset;
  }

  async #sendNext(): Promise<void> {
    const { history, destination } = this.#deps;
    const { maxEvents, maxChars } = destination.batch;
    const batch: Outgoing[] = [];
    const slices = new Slices();
    let through = history.offset();
    let chars = 0;
    if (through <= this.#offset) return;

    for await (const stored of history.events({ after: this.#offset })) {
      if (stored.offset > through) break;
      await slices.next();
      const wire = destination.select(stored);
      if (wire === undefined) continue;
      batch.push({ offset: stored.offset, sender: stored.sender, wire });
      chars += wire.json.length;
      if (batch.length === maxEvents || chars >= maxChars) through = stored.offset;
    }
    await destination.send(batch, through);
    this.#offset = through;
  }

  #recordSuccess(): void {
    const { logger, destination } = this.#deps;
    if (this.#error !== null) {
      logger.info({ url: destination.url }, `${destination.name} has recovered`);
    }
    this.#error = null;
    this.#failures = 0;
  }

  /**
   * Returns the retry delay in milliseconds, with jitter so that senders don't retry in lockstep.
   */
  #recordFailure(error: unknown): number {
    const { logger, destination, signal } = this.#deps;
    const reason = describeSendError(error);
    if (reason !== this.#error && !signal.aborted) {
      const message = `${destination.name} cannot send. Events are queued in the history`;
      logger.warn({ url: destination.url, reason }, message);
    }
    this.#error = reason;

    const retryAfterMs = own(error, 'retryAfterMs');
    const backoff = backoffMs(this.#failures, BACKOFF);
    this.#failures += 1;
    return backoff + (typeof retryAfterMs === 'number' ? Math.min(retryAfterMs, MAX_WAIT_MS) : 0);
  }
}

/** Describes a failed request. `fetch` hides the real reason in its error's `cause`. */
export function describeSendError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'AbortError') return 'the request timed out';
  return error instanceof TypeError
    ? (describeBadPort(error) ?? (rootCause(error).message || 'the connection failed'))
    : error.message;
}
