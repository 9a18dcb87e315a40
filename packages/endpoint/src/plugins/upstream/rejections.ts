import { dedupeKey, type WireEvent } from '@aepkit/envelope';
import { toKey } from '@aepkit/hub/internal';
import { BoundedMap, delay, systemTimers } from '@aepkit/utils';

/** The shortest time between two losses, each of which is a write and a gap for every consumer. */
const INTERVAL_MS = 30_000;
/** How many rejected Events are recognized if they arrive again. */
const MAX_KNOWN = 50_000;

/**
 * Turns the Events that the hub rejects into losses. The first is recorded at once, and those that
 * follow within the interval share one at its end.
 */
export class Rejections {
  readonly #recordLoss: () => Promise<void>;
  readonly #signal: AbortSignal;
  #known = new BoundedMap<true>(MAX_KNOWN);
  #recording = Promise.resolve(true);
  #isScheduled = false;
  #nextAt = 0;

  /** @param signal cuts the interval short */
  constructor(recordLoss: () => Promise<void>, signal: AbortSignal) {
    this.#recordLoss = recordLoss;
    this.#signal = signal;
  }

  /** Resolves when later Events may be stored. Never rejects. */
  async add({ event }: WireEvent): Promise<void> {
    const key = toKey(dedupeKey(event));
    if (this.#known.touch(key) !== undefined) return;
    this.#known.set(key, true);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const waitMs = this.#nextAt - performance.now();
    this.#recording = this.#record(waitMs);
    if (waitMs <= 0) await this.#recording;
  }

  /** Resolves to whether the log has a loss for every Event added so far. */
  recorded(): Promise<boolean> {
    return this.#recording;
  }

  /** Call this if the log may have lost what was recorded. */
  forget(): void {
    this.#known = new BoundedMap(MAX_KNOWN);
  }

  async #record(waitMs: number): Promise<boolean> {
    await this.#recording;
    if (waitMs > 0) await delay(systemTimers, waitMs, this.#signal);
    this.#isScheduled = false;
    this.#nextAt = performance.now() + INTERVAL_MS;
    return await this.#recordLoss().then(
      () => true,
      () => false,
    );
  }
}
