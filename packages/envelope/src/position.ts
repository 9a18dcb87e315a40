import type { AepEvent, EventHead, WireEvent } from './event.js';

/** Position of an Event in its session. Consumers resume from it (AEP-0001 §7). */
export interface Position {
  readonly session: string;
  readonly epoch: number;
  readonly seq: number;
}

/** A position without its session. */
export type SeqPosition = Pick<Position, 'epoch' | 'seq'>;

/** Position of a stored Event in its session, with its offset in the log. */
export interface StoredPosition extends SeqPosition {
  /** Order of arrival. Breaks ties between Events at the same position (AEP-0001 §7.2). */
  readonly offset: number;
}

/** Epoch of an Event without `epoch` (AEP-0001 §5.1). */
export const DEFAULT_EPOCH = 0;

/** Returns the epoch of an Event. Default 0 (AEP-0001 §5.1). */
export function epochOf(event: { readonly epoch?: number }): number {
  return event.epoch ?? DEFAULT_EPOCH;
}

/**
 * Returns the position of an Event, or `undefined` if it has none: agent-scoped Events, commands
 * and `attention.routed` (AEP-0001 §5.2).
 */
export function positionOf(event: AepEvent): Position | undefined {
  const { session, seq } = event;
  if (session === undefined || seq === undefined) return undefined;
  // Adding 0 turns -0, which JSON allows, into 0.
  return { session, epoch: epochOf(event) + 0, seq: seq + 0 };
}

/**
 * Compares positions of one session: `epoch` first, then `seq` (AEP-0001 §7.3). Each may be up to
 * 2^53−1, so one number cannot combine them.
 */
export function comparePositions(a: SeqPosition, b: SeqPosition): -1 | 0 | 1 {
  if (a.epoch !== b.epoch) return a.epoch < b.epoch ? -1 : 1;
  if (a.seq !== b.seq) return a.seq < b.seq ? -1 : 1;
  return 0;
}

/**
 * Compares stored Events of one session, for `sort`: by position, then by arrival. Returns a
 * negative number if `a` comes first.
 */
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
export function lowestPositions(positions: readonly Position[]): Map<string, Position> {
  const lowest = new Map<string, Position>();
  for (const position of positions) {
    const known = lowest.get(position.session);
    if (known === undefined || comparePositions(position, known) < 0) {
      lowest.set(position.session, position);
    }
  }
  return lowest;
}

/**
 * Returns type, source and position of an Event. If a store has set `head`, the Event need not be
 * parsed.
 */
export function headOf(wire: WireEvent): EventHead {
  if (wire.head !== undefined) return wire.head;
  const { event } = wire;
  const { session, seq } = event;
  // Adding 0 turns -0, which JSON allows, into 0.
  return {
    type: event.type,
    source: event.source,
    session,
    epoch: epochOf(event) + 0,
    seq: seq === undefined ? undefined : seq + 0,
  };
}
