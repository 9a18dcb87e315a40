import type { OutgoingEvent } from '@aepkit/envelope';
import { Hub, HubError, type HubOptions, type IngestReceipt, type Ingress } from '@aepkit/hub';

import { type Logger, WARN_INTERVAL_MS } from './logger.js';

/** A hub that reports a failing log, at most once a minute. Senders aren't told the cause. */
export class ServerHub extends Hub {
  readonly #logger: Logger;
  #reportedAt = -Infinity;

  constructor(options: HubOptions, logger: Logger) {
    super(options);
    this.#logger = logger;
  }

  override async ingest(events: readonly OutgoingEvent[], from: Ingress): Promise<IngestReceipt> {
    try {
      return await super.ingest(events, from);
    } catch (error) {
      if (error instanceof HubError && error.isLogFailure) this.#report(error.cause);
      throw error;
    }
  }

  #report(err: unknown): void {
    const now = performance.now();
    if (now - this.#reportedAt < WARN_INTERVAL_MS) return;
    this.#reportedAt = now;
    this.#logger.error({ err }, 'cannot store Events');
  }
}
