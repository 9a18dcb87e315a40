import type { SeqPosition } from '@aepkit/envelope';
import { compareStored } from '@aepkit/envelope/helpers';

import type { SortedList } from './sorted-list.js';
import type { StoredEvent } from './stored-event.js';

/** One sorted list that a replay merges with others. */
export interface SortedRun {
  readonly list: Pick<SortedList<StoredEvent>, 'from'>;
  items: Iterator<StoredEvent, undefined>;
  /** The lowest Event that hasn't been replayed yet. */
  next: StoredEvent | undefined;
}

/** Starts at the first Event for which `isBefore` is false. Offsets above `upTo` are left out. */
export function startRun(
  list: SortedRun['list'],
  isBefore: (item: SeqPosition) => boolean,
  upTo: number,
): SortedRun {
  const items = list.from(isBefore);
  return { list, items, next: nextReplayable(items, upTo) };
}

/** Returns a run that continues after its list has changed, or `undefined` if it has ended. */
export function resumeRun({ list, next }: SortedRun): SortedRun | undefined {
  if (next === undefined) return undefined;
  return { list, next, items: list.from((item) => compareStored(item, next) <= 0) };
}

/** Advances an iterator to the next Event whose offset is at most `upTo`. */
export function nextReplayable(items: SortedRun['items'], upTo: number): SortedRun['next'] {
  let item = items.next().value;
  while (item !== undefined && item.offset > upTo) item = items.next().value;
  return item;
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
