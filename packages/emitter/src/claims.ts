import type { WireEvent } from '@aepkit/envelope';
import { epochOf } from '@aepkit/envelope/internal';

import type { OpenStarts } from './open-starts.js';
import type { OwnedSession } from './session.js';
import type { SessionClaims } from './transport.js';

interface ClaimsHost {
  /** The names of the open sessions. */
  names(): Iterable<string>;
  /** Returns a session if it's open. */
  find(name: string): OwnedSession | undefined;
  /** Returns the epoch of a session that has ended or was released. */
  lastEpoch(name: string): number | undefined;
  /** Sends the queued Events without waiting for a batch to fill, or for a backoff. */
  flush(timeoutMs?: number): void;
}

/** Decides which sessions need a claim, and knows what's open in them. */
export class Claims implements SessionClaims {
  readonly #host: ClaimsHost;
  /**
   * A session leaves this set while its claim is on the way. Otherwise, claims would pile up while
   * an endpoint accepts connections but can't store anything.
   */
  readonly #claimable = new WeakSet<OwnedSession>();

  constructor(host: ClaimsHost) {
    this.#host = host;
  }

  track(events: readonly Pick<WireEvent, 'event'>[]): void {
    for (const { event } of events) {
      const session = event.session === undefined ? undefined : this.#host.find(event.session);
      if (session === undefined) continue;
      this.#claimable.add(session);
      session.starts?.markAccepted(event.id);
    }
  }

  renew(names: Iterable<string> = this.#host.names()): void {
    let hasClaimed = false;
    for (const name of names) {
      const session = this.#host.find(name);
      if (session === undefined || !this.#claimable.delete(session)) continue;
      if (session.claim()) hasClaimed = true;
    }
    if (hasClaimed) this.#host.flush();
  }

  skipBackoff(): void {
    this.#host.flush(0);
  }

  owns({ event }: WireEvent): boolean {
    const { session } = event;
    if (session === undefined || this.#host.find(session) !== undefined) return true;
    // Another process may have continued it since.
    return epochOf(event) <= (this.#host.lastEpoch(session) ?? -1);
  }

  isWaiting(): boolean {
    return this.#allStarts().some((starts) => !starts.isEmpty);
  }

  openStarts(): WireEvent[] {
    return this.#allStarts().flatMap((starts) => starts.accepted());
  }

  #allStarts(): OpenStarts[] {
    return [...this.#host.names()].flatMap((name) => this.#host.find(name)?.starts ?? []);
  }
}
