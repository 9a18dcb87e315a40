import { setImmediate } from 'node:timers/promises';

import { checkDuration, serial } from '@aepkit/utils';
import { BACKPRESSURE, type DataFrame } from '@aepkit/weida-codec';

import { type ByteBudget, MESSAGE_OVERHEAD_BYTES } from './byte-budget.js';
import type { Client, Endpoints } from './endpoints.js';
import { noop, toWeidaError, WeidaError } from './errors.js';
import { SequenceCounter, sequenceScope } from './ordering.js';
import {
  encodeHead,
  isStreamed,
  type Metadata,
  type Payload,
  splitIntoPieces,
  toOutgoing,
  writeTransfer,
} from './payload.js';
import type { Session } from './session.js';
import type { Next, Stream } from './transport/stream.js';
import { Condition } from './waiting.js';

const DEFAULT_READY_TIMEOUT_MS = 1000;
/** The minimum charge per streamed piece, so that tiny pieces can't exhaust memory. */
const MIN_PIECE_BYTES = 256;

/** One subscriber's copy of a message. */
interface Copy {
  readonly client: Client;
  /** The encoded header. */
  readonly head: Uint8Array;
  readonly body: Uint8Array;
}

/** One subscriber's copy of a streamed message. */
interface StreamedCopy {
  readonly stream: Stream;
  /** The encoded header. */
  readonly head: Uint8Array;
  readonly buffer: ByteBudget;
  /** Serializes the writes. */
  readonly inOrder: ReturnType<typeof serial>;
}

/** What an unsent copy is charged against `subscriberBufferBytes`. */
const unsentBytes = ({ head, body }: Copy): number =>
  MESSAGE_OVERHEAD_BYTES + head.length + body.length;

/**
 * Sends each message to every matching subscriber. A subscriber without a free stream or enough
 * buffer space misses the message (weida §9.5).
 */
export class Publisher {
  readonly #endpoints: Endpoints;
  readonly #path: string;
  readonly #counter = new SequenceCounter();
  readonly #changed = new Condition();
  /** With `coalesce`: the newest unsent message of each subscriber, by topic. */
  readonly #unsent = new Map<Client, Map<string, Copy>>();
  readonly #unregister: () => void;
  #dropped = 0;
  #isClosed = false;

