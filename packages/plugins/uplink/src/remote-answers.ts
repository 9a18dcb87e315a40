// Implements the setting `uplink-answers`. The centre is the collector of the team. It sends
// commands to the connection that has claimed their session.
import type { Principal } from '@aepkit/access';
import { connectSocket, type SocketClient } from '@aepkit/binding-ws/client';
import { acceptsRespond, DEFAULT_ACK_WINDOW_MS, RESPOND } from '@aepkit/control';
import type { WireEvent } from '@aepkit/envelope';
import type { PeerConnection } from '@aepkit/hub';
import type { Host } from '@aepkit/plugin';
import { BoundedMap, defined } from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';

import type { UplinkSettings } from './settings.js';

/** Beyond this many open questions, the centre can no longer answer the oldest. */
const MAX_OPEN = 100;
const CENTRE: Principal = { name: 'uplink', scopes: new Set(['control']), authenticated: true };
/**
 * The hub accepts commands only from a connection. This one receives none, so `send` returns false.
 */
const PEER: PeerConnection = {
  id: 'uplink',
  principal: CENTRE,
  role: 'consumer',
  send: () => false,
};

/**
 * Lets people at the centre answer the questions of agents on this machine. The uplink sends Events
 * by POST, but only an Event on a WebSocket claims a session (AEP-0003 §4.1). So this class sends
 * each open question again, on its own WebSocket. Acks reach the centre as all other Events do.
 */
export class RemoteAnswers {
  /** Open questions that the centre has stored and may answer, by id. */
  readonly #open = new BoundedMap<WireEvent>(MAX_OPEN);
  readonly #endpoint: Pick<Host, 'hub' | 'log'>;
  readonly #socket: SocketClient;

  constructor({ url, token }: UplinkSettings, endpoint: Pick<Host, 'id' | 'hub' | 'log'>) {
    this.#endpoint = endpoint;
    let wasRejected = false;
    this.#socket = connectSocket({
      url: `${url}socket`,
      ...defined({ token }),
      role: 'emitter',
      identity: { agent: 'aepkit', instance: endpoint.id },
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: DEFAULT_ACK_WINDOW_MS } },
      retryRejected: true,
      onCommand: (command) => void this.#receive(command),
      onStatus: (status) => {
        if (status.type === 'open') this.#claim([...this.#open.values()]);
        // With `retryRejected`, a rejection is a closed connection with an HTTP status. It repeats
        // with each attempt, so log only the first one.
        const isRejected =
          status.type === 'closed' &&
          status.status !== undefined &&
          !isTemporaryStatus(status.status);
        if (isRejected && !wasRejected) {
          endpoint.log.warn(
            { uplink: url },
            'the centre rejects the WebSocket for answers. Check the token, and that its proxy passes WebSockets on',
          );
        }
        wasRejected = isRejected;
      },
    });
  }

  /** Call it with the Events that the centre has stored. */
  sent(events: readonly WireEvent[]): void {
    for (const wire of events) {
      const { id, type, capture, subject = '' } = wire.event;
      // People must see what they allow. The uplink cannot redact, so it lowers a `full` question
      // to `metadata` if `uplink-capture` is `redacted`.
      if (acceptsRespond(wire) && (capture === 'redacted' || capture === 'full')) {
        this.#open.set(id, wire);
      } else if (type === 'attention.resolved' || type === 'attention.timeout') {
        this.#open.delete(subject);
      }
    }
    this.#claim(events.filter(({ event }) => this.#open.has(event.id)));
  }

  close(): Promise<void> {
    return this.#socket.close();
  }

  #claim(questions: readonly WireEvent[]): void {
    // If this fails, `onStatus` sends all open questions again on the next connection.
    if (questions.length > 0) this.#socket.send(questions).catch(() => undefined);
  }

  async #receive(command: WireEvent): Promise<void> {
    // The setting allows only answers to the questions in `#open`, whatever the centre sends.
    if (command.event.type !== RESPOND || !this.#open.has(command.event.subject ?? '')) return;
    try {
      await this.#endpoint.hub.ingest([command], {
        principal: CENTRE,
        via: 'connection',
        connection: PEER,
      });
    } catch (error) {
      this.#endpoint.log.warn({ err: error }, 'an answer from the centre did not reach its agent');
    }
  }
}
