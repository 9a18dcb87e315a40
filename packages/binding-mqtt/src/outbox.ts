import type { Sink } from '@aepkit/hub';
import type { RouteError } from '@aepkit/plugin';
import { isCount } from '@aepkit/utils';
import { parseRetryAfter } from '@aepkit/utils/http';
import type { Client } from 'aedes';

import { type Status, STATUS_TOPIC } from './protocol.js';

/** With this many characters in flight, the sink is full, and Events wait in the hub. */
const FULL_CHARS = 65_536;

/** Publishes Events and reasons to one client, in order. */
export class Outbox {
  /** Whether the client has subscribed to the topic for reasons. */
  wantsStatus = false;
  readonly #client: Client;
  #charsInFlight = 0;
  /** Resolves when the socket has taken the latest message, or has closed. */
  #written = Promise.resolve();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Returns the sink through which the hub delivers the Events of a topic. */
  sink(topic: string): Sink {
    return {
      write: ({ deliveries }) => {
        for (const { wire } of deliveries) this.#publish(topic, wire.json);
        return this.#charsInFlight < FULL_CHARS;
      },
      drained: () => this.#written,
      exhausted: ({ session, epoch, seq }) => {
        this.#sendStatus({ type: 'replay-exhausted', session, epoch, seq });
      },
      cursor: (cursor) => this.#sendStatus({ type: 'cursor', cursor }),
      close: (reason) => {
        this.#sendStatus({ type: 'closing', reason });
        // If the client does not read, the broker ends this wait after a minute.
        void this.#written.then(() => this.#client.close());
      },
    };
  }

  /** Resolves when the socket has taken the error. */
  sendError({ code, status, message: detail, members, headers }: RouteError): Promise<void> {
    const index = isCount(members.index) ? members.index : undefined;
    const retryAfterMs = parseRetryAfter(headers['retry-after'] ?? null);
    this.#sendStatus({ type: 'error', code, status, detail, index, retryAfterMs });
    return this.#written;
  }

  /** Tells the client that its Events come without their text. */
  sendWithheld(): void {
    this.#sendStatus({ type: 'withheld' });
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
