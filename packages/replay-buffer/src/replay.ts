import { comparePositions } from '@aepkit/envelope';
import type { SeqPosition } from '@aepkit/envelope/internal';

import { type Replayed, ReplayEvictedError, type ReplayHint } from './contracts.js';
import type { SortedList } from './sorted-list.js';
import type { Store } from './store.js';
import { type Anchor, compareOrdered, type Ordered, type StoredEvent } from './stored-event.js';

/** A chunk ends after this much text, in UTF-16 units. */
const CHUNK_TEXT_LENGTH = 256 * 1024;

/** A session, and the position after which it is wanted. `undefined`: all of it. */
export type SessionStart = readonly [session: string, after: SeqPosition | undefined];

/** One sorted list that a replay merges with others. */
interface SortedRun {
  readonly list: Pick<SortedList<StoredEvent | Anchor>, 'from'>;
  items: Iterator<StoredEvent | Anchor, undefined>;
  next: StoredEvent | Anchor | undefined;
}

/** Reads stored Events in chunks, up to an order number. Events can be admitted and evicted between two chunks, but not within one. */
export class Replay {
  readonly #store: Store;
  readonly #upTo: number;
  readonly #sessions: ReadonlySet<string> | undefined;
  readonly #steps: Replayed[] = [];
  #textLength = 0;

  constructor(store: Store, upTo: number, { sessions }: ReplayHint) {
    this.#store = store;
    this.#upTo = Math.min(upTo, store.order);
    this.#sessions = sessions;
  }

  /** Returns Events in the order of arrival. Admitted Events are numbered without gaps, so a missing number means an evicted Event. */
  *byArrival(after: number): Generator<readonly Replayed[], void, void> {
    let last = after;
    while (last < this.#upTo) {
      const event = this.#store.log.after(last, this.#upTo);
      if (event?.order !== last + 1 && this.#mayHaveLost(last)) break;
      last = event?.order ?? this.#upTo;
      if (event !== undefined && this.#sessions?.has(event.owner.session) !== false) this.#add(event);
      if (this.#isFull()) yield this.#take();
    }
    if (this.#steps.length > 0) yield this.#take();
    if (last < this.#upTo) throw new ReplayEvictedError();
  }

  /**
   * Returns Events session by session, each in the order of positions. Missing Events of a session are determined when its turn comes. So its
   * marker covers Events that were evicted while other sessions were read.
   */
  *bySession(starts: Iterable<SessionStart>): Generator<readonly Replayed[], void, void> {
    for (const [session, after] of starts) {
      if (this.#sessions?.has(session) === false) this.#steps.push({ type: 'session-end', session });
      else yield* this.#session(session, after);
      if (this.#isFull()) yield this.#take();
    }
    if (this.#steps.length > 0) yield this.#take();
  }

  *#session(session: string, after: SeqPosition | undefined): Generator<readonly Replayed[], void, void> {
    const buffers = [...(this.#store.groups.get(session)?.buffers.values() ?? [])];
    const compare = (item: SeqPosition): number => (after === undefined ? 1 : comparePositions(item, after));
    const events = (upTo: number): SortedRun[] => buffers.map((buffer) => startRun(buffer.events, (event) => compare(event) <= 0, upTo));
    const hasGap = after !== undefined && this.#store.hasGapAfter(session, after);
    // If no Event is within the bound of the replay, the marker names a later one.
    const first = hasGap ? (lowestRun(events(this.#upTo)) ?? lowestRun(events(Infinity)))?.next : undefined;
    if (first !== undefined) this.#steps.push({ type: 'exhausted', session, epoch: first.epoch, seq: first.seq });
    // An anchor at the requested position comes after it.
    yield* this.#merge([...events(this.#upTo), ...buffers.map(({ anchors }) => startRun(anchors, (anchor) => compare(anchor) < 0, this.#upTo))]);
    const end = { type: 'session-end', session } as const;
    if (hasGap && first === undefined) this.#steps.push({ ...end, gap: true });
    else this.#steps.push(after === undefined || this.#store.isKnown(session) ? end : { ...end, gap: true, after: { epoch: after.epoch, seq: after.seq } });
  }

  /** Merges the buffers of one session name by position (AEP-0003 §5), together with their anchored Events. */
  *#merge(runs: SortedRun[]): Generator<readonly Replayed[], void, void> {
    for (let run = lowestRun(runs); run?.next !== undefined; run = lowestRun(runs)) {
      this.#add('event' in run.next ? run.next.event : run.next);
      run.next = nextWanted(run.items, this.#upTo);
      if (!this.#isFull()) continue;
      yield this.#take();
      // Checking the next item is enough: the lowest is evicted first, and new Events are not part of this replay.
      if (runs.some(({ next }) => next?.isStored === false)) throw new ReplayEvictedError();
      runs = runs.flatMap(({ list, next }) => (next === undefined ? [] : { list, next, items: list.from((item) => compareOrdered(item, next) <= 0) }));
    }
  }

  /** Also true if a wanted session lost only Events outside this replay, but never false if it lost one inside. */
  #mayHaveLost(after: number): boolean {
    return this.#sessions === undefined || [...this.#sessions].some((session) => this.#store.evictedOrder(session) > after);
  }

  #add(stored: StoredEvent): void {
    const event = stored.wire();
    this.#steps.push({ type: 'event', event });
    this.#textLength += event.json.length;
  }

  #isFull(): boolean {
    return this.#steps.length >= this.#store.options.chunk || this.#textLength >= CHUNK_TEXT_LENGTH;
  }

  #take(): readonly Replayed[] {
    this.#textLength = 0;
    return this.#steps.splice(0);
  }
}

function startRun(list: SortedRun['list'], isBefore: (item: Ordered) => boolean, upTo: number): SortedRun {
  const items = list.from(isBefore);
  return { list, items, next: nextWanted(items, upTo) };
}

/** An Event with several anchors is returned at the highest one. */
function nextWanted(items: SortedRun['items'], upTo: number): SortedRun['next'] {
  let item = items.next().value;
  while (item !== undefined && (item.order > upTo || ('event' in item && item.event.last !== item))) item = items.next().value;
  return item;
}

function lowestRun(runs: readonly SortedRun[]): SortedRun | undefined {
  let lowest: SortedRun | undefined;
  for (const run of runs) if (run.next !== undefined && (lowest?.next === undefined || compareOrdered(run.next, lowest.next) < 0)) lowest = run;
  return lowest;
}
