// The rules of a replay by position (AEP-0003 §5), for every log. A log looks up a session's
// positions and reads its Events. Which of them are due, and where a gap marker goes, is decided
// here, without I/O.
import { comparePositions, type ExhaustedItem, type SeqPosition } from '@aepkit/envelope';
import { mayBeResent, type StoredPosition } from '@aepkit/envelope/internal';

import type { Replayed } from './contracts.js';
import type { Losses } from './losses.js';
import { isBelow, isJump, isSessionStart } from './positions.js';

/** Sorts before every Event. */
export const MIN_POSITION: StoredPosition = { epoch: -1, seq: -1, offset: -1 };

/** What applies to all the sessions of a replay. */
export interface ReplayScope {
  /** How many of a session's highest positions a resume reaches. */
  readonly depth: number;
  /** The last offset of the replay. */
  readonly upTo: number;
  readonly losses: Pick<Losses, 'findNamed' | 'hasUnknown'>;
}

/** Anything that tells a session's sources apart. Undefined if it's unknown. */
export type SourceKey = string | number | undefined;

/** A session, and what the log knows about the consumer's position in it. */
export interface SessionStart {
  readonly session: string;
  /** Without it, everything is due, and there are no gap markers. */
  readonly after?: SeqPosition | undefined;
  /** The highest stored Event at or below `after`. */
  readonly previous?: { readonly offset: number; readonly source: SourceKey } | undefined;
  /** The highest position that the log remembers deleting. */
  readonly evicted?: SeqPosition | undefined;
  /**
   * Whether emitters resend their open runs and questions to this log, as they do to one in memory.
   * Those don't show that it has what came after them, so leave them out of `previous`.
   */
  readonly getsResends?: boolean;
}

/**
 * One session's replay, with all its sources merged. Call {@link countBack} until it returns false,
 * then {@link advance} for each Event that {@link isDue}, in the order of `compareStored`, and
 * finally {@link end}.
 *
 * A jump in position is no gap in itself, since a filtered copy has those, and so has a new epoch.
 * It's one if a loss lies in between, or if the log may have missed how the Event's source began.
 */
export class SessionReplay {
  readonly session: string;
  /** Nothing below this position is due. */
  floor: SeqPosition;
  readonly #scope: ReplayScope;
  readonly #after: SeqPosition | undefined;
  readonly #getsResends: boolean;
  readonly #namedLosses: readonly StoredPosition[];
  #counted = 0;
  #lowestCounted: SeqPosition | undefined;
  #reached: SeqPosition;
  #reachedOffset: number;
  /** Those of the previous Event and of all since. */
  readonly #sources: SourceKey[];
  /** Whether Events are missing after `#reached`. */
  #hasGap: boolean;
  /** Whether the log may have missed the session's start. */
  #isInDoubt: boolean;

  constructor(start: SessionStart, scope: ReplayScope) {
    const { session, after, previous, evicted, getsResends = false } = start;
    this.session = session;
    this.floor = after ?? MIN_POSITION;
    this.#scope = scope;
    this.#after = after;
    this.#reached = this.floor;
    this.#reachedOffset = previous?.offset ?? 0;
    this.#sources = previous?.source === undefined ? [] : [previous.source];
    this.#getsResends = getsResends;
    const losses = after === undefined ? [] : scope.losses.findNamed(session);
    this.#namedLosses = losses.filter(({ offset }) => offset <= scope.upTo);
    this.#hasGap = isBelow(after, evicted);
    this.#isInDoubt = after !== undefined && previous === undefined && evicted === undefined;
  }

  /** Whether {@link advance} needs this Event's type, which a log may have to parse. */
  needsType(event: SeqPosition): boolean {
    return this.#isInDoubt || (this.#after !== undefined && isJump(this.#reached, event));
  }

  /** Whether a session with at most this many Events needs {@link countBack}. */
  mayReachDepth(events: number): boolean {
    return this.#after !== undefined && events >= this.#scope.depth;
  }

