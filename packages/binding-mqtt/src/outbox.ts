import { NO_CURSOR, type RouteError, type Sink } from '@aepkit/binding';
import { backgroundTimers, isCount, within } from '@aepkit/utils';
import type { Client } from 'aedes';

import { type Status, STATUS_TOPIC } from './protocol.js';

/** The sink's high-water mark, above which Events queue in the backend. */
const HIGH_WATER_CHARS = 65_536;
/** How long a connection that's about to be closed waits for its client to read. */
const FLUSH_MS = 60_000;

/** Publishes Events and status messages to one client, in order. */
export class Outbox {
  /** Whether the client has subscribed to the status topic. */
  wantsStatus = false;
  readonly #client: Client;
  #charsInFlight = 0;
  /** Resolves once the latest message is written or the socket closes. */
  #written = Promise.resolve();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Returns a sink that publishes to this topic. */
  sink(topic: string): Sink {
    return {
      subscribed: ({ withheld }) => {
        if (withheld) this.#sendStatus({ type: 'withheld' });
      },
      write: ({ deliveries }) => {
        for (const { wire } of deliveries) this.#publish(topic, wire.json);
        return this.#charsInFlight < HIGH_WATER_CHARS;
      },
      drained: () => this.#written,
      exhausted: ({ session, epoch, seq }) => {
        this.#sendStatus({ type: 'replay-exhausted', session, epoch, seq });
      },
      cursor: (cursor) => this.#sendStatus({ type: 'cursor', cursor }),
      gap: () => this.#sendStatus({ type: 'cursor', cursor: NO_CURSOR }),
      close: (reason) => {
        this.#sendStatus({ type: 'closing', reason });
        void this.#flush().then(() => this.#client.close());
      },
    };
  }

  /** Resolves once the error is written, or the client has had enough time to read it. */
  sendError({ code, status, message: detail, members, retryAfterMs }: RouteError): Promise<void> {
    const index = isCount(members.index) ? members.index : undefined;
    this.#sendStatus({ type: 'error', code, status, detail, index, retryAfterMs });
    return this.#flush();
  }

  async #flush(): Promise<void> {
    await within(backgroundTimers, FLUSH_MS, this.#written);
  }

  #sendStatus(status: Status): void {
    if (this.wantsStatus) this.#publish(STATUS_TOPIC, JSON.stringify(status));
  }

  /** QoS 0 is enough: a client that has missed Events resumes at its last position. */
  #publish(topic: string, payload: string): void {
    const chars = topic.length + payload.length;
    this.#charsInFlight += chars;
    const packet = { cmd: 'publish', topic, payload, qos: 0, dup: false, retain: false } as const;
    this.#written = new Promise((resolve) => {
      this.#client.publish(packet, () => {
        this.#charsInFlight -= chars;
        resolve();
      });
    });
  }
}
