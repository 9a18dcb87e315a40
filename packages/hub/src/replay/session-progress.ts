import {
  comparePositions,
  dedupeKey,
  type Position,
  type SeqPosition,
  type WireEvent,
} from '@aepkit/envelope';

import { sourcePositionOf } from '../delivery.js';

/**
 * How far a replay in position order has got in one session. A position alone doesn't say that:
 * several sources can share one, and an Event such as a command has none.
 */
export class SessionProgress {
  /** All Events up to this position have been read. Undefined while it's at the first one. */
  completed: SeqPosition | undefined;
  /** The highest position so far. */
  position: Position | undefined;
  /** The first Event at `position`. Its key is only looked up for a tie, as that takes parsing. */
  #first: WireEvent | undefined;
  /** The other Events that were read at `position`, and all those without a position. */
  readonly #keys = new Set<string>();

  /** Records an Event. Returns false if it has been read before. */
  add(wire: WireEvent): boolean {
    const position = sourcePositionOf(wire);
    if (position !== undefined && this.#compare(position) > 0) {
      this.completed = this.position;
      this.position = position;
      this.#first = wire;
    } else if (this.has(wire)) {
      return false;
    } else {
      this.#keys.add(dedupeKey(wire.event));
    }
    return true;
  }

  has(wire: WireEvent): boolean {
    const position = sourcePositionOf(wire);
    const order = position === undefined ? 0 : this.#compare(position);
    if (order !== 0) return order < 0;
    const key = dedupeKey(wire.event);
    return (
      this.#keys.has(key) || (this.#first !== undefined && dedupeKey(this.#first.event) === key)
    );
  }

  /** Keeps only the key of the one Event that it holds, which may be part of a page. */
  releaseEvent(): void {
    if (this.#first !== undefined) this.#keys.add(dedupeKey(this.#first.event));
    this.#first = undefined;
  }

  #compare(position: SeqPosition): number {
    return this.position === undefined ? 1 : comparePositions(position, this.position);
  }
}
