import { setImmediate } from 'node:timers/promises';

import type { WireEvent } from '@aepkit/envelope';
import { coalesced, delay, systemTimers } from '@aepkit/utils';

import type { Ingress } from './contracts.js';
import { HubError } from './errors.js';
import type { Hub } from './hub.js';

/** Limits of one batch. The Event that reaches `MAX_BATCH_CHARS` still belongs to the batch. */
const MAX_BATCH_EVENTS = 512;
const MAX_BATCH_CHARS = 256 * 1024;
/** Pause if the hub is overloaded, in milliseconds. */
const OVERLOAD_WAIT_MS = 50;

/** Options of {@link IngestQueue}. */
export interface IngestQueueOptions {
  /** Sender of all Events. */
  readonly from: Ingress;
  /** Called for each Event that the hub rejects permanently. The others are still stored. */
  readonly onRejected: (error: unknown, event: WireEvent) => void;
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
   * Resolves to true when the hub has stored or rejected all Events that were added. Resolves to
   * false if some were dropped, because the hub is closing or the signal has aborted. All later
   * Events are then dropped, too. Never rejects.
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

  /**
   * Adds an Event. If that fills the batch, it resolves after the commit. Wait for it before you
   * add the next one.
   */
  async add(event: WireEvent): Promise<void> {
    this.#batch.push(event);
    this.#chars += event.json.length;
    const stored = this.flush();
    if (this.#batch.length >= MAX_BATCH_EVENTS || this.#chars >= MAX_BATCH_CHARS) await stored;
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
          await this.#isolate(events, error);
          return;
        }
        this.#hasGivenUp =
          error.code === 'closing' || !(await delay(systemTimers, OVERLOAD_WAIT_MS, signal));
      }
    }
  }

  /** One bad Event must not cost the others. */
  async #isolate(events: readonly WireEvent[], error: unknown): Promise<void> {
    for (const event of events) {
      if (events.length === 1) this.#options.onRejected(error, event);
      else await this.#ingest([event]);
    }
  }
}