  constructor(endpoints: Endpoints, path: string) {
    this.#endpoints = endpoints;
    this.#path = path;
    this.#unregister = endpoints.add(path, {
      pattern: 'publisher',
      onChange: (client) => this.#flushUnsent(client),
      onClose: () => this.close(),
    });
  }

  /** Number of subscribed connections. */
  get subscribers(): number {
    return this.#endpoints.subscribersOf(this.#path).size;
  }

  /** Number of copies dropped so far. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * Publishes a message without waiting. Returns how many subscribers it was sent to or, with
   * `coalesce`, kept for.
   *
   * @throws {@link WeidaError} `too-large` if the payload exceeds `subscriberBufferBytes`,
   * `invalid-argument` if the message is invalid, or `shutdown` if the publisher is closed
   */
  publish(topic: string, payload: Payload, metadata?: Omit<Metadata, 'topic'>): number {
    const { header, body } = toOutgoing(this.#path, payload, { ...metadata, topic });
    if (isStreamed(body)) {
      throw new WeidaError(
        'invalid-argument',
        'publish() takes a whole payload. Use stream() for an async iterable',
      );
    }
    const max = this.#endpoints.settings.subscriberBufferBytes;
    if (body.length > max) {
      throw new WeidaError(
        'too-large',
        `the payload has more than ${max} bytes. Use stream(), or raise subscriberBufferBytes`,
      );
    }
    // Copy the body, because the caller may reuse its buffer.
    const copies = this.#createCopies(header, Buffer.from(body));
    const acceptedCount = copies.filter(
      (copy) => this.#send(copy) || this.#coalesce(copy, topic),
    ).length;
    this.#dropped += copies.length - acceptedCount;
    return acceptedCount;
  }

  /**
   * Publishes a message of any size, as fast as the source yields it. A subscriber that falls
   * `subscriberBufferBytes` behind misses it.
   */
  async stream(
    topic: string,
    source: AsyncIterable<string | Uint8Array>,
    metadata?: Omit<Metadata, 'topic'>,
  ): Promise<void> {
    const { header, body } = toOutgoing(this.#path, source, { ...metadata, topic });
    const copies = this.#openStreams(header);
    try {
      for (const copy of copies) queueWrite(copy, [copy.head], 'more');
      for await (const piece of splitIntoPieces(body)) {
        const bytes = Buffer.from(piece);
        const size = Math.max(bytes.length, MIN_PIECE_BYTES);
        for (const copy of copies) queueWrite(copy, [bytes], 'more', size);
        // Yield to I/O, in case the source never does.
        await setImmediate();
      }
      for (const copy of copies) queueWrite(copy, [], 'fin');
    } catch (error) {
      for (const copy of copies) copy.stream.cancel();
      throw toWeidaError(error);
    }
  }

  /**
   * Resolves to true once every subscriber has a free stream, or to false after `timeoutMs` (one
   * second if omitted). In a burst, await it before each `publish`.
   */
  ready(timeoutMs: number = DEFAULT_READY_TIMEOUT_MS): Promise<boolean> {
    const isFull = (client: Client | undefined): boolean =>
      client?.paths.has(this.#path) === true && !client.session.link.canOpen;
    let blockedClients: Client[] = [];
    // This runs on every change, so only rescan the subscribers once all known full ones have
    // recovered.
    const isReady = (): boolean => {
      while (blockedClients.length > 0 && !isFull(blockedClients.at(-1))) blockedClients.pop();
      if (blockedClients.length === 0) {
        blockedClients = [...this.#endpoints.subscribersOf(this.#path)].filter(isFull);
      }
      return blockedClients.length === 0;
    };
    return this.#changed.until(isReady, checkDuration('timeoutMs', timeoutMs, 0));
  }

  /** Frees the path. Subscriptions remain for the next publisher. */
  close(): void {
    this.#isClosed = true;
    this.#unregister();
    for (const client of this.#unsent.keys()) this.#flushUnsent(client);
  }

  /**
   * Returns a copy for each matching subscriber that accepts its header. A streamed message has no
   * `body` yet.
   */
  #createCopies(header: DataFrame, body: Uint8Array = new Uint8Array()): Copy[] {
    if (this.#isClosed) {
      throw new WeidaError('shutdown', 'the publisher is closed. Create a new one');
    }
    // Sequence numbers are negotiated per subscriber. A dropped copy still consumes its number, so
    // that the subscriber sees the gap.
    const plainHead = encodeHead(header);
    const numberedHead = this.#counter.use(sequenceScope(header), (sequence) =>
      encodeHead({ ...header, sequence }),
    );
    const copies: Copy[] = [];
    for (const client of this.#endpoints.subscribersOf(this.#path)) {
      if (client.subscriptions.match(this.#path, header.topic ?? '').length === 0) continue;
      // Flush the backlog first, so that a stale message never follows this one.
      if (this.#unsent.has(client)) this.#flushUnsent(client);
      const head = client.session.isNumbered ? numberedHead : plainHead;
      if (fitsPeer(head, client.session)) copies.push({ client, head, body });
      else this.#dropped++;
    }
    return copies;
  }

  /** Opens a stream to each matching subscriber that has a free one. */
  #openStreams(header: DataFrame): StreamedCopy[] {
    const copies: StreamedCopy[] = [];
    for (const { client, head } of this.#createCopies(header)) {
      const stream = this.#open(client, 0, Infinity);
      if (stream === undefined) this.#dropped++;
      else copies.push({ stream, head, buffer: client.buffer, inOrder: serial() });
    }
    return copies;
  }

  /** Opens a stream if the subscriber has a free one, and space for `bytes` in its buffer. */
  #open(
    { session: { link }, buffer }: Client,
    bytes: number,
    payloadBytes: number,
  ): Stream | undefined {
    // `canOpen` guarantees a stream, and the end of that stream releases the bytes.
    const stream =
      link.canOpen && buffer.tryReserve(bytes) ? link.tryOpen?.(payloadBytes) : undefined;
    stream?.onClose(() => {
      buffer.release(bytes);
      if (stream.failure !== undefined) this.#dropped++;
    });
    return stream;
  }

  /** Sends a copy. Returns false if the subscriber cannot take it now. */
  #send({ client, head, body }: Copy): boolean {
    const stream = this.#open(client, body.length, body.length);
    if (stream !== undefined) writeTransfer(stream, head, body).catch(noop);
    return stream !== undefined;
  }

  /**
   * Keeps a copy for later, if both sides have set `coalesce` and it fits. Returns whether it did.
   */
  #coalesce(copy: Copy, topic: string): boolean {
    const { client } = copy;
    if (client.session.agreed?.guarantees.backpressure !== BACKPRESSURE.coalesce) return false;
    const unsent = this.#unsent.get(client) ?? new Map<string, Copy>();
    const previous = unsent.get(topic);
    const freedBytes = previous === undefined ? 0 : unsentBytes(previous);
    if (!client.buffer.tryReserve(unsentBytes(copy) - freedBytes)) return false;
    if (previous !== undefined) this.#dropped++;
    // `set` preserves the topic's position. Moving it to the back would starve a busy topic.
    this.#unsent.set(client, unsent.set(topic, copy));
    return true;
  }

  /**
   * Sends the unsent messages that a subscriber can take now. Drops them if the publisher is closed
   * or the subscriber has left.
   */
  #flushUnsent(client: Client): void {
    const isGone = this.#isClosed || !client.paths.has(this.#path);
    for (const [topic, copy] of this.#unsent.get(client) ?? []) {
      if (!isGone && !client.session.link.canOpen) break;
      this.#unsent.get(client)?.delete(topic);
      client.buffer.release(unsentBytes(copy));
      if (isGone || !this.#send(copy)) this.#dropped++;
    }
    if (isGone) this.#unsent.delete(client);
    this.#changed.notify();
  }
}

/** Queues a write, charging `size` bytes to the subscriber's buffer until it completes. */
function queueWrite(
  { stream, buffer, inOrder }: StreamedCopy,
  parts: Uint8Array[],
  next: Next,
  size = 0,
): void {
  if (stream.isClosed || !buffer.tryReserve(size)) {
    stream.cancel();
    return;
  }
  const write = (): Promise<void> => stream.write(parts, next).catch(() => stream.cancel());
  void inOrder(write).then(() => buffer.release(size));
}

/**
 * Whether the header in `head` is within the peer's size limit. The preamble takes 3 bytes for
 * headers under 64 bytes and 4 otherwise. It would take 6 from 16 KiB, where this errs on the safe
 * side.
 */
function fitsPeer(head: Uint8Array, { agreed }: Session): boolean {
  const preambleBytes = head.length < 3 + 64 ? 3 : 4;
  return head.length - preambleBytes <= (agreed?.sendMaxHeaderBytes ?? 0);
}
