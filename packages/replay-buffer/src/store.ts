import { comparePositions, positionOf, type WireEvent } from '@aepkit/envelope';
import { BoundedMap, type SeqPosition } from '@aepkit/envelope/internal';

import type { Admission, ResolvedOptions } from './contracts.js';
import { AdmissionLog, SeenIds } from './event-indexes.js';
import { ANCHOR_OVERHEAD_BYTES, detached, TypeNames } from './memory.js';
import { EvictedSessions, SessionBuffer, sessionBytes, type SessionGroup } from './session-buffer.js';
import { ForeignEvent, type Owner, StoredEvent } from './stored-event.js';

/** Stands for an unknown source. No Event has an empty one. */
const NO_SOURCE = '';

/** Part of `bytes` for the positions of evicted sessions. The rest is for Events. */
const EVICTED_SHARE = 1 / 8;

/** Stores Events, and evicts them if there are too many (AEP-0003 §5). */
export class Store {
  readonly groups: Map<string, SessionGroup> = new Map<string, SessionGroup>();
  /** All buffers. The first one has had no new Event for longest. */
  readonly recency: BoundedMap<SessionBuffer> = new BoundedMap<SessionBuffer>(Infinity);
  readonly evicted: EvictedSessions;
  /** All stored Events, by order number. */
  readonly log: AdmissionLog<StoredEvent> = new AdmissionLog<StoredEvent>();
  readonly options: ResolvedOptions;
  readonly #ids = new SeenIds();
  readonly #types = new TypeNames();
  /** Result of the last search, since Events arrive in runs of one session. */
  #latest: SessionBuffer | undefined;
  /** Order number of the last admitted Event. Each one gets the next number. */
  order = 0;
  #bytes = 0;
  evictedEvents = 0;

  constructor(options: ResolvedOptions) {
    this.options = options;
    this.evicted = new EvictedSessions(options.evictedSessions, options.bytes * EVICTED_SHARE);
  }

  get bytes(): number {
    return this.#bytes + this.#ids.bytes + this.evicted.bytes;
  }

