// Runs a replay by position on a log that lists positions in pages, and then reads Events by
// offset. The rules are those of `SessionReplay`.
import type { WireEvent } from '@aepkit/envelope';
import {
  attributesOf,
  compareStored,
  headOf,
  type StoredPosition,
} from '@aepkit/envelope/internal';
import { type ReplayScope, SessionReplay, type SessionStart } from '@aepkit/replay-buffer/internal';

import type { Replayed } from '../event-log.js';
import { MAX_POSITION } from './rows.js';

/** Up to this many places that were counted are kept, which saves listing them again. */
const MAX_KEPT_PLACES = 50_000;

/** Where an Event belongs in its session. */
export interface Place extends StoredPosition {
  /** Whether it has no position, and borrows the highest one that had arrived before it. */
  readonly isAnchored?: boolean;
  /** Tells its source from the session's others. Without it, the Event has to be parsed. */
  readonly source?: number;
  /** Its type, if the hint rules that out. It isn't read, but still counts for depth and gaps. */
  readonly skippedType?: string | undefined;
}

export interface Page<P> {
  readonly places: readonly P[];
  /** If false, `places` isn't empty. */
  readonly isLast: boolean;
}

/** 1 for the order of `compareStored`, and -1 for the reverse. */
export type Direction = 1 | -1;

/** A session's places, from the consumer's position on, including that. */
export interface Listing<P> extends SessionStart {
  /** No more of them than this have a position of their own. */
  readonly events: number;
  readonly first: Page<P>;
  /** Lists the places beyond one. It throws if retention has taken any since the first page. */
  readonly list: (from: StoredPosition, direction: Direction) => Promise<Page<P>>;
}

export interface PagedLog<P> extends ReplayScope {
  /** Short sessions share a read, until they have this many places together. */
  readonly readPlaces: number;
  /** Reads Events in pages. A damaged one is undefined, and one that's gone throws. */
  read(places: readonly P[]): AsyncIterable<readonly (WireEvent | undefined)[]>;
}

/** The next places of a session that are due. */
interface Stretch<P> extends Page<P> {
  readonly replay: SessionReplay;
}

/** Replays sessions one after the other, each in position order. */
export async function* replayListings<P extends Place>(
  log: PagedLog<P>,
  listings: AsyncIterable<Listing<P>>,
): AsyncGenerator<readonly Replayed[]> {
  const unread: Stretch<P>[] = [];
  let count = 0;
  for await (const listing of listings) {
    const replay = new SessionReplay(listing, log);
    let page = listing.first;
    if (replay.mayReachDepth(listing.events)) page = await applyDepth(replay, listing);
    for (;;) {
      const places = page.places.filter((place) => replay.isDue(place, place.isAnchored === true));
      unread.push({ replay, places, isLast: page.isLast });
      count += places.length + 1;
      if (count >= log.readPlaces) {
        yield* readStretches(log, unread.splice(0));
        count = 0;
      }
      const last = page.places.at(-1);
      if (page.isLast || last === undefined) break;
      page = await listing.list(last, 1);
    }
  }
  yield* readStretches(log, unread);
}

/** Returns the first page that has places within the depth. */
async function applyDepth<P extends Place>(
  replay: SessionReplay,
  { first, list }: Listing<P>,
): Promise<Page<P>> {
  const count = (places: readonly P[]): boolean =>
    places.every((place) => place.isAnchored === true || replay.countBack(place));
  if (first.isLast) {
    count(first.places.toReversed());
    return first;
  }
  let page = await list(MAX_POSITION, -1);
  let kept = page.places;
  while (count(page.places) && !page.isLast) {
    page = await list(page.places.at(-1) ?? MAX_POSITION, -1);
    if (kept.length < MAX_KEPT_PLACES) kept = kept.concat(page.places);
  }
  const floor = { ...replay.floor, offset: -1 };
  const hasAllDue = compareStored(kept.at(-1) ?? floor, floor) < 0;
  if (hasAllDue) return { places: kept.toReversed(), isLast: true };
  return first.places.some((place) => compareStored(place, floor) > 0) ? first : list(floor, 1);
}

async function* readStretches<P extends Place>(
  log: PagedLog<P>,
  stretches: readonly Stretch<P>[],
): AsyncGenerator<readonly Replayed[]> {
  const steps: Replayed[] = [];
  const assembly = assemble(stretches, steps);
  assembly.next();
  const places = stretches.flatMap((stretch) => stretch.places);
  for await (const wires of log.read(places.filter((place) => place.skippedType === undefined))) {
    for (const wire of wires) assembly.next(wire);
    yield steps.splice(0);
  }
  if (steps.length > 0) yield steps;
}

/** Adds the steps in order, and pauses for each Event that has to be read. */
function* assemble(
  stretches: readonly Stretch<Place>[],
  steps: Replayed[],
): Generator<void, void, WireEvent | undefined> {
  for (const { replay, places, isLast } of stretches) {
    for (const place of places) {
      const wire = place.skippedType === undefined ? yield : undefined;
      if (wire === undefined && place.skippedType === undefined) {
        replay.skipDamaged();
        continue;
      }
      const marker = place.isAnchored === true ? undefined : advance(replay, place, wire);
      if (marker !== undefined) steps.push(marker);
      if (wire !== undefined) steps.push({ type: 'event', wire });
    }
    if (isLast) steps.push(...replay.end());
  }
}

function advance(replay: SessionReplay, place: Place, wire: WireEvent | undefined) {
  const type = wire && replay.needsType(place) ? headOf(wire).type : place.skippedType;
  return replay.advance(place, place.source ?? (wire && attributesOf(wire).source), type);
}
