import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';

import { connectionInfo, type RequestInfo } from '@aepkit/access';
import type { FairBudget } from '@aepkit/access/fair-budget';
import { isTextWithheld, type Principal } from '@aepkit/access/principal';
import type { EndpointValues } from '@aepkit/config';
import { type Connection, HubError } from '@aepkit/hub';
import { EVENT_LIMITS, readEvents, toRejection } from '@aepkit/hub/batch';
import { type Host, RouteError, toBatchLimits } from '@aepkit/plugin';
import { defined, serial } from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';
import { Aedes, type PublishPacket } from 'aedes';

import { Outbox } from './outbox.js';
import { OVERSIZED_TOPIC, skipOversized } from './oversized.js';
import {
  EVENTS_TOPIC,
  MESSAGE_BYTES,
  parseStreamTopic,
  STATUS_TOPIC,
  STREAM_TOPIC,
} from './protocol.js';

/** Time for the CONNECT of a new connection, in milliseconds. */
const CONNECT_MS = 10_000;
/** Room for the topic and id of a message, in bytes. */
const HEADER_BYTES = 1024;
/** Room for the headers of a packet, and for the rest of the read in which it ends, in bytes. */
const SLACK_BYTES = 196_608;
/** Memory that a waiting message needs besides its topic and payload, in bytes. An estimate. */
const OVERHEAD_BYTES = 2048;
/**
 * Maximum number of QoS 2 messages that await their PUBREL. The broker hangs up above it, so it has
 * to exceed the window of stock clients. It keeps no payloads.
 */
const MAX_UNRELEASED = 1024;
/** Return codes of CONNACK. */
const SERVER_UNAVAILABLE = 3;
const NOT_AUTHORIZED = 5;

/** The parts that all connections share. */
export interface Shared {
  readonly host: Host;
  readonly values: EndpointValues;
  /** Divides the connections among the callers. */
  readonly callers: FairBudget;
  /** Divides the bytes of the messages that are being read or stored. */
  readonly pendingBytes: FairBudget;
}

/**
 * Serves one socket until it closes. It gets a broker of its own, because the hub decides who
 * receives what. In a shared broker, one caller could read the messages of another, or take over
 * its client id.
 */
export async function serve(socket: Socket, shared: Shared): Promise<void> {
  const broker = await Aedes.createBroker({
    connectTimeout: CONNECT_MS,
    maxInflightInbound: MAX_UNRELEASED,
  });
  if (socket.destroyed) {
    broker.close();
    return;
  }
  const readable = socket.pipe(skipOversized(maxMessageBytes(shared.values) + HEADER_BYTES));
  const packets = Duplex.from({ readable, writable: socket });
  const connection = new MqttConnection(socket, new Outbox(broker.handle(packets)), shared);
  packets.on('data', ({ length }: Buffer) => connection.countBytes(length));
  packets.on('close', () => socket.destroy());
  // MQTT requires hanging up on a malformed topic, which the broker does before we see the message.
  broker.on('clientError', (_client, { message }) => {
    if (!/PUBLISH|topic/.test(message)) return;
    shared.host.reportRejection('mqtt', { status: 400, error: 'invalid-topic' });
  });
  broker.on('ping', () => connection.packetEnded());
  socket.on('close', () => {
    packets.destroy();
    broker.close();
  });

  broker.authenticate = (_client, _user, password, done) => {
    const returnCode = connection.authenticate(password?.toString());
    if (returnCode === undefined) done(null, true);
    else done(Object.assign(new Error('rejected'), { returnCode }), false);
  };
  // The broker sends PUBACK after `done`. After an error it closes the connection instead.
  broker.authorizePublish = (_client, packet, done) => {
    connection.publish(packet).then(() => done(), done);
  };
  broker.authorizeSubscribe = (_client, subscription, done) => {
    void connection.subscribe(subscription.topic).then((isGranted) => {
      done(null, isGranted ? subscription : null);
    });
  };
  broker.on('unsubscribe', (topics) => connection.unsubscribe(topics));
}

function maxMessageBytes(values: EndpointValues): number {
  return Math.max(MESSAGE_BYTES, values['max-event-bytes']);
}

/** Turns the packets of one client into calls of the hub. */
class MqttConnection {
  readonly #socket: Socket;
  readonly #outbox: Outbox;
  readonly #shared: Shared;
  readonly #inOrder = serial();
  /** Token and address of the caller. Each packet is checked with them, like a request. */
  #caller: RequestInfo = connectionInfo({ encrypted: false, remoteAddress: undefined });
  /** Undefined until the caller is known. */
  #principal: Principal | undefined;
  #stream: { readonly topic: string; readonly connection: Connection } | undefined;
  /** Maximum size of a message in bytes. It is 0 until the caller is known. */
  #maxBytes = 0;
  #packetBytes = 0;
  /** The part of `#packetBytes` that came after CONNECT, and so counts towards the budget. */
  #takenBytes = 0;
  #hasFailed = false;

  constructor(socket: Socket, outbox: Outbox, shared: Shared) {
    this.#socket = socket;
    this.#outbox = outbox;
    this.#shared = shared;
    socket.on('close', () => {
      this.#stream?.connection.close();
      this.packetEnded();
    });
  }

  /** The parser of the broker would buffer a packet of up to 256 MiB, even before CONNECT. */
  countBytes(length: number): void {
    this.#packetBytes += length;
    if (this.#socket.destroyed) return;
    if (this.#packetBytes > this.#maxBytes + SLACK_BYTES) {
      this.#shared.host.reportRejection(
        'mqtt',
        { status: 413, error: 'too-large' },
        this.#principal,
      );
      this.#socket.destroy();
    } else if (this.#take(length)) {
      this.#takenBytes += length;
    }
  }

