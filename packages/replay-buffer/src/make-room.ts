// Decides what to evict. The sender that has the most always loses first, so that one sender can't
// push out the others.
import { isCommand } from '@aepkit/envelope';

import type { Contents } from './contents.js';
import { sourceBytes } from './seen-ids.js';
import type { Evictable } from './senders.js';
import { ForeignEvent, type SessionBuffer, sessionBytes } from './session-buffer.js';
import type { StoredEvent } from './stored-event.js';

/** Whether an Event fits without evicting a session. Without a `buffer`, it needs a new one. */
export function hasRoomFor(
  { options, recency, bytes }: Contents,
  event: StoredEvent,
  buffer: SessionBuffer | undefined,
): boolean {
  const spareBytes = options.maxBytes - bytes - event.bytes;
  if (buffer !== undefined) return spareBytes >= 0;
  const bufferBytes = sessionBytes(event.owner) + sourceBytes(event.owner.source);
  return recency.size < options.maxSessions && spareBytes >= bufferBytes;
}

/** Evicts a session if there's no room for another one. */
export function makeRoomForSession(contents: Contents, sender: string): void {
  if (contents.recency.size < contents.options.maxSessions) return;
  const idlest = contents.senders.findSessionToReplace(sender);
  if (idlest !== undefined) contents.evictSession(idlest);
}

/**
 * Restores the limits after an Event was added to a session. For bytes, that session only loses
 * Events if the largest sender has no other session, and its oldest Event without a position, if
 * any, is anchored in this one.
 */
export function makeRoomForEvent(contents: Contents, active: SessionBuffer): void {
  if (active.events.size > contents.options.perSession) contents.evictLowest(active);
  const isSpared = (item: Evictable): boolean =>
    item instanceof ForeignEvent
      ? item.buffer === active && item.share === active.share
      : item === active;
  while (contents.bytes > contents.options.maxBytes && active.events.size > 0) {
    const victim = contents.senders.findVictim(isSpared);
    if (victim === undefined) contents.evictLowest(active);
    else evict(contents, victim);
    if (active.events.size === 0) contents.evictSession(active);
  }
}

/**
 * Restores the limits after an Event without a position was added. Its author's older Events go
 * before it does. Its session's own Events only make way for a command, because a command isn't
 * delivered unless it's stored.
 */
export function makeRoomForForeign(contents: Contents, event: ForeignEvent, type: string): void {
  const { buffer, share } = event;
  const siblings = buffer?.foreign?.get(share) ?? share.unanchored;
  const hasTooMany = siblings.size > contents.options.perSession;
  if (event.bytes > contents.maxEventBytes) contents.evictForeign(event);
  else if (hasTooMany) contents.evictForeign(siblings.first ?? event);

  const isSpared = (item: Evictable): boolean =>
    item instanceof ForeignEvent ? item === event : item.group === buffer?.group;
  while (contents.bytes > contents.options.maxBytes && event.isStored) {
    const victim = contents.senders.findVictim(isSpared) ?? share.foreign.first ?? event;
    const wouldLoseCommand = victim === event && isCommand(type);
    if (wouldLoseCommand && buffer !== undefined && buffer.events.size > 1) {
      contents.evictLowest(buffer);
    } else {
      evict(contents, victim);
    }
  }
}

function evict(contents: Contents, victim: Evictable): void {
  if (victim instanceof ForeignEvent) contents.evictForeign(victim);
  else contents.evictSession(victim);
}
