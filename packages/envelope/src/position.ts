import { type AepEvent, checkUnwrapped, type EventHead, type WireEvent } from './event.js';
import { attributesOf } from './sealed-event.js';

/** An Event's position within its session, which consumers use to resume (AEP-0001 §7). */
export interface Position {
  readonly session: string;
  readonly epoch: number;
  readonly seq: number;
}

/** A position that a caller passes in. As in an Event, a missing `epoch` means 0. */
export interface PositionInput extends Omit<Position, 'epoch'> {
  readonly epoch?: number | undefined;
}

/** A position without its session. */
export type SeqPosition = Pick<Position, 'epoch' | 'seq'>;

/** A stored Event's position, plus its offset in the log. */
export interface StoredPosition extends SeqPosition {
  /** Order of arrival. Breaks ties between Events at the same position (AEP-0001 §7.2). */
  readonly offset: number;
}

/** The epoch of an Event without an `epoch` attribute. */
export const DEFAULT_EPOCH = 0;

/** Returns an Event's epoch, or 0 if it has none (AEP-0001 §5.1). */
export function epochOf(event: Pick<PositionInput, 'epoch'>): number {
  return event.epoch ?? DEFAULT_EPOCH;
}

/**
 * Returns the position of an Event, or `undefined` if it has none: agent-scoped Events, commands
 * and `attention.routed` (AEP-0001 §5.2).
 */
export function positionOf(event: AepEvent): Position | undefined {
  const { session, seq } = event;
  if (session === undefined || seq === undefined) {
    checkUnwrapped(event);
    return undefined;
  }
  return { session, epoch: unsigned(epochOf(event)), seq: unsigned(seq) };
}

/** Turns -0, which JSON allows as a `seq` or `epoch`, into 0. */
function unsigned(count: number): number {
  return count === 0 ? 0 : count;
}

/**
 * Compares two positions in the same session, by `epoch` and then by `seq` (AEP-0001 §7.3). Both
 * can reach 2^53−1, so they can't be packed into one number. A missing `epoch` means 0.
 */
export function comparePositions(
  a: Omit<PositionInput, 'session'>,
  b: Omit<PositionInput, 'session'>,
): -1 | 0 | 1 {
  if (epochOf(a) !== epochOf(b)) return epochOf(a) < epochOf(b) ? -1 : 1;
  if (a.seq !== b.seq) return a.seq < b.seq ? -1 : 1;
  return 0;
}

/** Orders a session's stored Events by position, then by arrival. */
export function compareStored(a: StoredPosition, b: StoredPosition): number {
  return a.epoch - b.epoch || a.seq - b.seq || a.offset - b.offset;
}

/**
 * Whether a position directly follows another one, so that no Event can be between them. Never true
 * across epochs, because the last `seq` of an epoch is unknown.
 */
export function isNextPosition(position: SeqPosition, previous: SeqPosition): boolean {
  return position.epoch === previous.epoch && position.seq === previous.seq + 1;
}

/**
 * Returns the lowest position of each session. If a consumer names a session twice, the lower
 * position is safe: it may repeat Events, but never loses any.
 */
export function lowestPositions(positions: readonly PositionInput[]): Map<string, Position> {
  const bySession = new Map<string, Position>();
  for (const given of positions) {
    // A position is often copied from an Event, which may have no epoch.
    const position = { ...given, epoch: epochOf(given) };
    const previous = bySession.get(position.session);
    if (previous === undefined || comparePositions(position, previous) < 0) {
      bySession.set(position.session, position);
    }
  }
  return bySession;
}

/** Returns an Event's type, source and position, without parsing it if its store has set `head`. */
export function headOf(wire: WireEvent): EventHead {
  if (wire.head !== undefined) return wire.head;
  const attributes = attributesOf(wire);
  const { type, source, session, seq } = attributes;
  const epoch = unsigned(epochOf(attributes));
  return { type, source, session, epoch, seq: seq === undefined ? undefined : unsigned(seq) };
}
