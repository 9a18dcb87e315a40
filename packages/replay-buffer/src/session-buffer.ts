import {
  comparePositions,
  dedupeKey,
  type SeqPosition,
  sessionKey,
  type WireEvent,
} from '@aepkit/envelope';
import { compareStored } from '@aepkit/envelope/internal';
import type { BoundedMap } from '@aepkit/utils';

import { FOREIGN_OVERHEAD_BYTES, nameBytes, SESSION_OVERHEAD_BYTES } from './memory.js';
import { isBelow } from './positions.js';
import { SortedList } from './sorted-list.js';
import { type Owner, StoredEvent, type StoreOptions } from './stored-event.js';
import { detachString } from './stored-text.js';

/**
 * All buffers of one session name. Sources that use the same name own different sessions (AEP-0001
 * §4.1).
 */
export interface SessionGroup {
  readonly name: string;
  readonly buffers: Map<string, SessionBuffer>;
  /** Highest offset of an evicted Event with this session name, or 0. */
  evictedOffset: number;
}

/** What one sender has in the buffer. Only `Senders` changes it. */
export interface Share {
  readonly sender: string;
  /** The sessions that it started, least recently written first. */
  readonly sessions: BoundedMap<SessionBuffer>;
  /** Its Events without a position, in any session, oldest first. */
  readonly foreign: SortedList<ForeignEvent>;
  /** Those of them that have no anchor, along with the late Events that were kept. */
  readonly unanchored: SortedList<ForeignEvent>;
}

interface BufferOptions {
  readonly group: SessionGroup;
  readonly owner: Owner;
  readonly share: Share;
  /** The highest evicted position. */
  readonly evictedTo: SeqPosition | undefined;
}

/** Stored Events of one `(source, session)`. Never empty. */
export class SessionBuffer {
  readonly group: SessionGroup;
  /** Unique among all buffers. */
  readonly key: string;
  readonly owner: Owner;
  readonly events: SortedList<StoredEvent> = new SortedList<StoredEvent>(compareStored);
  /** The share of the sender that started it. */
  readonly share: Share;
  /**
   * The Events without a position that are anchored here. Each author has a list, so that none can
   * push out another's. Most sessions never need the map.
   */
  foreign: Map<Share, SortedList<ForeignEvent>> | undefined;
  /** The highest evicted position. */
  evictedTo: SeqPosition | undefined;

  constructor({ group, owner, share, evictedTo }: BufferOptions) {
    this.group = group;
    this.key = sessionKey(owner);
    this.owner = owner;
    this.share = share;
    this.evictedTo = evictedTo;
  }

  addForeign(event: ForeignEvent): void {
    this.foreign ??= new Map();
    const list = this.foreign.get(event.share) ?? new SortedList<ForeignEvent>(compareStored);
    this.foreign.set(event.share, list);
    list.add(event);
  }

  removeForeign(event: ForeignEvent): void {
    const list = this.foreign?.get(event.share);
    list?.remove(event);
    if (list?.size === 0) this.foreign?.delete(event.share);
  }

  /** Marks everything up to a position as evicted. The mark never moves backwards. */
  raiseEvicted(position: SeqPosition): void {
    if (this.evictedTo === undefined || comparePositions(position, this.evictedTo) > 0) {
      this.evictedTo = { epoch: position.epoch, seq: position.seq };
    }
  }
}

interface ForeignOptions extends Pick<StoreOptions, 'offset' | 'copy' | 'texts'> {
  readonly session: string;
  readonly buffer: SessionBuffer | undefined;
  readonly share: Share;
}

/** Never compared with a real position: only an offset replay yields Events without an anchor. */
const NO_ANCHOR: SeqPosition = { epoch: 0, seq: 0 };

/**
 * A command or `attention.routed`. It refers to a session, but has its author's source and no
 * position. So it takes the position of its anchor: the session's highest Event when it arrived
 * (AEP-0003 §5).
 */
export class ForeignEvent extends StoredEvent {
  /** Its source and id. */
  readonly key: string;
  /** Where its anchor is, if it has one. */
  readonly buffer: SessionBuffer | undefined;
  /** Its author's share, which it counts against. */
  readonly share: Share;

  constructor(wire: WireEvent, { session, buffer, share, ...options }: ForeignOptions) {
    const { source, id } = wire.event;
    const owner = {
      session: buffer?.group.name ?? detachString(session),
      source: detachString(source),
    };
    super(wire, {
      ...options,
      owner,
      position: buffer?.events.last ?? NO_ANCHOR,
      extraBytes: FOREIGN_OVERHEAD_BYTES + nameBytes(id) + nameBytes(source) + nameBytes(session),
    });
    this.key = dedupeKey({ source: owner.source, id: this.id });
    this.buffer = buffer;
    this.share = share;
  }
}

/** The memory overhead of one `(source, session)`. */
export function sessionBytes({ session, source }: Owner): number {
  return SESSION_OVERHEAD_BYTES + nameBytes(session) + nameBytes(source);
}

/** Returns the buffer with a session's highest position. Among equals, it's the oldest. */
export function findHighest(group: SessionGroup | undefined): SessionBuffer | undefined {
  let highest: SessionBuffer | undefined;
  for (const buffer of group?.buffers.values() ?? []) {
    if (highest === undefined || isBelow(highest.events.last, buffer.events.last)) highest = buffer;
  }
  return highest;
}
