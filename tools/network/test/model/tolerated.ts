// Where the logs knowingly fall short of the oracle. An entry can hide other faults, so each is
// only as wide as its reason. Don't add or widen one for a needless gap that a random seed finds.
import {
  caughtUpBefore,
  commitsOf,
  committedAt,
  type Emitted,
  type Gap,
  haveSameEmitter,
  type History,
  isBelow,
  isLostUpstream,
  isShownByCursor,
  requestAt,
} from './history.js';
import { type EventRule, type Violation, wasEverGone } from './oracle.js';
import { AMPLE } from './scenario.js';

type Excuse = (violation: Violation, history: History) => boolean;

const UNTOLD: readonly EventRule[] = ['lost in silence', 'told of its loss too late'];
const REPEATED: readonly EventRule[] = ['delivered twice', 'delivered out of order'];

/** Excuses the breach of some rules for the Events that pass a test. */
function forEvents(
  rules: readonly EventRule[],
  applies: (event: Emitted, history: History) => boolean,
): Excuse {
  return (violation, history) =>
    'event' in violation && rules.includes(violation.rule) && applies(violation.event, history);
}

/** Excuses the needless gaps that pass a test. */
function forGaps(applies: (gap: Gap, history: History) => boolean): Excuse {
  return (violation, history) => 'gap' in violation && applies(violation.gap, history);
}

export const TOLERATED: Readonly<Record<string, Excuse>> = {
  // SQLite checks a cursor against the last Event before it. Once that's deleted, it can't rule out
  // a restore, and reports a gap although nothing is lost.
  'session deleted after reading': forGaps((gap, history) => {
    const { origin } = requestAt(history, gap.at) ?? {};
    if (history.log !== 'SQLite' || origin === undefined) return false;
    // A cursor names the log's end, either when it's written or when its replay began.
    return [origin.at, requestAt(history, origin.at)?.at ?? 0].some((moment) => {
      const last = history.events.findLast(
        (event) =>
          event.at < moment && commitsOf(event).length > 0 && (event.doomedAt ?? Infinity) > moment,
      );
      return (last?.doomedAt ?? Infinity) < gap.at;
    });
  }),

  // A replay of everything skips what's gone. If it's interrupted, its cursor doesn't say so, and
  // the rest of the replay reports a hole that's older than the subscription.
  'old hole in a first replay': forGaps((gap, history) => {
    const { began, consumer, events } = history;
    const { origin } = requestAt(history, gap.at) ?? {};
    if (consumer.from !== 'all' || origin === undefined) return false;
    const isInFirstReplay =
      caughtUpBefore(history, gap.at) === 0 && origin.passed.every((id) => began.ids.includes(id));
    return isInFirstReplay && events.some(({ id, at }) => at < began.at && !began.ids.includes(id));
  }),

  // A restore, or a power failure that leaves no torn line, leaves no trace in the log. It can also
  // take the record of an earlier loss. Only a cursor from the undone commits gives it away.
  'undone without a trace': forEvents(UNTOLD, (event, history) =>
    history.undos.some(
      (undo) =>
        (undo.cause === 'restore' || undo.cause === 'clean cut') &&
        event.at < undo.at &&
        committedAt(event, undo.at) > undo.partedAt &&
        (isLostUpstream(event) || wasEverGone(history, event)) &&
        !isShownByCursor(history, undo),
    ),
  ),

  // A lost or expired Event can be in a backup. Once that's restored, it comes after newer ones.
  'brought back by a restore': forEvents(['delivered out of order'], (event, history) =>
    history.undos.some(({ cause, at, partedAt }) => {
      const wasStored = history.snapshots
        .filter((snapshot) => snapshot.at > partedAt && snapshot.at < at)
        .map(({ ids }) => ids.includes(event.id));
      // The last of these snapshots is of the restored log.
      const isBack = wasStored.includes(false) && wasStored.at(-1) === true;
      return cause === 'restore' && event.at < partedAt && isBack;
    }),
  ),

  // A log only recognizes the Events that it still has.
  'resent after it was gone': forEvents(REPEATED, (event) =>
    commitsOf(event).some(({ wasGone }) => wasGone),
  ),

  // Memory keeps a resend of an evicted Event only for cursors. By position it's still evicted, so
  // its marker waits for the session's next Event.
  'resent after its eviction': forEvents(
    ['still stored, but never delivered'],
    ({ attempts }, { log, consumer }) =>
      log === 'memory' &&
      consumer.resumesBy === 'positions' &&
      attempts.some(({ admission, wasGone }) => admission === 'late' && wasGone),
  ),

  // A consumer knows its position, and a log knows where a session starts. Neither shows that an
  // Event is missing from the middle of a session, or from the end of an epoch. That only excuses a
  // reconnect: while a consumer stays connected, the hub knows what it's due.
  'hole between positions': forEvents(UNTOLD, (event, history) => {
    if (history.consumer.resumesBy !== 'positions' || !wasEverGone(history, event)) return false;
    const others = history.events.filter(
      (other) => other !== event && other.session === event.session && other.position !== undefined,
    );
    const higher = others.filter((other) => haveSameEmitter(other, event) && isBelow(event, other));
    const passedAt = history.receipts.find(
      ({ at, id }) => at > event.at && higher.some((other) => other.id === id),
    )?.at;
    if ((requestAt(history, passedAt ?? Infinity)?.at ?? 0) < event.at) return false;
    const restOfEpoch = higher.filter(({ position }) => position?.epoch === event.position?.epoch);

    const isUndone = history.undos.some(
      ({ cause, events }) => cause !== 'restart' && events.includes(event),
    );
    // A resend or another source has since started the session at or below its position.
    const isAboveStart = others.some(
      (other) => !isBelow(event, other) && committedAt(other, Infinity) > event.at,
    );
    // Only its source's next Event in that epoch would show the hole, and there's none.
    const isAtEndOfEpoch = restOfEpoch.every((other) => wasEverGone(history, other));
    return isUndone || isAboveStart || isAtEndOfEpoch;
  }),

  // JetStream only searches the end of its stream for duplicates (docs/reference/logs.md).
  "resent beyond JetStream's window": forEvents(
    ['stored twice', ...REPEATED],
    (event, { log, limits }) =>
      log === 'JetStream' && limits.room < AMPLE && commitsOf(event).length > 1,
  ),
};

/**
 * A gap only means that Events may be missing, and a log that has deleted or undone something can't
 * always rule that out. Random seeds keep finding new ways there, so they only count such gaps.
 */
export const TOLERATED_AT_RANDOM: Readonly<Record<string, Excuse>> = {
  ...TOLERATED,
  'needless gap after a deletion or a restore': forGaps((gap, history) => {
    const { ages, events, evicts, undos } = history;
    const faults = [
      ...ages,
      ...undos.map(({ at }) => at),
      ...events.flatMap(({ doomedAt }) => doomedAt ?? []),
    ];
    // We don't see when a log evicts an Event, only that it's gone later.
    const mayHaveEvicted =
      evicts &&
      events.some(
        (event) => event.at < gap.at && !isLostUpstream(event) && wasEverGone(history, event),
      );
    return mayHaveEvicted || faults.some((at) => at < gap.at);
  }),
};
