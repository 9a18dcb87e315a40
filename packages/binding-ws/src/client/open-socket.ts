import type { SubscribeRequest } from '@aepkit/binding';
import { assertOptions, toStreamRequest } from '@aepkit/binding/internal';
import type { Sendable } from '@aepkit/envelope';
import { parseJson, SUPPORTED_VERSIONS, toWireEvents } from '@aepkit/envelope/internal';
import {
  checkOptionNames,
  type Optional,
  type OptionNames,
  resolveLimits,
  systemTimers,
  withResolvers,
} from '@aepkit/utils';

import { CLOSE_CODES } from '../close-codes.js';
import { encodeFrame, type Frame } from '../frame.js';
import {
  type ClientHello,
  ClientSocket,
  type EndpointHello,
  SOCKET_LIMITS,
  type SocketEvents,
} from './client-socket.js';
import { Inbox, MESSAGE_OVERHEAD, type SocketMessage } from './inbox.js';
import { PendingCalls } from './pending-calls.js';
import { SocketError, toSocketError } from './socket-error.js';
import { OPEN, type WebSocketLike } from './web-socket.js';

/** The limit on unconfirmed Events, in UTF-16 code units. */
const MAX_UNCONFIRMED_LENGTH = 16_777_216;

/** Set a limit to `Infinity` to disable it. `pingIntervalMs` must not exceed `idleTimeoutMs`. */
export type OpenSocketOptions = Optional<typeof SOCKET_LIMITS>;

const OPTIONS: OptionNames<OpenSocketOptions> = { ...SOCKET_LIMITS };

const SUBSCRIBE_OPTIONS: OptionNames<SubscribeRequest> = {
  filter: true,
  from: true,
  capture: true,
};

/**
 * Says `hello` on a WebSocket of your own, and resolves once the endpoint has answered (AEP-0003
 * §3.5, §4). It then takes care of pings and backpressure. To reconnect and resume, use
 * `@aepkit/client`.
 *
 * @param socket a connecting or open socket, from `ws` or the runtime
 * @throws {@link SocketError} if the handshake fails
 * @throws TypeError if `socket` isn't a WebSocket, or `hello` has no role
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * await using peer = await openSocket(new WebSocket(url), { role: 'consumer' });
 * await peer.subscribe({ from: 'all' });
 * for await (const message of peer) console.log(message);
 * ```
 */
export async function openSocket(
  socket: WebSocketLike,
  hello: ClientHello,
  options: OpenSocketOptions = {},
): Promise<OpenSocket> {
  checkOptionNames('openSocket', options, OPTIONS);
  assertArguments(socket, hello);
  if ((socket.readyState ?? OPEN) > OPEN) {
    throw new SocketError('not-opened', 'the socket is closed');
  }
  const limits = resolveLimits(options, SOCKET_LIMITS);
  if (limits.pingIntervalMs > limits.idleTimeoutMs) {
    throw new RangeError('pingIntervalMs must not exceed idleTimeoutMs');
  }
  const opened = withResolvers<EndpointHello>();
  const calls = new PendingCalls((messages) => {
    // A paused socket would never read the answer.
    client.resume();
    for (const message of messages) client.send(message);
  }, limits.idleTimeoutMs);
  const inbox = new Inbox({
    pause: () => calls.isEmpty && client.pause(),
    resume: () => client.resume(),
    overrun() {
      const error = new SocketError('overrun', 'messages were not read in time');
      calls.fail(error);
      inbox.end(error);
      void client.close('overrun', CLOSE_CODES.shutdown);
    },
  });
  const events: SocketEvents = {
    opened: opened.resolve,
    event: (item) => inbox.push(item),
    frame: (frame) => routeFrame(frame, { calls, inbox }),
    invalid: (code, detail) => inbox.push({ type: 'invalid', code, detail }),
    failed(failure) {
      const error = toSocketError(failure);
      const isNormal = failure.reason === 'ended' && failure.code === CLOSE_CODES.normal;
      opened.reject(error);
      calls.fail(error);
      inbox.end(isNormal ? undefined : error);
    },
  };
  const settings = { ...limits, versions: SUPPORTED_VERSIONS, timers: systemTimers };
  const client: ClientSocket = new ClientSocket(socket, { hello, settings, events });
  return new OpenSocket({ client, calls, inbox, endpoint: await opened.promise });
}