  admit(wire: WireEvent): Admission {
    const { event } = wire;
    const session = Object.hasOwn(event, 'session') ? event.session : undefined;
    // Agent-scoped Events are not part of a session.
    if (session === undefined) return 'unbuffered';
    if (this.#ids.has(event.source, event.id)) return 'duplicate';
    const position = positionOf(event);
    return position === undefined ? this.#admitForeign(session, wire) : this.#admitNumbered(session, position, wire);
  }

  /**
   * Events of a session before a position are missing, here and where they came from. Stored Events before it are evicted. Otherwise a
   * replay would return them and skip the missing ones silently.
   */
  missed(session: string, position: SeqPosition): void {
    const gone = previousPosition(position);
    if (gone === undefined) return;
    const buffers = [...(this.groups.get(session)?.buffers.values() ?? [])];
    for (const buffer of buffers) this.#evictBefore(buffer, position, gone);
    // The source is unknown until the next Event of the session.
    if (buffers.length === 0) this.evicted.remember(session, NO_SOURCE, gone);
  }

  /** Whether Events of a session are stored, or are remembered as evicted. */
  isKnown(session: string): boolean {
    return this.groups.has(session) || this.evicted.has(session);
  }

  /** Whether Events after a position are missing, in any session of this name. */
  hasGapAfter(session: string, position: SeqPosition): boolean {
    for (const buffer of this.groups.get(session)?.buffers.values() ?? []) if (buffer.hasGapAfter(position)) return true;
    for (const evictedTo of this.evicted.positions(session)) if (comparePositions(position, evictedTo) < 0) return true;
    return false;
  }

  /** Returns an order number that no evicted Event of the session exceeds. */
  evictedOrder(session: string): number {
    return Math.max(this.groups.get(session)?.evictedOrder ?? 0, this.evicted.order(session));
  }

  #admitNumbered(session: string, position: SeqPosition, wire: WireEvent): Admission {
    const { source } = wire.event;
    const known = this.#find(session, source);
    const evictedTo = known === undefined ? this.evicted.get(session, source) : known.evictedTo;
    // If late backfill were stored, replays would start before a gap (AEP-0003 §5).
    if (evictedTo !== undefined && comparePositions(position, evictedTo) <= 0) return 'late';
    if (known !== undefined && known.events.size >= this.options.perSession && isBelow(position, known.events.first)) {
      // It would be evicted first. It is never replayed, so it counts as evicted for consumers that resume from before it.
      known.raiseEvicted(position);
      return 'late';
    }
    const owner = known?.owner ?? { session: this.groups.get(session)?.name ?? detached(session), source: detached(source) };
    const event = new StoredEvent(owner, position, this.order + 1, wire, this.options.copy, this.#types.of(wire.event.type));
    if (event.bytes + sessionBytes(session, source) > this.options.bytes * (1 - EVICTED_SHARE)) {
      // An Event that is too large counts as evicted, with all before it. Otherwise a replay would return those and skip it silently.
      if (known === undefined) this.evicted.remember(session, source, position);
      else this.#evictBefore(known, position, position);
      return 'unbuffered';
    }
    const buffer = known ?? this.#createBuffer(owner, wire, position);
    this.recency.touch(buffer.key);
    buffer.events.add(event);
    this.#ids.add(source, event.id);
    this.#bytes += event.bytes;
    if (buffer.events.size > this.options.perSession) this.#evictLowest(buffer);
    this.#makeRoom(buffer);
    return event.isStored ? this.#recordAdmitted(event) : 'late';
  }

  /** Stores an Event without a position, such as a command. An anchor places it after the latest Event of the session. */
  #admitForeign(session: string, wire: WireEvent): Admission {
    const group = this.groups.get(session);
    if (group === undefined) return 'unbuffered';
    const { source } = wire.event;
    const event = new ForeignEvent({ session: group.name, source: detached(source) }, { epoch: 0, seq: 0 }, this.order + 1, wire, this.options.copy);
    const owners = [...group.buffers.values()];
    const cost = event.bytes + owners.length * ANCHOR_OVERHEAD_BYTES;
    if (cost > this.options.bytes * (1 - EVICTED_SHARE)) return 'unbuffered';
    this.#ids.add(source, event.id);
    this.#bytes += cost;
    const anchors = event.anchorAt(owners.flatMap(({ events }) => events.last ?? []));
    for (const [index, buffer] of owners.entries()) {
      const anchor = anchors[index];
      if (anchor !== undefined) buffer.anchors.add(anchor);
      if (buffer.anchors.size > this.options.perSession) this.#removeLowestAnchor(buffer);
    }
    this.#makeRoomForForeign(group);
    return event.isStored ? this.#recordAdmitted(event) : 'unbuffered';
  }

  #find(session: string, source: string): SessionBuffer | undefined {
    const latest = this.#latest;
    if (latest?.source === source && latest.group.name === session) return latest;
    return (this.#latest = this.groups.get(session)?.buffers.get(source));
  }

