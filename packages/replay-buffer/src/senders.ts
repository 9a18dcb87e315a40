import { BoundedMap, Tally } from '@aepkit/utils';

import type { ForeignEvent, SessionBuffer, Share } from './session-buffer.js';
import { SortedList } from './sorted-list.js';

/** What can be evicted as a whole. */
export type Evictable = SessionBuffer | ForeignEvent;

const byOffset = (a: ForeignEvent, b: ForeignEvent): number => a.offset - b.offset;

/** Tracks each sender's sessions and bytes, so that eviction can hit whoever has the most. */
export class Senders {
  readonly bytes: Tally<Share> = new Tally<Share>();
  readonly sessions: Tally<Share> = new Tally<Share>();
  readonly #shares = new Map<string, Share>();

  /** Returns a sender's share, creating it if needed. It's kept until `release` empties it. */
  ensureShare(sender: string): Share {
    const share = this.#shares.get(sender) ?? {
      sender,
      sessions: new BoundedMap<SessionBuffer>(Infinity),
      foreign: new SortedList(byOffset),
      unanchored: new SortedList(byOffset),
    };
    this.#shares.set(sender, share);
    return share;
  }

  /**
   * Returns what the sender with the most bytes should lose: its idlest session, or else its oldest
   * Event without a position.
   */
  findVictim(isSpared: (item: Evictable) => boolean): Evictable | undefined {
    const share = this.bytes.largest;
    for (const buffer of share?.sessions.values() ?? []) {
      if (!isSpared(buffer)) return buffer;
    }
    const oldest = share?.foreign.first;
    return oldest === undefined || isSpared(oldest) ? undefined : oldest;
  }

  /** Gives back bytes, and forgets the share once it's empty. */
  release(share: Share, bytes: number): void {
    this.bytes.add(share, -bytes);
    if (share.sessions.size + share.foreign.size === 0) this.#shares.delete(share.sender);
  }
}
