// The part of the plugin that an endpoint loads only if it is on.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

import { type Principal, requestInfo, streamRejection } from '@aepkit/access';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { isCapture } from '@aepkit/envelope/internal';
import { callbackSink, type Connection, HubError } from '@aepkit/hub';
import { type Host, RouteError, type UpgradeHandler } from '@aepkit/plugin';
import {
  type EventStream,
  type Filter,
  runProducer,
  SubscriptionProducer,
  type TextDuplex,
} from '@aepkit/subscription-model';
import { webSocketAcceptor } from '@aepkit/subscription-model/websocket';
import { Wakeup } from '@aepkit/utils';
import { queryParameters } from '@aepkit/utils/http';
import { rejectUpgrade } from '@aepkit/utils/upgrade';

import { Streams } from './streams.js';

/** A consumer only sends filters, of at most 64 KiB, and acknowledgements. */
const MAX_MESSAGE_BYTES = 131_072;
/** Together they allow as many subscriptions as a connection of the hub can have. */
const MAX_SESSIONS = 4;
const MAX_SUBSCRIPTIONS_PER_SESSION = 25;

/** Both of the stronger modes promise durability (§4 of the model). */
const IN_MEMORY = {
  modes: ['best_effort'],
  rejectDowngrade:
    'this endpoint keeps Events only in memory. Ask for the delivery mode best_effort, or start the relay with --store',
} as const;

/** The caller of an upgrade, and its own ceiling. */
interface Admitted {
  readonly caller: Principal;
  readonly capture: Capture | undefined;
}

/** Serves the log to consumers of the subscription model. */
export class SubscriptionServer {
  readonly #host: Host;
  readonly #streams: Streams;
  readonly #queueBytes: number;
  readonly #accept = webSocketAcceptor({ maxMessageBytes: MAX_MESSAGE_BYTES });
  readonly #sockets = new Set<Duplex>();
  readonly #socketClosed = new Wakeup();

  /** @param queueBytes maximum size of the Events that one connection has not acknowledged */
  constructor(host: Host, queueBytes: number) {
    this.#host = host;
    this.#streams = new Streams(host);
    this.#queueBytes = queueBytes;
  }

  /** Responds to a rejected upgrade as `GET /stream` does. */
  readonly handleUpgrade: UpgradeHandler = (request, socket, head) => {
    // Without a listener, a reset socket would end the process.
    socket.on('error', () => socket.destroy());
    try {
      const admitted = this.#admit(request);
      const ending = new AbortController();
      const connection = this.#register(admitted.caller, ending);
      this.#sockets.add(socket);
      socket.once('close', () => {
        connection.close();
        this.#sockets.delete(socket);
        this.#socketClosed.wake();
      });
      this.#accept(request, socket, head, (duplex) => this.#serve(duplex, admitted, ending));
    } catch (thrown) {
      const error = streamRejection(thrown);
      this.#host.reportRejection('subscriptions', error.describe(thrown));
      rejectUpgrade(socket, error);
    }
  };

  /** Resolves when all sockets have closed. The hub has ended their sessions before. */
  async closed(): Promise<void> {
    while (this.#sockets.size > 0) await this.#socketClosed.wait();
  }

  #admit(request: IncomingMessage): Admitted {
    const query = queryParameters(
      request.url ?? '',
      ['access_token', 'capture'],
      'invalid-request',
    );
    const info = requestInfo(request, query.get('access_token'));
    const caller = this.#host.access.admit(info, 'observe', { queryToken: true });
    if (caller.only?.sender !== undefined && this.#host.store.events.findSessions === undefined) {
      throw new RouteError(
        403,
        'unauthorized',
        'the token is limited to its own sessions, but this endpoint cannot look those up. Use another token, a collector, or a relay with --store postgres://…',
      );
    }
    const capture = query.get('capture');
    if (capture === undefined || isCapture(capture)) return { caller, capture };
    throw new RouteError(400, 'invalid-filter', `capture: expected one of ${CAPTURES.join(', ')}`);
  }

  /**
   * The hub sends nothing on this connection. It counts it against the limit of the caller, and
   * ends it at a shutdown, or if the token is revoked.
   */
  #register(principal: Principal, ending: AbortController): Connection {
    const sink = {
      ...callbackSink(() => undefined),
      close: (reason: string) => ending.abort(reason),
    };
    try {
      return this.#host.hub.connect({ sink, principal, positions: false });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const status = error.code === 'unauthorized' ? error.status : 503;
      throw new RouteError(status, error.code, error.detail, { 'Retry-After': '1' });
    }
  }

  /** The reason of `ending` becomes that of `session.closed`. */
  #serve(duplex: TextDuplex, admitted: Admitted, ending: AbortController): void {
    const onFailure = (): void => ending.abort('unavailable');
    const { stream, leave } = this.#streams.join({ ...admitted, onFailure });
    const producer = this.#createProducer(stream, admitted.caller, ending);
    ending.signal.addEventListener('abort', () => {
      producer.close(ending.signal.reason as string);
      duplex.close();
      leave();
    });
    runProducer(producer, duplex, { transport: 'websocket' })
      .catch((error: unknown) => this.#host.log.error({ err: error }, 'a WebSocket failed'))
      .finally(() => ending.abort('disconnected'));
  }

  #createProducer(
    stream: EventStream,
    caller: Principal,
    ending: AbortController,
  ): SubscriptionProducer {
    const { id, log, store } = this.#host;
    return new SubscriptionProducer({
      source: `harness:${id}`,
      stream,
      ...(store.events.durable === true ? {} : IN_MEMORY),
      maxSessions: MAX_SESSIONS,
      maxSubscriptionsPerSession: MAX_SUBSCRIPTIONS_PER_SESSION,
      maxUnacknowledgedBytes: Math.floor(this.#queueBytes / MAX_SESSIONS),
      authorize: (filter) => authorize(filter, caller),
      onIncident(incident) {
        // Giving the Event up would lose it. After the end of its session, the consumer gets it
        // again from its cursor.
        if (incident.type === 'dead-letter' && incident.cause === 'timeout') {
          ending.abort('slow-consumer');
        }
        if (incident.type === 'stream-failed' || incident.type === 'connection-failed') {
          log.error({ err: incident.error }, 'a consumer could not be served');
        }
      },
    });
  }
}

/** The stream hides other sessions anyway. This tells a caller why it would get nothing. */
function authorize({ source }: Filter, { only }: Principal): true | string {
  const allowed = only?.session;
  if (allowed === undefined || source.session_id === undefined) return true;
  if ([source.session_id].flat().some((session) => allowed.includes(session))) return true;
  return 'the token is restricted to other sessions. Change the filter, or use another token';
}
