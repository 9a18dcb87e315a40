import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';

import {
  type Backend,
  type Caller,
  type ConnectionDetails,
  connectionInfo,
  type FairBudget,
  type RequestInfo,
  RouteError,
} from '@aepkit/binding';
import { serial } from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';
import { Aedes, type PublishPacket } from 'aedes';

import { Outbox } from './outbox.js';
import { OVERSIZED_TOPIC } from './oversized.js';
import { packetStream } from './packet-stream.js';
import {
  EVENTS_TOPIC,
  MESSAGE_BYTES,
  parseStreamTopic,
  STATUS_TOPIC,
  STREAM_TOPIC,
} from './protocol.js';

const CONNECT_TIMEOUT_MS = 10_000;
/** Allowance for a message's topic and id. */
const HEADER_BYTES = 1024;
/** Allowance for a packet's headers, plus whatever follows it in the same read. */
const SLACK_BYTES = 196_608;
/** Estimated memory per queued message, excluding its topic and payload. */
const OVERHEAD_BYTES = 2048;
/**
 * Maximum number of QoS 2 messages awaiting PUBREL. The broker hangs up above this, so it must
 * exceed the window of stock clients. Their payloads aren't retained.
 */
const MAX_UNRELEASED = 1024;
/** CONNACK return codes. */
const SERVER_UNAVAILABLE = 3;
const NOT_AUTHORIZED = 5;

/** State shared by all connections. */
export interface ServerContext {
  readonly backend: Backend;
  /** Connections per caller. */
  readonly callers: FairBudget;
}

/**
 * Serves one socket until it closes. Each socket gets its own broker, because routing is the
 * backend's job: a shared broker would let callers read each other's messages or hijack client ids.
 */
