import type { WireEvent } from '@aepkit/envelope';

import type { OwnedSession } from './session.js';
import type { SessionClaims } from './transport.js';

interface ClaimsHost {
  /** The names of the open sessions. */
  names(): Iterable<string>;
  /** Returns a session if it's open. */
  find(name: string): OwnedSession | undefined;
  /** Sends the queued Events without waiting for a batch to fill, or for a backoff. */
  flush(): void;
}

/** Decides which sessions need a claim. */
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
      if (session !== undefined) this.#claimable.add(session);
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
}
