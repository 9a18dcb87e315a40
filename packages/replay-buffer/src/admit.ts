import {
  comparePositions,
  type Position,
  positionOf,
  type SeqPosition,
  type WireEvent,
} from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';

import type { Contents } from './contents.js';
import type { Admission } from './contracts.js';
import {
  hasRoomFor,
  makeRoomForEvent,
  makeRoomForForeign,
  makeRoomForSession,
} from './make-room.js';
import { isBelow } from './positions.js';
import { findHighest, ForeignEvent, type SessionBuffer, sessionBytes } from './session-buffer.js';
import { type Owner, StoredEvent } from './stored-event.js';
import { detachString } from './stored-text.js';

/** Stores an Event, unless a rule of AEP-0003 §5 or a limit prevents that. */
export function admitEvent(contents: Contents, wire: WireEvent, sender: string): Admission {
  const event = attributesOf(wire);
  const { session } = event;
  if (session === undefined) return 'unbuffered';
  if (contents.ids.has(event.source, event.id)) return 'duplicate';
  const position = positionOf(event);
  return position === undefined
    ? admitForeign(contents, wire, {
        session,
        sender,
        buffer: findHighest(contents.groups.get(session)),
      })
    : admitNumbered(contents, wire, { position, sender, isPassive: false });
}

/** Stores an Event at its position, if that takes nothing from another session. */
export function admitPassiveEvent(contents: Contents, wire: WireEvent, sender: string): Admission {
  const position = positionOf(attributesOf(wire));
  if (position === undefined) return 'unbuffered';
  const { source, id } = attributesOf(wire);
  if (contents.ids.has(source, id)) return 'duplicate';
  const admission = admitNumbered(contents, wire, { position, sender, isPassive: true });
  return admission === 'late' ? 'unbuffered' : admission;
}

function admitNumbered(
  contents: Contents,
  wire: WireEvent,
  { position, sender, isPassive }: { position: Position; sender: string; isPassive: boolean },
): Admission {
  const { session } = position;
  const { source, type } = attributesOf(wire);
  let buffer = contents.getBuffer(session, source);
  const evictedTo =
    buffer === undefined ? contents.evicted.get({ session, source }) : buffer.evictedTo;
  if (isEvicted(position, evictedTo)) return 'late';
  if (buffer !== undefined && wouldEvictFirst(contents, buffer, position)) {
    // The Event counts as evicted, so a resume from before it gets a gap marker.
    buffer.raiseEvicted(position);
    return 'late';
  }

  const owner = buffer?.owner ?? createOwner(contents, { session, source });
  const event = new StoredEvent(wire, {
    owner,
    position,
    offset: contents.offset + 1,
    copy: contents.options.copy,
    texts: contents.texts,
    type: contents.types.intern(type),
  });
  if (isPassive && !hasRoomFor(contents, event, buffer)) {
    event.release(contents.texts);
    return 'unbuffered';
  }
  if (event.bytes + sessionBytes(owner) > contents.maxEventBytes) {
    event.release(contents.texts);
    // An Event that is too large counts as evicted, with all before it. Otherwise a replay would
    // return those and skip it silently.
    if (buffer === undefined) contents.evicted.remember(owner, position);
    else contents.evictBefore(buffer, { position, evictedTo: position });
    return 'unbuffered';
  }

  if (buffer === undefined) {
    makeRoomForSession(contents, sender);
    buffer = contents.addBuffer(owner, sender);
  }
  if (!isPassive) contents.markActive(buffer);
  contents.addEvent(buffer, event);
  makeRoomForEvent(contents, buffer);
  // Making room may have evicted the new Event itself.
  if (!event.isStored) return 'late';
  contents.commit(event);
  return 'admitted';
}

/**
 * Events up to `evictedTo` are gone. If one of them were stored, a replay would return it and skip
 * the others silently.
 */
function isEvicted(position: Position, evictedTo: SeqPosition | undefined): boolean {
  return evictedTo !== undefined && comparePositions(position, evictedTo) <= 0;
}

/** Whether a session is full, and an Event at this position would be the first to be evicted. */
function wouldEvictFirst(
  { options }: Contents,
  { events }: SessionBuffer,
  position: Position,
): boolean {
  return events.size >= options.perSession && isBelow(position, events.first);
}

/** Copies the names, which may be slices that keep a whole batch alive. */
function createOwner({ groups }: Contents, { session, source }: Owner): Owner {
  return {
    session: groups.get(session)?.name ?? detachString(session),
    source: detachString(source),
  };
}

/** Stores a late Event for replays from an offset. Returns whether there was room for it. */
export function keepLateEvent(contents: Contents, wire: WireEvent, sender: string): boolean {
  const { session, source, id } = attributesOf(wire);
  if (session === undefined || contents.ids.has(source, id)) return false;
  return admitForeign(contents, wire, { session, sender, buffer: undefined }) === 'admitted';
}

/**
 * Stores an Event after the highest one in `buffer`. Without that anchor, only a replay from an
 * offset includes it.
 */
function admitForeign(
  contents: Contents,
  wire: WireEvent,
  {
    session,
    sender,
    buffer,
  }: { session: string; sender: string; buffer: SessionBuffer | undefined },
): Admission {
  // Even an Event that's too large is added, since evicting it is what releases a new share.
  const share = contents.senders.ensureShare(sender);
  const event = new ForeignEvent(wire, {
    session,
    buffer,
    share,
    offset: contents.offset + 1,
    copy: contents.options.copy,
    texts: contents.texts,
  });
  contents.addForeign(event);
  makeRoomForForeign(contents, event, attributesOf(wire).type);
  if (!event.isStored) return 'unbuffered';
  contents.commit(event);
  return 'admitted';
}
