import {
  type Connection,
  type Identity,
  type Limits,
  type Peer,
  type Role,
  RouteError,
  type Sink,
  type Source,
  type SourceOptions,
} from '@aepkit/binding';
import {
  assertAccepted,
  assertOptions,
  assertWebSocket,
  callbackFailure,
  reportFailure,
  subscribeToSource,
  toLimits,
} from '@aepkit/binding/internal';
import { createId, type JsonObject, type Sendable, type WireEvent } from '@aepkit/envelope';
import { SUPPORTED_VERSIONS, toWireEvents } from '@aepkit/envelope/internal';
import {
  checkOptionNames,
  defined,
  type Optional,
  type OptionNames,
  withResolvers,
} from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';

import {
  BINDING_OPTIONS,
  resolveBindingOptions,
  type WebSocketBindingOptions,
} from './binding-options.js';
import { ServerConnection } from './server-connection.js';
import { type AcceptedSocket, standardWire } from './standard-wire.js';

/** The limit for each connection. */
const MAX_SUBSCRIPTIONS = 100;

/** A peer that has said `hello`. Nothing that it says about itself is verified. */
export interface AcceptedPeer extends Identity {
  readonly role: Role;
  readonly capabilities?: unknown;
  /**
   * Sends a command or a list (AEP-0004 §4.4). Returns false if the peer is gone or isn't reading,
   * in which case the rest of a list isn't sent.
   *
   * @throws EnvelopeError if one is invalid, in which case nothing is sent
   */
  send<const T>(commands: Sendable<T>): boolean;
  /** Says `closing`, and resolves once the socket has closed. */
  close(): Promise<void>;
  /** Resolves once the socket has closed, for any reason. */
  readonly closed: Promise<void>;
}

/** All that Hono declares of the socket from `ws` in `ws.raw`, which it also marks as optional. */
interface HonoSocket extends Pick<AcceptedSocket, 'readyState' | 'send' | 'close'> {
  readonly on: unknown;
}

/** Set a limit to `Infinity` to disable it. */
export interface AcceptOptions<T = never>
  extends WebSocketBindingOptions, SourceOptions, Optional<Pick<Limits, 'maxEventBytes'>> {
  /**
   * Receives valid Events in order, one batch at a time, while the peer waits. A command comes
   * alone, and it's up to you to check who may send one (AEP-0004 §4.1).
   *
   * A `pong` confirms the Events once this has resolved. If it throws a `RouteError` with a status
   * such as 403, it's called again for each Event, and those that fail get an `error` frame. Any
   * other error gets the frame `unavailable`, and ends the connection so that the peer resends.
   * @defaultValue Events are refused
   */
  readonly onEvents?: ((events: WireEvent[], peer: AcceptedPeer) => unknown) | undefined;
  /**
   * Serves each subscription. When its Events end, so does the connection.
   * @defaultValue subscriptions are refused
   */
  readonly source?: Source<T> | undefined;
  /** What to announce in `hello`, such as `{ replay: { buffer: 1000 } }` (AEP-0003 §4). */
  readonly capabilities?: JsonObject | undefined;
}

const OPTIONS: OptionNames<AcceptOptions> = {
  onEvents: true,
  source: true,
  capabilities: true,
  applies: true,
  onError: true,
  maxEventBytes: true,
  ...BINDING_OPTIONS,
};

/**
 * Speaks AEP as the endpoint on a WebSocket that you have accepted (AEP-0003 §3.5, §4). It answers
 * `hello`, validates messages, and takes care of pings, timeouts and backpressure.
 *
 * Call it in the same tick as you accept the socket, or the `hello` is lost. It resolves with the
 * peer, or with `undefined` if the handshake fails, and never rejects.
 *
 * Your socket has to limit a message's size, as `ws` does with `maxPayload`. One from
 * `Deno.upgradeWebSocket` can't, so a single peer could exhaust your memory.
 *
 * Reading pauses while 4 MiB of Events are waiting, or 1 MiB of responses is unsent. A socket that
 * can't be paused is closed after another 16 MiB. If a peer sends and then closes, you still get
 * its queued Events for `closeGraceMs`.
 *
 * @throws TypeError if `socket` isn't a WebSocket
 * @throws RangeError or TypeError if an option is invalid
 * @example
 * ```ts
 * server.on('connection', (socket) => {
 *   void acceptSocket(socket, { onEvents: (events) => queue.add(events) });
 * });
 * ```
 */
