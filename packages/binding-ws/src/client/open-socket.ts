import type { StreamItem, StreamRequest } from '@aepkit/binding';
import type { AepEvent, EventFilter, WireEvent } from '@aepkit/envelope';
import { SUPPORTED_VERSIONS, toWireEvent } from '@aepkit/envelope/helpers';
import {
  CodedError,
  Fifo,
  resolveLimits,
  type Resolvers,
  systemTimers,
  Wakeup,
  within,
  withResolvers,
} from '@aepkit/utils';

import { CLOSE_CODES, encodeFrame, type ErrorFrame, type Frame } from '../frame.js';
import {
  type ClientHello,
  ClientSocket,
  type EndpointHello,
  SOCKET_LIMITS,
  type SocketFailure,
} from './client-socket.js';
import type { WebSocketLike } from './web-socket.js';

/** The limit on unread messages, and the one on unconfirmed Events, in UTF-16 code units. */
const MAX_QUEUED_LENGTH = 16_777_216;
const MESSAGE_OVERHEAD = 512;
const OPEN = 1;

/** Set a limit to `Infinity` to disable it. */
export type OpenSocketOptions = Partial<Readonly<typeof SOCKET_LIMITS>>;

/** What to subscribe to (AEP-0003 §6.5). By default, all new Events. */
export interface SubscribeRequest extends Pick<StreamRequest, 'from' | 'capture'> {
  readonly filter?: EventFilter | undefined;
}

/**
 * An Event or command, a gap marker, a notice that text is removed because you have no token, an
 * unreadable message, or a frame that answers none of your calls.
 */
export type SocketMessage =
  | StreamItem
  | { readonly type: 'withheld' }
  | { readonly type: 'invalid'; readonly code: string; readonly detail: string }
  | { readonly type: 'frame'; readonly frame: Frame };

/**
 * The endpoint has refused something, or the socket has ended. `code` is that of an `error` frame,
 * the `reason` of a {@link SocketFailure}, or one of these:
 *
 * - `closed`: you closed the socket.
 * - `timeout`: a call got no answer within `idleTimeoutMs`.
 * - `queue-full`: 16 MiB of Events are unconfirmed, so nothing was sent.
 * - `overrun`: 16 MiB of messages were unread, and reading couldn't be paused.
 */
export class SocketError extends CodedError<string> {
  override readonly name = 'SocketError';
  /** The HTTP status of a refused upgrade. Only sockets from `ws` reveal it. */
  readonly status: number | undefined;
  /** The `id` of the first Event that was refused, if the endpoint names it. */
  readonly eventId: string | undefined;

  constructor(
    code: string,
    message: string,
    details: Partial<Pick<SocketError, 'status' | 'eventId'>> = {},
  ) {
    super(code, message);
    this.status = details.status;
    this.eventId = details.eventId;
  }
}

/**
 * Says `hello` on a WebSocket of your own, and resolves once the endpoint has answered (AEP-0003
 * §3.5, §4). It then takes care of pings and backpressure. To reconnect and resume, use
 * `@aepkit/client`.
 *
 * @param socket a connecting or open socket, from `ws` or the runtime
 * @throws {@link SocketError} if the handshake fails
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
  if ((socket.readyState ?? OPEN) > OPEN) {
    throw new SocketError('not-opened', 'the socket is closed');
  }
  const opened = withResolvers();
  const peer = new OpenSocket(socket, hello, options, opened);
  await opened.promise;
  return peer;
}

/** A request that is waiting for its answer. */
interface Call extends Resolvers<void> {
  /** The ids of the Events that its `pong` confirms. */
  readonly eventIds: ReadonlySet<string>;
}

/**
 * A socket after the handshake. Iterate over it once to read its messages. The loop ends when
 * either side closes normally, and throws a {@link SocketError} otherwise. Leaving it closes the
 * socket.
 */
