import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { type Hub, HubError } from '@aepkit/hub';
import { coalesced } from '@aepkit/utils';

/** Limits of one batch. The Event that reaches `MAX_BATCH_CHARS` still belongs to the batch. */
const MAX_BATCH_EVENTS = 512;
const MAX_BATCH_CHARS = 256 * 1024;
/** Pause if the hub is overloaded, in milliseconds. */
const OVERLOAD_WAIT_MS = 50;

/**
 * The upstream has authorised these Events. Commands among them are stored, but not sent to agents.
 */
const LINK: Principal = {
  name: 'upstream',
  // No token can have this name.
  sender: 'plugin:upstream',
  scopes: new Set(['emit'] as const),
  authenticated: true,
};

/**
 * Passes Events of an upstream to the hub in their order. Events that arrive during a commit form
 * the next batch.
 */
export class LinkIngest {
  readonly #hub: Pick<Hub, 'ingest'>;
  readonly #onError: (error: unknown) => void;
  readonly #batch: WireEvent[] = [];
  #chars = 0;

  /** Resolves when the hub has taken all Events. Never rejects. */
  readonly flush: () => Promise<void> = coalesced(async () => {
    await setImmediate();
    this.#chars = 0;
    if (this.#batch.length > 0) await this.#ingest(this.#batch.splice(0));
  });

  /** @param onError called with the reason why Events are dropped */
  constructor(hub: Pick<Hub, 'ingest'>, onError: (error: unknown) => void) {
    this.#hub = hub;
    this.#onError = onError;
  }

  /**
   * Adds an Event. If that fills the batch, it resolves after the commit. Wait for it before you
   * add the next one.
   */
  async add(event: WireEvent): Promise<void> {
    this.#batch.push(event);
    this.#chars += event.json.length;
    const stored = this.flush();
    if (this.#batch.length >= MAX_BATCH_EVENTS || this.#chars >= MAX_BATCH_CHARS) await stored;
  }

  async #ingest(events: readonly WireEvent[]): Promise<void> {
    while (!(await this.#attempt(events))) await sleep(OVERLOAD_WAIT_MS);
  }

  /**
   * Returns false if the Events have to be tried again. A hub that is closing will never take them,
   * so they are dropped.
   */
  async #attempt(events: readonly WireEvent[]): Promise<boolean> {
    try {
      await this.#hub.ingest(events, { principal: LINK, via: 'link' });
    } catch (error) {
      if (error instanceof HubError && error.status === 503) return error.code === 'closing';
      if (events.length === 1) {
        this.#onError(error);
        return true;
      }
      // One bad Event must not cost the others.
      for (const event of events) await this.#ingest([event]);
    }
    return true;
  }
}
