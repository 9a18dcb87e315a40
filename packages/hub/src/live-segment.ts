import { Fifo } from '@aepkit/utils';

import { SharedBatch } from './delivery.js';
import type { LogOffset } from './event-log.js';
import type { LiveBatch, LiveSubscription } from './fanout.js';
import type { Backlog } from './replay/backlog.js';

/** A cursor that waits behind the Events it covers. */
export interface QueuedCursor {
  readonly cursor: string;
  readonly subscriptions: readonly LiveSubscription[];
}

type Entry = LiveBatch | QueuedCursor;

/** Live Events after the offset `from`. The owning queue bounds its size. */
export class LiveSegment {
  readonly type = 'live';
  from: LogOffset;
  /** `undefined` for the last segment, to which live Events are added. */
  to: LogOffset | undefined;
  /** Set while it skips the Events that a catch-up will read from the log, starting at `from`. */
  skipped: Backlog | undefined;
  readonly #entries = new Fifo<Entry>();
  /** Includes the per-Event overhead. */
  bytes = 0;

  constructor(from: LogOffset) {
    this.from = from;
  }

  /** Whether it has no Events to send, either from memory or from the log. */
  get isEmpty(): boolean {
    return this.bytes === 0 && this.skipped === undefined;
  }

  /** The batch that is sent next, unless a cursor or a catch-up comes first. */
  get first(): SharedBatch | undefined {
    const entry = this.#entries.first;
    return isQueuedCursor(entry) || this.skipped !== undefined ? undefined : entry?.batch;
  }

  push(queued: LiveBatch): void {
    this.skipped?.add(queued.batch);
    const entry = this.skipped === undefined ? queued : withBatch(queued, queued.batch.unskippable);
    if (entry === undefined) return;
    this.#entries.push(entry);
    this.bytes += entry.batch.bytes;
  }

  /** Queues at most one cursor per batch, and none that a catch-up would overtake. */
  pushCursor(cursor: QueuedCursor): void {
    if (this.skipped !== undefined || isQueuedCursor(this.#entries.last)) return;
    this.#entries.push(cursor);
  }

  /** Dequeues a cursor, if one comes first. */
  takeCursor(): QueuedCursor | undefined {
    const entry = this.#entries.first;
    if (!isQueuedCursor(entry)) return undefined;
    this.#entries.shift();
    return entry;
  }

  /**
   * Dequeues up to `maxBytes`, but at least one batch. Stops at a cursor, and at a batch that has
   * yet to be redacted.
   */
  take(maxBytes: number): readonly LiveBatch[] {
    const result: LiveBatch[] = [];
    const initialBytes = this.bytes;
    for (let queued = this.#entries.first; queued !== undefined; queued = this.#entries.first) {
      if (isQueuedCursor(queued) || !queued.batch.isReady) break;
      const takenBytes = initialBytes - this.bytes;
      if (result.length > 0 && takenBytes + queued.batch.bytes > maxBytes) break;
      this.#entries.shift();
      result.push(queued);
      this.bytes -= queued.batch.bytes;
    }
    return result;
  }

  /** Leaves the Events that the log has to a catch-up, and keeps doing so until that starts. */
  skipStored(skipped: Backlog): void {
    const batches = this.#takeAll().filter((entry): entry is LiveBatch => !isQueuedCursor(entry));
    // What came before the first batch has been sent, or is part of an earlier catch-up.
    this.from = Math.max(this.from, batches[0]?.after ?? 0);
    this.skipped = skipped;
    for (const queued of batches) this.push(queued);
  }

  /** Removes the Events that only the given subscription wanted. */
  remove(subscription: LiveSubscription): void {
    this.skipped?.stopCounting();
    for (const entry of this.#takeAll()) {
      const rest = isQueuedCursor(entry) ? entry : withoutSubscription(entry, subscription);
      if (isQueuedCursor(rest)) this.pushCursor(rest);
      else if (rest !== undefined) this.push(rest);
    }
  }

  discard(): void {
    this.#takeAll();
    this.skipped?.release();
    this.skipped = undefined;
  }

  #takeAll(): Entry[] {
    const result = [];
    for (let entry = this.#entries.shift(); entry !== undefined; entry = this.#entries.shift()) {
      result.push(entry);
    }
    this.bytes = 0;
    return result;
  }
}

function isQueuedCursor(entry: Entry | undefined): entry is QueuedCursor {
  return entry !== undefined && 'cursor' in entry;
}

/** Returns a queued batch with only the Events of `subset`, or `undefined` if nothing is left. */
function withBatch(queued: LiveBatch, subset: SharedBatch): LiveBatch | undefined {
  if (subset === queued.batch) return queued;
  if (subset.deliveries.length === 0) return undefined;
  if (queued.sole !== undefined) return { ...queued, batch: subset };
  const retained = new Set(subset.deliveries);
  const { deliveries } = queued.batch;
  return {
    ...queued,
    batch: subset,
    matched: queued.matched.filter(
      (_, i) => deliveries[i] !== undefined && retained.has(deliveries[i]),
    ),
  };
}

/**
 * Returns a queued batch without the Events that only the given subscription wanted, or `undefined`
 * if nothing is left.
 */
function withoutSubscription(
  queued: LiveBatch,
  subscription: LiveSubscription,
): LiveBatch | undefined {
  const { batch, sole, matched } = queued;
  if (sole !== undefined) return sole === subscription ? undefined : queued;
  const remainingMatches = matched.map((subscriptions) =>
    subscriptions.filter((other) => other !== subscription),
  );
  const deliveries = batch.deliveries.filter((_, i) => remainingMatches[i]?.length !== 0);
  if (deliveries.length === 0) return undefined;
  const subset =
    deliveries.length === batch.deliveries.length ? batch : new SharedBatch(deliveries);
  return { ...queued, batch: subset, matched: remainingMatches.filter(({ length }) => length > 0) };
}
