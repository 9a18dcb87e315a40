// An erasure replaces a file, which moves its lines. Replays, the index and the recent ids keep the
// positions they have, along with the revision that those refer to, and a read translates them.
import { succeeds } from '@aepkit/utils';

import type { Extent } from './batches.js';
import { countUntil } from './count-until.js';

/** The line at `position` has changed, and what follows it has moved by `distance` in all. */
export interface Shift {
  readonly position: number;
  readonly distance: number;
}

/** The revisions of one log file, counted from 0 when the log opens or creates it. */
export class Revisions {
  /** An Event is only erased once, so together these have at most one shift for each. */
  readonly #shifts: (readonly Shift[])[] = [];
  readonly #reads = new Set<Promise<unknown>>();
  #replacing: Promise<unknown> | undefined;

  get current(): number {
    return this.#shifts.length;
  }

  /** @param shifts in the order of their positions */
  add(shifts: readonly Shift[]): void {
    this.#shifts.push(shifts);
  }

  /** Returns where whole lines of a revision are now. */
  translate(extent: Extent, revision = 0): Extent {
    if (revision === this.current) return extent;
    const later = this.#shifts.slice(revision);
    const position = later.reduce(move, extent.position);
    return { position, size: later.reduce(move, extent.position + extent.size) - position };
  }

  /** Runs a task during which the revision stays the same. Such tasks must not be nested. */
  async whileStable<T>(task: () => Promise<T>): Promise<T> {
    while (this.#replacing !== undefined) await this.#replacing;
    const read = task();
    this.#reads.add(read);
    return await read.finally(() => this.#reads.delete(read));
  }

  /** Runs a task while nothing reads the file. Calls must not overlap. */
  whileUnread(task: () => Promise<void>): Promise<void> {
    const result = Promise.allSettled(this.#reads).then(task);
    this.#replacing = succeeds(result).then(() => {
      this.#replacing = undefined;
    });
    return result;
  }
}

function move(position: number, shifts: readonly Shift[]): number {
  const earlier = countUntil(shifts, (shift) => shift.position >= position);
  return position + (shifts[earlier - 1]?.distance ?? 0);
}
