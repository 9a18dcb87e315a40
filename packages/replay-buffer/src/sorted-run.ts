import type { SeqPosition } from '@aepkit/envelope';
import { compareStored } from '@aepkit/envelope/internal';

import type { SortedList } from './sorted-list.js';
import type { StoredEvent } from './stored-event.js';

type Events = Pick<SortedList<StoredEvent>, 'from'>;

/** A replay's place in one of the sorted lists that it merges. */
export class SortedRun {
  readonly #list: Events;
  readonly #upTo: number;
  #items: Iterator<StoredEvent, undefined>;
  #next: StoredEvent | undefined;

  /** Starts at the first Event for which `isBefore` is false. Skips offsets above `upTo`. */
  constructor(list: Events, isBefore: (item: SeqPosition) => boolean, upTo: number) {
    this.#list = list;
    this.#upTo = upTo;
    this.#items = list.from(isBefore);
    this.advance();
  }

  /** The lowest Event that hasn't been replayed yet. */
  get next(): StoredEvent | undefined {
    return this.#next;
  }

  advance(): void {
    let item = this.#items.next().value;
    while (item !== undefined && item.offset > this.#upTo) item = this.#items.next().value;
    this.#next = item;
  }

  /** Finds its place again. Call this before `advance` if the list may have changed. */
  resume(): void {
    const next = this.#next;
    if (next !== undefined) this.#items = this.#list.from((item) => compareStored(item, next) <= 0);
  }
}

/** Returns the run whose next Event comes first. */
export function lowestRun(runs: readonly SortedRun[]): SortedRun | undefined {
  let lowest: SortedRun | undefined;
  for (const run of runs) {
    if (run.next === undefined) continue;
    if (lowest?.next === undefined || compareStored(run.next, lowest.next) < 0) lowest = run;
  }
  return lowest;
}
