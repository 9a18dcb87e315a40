// Most emitters' ids ascend, and they leave the window in the order that they came. So a queue for
// each source does for them, at a fraction of the time and memory of one large map.
import { lowerBound } from '@aepkit/utils';

/** Some Events' ids, by source. */
export type Ids = ReadonlyMap<string, readonly string[]>;

export interface EventId {
  readonly source: string;
  readonly id: string;
}

interface SourceIds {
  readonly ascending: string[];
  /** The message of each ascending id. */
  readonly seqs: number[];
  /** The ascending ids before this index have been deleted. */
  start: number;
  outOfOrder: Map<string, number> | undefined;
}

/** Finds the last message that has stored an Event. Add and delete messages in their order. */
export class StoredIds {
  readonly #bySource = new Map<string, SourceIds>();

  find({ source, id }: EventId): number | undefined {
    const ids = this.#bySource.get(source);
    if (ids === undefined) return undefined;
    const other = ids.outOfOrder?.get(id);
    const { ascending, seqs, start } = ids;
    if (isAboveAll(id, ascending)) return other;
    const index = lowerBound(ascending, (each) => each < id);
    const seq = index >= start && ascending[index] === id ? seqs[index] : undefined;
    return seq === undefined ? other : Math.max(seq, other ?? 0);
  }

  add(source: string, id: string, seq: number): void {
    const ids = this.#bySource.get(source);
    if (ids === undefined) {
      this.#bySource.set(source, { ascending: [id], seqs: [seq], start: 0, outOfOrder: undefined });
    } else if (isAboveAll(id, ids.ascending)) {
      ids.ascending.push(id);
      ids.seqs.push(seq);
    } else {
      ids.outOfOrder ??= new Map();
      ids.outOfOrder.set(id, seq);
    }
  }

  /** Deletes the oldest message, given all that it has stored of a source. */
  delete(source: string, stored: readonly string[], seq: number): void {
    const ids = this.#bySource.get(source);
    if (ids === undefined) return;
    const { ascending, seqs, outOfOrder } = ids;
    while (seqs[ids.start] === seq) ids.start += 1;
    // Splicing each time would move the whole queue.
    if (4 * ids.start >= seqs.length) {
      ascending.splice(0, ids.start);
      seqs.splice(0, ids.start);
      ids.start = 0;
    }
    if (outOfOrder !== undefined) {
      for (const id of stored) if (outOfOrder.get(id) === seq) outOfOrder.delete(id);
    }
    if (seqs.length + (outOfOrder?.size ?? 0) === 0) this.#bySource.delete(source);
  }
}

function isAboveAll(id: string, ascending: readonly string[]): boolean {
  const last = ascending.at(-1);
  return last === undefined || id > last;
}
