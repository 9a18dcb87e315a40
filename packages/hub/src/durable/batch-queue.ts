import { OWNER } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { textOf } from '@aepkit/envelope/internal';
import { Fifo } from '@aepkit/utils';

import type { Admission, Sender } from '../event-log.js';

/** Limits on one commit. A single larger batch still goes through. */
const MAX_GROUP_EVENTS = 1000;
const MAX_GROUP_CHARS = 4 * 1024 ** 2;

/** Used when `append` is called without a sender. */
export const DEFAULT_SENDER: Sender = { name: OWNER, mayAdopt: true, isExempt: () => true };

/** An `append` call that's waiting to be committed. */
export interface PendingBatch {
  readonly events: readonly WireEvent[];
  readonly sender: Sender;
  /** Arrival order. */
  readonly number: number;
  readonly resolve: (admissions: readonly Admission[]) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Groups batches into commits. Each sender's batches stay in order, and senders are served
 * round-robin, so a flood from one only delays the others by a few commits.
 */
export class BatchQueue {
  /** The total number of queued Events. */
  events = 0;
  /** In round-robin order. */
  readonly #bySender = new Map<string, Fifo<PendingBatch>>();
  #batchCount = 0;

  /** Adds a batch. The caller of {@link takeGroup} settles the promise. */
  add(
    events: readonly WireEvent[],
    sender: Sender = DEFAULT_SENDER,
  ): Promise<readonly Admission[]> {
    if (events.length === 0) return Promise.resolve([]);
    this.events += events.length;
    const batches = this.#bySender.get(sender.name) ?? new Fifo();
    this.#bySender.set(sender.name, batches);
    this.#batchCount += 1;
    const number = this.#batchCount;
    return new Promise((resolve, reject) =>
      batches.push({ events, sender, number, resolve, reject }),
    );
  }

  /** Removes and returns the batches for the next commit, from any sender by default. */
  takeGroup(isWanted: (sender: string) => boolean = () => true): readonly PendingBatch[] {
    const group: PendingBatch[] = [];
    let load = 0;
    // A sender that moves to the end of the map is visited again.
    for (const [name, batches] of this.#bySender) {
      const batch = batches.first;
      if (batch === undefined || !isWanted(name)) continue;
      load += estimateLoad(batch.events);
      if (group.length > 0 && load > 1) break;

      group.push(batch);
      batches.shift();
      this.events -= batch.events.length;
      this.#bySender.delete(name);
      if (batches.length > 0) this.#bySender.set(name, batches);
    }
    return group.sort((a, b) => a.number - b.number);
  }
}

/** Returns the fraction of a commit that a batch fills. */
function estimateLoad(events: readonly WireEvent[]): number {
  const chars = events.reduce((sum, wire) => sum + textOf(wire).length, 0);
  return Math.max(events.length / MAX_GROUP_EVENTS, chars / MAX_GROUP_CHARS);
}
