import { BoundedMap, Tally } from '@aepkit/utils';

import {
  type ForeignEvent,
  type SessionBuffer,
  sessionBytes,
  type Share,
} from './session-buffer.js';
import { SortedList } from './sorted-list.js';
import type { StoredEvent } from './stored-event.js';

/** What can be evicted as a whole. */
export type Evictable = SessionBuffer | ForeignEvent;

const byOffset = (a: ForeignEvent, b: ForeignEvent): number => a.offset - b.offset;

/**
 * Tracks each sender's sessions and bytes, so that eviction can hit whoever has the most. Among
 * equals, that's the one that has been idle longest.
 */
export class Senders {
  readonly #bytes = new Tally<Share>();
  readonly #sessions = new Tally<Share>();
  readonly #shares = new Map<string, Share>();

  /** Memory for all senders' sessions and Events. */
  get bytes(): number {
    return this.#bytes.total;
  }

  /** Returns a sender's share, creating it if needed. It's kept until its last item is removed. */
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

  addSession(buffer: SessionBuffer): void {
    const { share } = buffer;
    share.sessions.set(buffer.key, buffer);
    share.sessions.demote(buffer.key);
    this.#sessions.add(share, 1);
    this.#bytes.add(share, sessionBytes(buffer.owner));
  }

  removeSession(buffer: SessionBuffer): void {
    const { share } = buffer;
    share.sessions.delete(buffer.key);
    this.#sessions.add(share, -1);
    this.#bytes.add(share, -sessionBytes(buffer.owner));
    this.#forgetIfEmpty(share);
  }

  markActive({ share, key }: SessionBuffer): void {
    share.sessions.touch(key);
    this.#sessions.touch(share);
  }

  /** Charges an Event to the sender that started its session. */
  addEvent({ share }: SessionBuffer, event: StoredEvent): void {
    this.#bytes.add(share, event.bytes);
  }

  removeEvent({ share }: SessionBuffer, event: StoredEvent): void {
    this.#bytes.add(share, -event.bytes);
  }

  /** Charges an Event without a position to its author. */
  addForeign(event: ForeignEvent): void {
    const { share } = event;
    share.foreign.add(event);
    if (event.buffer === undefined) share.unanchored.add(event);
    this.#bytes.add(share, event.bytes);
  }

  removeForeign(event: ForeignEvent): void {
    const { share } = event;
    share.foreign.remove(event);
    if (event.buffer === undefined) share.unanchored.remove(event);
    this.#bytes.add(share, -event.bytes);
    this.#forgetIfEmpty(share);
  }

  /**
   * Returns the session that should make way for a sender's new one: the idlest of whoever has the
   * most. That's the sender itself, unless another has more.
   */
  findSessionToReplace(sender: string): SessionBuffer | undefined {
    const own = this.#shares.get(sender)?.sessions;
    const most = this.#sessions.largest?.sessions;
    const sessions = own?.size === most?.size ? own : most;
    const [idlest] = sessions?.values() ?? [];
    return idlest;
  }

  /**
   * Returns what the sender with the most bytes should lose: its idlest session, or else its oldest
   * Event without a position.
   */
  findVictim(isSpared: (item: Evictable) => boolean): Evictable | undefined {
    const share = this.#bytes.largest;
    for (const buffer of share?.sessions.values() ?? []) {
      if (!isSpared(buffer)) return buffer;
    }
    const oldest = share?.foreign.first;
    return oldest === undefined || isSpared(oldest) ? undefined : oldest;
  }

  #forgetIfEmpty(share: Share): void {
    if (share.sessions.size + share.foreign.size === 0) this.#shares.delete(share.sender);
  }
}
