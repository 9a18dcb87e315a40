import { OWNER } from '@aepkit/access/principal';
import type { WireEvent } from '@aepkit/envelope';
import { Fifo } from '@aepkit/utils';

import type { Admission, Sender } from '../event-log.js';

/** Limits of one commit, unless a single batch is larger. */
const GROUP_EVENTS = 1000;
const GROUP_CHARS = 4 * 1024 ** 2;

/** The sender of a batch that is appended without one. */
export const DEFAULT_SENDER: Sender = { name: OWNER, mayAdopt: true, isExempt: () => true };

/** A call of `append` that waits for its commit. */
export interface Waiting {
  readonly events: readonly WireEvent[];
  readonly sender: Sender;
  /** Counts the batches in the order of their arrival. */
  readonly number: number;
  readonly resolve: (admissions: readonly Admission[]) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Batches that wait for a commit. Those of one sender keep their order. Senders take turns, so that
 * a flood delays another sender by a few commits, and not by all of its own.
 */
export class BatchQueue {
  /** Number of Events in all batches. */
  events = 0;
  /** By name of the sender. The first one has the next turn. */
  readonly #bySender = new Map<string, Fifo<Waiting>>();
  #added = 0;

  /** Adds a batch. The caller of {@link takeGroup} settles the promise. */
  add(
    events: readonly WireEvent[],
    sender: Sender = DEFAULT_SENDER,
  ): Promise<readonly Admission[]> {
    if (events.length === 0) return Promise.resolve([]);
    this.events += events.length;
    const batches = this.#bySender.get(sender.name) ?? new Fifo();
    this.#bySender.set(sender.name, batches);
    this.#added += 1;
    const number = this.#added;
    return new Promise((resolve, reject) =>
      batches.push({ events, sender, number, resolve, reject }),
    );
  }

  /** Removes and returns the batches for the next commit. */
  takeGroup(): readonly Waiting[] {
    const group: Waiting[] = [];
    let load = 0;
    // A sender that moves to the end of the map is visited again.
    for (const [name, batches] of this.#bySender) {
      const batch = batches.first;
      if (batch === undefined) continue;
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

/** Returns the part of a commit that a batch fills. */
function estimateLoad(events: readonly WireEvent[]): number {
  const chars = events.reduce((sum, { json }) => sum + json.length, 0);
  return Math.max(events.length / GROUP_EVENTS, chars / GROUP_CHARS);
}
