import type { WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';

import type { Commands } from './contracts.js';
import type { EventLog, Sender } from './event-log.js';
import { FairMap, toKey } from './fair-map.js';
import type { MemoryLog } from './memory-log.js';
import { findWrittenSessions, sessionTakenError } from './sender.js';

type Claims = Pick<Commands, 'findClaimant'>;
type Log = EventLog & Pick<MemoryLog, 'findSender'>;

const MAX_OPEN_SESSIONS = 100_000;
const MAX_ENDED_SESSIONS = 20_000;

/**
 * Assigns each session to its first sender, for logs that don't. Ownership outlives the eviction of
 * a session's Events.
 *
 * Memory is bounded, yet a flood must not free up a live session: ended sessions never displace
 * open ones, eviction hits the sender with the most sessions, and a connected agent keeps its
 * claim.
 */
export class SessionOwners {
  readonly #log: Log;
  readonly #openSessions: FairMap<string>;
  readonly #endedSessions: FairMap<string>;

  constructor(
    log: Log,
    maxOpen: number = MAX_OPEN_SESSIONS,
    maxEnded: number = MAX_ENDED_SESSIONS,
  ) {
    this.#log = log;
    this.#openSessions = new FairMap(maxOpen);
    this.#endedSessions = new FairMap(maxEnded);
  }

  /** Returns the owner of a session, or else the sender that claims it or has it in the log. */
  find(session: string, claims?: Claims): string | undefined {
    const key = toKey(session);
    return (
      this.#openSessions.get(key) ??
      this.#endedSessions.get(key) ??
      claims?.findClaimant?.(session) ??
      this.#log.findSender?.(session)
    );
  }

  /**
   * Assigns a batch's sessions to its sender.
   *
   * @throws `HubError` `session-taken` if any belongs to another sender
   */
  admit(events: readonly WireEvent[], sender: Sender, claims?: Claims): void {
    const { name } = sender;
    const conflicts = findWrittenSessions(events, sender).filter(
      (session) => (this.find(session, claims) ?? name) !== name,
    );
    if (conflicts.length > 0) throw sessionTakenError(conflicts, events);
    this.#record(events, name);
  }

  #record(events: readonly WireEvent[], name: string): void {
    let lastOpen: string | undefined;
    for (const event of events.map(attributesOf)) {
      if (event.session === undefined || event.seq === undefined) continue;
      const hasEnded = event.type === 'session.ended';
      // Consecutive Events usually share a session.
      if (!hasEnded && event.session === lastOpen) continue;
      lastOpen = hasEnded ? undefined : event.session;
      const key = toKey(event.session);
      // A late Event counts as a sign of life, since keeping an owner for too long is harmless.
      if (hasEnded) {
        this.#openSessions.delete(key);
        this.#endedSessions.set(key, name, name);
      } else {
        this.#openSessions.set(key, name, name);
      }
    }
  }
}
