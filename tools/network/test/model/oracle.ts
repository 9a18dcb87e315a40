// The promises of "What's guaranteed" (docs/reference/logs.md) and spec/aepkit-cursor.md. They go
// both ways: what's stored must arrive, and a gap needs a reason. "Delivered or told" alone would
// accept a server that reports a gap instead of replaying.
import { compileFilter } from '@aepkit/attr-match';

import {
  caughtUpBefore,
  commitsOf,
  type Emitted,
  type Gap,
  haveSameEmitter,
  type History,
  isBelow,
  isLostUpstream,
  isShownByCursor,
  type Moment,
  reachOf,
  type Receipt,
  requestAt,
  type Undo,
} from './history.js';
import { FILTERS } from './scenario.js';

export type EventRule =
  | 'stored twice'
  | 'acknowledged, but not stored'
  | 'delivered against the filter'
  | 'delivered twice'
  | 'delivered out of order'
  | 'still stored, but never delivered'
  | 'lost in silence'
  | 'told of its loss too late';

type GapRule = 'a gap without a loss' | 'more gaps than losses';

export type Violation =
  | { readonly rule: EventRule; readonly event: Emitted }
  | { readonly rule: GapRule; readonly gap: Gap }
  | { readonly rule: 'no gap after undone commits'; readonly undo: Undo }
  | { readonly rule: 'disconnected for being slow' };

/** Returns every broken promise. */
export function judge(history: History): Violation[] {
  const isByCursor = history.consumer.resumesBy === 'cursor';
  return [
    ...checkStorage(history),
    ...checkFilter(history),
    ...checkDelivery(history),
    ...checkClosings(history),
    ...(isByCursor ? [...checkUndos(history), ...checkGaps(history)] : []),
  ];
}

/** An acknowledged Event is stored once, and a cursor finds it until a fault or limit takes it. */
function* checkStorage({ events, snapshots, evicts }: History): Generator<Violation> {
  for (const { at, ids } of snapshots) {
    for (const event of events.filter((each) => each.at < at && !isLostUpstream(each))) {
      const copies = ids.filter((id) => id === event.id).length;
      const mayBeGone = evicts || (event.doomedAt ?? Infinity) < at;
      if (copies > 1) yield { rule: 'stored twice', event };
      if (copies === 0 && !mayBeGone) yield { rule: 'acknowledged, but not stored', event };
    }
  }
}

function* checkFilter(history: History): Generator<Violation> {
  for (const event of history.events) {
    if (receiptsOf(history, event).length > 0 && !matchesFilter(history, event)) {
      yield { rule: 'delivered against the filter', event };
    }
  }
}

/** A slow consumer catches up, unless Events that no replay includes overflow its queue. */
function* checkClosings({ closings, events }: History): Generator<Violation> {
  const mayOverflow = events.some(({ attempts }) =>
    attempts.some(({ admission }) => admission === 'duplicate' || admission === 'unbuffered'),
  );
  const forbidden = ['replay-evicted', 'replay-stalled', ...(mayOverflow ? [] : ['slow-consumer'])];
  if (closings.some((reason) => forbidden.includes(reason))) {
    yield { rule: 'disconnected for being slow' };
  }
}

/** The consumer gets each Event once and in its emitter's order, or is told before the next one. */
function* checkDelivery(history: History): Generator<Violation> {
  const owed = history.events.filter((event) => isOwed(history, event));
  for (const [index, event] of owed.entries()) {
    const [first, second] = receiptsOf(history, event);
    const successors = owed.slice(index + 1).filter((other) => haveSameEmitter(other, event));
    const nextAt = successors.flatMap((other) => receiptsOf(history, other))[0]?.at ?? Infinity;
    if (second !== undefined && history.consumer.resumesBy === 'cursor') {
      yield { rule: 'delivered twice', event };
    }
    if (first !== undefined && nextAt < first.at && !isSkippedAndResent(history, event, first)) {
      yield { rule: 'delivered out of order', event };
    }
    if (first === undefined && event.at < history.end.at) {
      yield* checkUndelivered(history, event, nextAt);
    }
  }
}

/** Without a cursor, a consumer also gets resends, even of an Event that a marker has skipped. */
function isSkippedAndResent(history: History, event: Emitted, receipt: Receipt): boolean {
  const isBetween = ({ at }: { at: Moment }): boolean => at > event.at && at < receipt.at;
  return (
    history.consumer.resumesBy === 'positions' &&
    history.gaps.some((gap) => gap.session === event.session && isBetween(gap)) &&
    event.attempts.some((attempt) => attempt.admission === 'duplicate' && isBetween(attempt))
  );
}

