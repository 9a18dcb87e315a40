import { hash } from 'node:crypto';

import type { WireEvent } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { Commands } from './contracts.js';
import type { Sender } from './event-log.js';
import { findWrittenSessions, sessionTakenError } from './sender.js';

type Claims = Pick<Commands, 'findClaimant'>;

const MAX_OPEN_SESSIONS = 100_000;
const MAX_ENDED_SESSIONS = 20_000;
const MAX_KEY_LENGTH = 63;

/**
 * Assigns each session to its first sender, for logs that don't. Ownership outlives the eviction of
 * a session's Events.
 *
 * Memory is bounded, yet a flood must not free up a live session: ended sessions never displace
 * open ones, eviction hits the sender with the most sessions, and a connected agent keeps its
 * claim.
 */
export class SessionOwners {
  readonly #openSessions: OwnerTable;
  readonly #endedSessions: OwnerTable;

  constructor(maxOpen: number = MAX_OPEN_SESSIONS, maxEnded: number = MAX_ENDED_SESSIONS) {
    this.#openSessions = new OwnerTable(maxOpen);
    this.#endedSessions = new OwnerTable(maxEnded);
  }

  /** Returns the owner of a session, if it has one. */
  find(session: string, claims?: Claims): string | undefined {
    const key = toKey(session);
    return (
      this.#openSessions.get(key) ?? this.#endedSessions.get(key) ?? claims?.findClaimant?.(session)
    );
  }

  /**
   * Assigns a batch's sessions to its sender.
   *
   * @throws {@link HubError} `session-taken` if any belongs to another sender
   */
  admit(events: readonly WireEvent[], sender: Sender, claims?: Claims): void {
    const { name } = sender;
    const conflicts = findWrittenSessions(events, sender).filter(
      (session) => (this.find(session, claims) ?? name) !== name,
    );
    if (conflicts.length > 0) throw sessionTakenError(conflicts, events);
    this.record(events, name);
  }

  /** Records the sessions of Events that were admitted earlier, such as before a restart. */
  record(events: readonly WireEvent[], name: string): void {
    let lastOpen: string | undefined;
    for (const { event } of events) {
      if (event.session === undefined || event.seq === undefined) continue;
      const hasEnded = event.type === 'session.ended';
      // Consecutive Events usually share a session.
      if (!hasEnded && event.session === lastOpen) continue;
      lastOpen = hasEnded ? undefined : event.session;
      const key = toKey(event.session);
      // A late Event counts as a sign of life, since keeping an owner for too long is harmless.
      if (hasEnded) {
        this.#openSessions.delete(key);
        this.#endedSessions.set(key, name);
      } else {
        this.#openSessions.set(key, name);
      }
    }
  }
}

/** Digests are longer than any unhashed name, so the two can't collide. */
function toKey(session: string): string {
  return session.length > MAX_KEY_LENGTH ? hash('sha256', session) : session;
}

interface Owner {
  readonly name: string;
  /** Least recently used first. */
  readonly sessions: BoundedMap<true>;
}

/** When full, evicts the least recently used session of the sender that has the most. */
class OwnerTable {
  readonly #maxSessions: number;
  readonly #bySession = new Map<string, Owner>();
  readonly #byName = new Map<string, Owner>();

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  get(session: string): string | undefined {
    return this.#bySession.get(session)?.name;
  }

  set(session: string, name: string): void {
    const owner = this.#byName.get(name) ?? { name, sessions: new BoundedMap<true>(Infinity) };
    if (owner.sessions.touch(session) === true) return;
    this.delete(session);
    owner.sessions.set(session, true);
    this.#byName.set(name, owner);
    this.#bySession.set(session, owner);
    if (this.#bySession.size <= this.#maxSessions) return;

    let largest = owner;
    for (const other of this.#byName.values()) {
      if (other.sessions.size > largest.sessions.size) largest = other;
    }
    const [oldest = ''] = largest.sessions.keys();
    this.delete(oldest);
  }

  delete(session: string): void {
    const owner = this.#bySession.get(session);
    this.#bySession.delete(session);
    owner?.sessions.delete(session);
    if (owner?.sessions.size === 0) this.#byName.delete(owner.name);
  }
}