  /**
   * Applies the depth. Pass the session's positions from the highest down, for as long as it
   * returns true. Events that share a position count once, so that sources don't displace each
   * other.
   */
  countBack(position: SeqPosition): boolean {
    const after = this.#after;
    if (after === undefined || !isBelow(after, position)) return false;
    if (this.#counted > 0 && !isBelow(position, this.#lowestCounted)) return true;
    const { depth } = this.#scope;
    if (this.#counted === depth) {
      this.#hasGap = true;
      return false;
    }
    this.#counted += 1;
    this.#lowestCounted = position;
    if (this.#counted === depth) this.floor = { epoch: position.epoch, seq: position.seq };
    // Within an epoch, the numbers that are left limit how many more there can be.
    return position.epoch !== after.epoch || this.#counted + position.seq - after.seq > depth;
  }

  /**
   * @param isAnchored whether the Event has no position, and borrows the session's highest at the
   * time it arrived. It follows that anchor, so one that's anchored at `after` is still due
   */
  isDue(position: SeqPosition, isAnchored: boolean): boolean {
    if (comparePositions(position, this.floor) < 0) return false;
    return isAnchored || this.#after === undefined || isBelow(this.#after, position);
  }

  /**
   * Returns the gap marker that has to precede an Event, if any. Call it for each one that has a
   * position of its own, even if the consumer doesn't want it.
   */
  advance(event: StoredPosition, source: SourceKey, type?: string): ExhaustedItem | undefined {
    if (this.#after === undefined) return undefined;
    const hasGap =
      this.#hasGap || (isJump(this.#reached, event) && this.#isGapBefore(event, source, type));
    this.#hasGap = false;
    // One marker ends the doubt, or a copy that's filtered to questions would get one for each.
    this.#isInDoubt &&= this.#getsResends && mayBeResent(type) && !hasGap;
    this.#reached = event;
    this.#reachedOffset = event.offset;
    if (!this.#sources.includes(source)) this.#sources.push(source);
    return hasGap ? this.#marker(event) : undefined;
  }

  /** Call it instead of {@link advance} for an Event that can't be read. */
  skipDamaged(): void {
    this.#hasGap = this.#after !== undefined;
  }

  /** @param findNext returns the session's lowest position that's due, but after `upTo` */
  end(findNext?: () => SeqPosition | undefined): Replayed[] {
    const { session } = this;
    const end = { type: 'session-end', session } as const;
    // A marker needs a position. A loss has one, even if no Event has followed it yet.
    const losses = this.#namedLosses.filter((loss) => isJump(this.#reached, loss));
    const next = this.#hasGap ? findNext?.() : losses.sort(comparePositions).at(-1);
    const markers = next === undefined ? [] : [this.#marker(next)];
    if (this.#hasGap) return [...markers, next === undefined ? { ...end, gap: true } : end];
    if (this.#after === undefined) return [end];
    // Only the session's next Event can show whether there's a further gap.
    const isOpen =
      (this.#isInDoubt && next === undefined) ||
      this.#hasUnknownLoss(this.#reachedOffset, this.#scope.upTo);
    const { epoch, seq } = next === undefined ? this.#reached : { ...next, seq: next.seq - 1 };
    return [...markers, isOpen ? { ...end, gap: true, after: { epoch, seq } } : end];
  }

  #isGapBefore(event: StoredPosition, source: SourceKey, type: string | undefined): boolean {
    const isLost = (loss: StoredPosition): boolean =>
      isJump(this.#reached, loss) && (!isBelow(event, loss) || event.offset > loss.offset);
    if (this.#namedLosses.some(isLost)) return true;
    const isMidway = event.seq > 0 && this.#sources.length > 0 && !this.#sources.includes(source);
    if ((this.#isInDoubt || isMidway) && !isSessionStart(type, event)) return true;
    if (this.#isInDoubt && this.#reachedOffset === 0) return false;
    // A late Event doesn't tell when the hole above it began.
    const since = this.#reachedOffset < event.offset ? this.#reachedOffset : 0;
    return this.#hasUnknownLoss(since, event.offset - 1);
  }

  #hasUnknownLoss(after: number, upTo: number): boolean {
    return after < upTo && this.#scope.losses.hasUnknown(after, upTo);
  }

  #marker({ epoch, seq }: SeqPosition): ExhaustedItem {
    return { type: 'exhausted', session: this.session, epoch, seq };
  }
}