  #recordAdmitted(event: StoredEvent): Admission {
    this.order = event.order;
    this.log.add(event);
    return 'admitted';
  }

  #createBuffer(owner: Owner, wire: WireEvent, position: SeqPosition): SessionBuffer {
    const { session, source } = owner;
    const [oldest] = this.recency.values();
    if (this.recency.size >= this.options.sessions && oldest !== undefined) this.#evictWhole(oldest);
    const evictedOrder = this.evictedOrder(session);
    const group = this.groups.get(session) ?? { name: session, buffers: new Map<string, SessionBuffer>(), evictedOrder };
    const buffer = new SessionBuffer(group, owner, this.evicted.take(session, source), wire.event, position);
    this.groups.set(group.name, group);
    group.buffers.set(source, buffer);
    this.recency.set(buffer.key, buffer);
    this.#bytes += buffer.bytes;
    return buffer;
  }

  /** Evicts the Events before a position, and marks all positions up to `gone` as evicted. */
  #evictBefore(buffer: SessionBuffer, position: SeqPosition, gone: SeqPosition): void {
    while (isBelow(buffer.events.first, position)) this.#evictLowest(buffer);
    buffer.raiseEvicted(gone);
    if (buffer.events.size === 0) this.#evictWhole(buffer);
  }

  /** Evicts the sessions without new Events for longest, but never the one being written. */
  #makeRoom(writing: SessionBuffer): void {
    while (this.bytes > this.options.bytes) {
      const [oldest] = this.recency.values();
      if (oldest !== undefined && oldest !== writing) this.#evictWhole(oldest);
      else this.#evictLowest(writing);
      if (writing.events.size === 0) {
        this.#evictWhole(writing);
        return;
      }
    }
  }

  /** New commands about a session evict older commands about it, but never Events of the session itself. */
  #makeRoomForForeign(group: SessionGroup): void {
    for (const buffer of this.recency.values()) {
      if (this.bytes <= this.options.bytes) return;
      if (buffer.group !== group) this.#evictWhole(buffer);
    }
    while (this.bytes > this.options.bytes) {
      let oldest: ForeignEvent | undefined;
      for (const { anchors } of group.buffers.values()) {
        const event = anchors.first?.event;
        if (event !== undefined && (oldest === undefined || event.order < oldest.order)) oldest = event;
      }
      if (oldest === undefined) return;
      // Anchors are in the order of arrival, so the oldest Event is the first in every session where it is anchored.
      for (const buffer of group.buffers.values()) if (buffer.anchors.first?.event === oldest) this.#removeLowestAnchor(buffer);
    }
  }

  #evictLowest(buffer: SessionBuffer): void {
    const event = buffer.events.shift();
    if (event === undefined) return;
    buffer.raiseEvicted(event);
    this.#release(event);
    // An anchored Event is evicted with its position, unless another Event has the same one.
    while (isBelow(buffer.anchors.first, buffer.events.first)) this.#removeLowestAnchor(buffer);
  }

  #removeLowestAnchor(buffer: SessionBuffer): void {
    const anchor = buffer.anchors.shift();
    if (anchor === undefined) return;
    this.#bytes -= ANCHOR_OVERHEAD_BYTES;
    anchor.isStored = false;
    if (anchor.event.last === undefined) this.#release(anchor.event);
  }

  #evictWhole(buffer: SessionBuffer): void {
    const { group, source } = buffer;
    const { last } = buffer.events;
    if (last !== undefined) buffer.raiseEvicted(last);
    for (const event of buffer.events) this.#release(event);
    while (buffer.anchors.size > 0) this.#removeLowestAnchor(buffer);
    this.recency.delete(buffer.key);
    if (this.#latest === buffer) this.#latest = undefined;
    this.#bytes -= buffer.bytes;
    group.buffers.delete(source);
    if (group.buffers.size === 0) this.groups.delete(group.name);
    if (buffer.evictedTo !== undefined) this.evicted.remember(group.name, source, buffer.evictedTo, group.evictedOrder);
  }

  #release(event: StoredEvent): void {
    this.#bytes -= event.bytes;
    this.#ids.delete(event.owner.source, event.id);
    event.release();
    // An Event that is evicted by its own admission has no number yet.
    if (event.order > this.order) return;
    this.evictedEvents += 1;
    this.log.remove(event);
    const group = this.groups.get(event.owner.session);
    if (group !== undefined) group.evictedOrder = Math.max(group.evictedOrder, event.order);
  }
}

/** Returns the highest position before another one, or `undefined` if there is none. */
function previousPosition({ epoch, seq }: SeqPosition): SeqPosition | undefined {
  if (seq > 0) return { epoch, seq: seq - 1 };
  return epoch > 0 ? { epoch: epoch - 1, seq: Number.MAX_SAFE_INTEGER } : undefined;
}

function isBelow(position: SeqPosition | undefined, other: SeqPosition | undefined): boolean {
  return position !== undefined && other !== undefined && comparePositions(position, other) < 0;
}