export class OpenSocket implements AsyncIterable<SocketMessage>, AsyncDisposable {
  /** The endpoint's `hello`. */
  endpoint!: EndpointHello;
  readonly #socket: ClientSocket;
  readonly #timeoutMs: number;
  readonly #unread = new Fifo<SocketMessage>();
  readonly #arrival = new Wakeup();
  /** By the `id` of their `subscribe`, or the `t` of their `ping`. */
  readonly #calls = new Map<unknown, Call>();
  #lastCallNumber = 0;
  #unreadLength = 0;
  #unconfirmedLength = 0;
  #end: { readonly error: SocketError; readonly isNormal: boolean } | undefined;

  /** Use {@link openSocket}. */
  constructor(
    socket: WebSocketLike,
    hello: ClientHello,
    options: OpenSocketOptions,
    opened: Resolvers<void>,
  ) {
    const limits = resolveLimits(options, SOCKET_LIMITS);
    const settings = { ...limits, versions: SUPPORTED_VERSIONS, timers: systemTimers };
    this.#timeoutMs = limits.idleTimeoutMs;
    this.#socket = new ClientSocket(socket, hello, settings, {
      opened: (endpoint) => {
        this.endpoint = endpoint;
        opened.resolve();
      },
      event: (wire) => this.#push({ type: 'event', wire }),
      frame: (frame) => this.#handleFrame(frame),
      invalid: (code, detail) => this.#push({ type: 'invalid', code, detail }),
      failed: (failure) => {
        const error = toSocketError(failure);
        opened.reject(error);
        this.#finish(error, failure.reason === 'ended' && failure.code === CLOSE_CODES.normal);
      },
    });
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
  async send(events: readonly (string | AepEvent | WireEvent)[]): Promise<void> {
    const wires = events.map((event) => toWireEvent(event));
    const length = wires.reduce((sum, { json }) => sum + json.length, MESSAGE_OVERHEAD);
    if (this.#unconfirmedLength > 0 && this.#unconfirmedLength + length > MAX_QUEUED_LENGTH) {
      throw new SocketError('queue-full', 'too many Events are unconfirmed. Await each send');
    }
    this.#unconfirmedLength += length;
    try {
      await this.#call(
        (t) => [...wires.map(({ json }) => json), encodeFrame({ type: 'ping', t })],
        new Set(wires.map(({ event }) => event.id)),
      );
    } finally {
      this.#unconfirmedLength -= length;
    }
  }

  /**
   * Resolves once the endpoint has accepted the subscription. Its Events arrive in the loop.
   *
   * @throws {@link SocketError} if it's refused, or the socket ends first
   */
  subscribe({ filter, from, capture }: SubscribeRequest = {}): Promise<void> {
    return this.#call((id) => [encodeFrame({ type: 'subscribe', id, filter, from, capture })]);
  }

  /** Sends any other frame, such as `roster`. Returns false if the socket has ended. */
  sendFrame(frame: Frame): boolean {
    return this.#socket.send(frame);
  }

  /** Says `closing`, and resolves once the socket has closed. Pending calls fail with `closed`. */
  close(): Promise<void> {
    this.#finish(new SocketError('closed', 'the socket was closed'), true);
    return this.#socket.close('done');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<SocketMessage, void, void> {
    try {
      while (this.#unread.length > 0 || this.#end === undefined) {
        const message = this.#unread.shift();
        if (message === undefined) {
          await this.#arrival.wait();
          continue;
        }
        this.#unreadLength -= lengthOf(message);
        if (this.#unreadLength <= MAX_QUEUED_LENGTH / 4) this.#socket.resume();
        yield message;
      }
      if (!this.#end.isNormal) throw this.#end.error;
    } finally {
      await this.close();
    }
  }

  async #call(
    toMessages: (id: string) => readonly string[],
    eventIds: ReadonlySet<string> = new Set(),
  ): Promise<void> {
    if (this.#end !== undefined) throw this.#end.error;
    this.#lastCallNumber += 1;
    const id = `call-${this.#lastCallNumber}`;
    const messages = toMessages(id);
    const call = { ...withResolvers(), eventIds };
    this.#calls.set(id, call);
    // A paused socket would never read the answer.
    this.#socket.resume();
    for (const message of messages) this.#socket.send(message);

    const answer = call.promise.then(() => true);
    const isAnswered = await within(systemTimers, this.#timeoutMs, answer).finally(() => {
      // A `send` stays until its `pong`, or its other errors would be blamed on the next one.
      if (eventIds.size === 0) this.#calls.delete(id);
    });
    if (isAnswered !== true) {
      this.#calls.delete(id);
      throw new SocketError('timeout', 'the endpoint did not answer in time');
    }
  }

  #handleFrame(frame: Frame): void {
    if (frame.type === 'replay-exhausted') {
      this.#push({ type: 'exhausted', earliest: { session: frame.session, ...frame.earliest } });
    } else if (frame.type === 'subscribed' && this.#calls.has(frame.id)) {
      if (frame.withheld === true) this.#push({ type: 'withheld' });
      this.#calls.get(frame.id)?.resolve();
    } else if (frame.type === 'pong') {
      this.#calls.get(frame.t)?.resolve();
      this.#calls.delete(frame.t);
    } else if (frame.type !== 'error' || !this.#rejectCalls(frame)) {
      this.#push({ type: 'frame', frame });
    }
  }

  /** Returns whether the error was about one of our calls. */
  #rejectCalls(frame: ErrorFrame): boolean {
    const { id, cause } = frame;
    const pending = [...this.#calls];
    // Answers come in order, so an error that names nothing may be about the oldest `send`.
    const calls =
      id === undefined && cause === undefined
        ? pending.filter(([, call]) => call.eventIds.size > 0).slice(0, 1)
        : pending.filter(([key, call]) => key === id || call.eventIds.has(cause ?? ''));
    for (const [, call] of calls) call.reject(toRefusal(frame));
    return calls.length > 0;
  }

  #push(message: SocketMessage): void {
    this.#unread.push(message);
    this.#unreadLength += lengthOf(message);
    this.#arrival.wake();
    if (this.#unreadLength <= MAX_QUEUED_LENGTH / 2) return;
    const isPaused = this.#calls.size === 0 && this.#socket.pause();
    if (isPaused || this.#unreadLength <= MAX_QUEUED_LENGTH) return;
    this.#finish(new SocketError('overrun', 'messages were not read in time'), false);
    void this.#socket.close('overrun', CLOSE_CODES.shutdown);
  }

  #finish(error: SocketError, isNormal: boolean): void {
    this.#end ??= { error, isNormal };
    for (const call of this.#calls.values()) call.reject(error);
    this.#calls.clear();
    this.#arrival.wake();
  }
}

function lengthOf(message: SocketMessage): number {
  if (message.type === 'event') return MESSAGE_OVERHEAD + message.wire.json.length;
  if (message.type === 'frame') return MESSAGE_OVERHEAD + encodeFrame(message.frame).length;
  return MESSAGE_OVERHEAD + JSON.stringify(message).length;
}

function toRefusal({ code, detail, cause }: ErrorFrame): SocketError {
  return new SocketError(code, detail ?? `the endpoint responded with ${code}`, { eventId: cause });
}

/** The socket's own error is left out, because it can contain the URL with a token. */
function toSocketError(failure: SocketFailure): SocketError {
  if (failure.reason === 'refused') return toRefusal(failure.frame);
  if (failure.reason !== 'not-opened') {
    return new SocketError(failure.reason, `the socket ended: ${failure.detail ?? failure.reason}`);
  }
  const { status } = failure.end;
  return new SocketError(
    failure.reason,
    status === undefined
      ? 'the socket closed before the handshake. Check the URL and the token'
      : `the server responded with ${status} instead of opening a WebSocket`,
    { status },
  );
}