export async function serveSocket(socket: Socket, context: ServerContext): Promise<void> {
  const broker = await Aedes.createBroker({
    connectTimeout: CONNECT_TIMEOUT_MS,
    maxInflightInbound: MAX_UNRELEASED,
    // A reader that pauses only holds up its own broker, and catches up later.
    drainTimeout: 0,
  });
  if (socket.destroyed) {
    broker.close();
    return;
  }
  const peer = { remoteAddress: socket.remoteAddress, encrypted: socket instanceof TLSSocket };
  const packets = packetStream(socket, maxMessageBytes(context.backend) + HEADER_BYTES);
  const connection = new MqttConnection(packets, new Outbox(broker.handle(packets)), context);
  packets.on('data', ({ length }: Buffer) => connection.countBytes(length));
  packets.on('close', () => broker.close());
  // MQTT requires hanging up on a malformed topic, which the broker does before we see the message.
  broker.on('clientError', (_client, { message }) => {
    if (!/PUBLISH|topic/.test(message)) return;
    const error = new RouteError(400, 'invalid-request', message, {
      members: { code: 'invalid-topic' },
    });
    connection.reject(error);
  });
  broker.on('ping', () => connection.packetEnded());

  broker.authenticate = (_client, _user, password, done) => {
    void connection.authenticate({ ...peer, token: password?.toString() }).then((returnCode) => {
      if (returnCode === undefined) done(null, true);
      else done(Object.assign(new Error('rejected'), { returnCode }), false);
    });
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

function maxMessageBytes({ limits }: Backend): number {
  return Math.max(MESSAGE_BYTES, limits.maxEventBytes);
}

/** Translates one client's packets into calls to the backend. */
class MqttConnection {
  readonly #packets: Duplex;
  readonly #outbox: Outbox;
  readonly #context: ServerContext;
  readonly #inOrder = serial();
  /** Keeps an UNSUBSCRIBE from overtaking its SUBSCRIBE, which has to wait for the backend. */
  readonly #streamChanges = serial();
  /** The caller's token and address, which are rechecked for every packet. */
  #request: RequestInfo = connectionInfo({ encrypted: false, remoteAddress: undefined });
  /** Set once the caller has authenticated. */
  #caller: Caller | undefined;
  #stream: { readonly topic: string; readonly ended: AbortController } | undefined;
  /** Maximum message size, or 0 before authentication. */
  #maxBytes = 0;
  #packetBytes = 0;
  /** The part of `#packetBytes` that came after CONNECT, and so counts towards the budget. */
  #chargedBytes = 0;
  #hasFailed = false;

  constructor(packets: Duplex, outbox: Outbox, context: ServerContext) {
    this.#packets = packets;
    this.#outbox = outbox;
    this.#context = context;
    packets.on('close', () => {
      this.#stream?.ended.abort();
      this.packetEnded();
    });
  }

  /**
   * Bounds packet size, since the broker's parser would buffer up to 256 MiB even before CONNECT.
   */
  countBytes(length: number): void {
    this.#packetBytes += length;
    if (this.#packets.destroyed) return;
    if (this.#packetBytes > this.#maxBytes + SLACK_BYTES) {
      this.reject(new RouteError(413, 'too-large', 'the packet is too large'));
      this.#packets.destroy();
    } else if (this.#chargeBudget(length)) {
      this.#chargedBytes += length;
    }
  }

  packetEnded(): void {
    this.#caller?.release(this.#chargedBytes);
    this.#chargedBytes = 0;
    this.#packetBytes = 0;
  }

  /** Resolves with a CONNACK error code, or `undefined` on success. Never rejects. */
  async authenticate(details: ConnectionDetails): Promise<number | undefined> {
    const { backend, callers } = this.#context;
    this.#request = connectionInfo(details);
    try {
      const caller = await backend.admit(this.#request);
      if (this.#packets.destroyed) return SERVER_UNAVAILABLE;
      if (!callers.take(caller.sender)) {
        const members = { code: 'too-many-connections' };
        const error = new RouteError(503, 'limit-exceeded', 'too many connections', { members });
        backend.reject('mqtt', error, caller);
        return SERVER_UNAVAILABLE;
      }
      this.#packets.on('close', () => callers.release(caller.sender));
      this.#caller = caller;
    } catch (error) {
      return isTemporaryStatus(this.reject(error).status) ? SERVER_UNAVAILABLE : NOT_AUTHORIZED;
    }
    this.#maxBytes = maxMessageBytes(backend);
    return undefined;
  }

  /**
   * Resolves when a message may be acknowledged: its Events are stored, or never will be. Clients
   * resend whatever isn't acknowledged, so hanging up on a bad message would wedge them.
   */
  async publish(packet: PublishPacket): Promise<void> {
    this.packetEnded();
    // The broker continues to read while earlier messages wait for the backend.
    const bytes = packet.topic.length + packet.payload.length + OVERHEAD_BYTES;
    if (!this.#chargeBudget(bytes)) throw new Error('too many pending messages');
    const { topic } = packet;
    const message = Buffer.from(packet.payload);
    // Blank the packet, so that the broker doesn't retain or forward it.
    Object.assign(packet, { topic: EVENTS_TOPIC, payload: '', retain: false });
    await this.#inOrder(async () => {
      // The client will resend the rejected message, and later ones must not overtake it.
      if (this.#hasFailed) throw new Error('an earlier message was rejected');
      await this.#ingest(topic, message).catch(async (error: unknown) => {
        const rejection = this.reject(error);
        const isRetryable = rejection.status === 401 || isTemporaryStatus(rejection.status);
        this.#hasFailed ||= isRetryable;
        await this.#outbox.sendError(rejection);
        if (isRetryable) throw error;
      });
    }).finally(() => this.#caller?.release(bytes));
  }

  /** Returns whether the subscription is granted. Never rejects. */
  async subscribe(topic: string): Promise<boolean> {
    this.packetEnded();
    try {
      if (topic === STATUS_TOPIC) this.#outbox.wantsStatus = true;
      else await this.#streamChanges(() => this.#openStream(topic));
      return true;
    } catch (error) {
      await this.#outbox.sendError(this.reject(error));
      return false;
    }
  }

  unsubscribe(topics: readonly string[]): void {
    if (topics.includes(STATUS_TOPIC)) this.#outbox.wantsStatus = false;
    void this.#streamChanges(() => {
      if (this.#stream === undefined || !topics.includes(this.#stream.topic)) return;
      this.#stream.ended.abort();
      this.#stream = undefined;
    });
  }

  /**
   * Charges the caller's budget. If it's exhausted, hang up without sending a reason, since the
   * client could keep sending until it read it.
   */
  #chargeBudget(bytes: number): boolean {
    if (this.#caller === undefined) return false;
    if (this.#caller.reserve(bytes)) return true;
    if (!this.#hasFailed) this.reject(new RouteError(503, 'overloaded', 'too much is pending'));
    this.#hasFailed = true;
    this.#packets.destroy();
    return false;
  }

  async #ingest(topic: string, message: Buffer): Promise<void> {
    const caller = await this.#context.backend.admit(this.#request, 'emit');
    if (topic === OVERSIZED_TOPIC || message.length > this.#maxBytes) {
      const detail = `the message has more than ${this.#maxBytes} bytes. Send it in parts`;
      throw new RouteError(413, 'too-large', detail);
    }
    if (topic !== EVENTS_TOPIC) {
      throw new RouteError(404, 'not-found', `publish Events to ${EVENTS_TOPIC}`);
    }
    await caller.ingest(message);
  }

  async #openStream(topic: string): Promise<void> {
    const caller = await this.#context.backend.admit(this.#request, 'observe');
    const interest = parseStreamTopic(topic);
    if (interest === undefined) {
      const detail = `subscribe to ${STREAM_TOPIC}, or to a query below it with filter, from, capture, live, cursor and redeliveries`;
      throw new RouteError(404, 'not-found', detail);
    }
    if (this.#stream !== undefined) {
      const detail = 'only one stream is allowed per connection. Open another connection';
      throw new RouteError(400, 'limit-exceeded', detail);
    }
    if (this.#packets.destroyed) return;

    const stream = { topic, ended: new AbortController() };
    this.#stream = stream;
    try {
      await caller.subscribe(interest, this.#outbox.sink(topic), stream.ended.signal);
    } catch (error) {
      this.#stream = undefined;
      throw error;
    }
  }

  reject(error: unknown): RouteError {
    return this.#context.backend.reject('mqtt', error, this.#caller);
  }
}
