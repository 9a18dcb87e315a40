import type { Position } from '@aepkit/envelope';
import type { StoredPosition } from '@aepkit/envelope/internal';

import { detachString } from './stored-text.js';

/** Beyond this many losses, the oldest is forgotten. */
export const MAX_LOSSES = 1000;
/** Names count toward no memory limit, so the loss of a session with a longer one is unknown. */
const MAX_NAME_LENGTH = 1000;

/** A log's latest losses. */
export class Losses {
  readonly #offsets: number[];
  /** The position before which each loss has taken a session's Events, unless that's unknown. */
  readonly #named = new Map<number, Position>();

  /** @param offsets what {@link list} returned earlier */
  constructor(offsets: readonly number[] = []) {
    this.#offsets = [...offsets];
  }

  /** Adds a loss, unless one at this offset or later is known. */
  add(offset: number, loss?: Position | 'unknown'): void {
    if (offset <= (this.#offsets.at(-1) ?? 0)) return;
    if (this.#offsets.push(offset) > MAX_LOSSES) this.#named.delete(this.#offsets.shift() ?? 0);
    if (typeof loss !== 'object' || loss.session.length > MAX_NAME_LENGTH) return;
    const { session, epoch, seq } = loss;
    this.#named.set(offset, { session: detachString(session), epoch, seq });
  }

  /** Returns the losses that name a session, each with its own offset. */
  findNamed(session: string): StoredPosition[] {
    const found: StoredPosition[] = [];
    for (const [offset, loss] of this.#named) {
      if (loss.session === session) found.push({ ...loss, offset });
    }
    return found;
  }

  /** Whether a loss in `(after, upTo]` may be any session's. A forgotten one may. */
  hasUnknown(after: number, upTo: number): boolean {
    if (this.#offsets.length === MAX_LOSSES && this.find(after) === after) return true;
    return this.#offsets.some((at) => at > after && at <= upTo && !this.#named.has(at));
  }

  /**
   * Returns the offset of the first loss after `offset`, or `offset` itself if that loss may have
   * been forgotten.
   */
  find(offset: number): number | undefined {
    const index = this.#offsets.findIndex((loss) => loss > offset);
    return index === 0 && this.#offsets.length === MAX_LOSSES ? offset : this.#offsets[index];
  }

  /** Whether all the offsets in `(after, upTo]` are losses, rather than Events that are gone. */
  fill(after: number, upTo: number): boolean {
    const index = this.#offsets.indexOf(after + 1);
    return upTo <= after || (index >= 0 && this.#offsets[index + upTo - after - 1] === upTo);
  }

  /** Returns the offsets in ascending order. */
  list(): readonly number[] {
    return this.#offsets;
  }
}
