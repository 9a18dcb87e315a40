// A session belongs to its first sender. The hub identifies the sender, and a durable log enforces
// the rule inside its commit, where there's no race. Other logs rely on `SessionOwners`.
import {
  emitsAs,
  isTrusted,
  LOCAL_PROGRAMS,
  type Principal,
} from '@aepkit/access/internal/principal';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';

import { HubError } from './errors.js';
import type { Sender } from './event-log.js';

/** Commands that pass through here are merely recorded, and could be used to forge who answered. */
export function toSender(principal: Principal): Sender {
  const name = emitsAs(principal);
  // Any agent can read the keys of local programs, so those get no rights over other sessions.
  const isPrivileged =
    principal.authenticated &&
    isTrusted(name) &&
    name !== LOCAL_PROGRAMS &&
    principal.only?.sender === undefined;
  const mayRecord = isPrivileged && principal.scopes.has('control');
  return {
    name,
    mayAdopt: isPrivileged,
    isExempt: ({ type }) =>
      type === 'attention.routed' ? isPrivileged : mayRecord && isCommand(type),
  };
}

/** Returns the sessions that a batch adds to. None of them may belong to another sender. */
export function findWrittenSessions(events: readonly WireEvent[], sender: Sender): string[] {
  const sessions = new Set<string>();
  let lastSession: string | undefined;
  for (const wire of events) {
    const event = attributesOf(wire);
    if (event.session === undefined || event.session === lastSession) continue;
    if (event.seq === undefined && sender.isExempt(wire.event)) continue;
    lastSession = event.session;
    sessions.add(lastSession);
  }
  return [...sessions];
}

/**
 * Returns the HubError `session-taken`, which a log uses to reject a batch. It doesn't name the
 * other sender, because the caller may not be allowed to know.
 *
 * @param sessions all of the batch's sessions that belong to other senders
 * @param events the whole batch. An emitter drops the session of the Event that the error points to
 */
export function sessionTakenError(
  sessions: readonly string[],
  events: readonly WireEvent[],
): HubError {
  const takenSessions = new Set<string | undefined>(sessions);
  const index = events.findIndex((wire) => takenSessions.has(attributesOf(wire).session));
  return new HubError(
    'session-taken',
    'the session belongs to another sender, since commands address sessions by name alone. Give each session a unique name, such as a UUID, or use the token that started it. On a monitor, its owner can run aep access move to hand it over',
    { index: Math.max(0, index), sessions },
  );
}
