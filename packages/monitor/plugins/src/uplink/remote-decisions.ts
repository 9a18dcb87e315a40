// Implements the `uplink-answers` setting.
import type { Principal } from '@aepkit/access';
import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/binding/internal';
import { connect, type SocketClient } from '@aepkit/client';
import { acceptsRespond, RESPOND } from '@aepkit/client/internal/control';
import type { WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { PeerConnection } from '@aepkit/hub';
import type { Host } from '@aepkit/plugin';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { BoundedMap } from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';

import type { UplinkSettings } from './settings.js';
import { readSentOffset } from './uploader.js';

/** Beyond this many open requests, the central monitor can no longer answer the oldest. */
const MAX_OPEN_REQUESTS = 100;
const CENTRAL_MONITOR: Principal = {
  name: 'uplink',
  // No token can have this name.
  sender: 'plugin:uplink',
  scopes: new Set(['control']),
  authenticated: true,
  // People there only see what the uplink sent, so they can't allow a call that needs a preview.
  ceiling: 'redacted',
  checksShownText: true,
};
/** The hub only accepts commands from a connection, so fake one that can't receive any. */
const PEER: PeerConnection = {
  id: 'uplink',
  principal: CENTRAL_MONITOR,
  role: 'consumer',
  send: () => false,
};

/** Returns the open requests that were sent to the central monitor before this startup. */
export async function readSentRequests(
  history: History,
  uplink: UplinkSettings,
): Promise<WireEvent[]> {
  const sentOffset = await readSentOffset(history, uplink);
  const rows = await history.rows('requests', {
    outcomes: ['open'],
    order: 'descending',
    limit: MAX_OPEN_REQUESTS,
  });
  const requests: WireEvent[] = [];
  for (const { sessionId, event } of rows.toReversed()) {
    const [summary] = await history.sessions({ sessionId });
    const stored = summary && (await history.event(summary.source, event));
    if (stored !== undefined && stored.offset <= sentOffset) {
      requests.push(gateTrusted(stored, uplink.capture));
    }
  }
  return requests;
}

/**
 * Lets people at the central monitor answer requests from this machine's agents. Commands go to
 * the connection that claims a session, and only Events on a WebSocket do that (AEP-0003 §4.1). The
 * uplink uses POST, so this class resends each open request over its own WebSocket. Acks travel
 * through the uplink like any other Event.
 */
export class RemoteDecisions {
  /** Open requests that the central monitor has stored and may answer, by {@link toKey}. */
  readonly #openRequests = new BoundedMap<WireEvent>(MAX_OPEN_REQUESTS);
  readonly #host: Pick<Host, 'hub' | 'logger'>;
  readonly #socket: SocketClient;

  constructor(uplink: UplinkSettings, host: Pick<Host, 'id' | 'hub' | 'logger'>) {
    this.#host = host;
    let wasRejected = false;
    const findAddress = () => ({ url: uplink.url, token: uplink.token });
    this.#socket = connect(findAddress, {
      role: 'emitter',
      identity: { agent: 'aepkit', instance: host.id },
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: DEFAULT_ACK_WINDOW_MS } },
      retryRejected: true,
      onCommand: (command) => void this.#receive(command),
      onStatus: (status) => {
        if (status.type === 'open') this.#claim([...this.#openRequests.values()]);
        // With `retryRejected`, a rejection is a closed connection with an HTTP status. It repeats
        // with each attempt, so log only the first one.
        const isRejected =
          status.type === 'closed' &&
          status.status !== undefined &&
          !isTemporaryStatus(status.status);
        if (isRejected && !wasRejected) {
          host.logger.warn(
            { uplink: uplink.url },
            'the central monitor rejects the WebSocket for answers. Check the token, and that its proxy passes WebSockets on',
          );
        }
        wasRejected = isRejected;
      },
    });
  }

  /** Call it with the Events that the central monitor has stored. */
  sent(events: readonly WireEvent[]): void {
    for (const wire of events) {
      const { id, type, capture, session, subject = '' } = wire.event;
      // People must see what they allow. The uplink cannot redact, so it lowers a `full` request
      // to `metadata` if `uplink-capture` is `redacted`.
      if (acceptsRespond(wire) && (capture === 'redacted' || capture === 'full')) {
        this.#openRequests.set(toKey(session, id), wire);
      } else if (type === 'attention.resolved' || type === 'attention.timeout') {
        this.#openRequests.delete(toKey(session, subject));
      }
    }
    this.#claim(
      events.filter(({ event }) => this.#openRequests.has(toKey(event.session, event.id))),
    );
  }

  close(): Promise<void> {
    return this.#socket.close();
  }

  #claim(requests: readonly WireEvent[]): void {
    // If this fails, `onStatus` sends all open requests again on the next connection.
    if (requests.length > 0) this.#socket.send(requests).catch(() => undefined);
  }

  async #receive(command: WireEvent): Promise<void> {
    // Only accept decisions on requests in `#openRequests`, whatever the central monitor sends.
    const { type, session, subject = '' } = command.event;
    if (type !== RESPOND || !this.#openRequests.has(toKey(session, subject))) return;
    try {
      await this.#host.hub.ingest([command], {
        principal: CENTRAL_MONITOR,
        via: 'connection',
        connection: PEER,
      });
    } catch (error) {
      this.#host.logger.warn(
        { err: error },
        'a decision from the central monitor did not reach its agent',
      );
    }
  }
}

/** Includes the session, since any sender can reuse a request's id in its own session. */
function toKey(session: string | undefined, id: string): string {
  return JSON.stringify([session, id]);
}
