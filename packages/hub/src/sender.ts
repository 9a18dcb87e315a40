// The first sender of a session owns it. The hub says who sends, and a durable log enforces the
// rule in its commit, where two senders can't both be first. Other logs get `SessionOwners`.
import { emitsAs, isTrusted, LOCAL_PROGRAMS, senderOf } from '@aepkit/access/principal';
import { isCommand, type WireEvent } from '@aepkit/envelope';

import type { Ingress } from './contracts.js';
import { HubError } from './errors.js';
import type { Sender } from './event-log.js';

/** Returns the sender of a batch that the hub has accepted. */
export function toSender(events: readonly WireEvent[], { principal, via }: Ingress): Sender {
  // The router has authorised a command on a connection. Others are only recorded, and would forge
  // who has answered.
  const isRouted =
    via === 'connection' &&
    events.every(({ event }) => isCommand(event.type) && event.seq === undefined);
  if (isRouted) return { name: senderOf(principal), mayAdopt: false, isExempt: () => true };

  const name = emitsAs(principal);
  // Any agent can read the keys of local programs, so they get no say in the sessions of others.
  const hasStanding =
    principal.authenticated &&
    isTrusted(name) &&
    name !== LOCAL_PROGRAMS &&
    principal.only?.sender === undefined;
  const mayRecord = hasStanding && principal.scopes.has('control');
  return {
    name,
    mayAdopt: hasStanding,
    isExempt: ({ type }) =>
      type === 'attention.routed' ? hasStanding : mayRecord && isCommand(type),
  };
}

/** Returns the sessions that a batch adds to. None of them may belong to another sender. */
export function findWrittenSessions(events: readonly WireEvent[], sender: Sender): string[] {
  const sessions = new Set<string>();
  let last: string | undefined;
  for (const { event } of events) {
    if (event.session === undefined || event.session === last) continue;
    if (event.seq === undefined && sender.isExempt(event)) continue;
    last = event.session;
    sessions.add(last);
  }
  return [...sessions];
}

/**
 * Returns the HubError `session-taken`, which a log uses to reject a batch. It doesn't name the
 * other sender, because the caller may not be allowed to know.
 */
export function sessionTakenError(
  sessions: readonly string[],
  events: readonly WireEvent[] = [],
): HubError {
  const taken = new Set<string | undefined>(sessions);
  const index = events.findIndex(({ event }) => taken.has(event.session));
  return new HubError(
    'session-taken',
    "the session belongs to another sender. Use the token that started it, or a new session. A collector's owner can move it with: aep access move",
    { index: Math.max(0, index), sessions },
  );
}
