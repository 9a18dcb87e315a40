// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import { StreamError } from './errors.js';
import type { StreamEntry, StreamPosition } from './event-stream.js';
import { DEFAULT_VERSION, isControlType, type Message, parseMessage } from './message.js';
import { DeliveryEncoder, onOneLine } from './message-text.js';
import { createMessage } from './peer.js';
import {
  ConnectionCore,
  type ConnectOptions,
  type ProducerConnection,
} from './producer-connection.js';
import { type ProducerOptions, resolveProducerOptions } from './producer-options.js';
import type { ProducerCore, SubscriptionInfo } from './producer-state.js';
import { SubscriptionIndex } from './subscription-index.js';

/** An event to publish. Missing fields of the envelope are added. */
export type Publication = Pick<Message, 'type' | 'payload'> & Partial<Message>;

/** Counts of a producer. */
export interface ProducerStats {
  readonly connections: number;
  /** Open sessions. */
  readonly sessions: number;
  readonly subscriptions: number;
  /** `best_effort` events that were dropped because of slow consumers. */
  readonly dropped: number;
  readonly deadLettered: number;
  /**
   * Invalid acknowledgements, rejections and errors from consumers. The producer sends no error for
   * them.
   */
  readonly ignored: number;
}

/**
 * The producer side of the protocol. It answers requests, delivers events to matching
 * subscriptions, replays from cursors, and redelivers unacknowledged events (§3 to §6, C2 to C5).
 * It has no I/O: pass received messages to {@link ProducerConnection.receive}, and send the strings
 * that `send` gets.
 * @throws RangeError or TypeError for invalid options
 *
 * @example
 * const producer = new SubscriptionProducer({ source: 'memory:main' });
 * // `send` returns false if the socket is full.
 * const connection = producer.connect({ transport: 'websocket', send });
 * socket.on('message', (text) => connection.receive(text));
 * producer.publish({ type: 'memory.fact.added', payload: { fact: 'x' } });
 */
export class SubscriptionProducer<I = unknown> {
  readonly #core: ProducerCore;
  readonly #connections = new Set<ConnectionCore>();
  readonly #unlisten: () => void;
  /** Events that `#arrive` is passing to the sessions. Empty between its calls. */
  readonly #arriving: StreamEntry[] = [];
  /** Position after the last event that was offered to the sessions. */
  #position: StreamPosition;
  #closed = false;

  constructor(options: ProducerOptions<I>) {
    const settings = resolveProducerOptions(options as ProducerOptions);
    const counts = { dropped: 0, deadLettered: 0, ignored: 0 };
    this.#core = {
      settings,
      counts,
      index: new SubscriptionIndex(),
      encoder: new DeliveryEncoder(),
      opening: 0,
    };
    this.#unlisten = settings.stream.onAppend((entries) => this.#arrive(entries));
    this.#position = settings.stream.head();
  }

  /** Adds the connection of a consumer. */
  connect(options: ConnectOptions<I>): ProducerConnection {
    const connection: ConnectionCore = new ConnectionCore(this.#core, options, () =>
      this.#connections.delete(connection),
    );
    if (this.#closed) connection.close();
    else this.#connections.add(connection);
    return connection;
  }

  /**
   * Adds an event to the stream, which delivers it to all matching subscriptions. Returns the
   * position after it.
   *
   * Pass the JSON text of a whole message to keep numbers above 2^53 exact: it is delivered
   * unchanged except for `delivery` and the version.
   *
   * @throws `MessageError` for an invalid message; {@link StreamError} `reserved-type` for a
   *   control event (S-O29), or `not-appendable` if the stream reads from an event log
   */
  publish(event: Publication | string): StreamPosition {
    const { settings } = this.#core;
    const text =
      typeof event === 'string'
        ? event
        : JSON.stringify(createMessage(settings, DEFAULT_VERSION, event));
    // Parse the text, so that a published event is checked like a received one and later changes
    // have no effect.
    const message = parseMessage(text, settings);
    if (isControlType(message.type)) {
      throw new StreamError(
        'reserved-type',
        `${message.type} is a control event and cannot be published. Use another first segment`,
      );
    }
    if (settings.stream.append === undefined) {
      throw new StreamError(
        'not-appendable',
        'the stream reads from an event log, so publish there',
      );
    }
    return settings.stream.append(message, typeof event === 'string' ? onOneLine(text) : undefined);
  }

  /** Returns all active subscriptions. */
  subscriptions(): SubscriptionInfo[] {
    return [...this.#connections].flatMap((connection) =>
      [...connection.sessions.values()].flatMap((session) => session.info()),
    );
  }

  /**
   * Returns the current numbers of connections, sessions and subscriptions, and the losses so far.
   */
  stats(): ProducerStats {
    const sessions = [...this.#connections].flatMap((connection) => [
      ...connection.sessions.values(),
    ]);
    return {
      connections: this.#connections.size,
      sessions: sessions.filter(({ ended }) => !ended).length,
      subscriptions: this.#core.index.size,
      ...this.#core.counts,
    };
  }

  /**
   * Closes all sessions with `session.closed`, and releases the stream and the timers. Close the
   * transports yourself.
   */
  close(reason = 'shutdown'): void {
    this.#closed = true;
    this.#unlisten();
    for (const connection of [...this.#connections]) {
      for (const { id } of connection.sessions.values()) connection.endSession(id, reason);
      connection.close();
    }
  }

  /**
   * Handles one event at a time. If a transport in the same process publishes another event
   * meanwhile, that one waits.
   */
  #arrive(entries: readonly StreamEntry[]): void {
    const isBusy = this.#arriving.length > 0;
    for (const entry of entries) this.#arriving.push(entry);
    if (isBusy) return;
    try {
      // The array can grow during this loop.
      for (const entry of this.#arriving) this.#fanOut(entry);
    } finally {
      this.#arriving.length = 0;
    }
  }

  #fanOut(entry: StreamEntry): void {
    const before = this.#position;
    this.#position = { order: entry.order, cursor: entry.cursor };
    // `liveAfter` is the place in the stream after which a subscription gets new events. An event
    // that the stream does not store has the same `order` as the event before it. So it is new even
    // if its `order` equals `liveAfter`.
    const matching = this.#core.index
      .match(entry.message)
      .filter(({ liveAfter }) =>
        entry.stored ? entry.order > liveAfter : entry.order >= liveAfter,
      );
    for (const [session, subscriptions] of Map.groupBy(matching, ({ session }) => session)) {
      session.offer(entry, before, subscriptions);
    }
  }
}