function assertArguments(socket?: Partial<WebSocketLike>, hello?: Partial<ClientHello>): void {
  if (typeof socket?.send !== 'function') {
    throw new TypeError('openSocket takes a WebSocket. Pass new WebSocket(url)');
  }
  if (hello?.role === undefined) {
    throw new TypeError("openSocket needs a role, as in openSocket(socket, { role: 'consumer' })");
  }
}

interface SocketParts {
  readonly client: ClientSocket;
  readonly calls: PendingCalls;
  readonly inbox: Inbox;
  readonly endpoint: EndpointHello;
}

function routeFrame(frame: Frame, { calls, inbox }: Pick<SocketParts, 'calls' | 'inbox'>): void {
  if (frame.type === 'replay-exhausted') {
    inbox.push({ type: 'exhausted', session: frame.session, ...frame.earliest });
    return;
  }
  const isAnswer = calls.settle(frame);
  if (!isAnswer) inbox.push({ type: 'frame', frame });
  else if (frame.type === 'subscribed' && frame.withheld) inbox.push({ type: 'withheld' });
}

/**
 * A socket after the handshake. Iterate over it once to read its messages. The loop ends when
 * either side closes normally, and throws a {@link SocketError} otherwise. Leaving it closes the
 * socket.
 */
export class OpenSocket implements AsyncIterable<SocketMessage>, AsyncDisposable {
  /** The endpoint's `hello`. */
  readonly endpoint: EndpointHello;
  readonly #client: ClientSocket;
  readonly #calls: PendingCalls;
  readonly #inbox: Inbox;
  #unconfirmedLength = 0;

  /** @internal Use {@link openSocket}. */
  constructor({ client, calls, inbox, endpoint }: SocketParts) {
    this.endpoint = endpoint;
    this.#client = client;
    this.#calls = calls;
    this.#inbox = inbox;
  }

  /**
   * Sends Events or a command, followed by a `ping`, and resolves at its `pong`. An aepkit endpoint
   * has stored them by then, and any other has at least read them.
   *
   * The `pong` queues behind a subscription's Events, so don't await this inside the loop that
   * reads them. A large replay would end in `overrun`.
   *
   * @throws {@link SocketError} if one is refused, in which case the others may have been accepted,
   * or if the socket ends first
   * @throws EnvelopeError if one is invalid, in which case nothing is sent
   */
  async send<const T>(events: Sendable<T>): Promise<void> {
    const wires = toWireEvents(events);
    const length = wires.reduce((sum, { json }) => sum + json.length, MESSAGE_OVERHEAD);
    if (this.#unconfirmedLength > 0 && this.#unconfirmedLength + length > MAX_UNCONFIRMED_LENGTH) {
      throw new SocketError('queue-full', 'too many Events are unconfirmed. Await each send');
    }
    this.#unconfirmedLength += length;
    try {
      await this.#calls.call({
        encode: (t) => [...wires.map(({ json }) => json), encodeFrame({ type: 'ping', t })],
        eventIds: new Set(wires.map(({ event }) => event.id)),
      });
    } finally {
      this.#unconfirmedLength -= length;
    }
  }

  /**
   * Resolves once the endpoint has accepted the subscription. Its Events arrive in the loop.
   *
   * @throws {@link SocketError} if it's refused, or the socket ends first
   * @throws TypeError if `filter` or `from` has the wrong shape
   */
  async subscribe(request: SubscribeRequest = {}): Promise<void> {
    assertOptions("subscribe({ from: 'all' })", request);
    checkOptionNames('subscribe', request, SUBSCRIBE_OPTIONS);
    const { filter: text, from, capture } = toStreamRequest(request);
    const filter = text === undefined ? undefined : parseJson(text, { bigints: true });
    return this.#calls.call({
      encode: (id) => [encodeFrame({ type: 'subscribe', id, filter, from, capture })],
    });
  }

  /** Sends any other frame, such as `roster`. Returns false if the socket has ended. */
  sendFrame(frame: Frame): boolean {
    return this.#client.send(frame);
  }

  /** Says `closing`, and resolves once the socket has closed. Pending calls fail with `closed`. */
  close(): Promise<void> {
    this.#calls.fail(new SocketError('closed', 'the socket was closed'));
    this.#inbox.end();
    return this.#client.close('done');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<SocketMessage, void, void> {
    try {
      yield* this.#inbox.read();
    } finally {
      await this.close();
    }
  }
}
