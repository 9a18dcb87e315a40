// Secrets are removed in a thread, so a batch may have to wait before it's appended to the log.
import type { Principal } from '@aepkit/access';
import { emitsAs } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { withResolvers } from '@aepkit/utils';

import type { Ingress } from './contracts.js';

/** Replaces secrets in whatever a hub stores, at any capture level. If it rejects, nothing is. */
export interface SecretFilter {
  /** Returns the Events to store, in order, or undefined if there's nothing to look for. */
  events(events: readonly WireEvent[], from: Ingress): Promise<readonly WireEvent[]> | undefined;
  /** Like `events`, but a stop must not wait behind its sender's batches. */
  command(command: WireEvent): Promise<WireEvent> | undefined;
}

/** Keeps each sender's batches in order, without letting senders block each other. */
export class SenderOrder {
  /** By sender: resolves when its latest batch has reached the log. */
  readonly #tails = new Map<string, Promise<unknown>>();

  /** Whether one of the caller's batches has yet to reach the log. */
  isWaiting(caller: Principal): boolean {
    return this.#tails.size > 0 && this.#tails.has(emitsAs(caller));
  }

  /** Once the caller's earlier batches have reached the log, prepares this one and appends it. */
  async append<T>(
    caller: Principal,
    prepare: () => Promise<readonly WireEvent[]>,
    append: (events: readonly WireEvent[]) => Promise<T>,
  ): Promise<T> {
    const sender = emitsAs(caller);
    const previous = this.#tails.get(sender);
    const { promise: appended, resolve } = withResolvers<undefined>();
    this.#tails.set(sender, appended);
    let commit: Promise<T>;
    try {
      await previous;
      commit = append(await prepare());
    } finally {
      if (this.#tails.get(sender) === appended) this.#tails.delete(sender);
      resolve(undefined);
    }
    return await commit;
  }
}
