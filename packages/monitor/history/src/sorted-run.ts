// A run is a list of Events that one index returns in order. Reading a session merges its runs.
// A session has one run for each source and each `kind` of position (`KINDS` in event-queries.ts).
import type { StoredPosition } from '@aepkit/envelope';
import { compareStored } from '@aepkit/envelope/internal';
import { START } from '@aepkit/hub/durable';

import { STEP_CHARS, STEP_ITEMS } from './reader.js';

/** One Event in the order of its session, or of the log. */
export interface SortedRow extends StoredPosition {
  /**
   * `null` if the Event does not match the query. The row still comes, so that a long read can
   * pause.
   */
  readonly json: string | null;
  readonly sender: string;
  readonly type: string;
}

/** Columns of a {@link SortedRow}. */
type Columns = readonly [
  offset: number,
  json: string | null,
  sender?: string,
  epoch?: number,
  seq?: number,
  type?: string,
];

/**
 * Returns the rows that follow `after`. It reads a bounded number of them ahead, and leaves no
 * statement open.
 *
 * @param runs number of runs that are merged. Together they read ahead as much as one step returns
 * @param read returns the rows that follow a given row, in order
 */
export function* sortedRun(
  after: StoredPosition,
  runs: number,
  read: (after: StoredPosition) => Iterable<Columns>,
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
      isFull = rows.length * runs >= STEP_ITEMS || chars * runs >= STEP_CHARS;
      if (isFull) break;
    }
    yield* rows;
  }
}

/** The next row of a run. */
interface Head {
  readonly row: SortedRow;
  readonly rest: Iterator<SortedRow>;
  /**
   * Source of the Events, if they have positions of their own. Others, such as commands, use the
   * highest position of the session at their arrival.
   */
  readonly source: string | undefined;
}

/** Merges sorted runs into one order. */
export class Merge {
  /** One for each run, in reverse order, so that `pop` takes the first row. */
  readonly #heads: Head[] = [];
  readonly #direction: number;

  /** @param direction -1 if the runs are descending */
  constructor(direction: 1 | -1 = 1) {
    this.#direction = direction;
  }

  get first(): SortedRow | undefined {
    return this.#heads.at(-1)?.row;
  }

  add(run: Iterator<SortedRow>, source?: string): void {
    const next = run.next();
    if (next.done === true) return;
    let low = 0;
    let high = this.#heads.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.#direction * compareStored(next.value, this.#heads[middle]?.row ?? START);
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    this.#heads.splice(low, 0, { row: next.value, rest: run, source });
  }

  /** Removes and returns the first row. */
  take(): Head | undefined {
    const head = this.#heads.pop();
    if (head !== undefined) this.add(head.rest, head.source);
    return head;
  }
}
