import { setImmediate } from 'node:timers/promises';

import type { WireEvent } from '@aepkit/envelope';
import { seal, textOf } from '@aepkit/envelope/internal';
import { coalesced, delay, systemTimers } from '@aepkit/utils';

import type { Ingress } from './contracts.js';
import { HubError } from './errors.js';
import type { Hub } from './hub.js';

/** Limits on one batch. The Event that crosses `MAX_BATCH_CHARS` is still included. */
const MAX_BATCH_EVENTS = 512;
const MAX_BATCH_CHARS = 256 * 1024;
const RETRY_DELAY_MS = 50;

export interface IngestQueueOptions {
  /** Who the Events are attributed to. */
  readonly from: Ingress;
  /**
   * Called for each Event that the hub rejects permanently. Later Events wait for its result. Must
   * not throw or reject.
   */
  readonly onRejected: (error: unknown, event: WireEvent) => unknown;
  /** Stops retrying when the hub is overloaded or unavailable. */
  readonly signal?: AbortSignal;
}

/**
 * Passes a stream of Events to the hub in order, for a source that can't be asked to resend them,
 * such as a file. Events that arrive during a commit form the next batch. If the hub is overloaded
 * or cannot store, the queue waits and retries.
 */
export class IngestQueue {
  readonly #hub: Pick<Hub, 'ingest'>;
  readonly #options: IngestQueueOptions;
  readonly #batch: WireEvent[] = [];
  #chars = 0;
  #hasGivenUp = false;

  /**
   * Resolves to true once the hub has stored or rejected every Event added so far. Resolves to
   * false if the queue gave up because the hub is closing or the signal aborted, after which all
   * further Events are dropped. Never rejects.
   */
  readonly flush: () => Promise<boolean> = coalesced(async () => {
    await setImmediate();
    this.#chars = 0;
    if (this.#batch.length > 0) await this.#ingest(this.#batch.splice(0));
    return !this.#hasGivenUp;
  });

  constructor(hub: Pick<Hub, 'ingest'>, options: IngestQueueOptions) {
    this.#hub = hub;
    this.#options = options;
  }

  /** Adds an Event. Await it for backpressure: when the batch is full, it waits for the commit. */
  async add(event: WireEvent): Promise<void> {
    this.#batch.push(seal(event));
    this.#chars += textOf(event).length;
    const flushing = this.flush();
    if (this.#batch.length >= MAX_BATCH_EVENTS || this.#chars >= MAX_BATCH_CHARS) await flushing;
  }

  async #ingest(events: readonly WireEvent[]): Promise<void> {
    const { from, signal } = this.#options;
    while (!this.#hasGivenUp) {
      try {
        await this.#hub.ingest(events, from);
        return;
      } catch (error) {
        const isTemporary = error instanceof HubError && error.status === 503;
        if (!isTemporary) {
          await this.#retryIndividually(events, error);
          return;
        }
        this.#hasGivenUp =
          error.code === 'closing' || !(await delay(systemTimers, RETRY_DELAY_MS, signal));
      }
    }
  }

  /** Retries a rejected batch one Event at a time, so a bad one doesn't fail the rest. */
  async #retryIndividually(events: readonly WireEvent[], error: unknown): Promise<void> {
    for (const event of events) {
      if (events.length === 1) await this.#options.onRejected(error, event);
      else await this.#ingest([event]);
    }
  }
}
