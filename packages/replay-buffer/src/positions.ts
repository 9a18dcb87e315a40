import { type AepEvent, comparePositions, positionOf, type SeqPosition } from '@aepkit/envelope';
import { mayBeResent } from '@aepkit/envelope/internal';

/** Whether no Event can precede this one: `session.started`, or position (0, 0) (AEP-0003 §5). */
export function isSessionStart(type: string | undefined, { epoch, seq }: SeqPosition): boolean {
  return type === 'session.started' || (epoch === 0 && seq === 0);
}

/**
 * Whether Events are missing between the position that a consumer resumed `after` and the first
 * Event seen of that session (AEP-0003 §5). There is no gap if the Event starts the session,
 * directly follows `after`, is no later than `after`, or has no position.
 */
export function hasGapBefore(event: AepEvent, after: SeqPosition): boolean {
  const position = positionOf(event);
  if (position === undefined || isSessionStart(event.type, position)) return false;
  return isJump(after, position);
}

/** Whether an Event could lie between a position and a later one. */
export function isJump(from: SeqPosition, to: SeqPosition): boolean {
  return to.epoch === from.epoch ? to.seq > from.seq + 1 : to.epoch > from.epoch;
}

/**
 * Call this if {@link hasGapBefore} finds none. If the Event may be a resend, it returns the
 * position to check the next one against.
 */
export function nextToCheck(event: AepEvent, after: SeqPosition): SeqPosition | undefined {
  if (!mayBeResent(event.type)) return undefined;
  const position = positionOf(event);
  return isBelow(after, position) ? position : after;
}

/** Whether both positions exist, and the first is lower. */
export function isBelow(
  position: SeqPosition | undefined,
  other: SeqPosition | undefined,
): boolean {
  return position !== undefined && other !== undefined && comparePositions(position, other) < 0;
}
