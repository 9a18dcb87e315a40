// Notices wake the other processes. They can get lost, so those also poll. NOTIFY stays out of the
// commit, where it would hold a server-wide lock until the disk and the standbys have answered.
import { randomUUID } from 'node:crypto';

import { coalesced, serial } from '@aepkit/utils';

import type { Query } from './database.js';

/** How long a topic waits to share a notice. */
const MAX_DELAY_MS = 10;

export class Notices {
  readonly #origin = randomUUID();
  readonly #topics = new Set<string>();
  readonly #sends = serial();
  readonly #query: Query;
  #timer: NodeJS.Timeout | undefined;
  readonly #sendTopics = coalesced(() => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const payload = [this.#origin, ...this.#topics].join(' ');
    this.#topics.clear();
    return this.#query("SELECT pg_notify('aepkit', $1)", payload);
  }, this.#sends);

  constructor(query: Query) {
    this.#query = query;
  }

  send(topic: string): void {
    this.#topics.add(topic);
    this.#flush();
  }

  /** Adds a topic to the next notice, and sends one soon if nothing else does. */
  defer(topic: string): void {
    this.#topics.add(topic);
    this.#timer ??= setTimeout(() => this.#flush(), MAX_DELAY_MS);
  }

  /** Returns the topics of a notice, unless it's our own. */
  read(payload: string): readonly string[] {
    const [origin, ...topics] = payload.split(' ');
    return origin === this.#origin ? [] : topics;
  }

  /** Resolves once all topics have been sent, including the deferred ones. */
  drained(): Promise<void> {
    if (this.#timer !== undefined) this.#flush();
    return this.#sends(() => undefined);
  }

  #flush(): void {
    this.#sendTopics().catch(() => undefined);
  }
}