/** `nextAt` is when the consumer got the next Event of the same emitter. */
function* checkUndelivered(history: History, event: Emitted, nextAt: Moment): Generator<Violation> {
  const isByCursor = history.consumer.resumesBy === 'cursor';
  const told = history.gaps.find(
    ({ at, session = event.session, reason }) =>
      at > event.at && session === event.session && (isByCursor || reason !== 'not-listed'),
  );
  if (told === undefined) yield { rule: 'lost in silence', event };
  else if (nextAt < told.at) yield { rule: 'told of its loss too late', event };

  // A replay by position has a limited depth, so there a prompt marker may stand in for the Event.
  const isExcused = !isByCursor && (told?.at ?? 0) < history.end.at;
  if (wasAlwaysStored(history, event) && !isExcused) {
    yield { rule: 'still stored, but never delivered', event };
  }
}

/** A cursor from commits that are undone gets a gap, even if its consumer has all their Events. */
function* checkUndos(history: History): Generator<Violation> {
  for (const undo of history.undos) {
    const isTold = history.gaps.some(({ at, reason }) => at > undo.at && reason === 'stale-cursor');
    if (!isTold && isShownByCursor(history, undo)) {
      yield { rule: 'no gap after undone commits', undo };
    }
  }
}

/**
 * The consumer hears of each loss once. A new connection may repeat a gap, but only if the last one
 * broke before the consumer had a cursor beyond the loss.
 */
function* checkGaps(history: History): Generator<Violation> {
  const gaps = history.gaps.filter(
    ({ at, reason }) => reason === 'stale-cursor' && at > history.began.at && at < history.end.at,
  );
  for (const gap of gaps) {
    const since = Math.max(requestAt(history, gap.at)?.at ?? 0, caughtUpBefore(history, gap.at));
    const reports = gaps.filter(({ at }) => at > since && at <= gap.at).length;
    const losses = countLosses(history, gap);
    if (losses === 0) yield { rule: 'a gap without a loss', gap };
    else if (reports > losses) yield { rule: 'more gaps than losses', gap };
  }
}

/** Counts what can have been news to the consumer when it was told of a gap. */
function countLosses(history: History, gap: Gap): number {
  const since = caughtUpBefore(history, gap.at);
  const reach = reachOf(history, requestAt(history, gap.at));
  const undos = history.undos.filter(({ at }) => at > since && at < gap.at);
  const events = history.events.filter((event) => {
    if (event.at > gap.at || !isSubscribedTo(history, event)) return false;
    if (isLostUpstream(event)) {
      const wasTold = history.gaps.some(({ at }) => at > event.at && at < since);
      return event.at > reach && !wasTold;
    }
    const isUndone = undos.some((undo) => undo.events.includes(event));
    const isUnread = event.at > since || commitsOf(event).some(({ at }) => at > since);
    return isUnread && !isUndone && wasEverGone(history, event);
  });
  return undos.length + events.length;
}

function receiptsOf({ receipts }: History, event: Emitted): Receipt[] {
  return receipts.filter(({ id }) => id === event.id);
}

function matchesFilter({ consumer }: History, event: Emitted): boolean {
  return compileFilter(FILTERS[consumer.filter] ?? {}).matches(event);
}

/** Whether it came after the consumer had subscribed, or was among those that it asked for. */
function isSubscribedTo({ began }: History, event: Emitted): boolean {
  return event.at > began.at || began.ids.includes(event.id);
}

function isOwed(history: History, event: Emitted): boolean {
  if (!matchesFilter(history, event) || !isSubscribedTo(history, event)) return false;
  return history.consumer.resumesBy === 'cursor' || isCoveredByPosition(history, event);
}

/**
 * A position only vouches for the Events above it, from an emitter that the consumer has heard
 * from, and only if they arrived in the order of their positions.
 */
function isCoveredByPosition(history: History, event: Emitted): boolean {
  if (isLostUpstream(event)) return false;
  const others = history.events.filter(
    (other) => other !== event && other.session === event.session && other.position !== undefined,
  );
  const isHeard = (other: Emitted): boolean => {
    const [receipt] = receiptsOf(history, other);
    if (receipt === undefined || !haveSameEmitter(other, event)) return false;
    // A later resend arrives live, and says nothing about the Events that came before it.
    const isResent = other.attempts.some(({ at }) => at > event.at && at < receipt.at);
    return isBelow(other, event) && !isResent;
  };
  const isInOrder = (other: Emitted): boolean => isBelow(other, event) === other.at < event.at;
  return others.some(isHeard) && others.every(isInOrder);
}

/** False for an Event that was gone for a while, until a restore brought it back. */
function wasAlwaysStored({ snapshots, end }: History, event: Emitted): boolean {
  const since = commitsOf(event).at(-1)?.at ?? event.at;
  return snapshots.every(({ at, ids }) => at < since || at > end.at || ids.includes(event.id));
}

export function wasEverGone(history: History, event: Emitted): boolean {
  return (
    event.doomedAt !== undefined ||
    !wasAlwaysStored(history, event) ||
    event.attempts.some(({ wasGone }) => wasGone)
  );
}