  packetEnded(): void {
    this.#release(this.#takenBytes);
    this.#takenBytes = 0;
    this.#packetBytes = 0;
  }

  /** Returns the return code for a caller that is not admitted. */
  authenticate(token: string | undefined): number | undefined {
    const { host, values, callers } = this.#shared;
    const socket = this.#socket;
    const { remoteAddress } = socket;
    const caller = connectionInfo({ token, remoteAddress, encrypted: socket instanceof TLSSocket });
    try {
      const principal = host.access.authenticate(caller);
      if (socket.destroyed || !callers.take(principal)) return SERVER_UNAVAILABLE;
      socket.on('close', () => callers.release(principal));
      this.#principal = principal;
    } catch (error) {
      return this.#reject(error).status === 429 ? SERVER_UNAVAILABLE : NOT_AUTHORIZED;
    }
    this.#caller = caller;
    this.#maxBytes = maxMessageBytes(values);
    return undefined;
  }

  /**
   * Resolves when a message may be acknowledged: its Events are stored, or never will be. Clients
   * resend whatever isn't acknowledged, so hanging up on a bad message would wedge them.
   */
  async publish(packet: PublishPacket): Promise<void> {
    this.packetEnded();
    // The broker continues to read while earlier messages wait for the hub.
    const bytes = packet.topic.length + packet.payload.length + OVERHEAD_BYTES;
    if (!this.#take(bytes)) throw new Error('too many messages wait');
    const { topic } = packet;
    const message = Buffer.from(packet.payload);
    // The broker would keep the message, or pass it on.
    Object.assign(packet, { topic: EVENTS_TOPIC, payload: '', retain: false });
    await this.#inOrder(async () => {
      // The client sends the rejected message again. Later ones must not overtake it.
      if (this.#hasFailed) throw new Error('an earlier message was rejected');
      await this.#ingest(topic, message).catch(async (error: unknown) => {
        const rejection = this.#reject(error);
        const isWorthResending = rejection.status === 401 || isTemporaryStatus(rejection.status);
        this.#hasFailed ||= isWorthResending;
        await this.#outbox.sendError(rejection);
        if (isWorthResending) throw error;
      });
    }).finally(() => this.#release(bytes));
  }

  /** Returns whether the subscription is granted. Never rejects. */
  async subscribe(topic: string): Promise<boolean> {
    this.packetEnded();
    try {
      if (topic === STATUS_TOPIC) this.#outbox.wantsStatus = true;
      else this.#openStream(topic);
      return true;
    } catch (error) {
      await this.#outbox.sendError(this.#reject(error));
      return false;
    }
  }

  unsubscribe(topics: readonly string[]): void {
    if (topics.includes(STATUS_TOPIC)) this.#outbox.wantsStatus = false;
    if (this.#stream === undefined || !topics.includes(this.#stream.topic)) return;
    this.#stream.connection.close();
    this.#stream = undefined;
  }

  /**
   * Takes bytes from the budget of the caller. Without room, it closes the connection immediately:
   * until a client had read the reason, it could send more.
   */
  #take(bytes: number): boolean {
    const { host, pendingBytes } = this.#shared;
    if (this.#principal === undefined) return false;
    if (pendingBytes.take(this.#principal, bytes)) return true;
    if (!this.#hasFailed) {
      host.reportRejection('mqtt', { status: 503, error: 'overloaded' }, this.#principal);
    }
    this.#hasFailed = true;
    this.#socket.destroy();
    return false;
  }

  #release(bytes: number): void {
    if (this.#principal !== undefined) this.#shared.pendingBytes.release(this.#principal, bytes);
  }

  async #ingest(topic: string, message: Buffer): Promise<void> {
    const { host, values } = this.#shared;
    const principal = host.access.admit(this.#caller, 'emit');
    if (topic === OVERSIZED_TOPIC || message.length > this.#maxBytes) {
      const detail = `the message has more than ${this.#maxBytes} bytes. Send it in parts`;
      throw new RouteError(413, 'too-large', detail);
    }
    if (topic !== EVENTS_TOPIC) {
      throw new RouteError(404, 'not-found', `publish Events to ${EVENTS_TOPIC}`);
    }
    const limits = { ...EVENT_LIMITS, ...toBatchLimits(values) };
    const { events } = await readEvents(message, 'batch', limits);
    await host.hub.ingest(events, { principal, via: 'post' });
  }

  #openStream(topic: string): void {
    const { access, hub } = this.#shared.host;
    const principal = access.admit(this.#caller, 'observe');
    const query = parseStreamTopic(topic);
    if (query === undefined) {
      const detail = `subscribe to ${STREAM_TOPIC}, or to a query below it with filter, from, capture, live and cursor`;
      throw new RouteError(404, 'not-found', detail);
    }
    if (this.#stream !== undefined) {
      throw new HubError('limit-exceeded', 'a connection has one stream. Open another connection');
    }
    if (this.#socket.destroyed) return;

    const { filter, from, capture, live, cursor } = query;
    const asText = (text?: string) => (text === undefined ? undefined : { text });
    const connection = hub.connect({ sink: this.#outbox.sink(topic), principal, positions: false });
    try {
      connection.subscribe(
        defined({
          id: 'mqtt',
          filter: asText(filter),
          from: asText(from),
          capture,
          cursor,
          live: live !== '0',
        }),
      );
    } catch (error) {
      connection.close();
      throw error;
    }
    this.#stream = { topic, connection };
    if (isTextWithheld(principal, capture)) this.#outbox.sendWithheld();
  }

  /** Returns the error for the client, and logs it. */
  #reject(error: unknown): RouteError {
    const { host } = this.#shared;
    const rejection = toRejection(error);
    host.reportRejection('mqtt', rejection.describe(error), this.#principal);
    return rejection;
  }
}