export function acceptSocket<T>(
  accepted: AcceptedSocket | HonoSocket | undefined,
  options: AcceptOptions<T>,
): Promise<AcceptedPeer | undefined> {
  assertWebSocket('acceptSocket', accepted);
  const socket = accepted as AcceptedSocket;
  assertOptions('acceptSocket(socket, { onEvents })', options, ['onEvents', 'source', 'onError']);
  checkOptionNames('acceptSocket', options, OPTIONS);
  const resolved = resolveBindingOptions(options, toLimits(options).maxEventBytes);
  const { capabilities = {} } = options;
  const info = { id: createId(), versions: SUPPORTED_VERSIONS, capabilities };
  const opened = withResolvers<AcceptedPeer | undefined>();
  const closed = withResolvers();
  let peer: AcceptedPeer | undefined;

  function toPeer(hello: Peer): AcceptedPeer {
    const { role, agent, instance, card } = hello;
    return {
      ...defined({ role, agent, instance, card, capabilities: hello.capabilities }),
      send(commands) {
        const wires = toWireEvents(commands);
        for (const wire of wires) {
          if (hello.canSend?.() === false) return false;
          hello.send(wire);
        }
        return true;
      },
      close() {
        server.end('shutdown');
        return closed.promise;
      },
      closed: closed.promise,
    };
  }

  const server: ServerConnection = new ServerConnection({
    wire: standardWire(socket, {
      listener: () => server,
      maxMessageBytes: resolved.maxMessageBytes,
    }),
    options: resolved,
    describe: () => info,
    connect(hello, sink) {
      peer = toPeer(hello);
      return callbackConnection({ peer, sink, server }, options);
    },
    report(error) {
      // A `RouteError` is the peer's business, and it has been told.
      if (!(error instanceof RouteError)) reportFailure(error, options);
    },
    opened: () => opened.resolve(peer),
    closed: closed.resolve,
  });
  return opened.promise;
}

interface ConnectionParts {
  readonly peer: AcceptedPeer;
  readonly sink: Sink;
  readonly server: ServerConnection;
}

/** Stands in for a backend, with the user's callbacks. */
function callbackConnection<T>(
  { peer, sink, server }: ConnectionParts,
  options: AcceptOptions<T>,
): Connection {
  const { onEvents, source } = options;
  const subscriptions = new Map<string, AbortController>();

  function unsubscribe(id: string): void {
    subscriptions.get(id)?.abort();
    subscriptions.delete(id);
  }

  function addSubscription(id: string): AbortSignal {
    if (subscriptions.has(id)) {
      throw new RouteError(400, 'invalid-filter', 'id: in use by another subscription');
    }
    if (subscriptions.size >= MAX_SUBSCRIPTIONS) {
      const detail = `more than ${MAX_SUBSCRIPTIONS} subscriptions on one connection`;
      throw new RouteError(400, 'limit-exceeded', detail);
    }
    const controller = new AbortController();
    subscriptions.set(id, controller);
    return controller.signal;
  }

  /** Ends the connection if a callback's error is temporary, and returns the error to throw. */
  function fail(thrown: unknown): RouteError {
    const error = callbackFailure(thrown, options);
    // The frame has no `cause` or `id`, which would tell the peer to give up.
    if (isTemporaryStatus(error.status)) server.endWithError('unavailable', error.message);
    return error;
  }

  return {
    async ingest(events) {
      if (onEvents === undefined) throw unauthorized('this endpoint accepts no Events');
      try {
        assertAccepted(
          await onEvents(
            events.map((item) => ({ ...item })),
            peer,
          ),
        );
      } catch (error) {
        throw fail(error);
      }
    },
    async subscribe(id, interest) {
      if (source === undefined) throw unauthorized('this endpoint serves no subscriptions');
      if (peer.role === 'emitter') throw unauthorized('an emitter connection may not subscribe');
      const signal = addSubscription(id);
      try {
        await subscribeToSource(source, { id, interest, sink, signal }, options);
      } catch (error) {
        unsubscribe(id);
        throw fail(error);
      }
    },
    unsubscribe,
    roster: () => undefined,
    delivered: () => [],
    close() {
      for (const id of subscriptions.keys()) unsubscribe(id);
    },
  };
}

function unauthorized(detail: string): RouteError {
  return new RouteError(403, 'unauthorized', detail);
}
