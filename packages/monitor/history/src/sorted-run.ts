// A run is a list of Events that an index returns in order. A session has one run per source and
// `kind`, and reading the session merges them.
import { compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import { lowerBound } from '@aepkit/utils';

import { PAGE_SIZES } from './page-sizes.js';
import { STEP_CHARS } from './reader.js';

/** One Event in the order of its session, or of the log. */
export interface SortedRow extends StoredPosition {
  /** Null if the Event doesn't match the query. The row is still returned, so a read can pause. */
  readonly json: string | null;
  readonly sender: string;
  readonly type: string;
}

type Columns = readonly [
  offset: number,
  json: string | null,
  sender?: string,
  epoch?: number,
  seq?: number,
  type?: string,
];

/** Returns the rows after a given one, in order. */
export type ReadRows = (after: StoredPosition) => Iterable<Columns>;

/**
 * Yields the rows after `after`, with bounded read-ahead and without leaving a statement open.
 *
 * @param runs how many runs are being merged, which share one step's read-ahead budget
 */
export function* sortedRun(
  after: StoredPosition,
  runs: number,
  read: ReadRows,
  stepItems: number = PAGE_SIZES.stepItems,
): Generator<SortedRow, void, void> {
  let rows: SortedRow[] = [];
  let isFull = true;
  while (isFull) {
    const last = rows.at(-1) ?? after;
    let chars = 0;
    rows = [];
    isFull = false;
    for (const [offset, json, sender = '', epoch = 0, seq = 0, type = ''] of read(last)) {
      rows.push({ epoch, seq, offset, json, sender, type });
      chars += json?.length ?? 0;
      isFull = rows.length * runs >= stepItems || chars * runs >= STEP_CHARS;
      if (isFull) break;
    }
    yield* rows;
  }
}

interface Head {
  readonly row: SortedRow;
  readonly rest: Iterator<SortedRow>;
  /** Set only if the run's Events have their own positions, rather than an anchor's. */
  readonly source: string | undefined;
}

export class Merge {
  /** One for each run, in reverse order, so that `pop` takes the first row. */
  readonly #heads: Head[] = [];
  readonly #direction: number;

  /** @param direction -1 if the runs are descending */
  constructor(direction: 1 | -1 = 1) {
    this.#direction = direction;
  }

  add(run: Iterator<SortedRow>, source?: string): void {
    const next = run.next();
    if (next.done === true) return;
    const row = next.value;
    const index = lowerBound(
      this.#heads,
      (head) => this.#direction * compareStored(row, head.row) < 0,
    );
    this.#heads.splice(index, 0, { row, rest: run, source });
  }

  /** Removes and returns the first row. */
  take(): Head | undefined {
    const head = this.#heads.pop();
    if (head !== undefined) this.add(head.rest, head.source);
    return head;
  }
}
