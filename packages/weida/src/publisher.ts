import { checkDuration } from '@aepkit/utils';
import { BACKPRESSURE, type DataFrame } from '@aepkit/weida-codec';

import { MESSAGE_OVERHEAD_BYTES } from './byte-budget.js';
import type { Client, Endpoints } from './endpoints.js';
import { noop, WeidaError } from './errors.js';
import { fanOut, type Recipient } from './fan-out.js';
import { SequenceCounter, sequenceScope } from './ordering.js';
import {
  closeOnFailure,
  encodeHead,
  isStreamed,
  type Metadata,
  type Payload,
  toOutgoing,
  writeTransfer,
} from './payload.js';
import { Condition } from './waiting.js';
import { reportError } from './warnings.js';

const DEFAULT_READY_TIMEOUT_MS = 1000;
const DEFAULT_MAX_WAIT_MS = 10_000;

/** Options for {@link Publisher.stream}. */
export interface StreamOptions extends Readonly<Omit<Metadata, 'topic'>> {
  /**
   * How long a subscriber may keep the others waiting before it's dropped, in milliseconds, summed
   * over the whole message. Time only counts while another subscriber waits for the next piece.
   *
   * @defaultValue 10_000
   */
  readonly maxWaitMs?: number | undefined;
}

/** What became of a streamed message. Both numbers are 0 if no subscriber matched. */
export interface StreamResult {
  /** Subscribers whose transport has every byte, which they may not have read yet (weida §9.2). */
  readonly delivered: number;
  /** Subscribers that stalled, were too slow, or left before the end was acknowledged. */
  readonly dropped: number;
}

/** One subscriber's copy of a message. */
interface Copy extends Recipient {
  readonly body: Uint8Array;
}

/** What an unsent copy is charged against `subscriberBufferBytes`. */
const unsentBytes = ({ head, body }: Copy): number =>
  MESSAGE_OVERHEAD_BYTES + head.length + body.length;

/**
 * Sends each message to every matching subscriber. If one has no free stream or too little buffer
 * space, `publish` skips it (weida §9.5), while `stream` waits for it.
 */
export class Publisher {
  readonly #endpoints: Endpoints;
  readonly #path: string;
  readonly #counter = new SequenceCounter();
  readonly #changed = new Condition();
  /** With `coalesce`: the newest unsent message of each subscriber, by topic. */
  readonly #unsent = new Map<Client, Map<string, Copy>>();
  /** Subscribers that were dropped from their last streamed message. */
  readonly #laggards = new WeakSet<Client>();
  readonly #unregister: () => void;
  #dropped = 0;
  /** Whether the program reads `dropped`, or has been told of a drop. */
  #areDropsKnown = false;
  #isClosed = false;

  /** @internal */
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

  /**
   * Number of copies dropped so far. Unless you've read it by then, the first drop by `publish` is
   * also reported to `onError`.
   */
  get dropped(): number {
    this.#areDropsKnown = true;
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
      (copy) => fitsPeer(copy) && (this.#send(copy) || this.#coalesce(copy, topic)),
    ).length;
    this.#dropped += copies.length - acceptedCount;
    if (acceptedCount < copies.length && !this.#areDropsKnown) this.#reportDrop(copies);
    return acceptedCount;
  }

  /**
   * Publishes a message of any size, reading the source only as fast as the subscribers take it
   * (weida §11, NOTE-30). Resolves once each has it or was dropped. A subscriber is dropped if it
   * makes no progress on any streamed message for `idleTimeoutMs`, or keeps the others waiting for
   * `maxWaitMs`. If none is left, the source is closed early. Subscribers give up on a source that
   * pauses for longer than their own `idleTimeoutMs`.
   *
   * While others are waiting, a subscriber only gets half of `idleTimeoutMs` to catch up. One that
   * was dropped from the previous message is dropped again if it still has no free stream.
   * Subscribers that read concurrent messages in different orders keep each other waiting.
   *
   * @throws {@link WeidaError} `internal` if the source throws while a subscriber is left,
   * `invalid-argument` if the message is invalid, or `shutdown` if the publisher is closed
   * @throws RangeError if `maxWaitMs` is invalid
   */
  stream(
    topic: string,
    source: AsyncIterable<string | Uint8Array>,
    options: StreamOptions = {},
  ): Promise<StreamResult> {
    return closeOnFailure(source, this.#stream(topic, source, options));
  }

  /**
   * Resolves to true once every subscriber has a free stream, or to false after `timeoutMs` (one
   * second if omitted). In a burst, await it before each `publish`.
   *
   * It doesn't wait for a first subscriber.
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

  async #stream(topic: string, source: Payload, options: StreamOptions): Promise<StreamResult> {
    const { header, body } = toOutgoing(this.#path, source, { ...options, topic });
    const maxWaitMs = checkDuration('maxWaitMs', options.maxWaitMs ?? DEFAULT_MAX_WAIT_MS);
    const copies = this.#createCopies(header);
    // A frozen subscriber never frees a stream, and would otherwise delay every message.
    const recipients = copies.filter(
      (copy) =>
        fitsPeer(copy) && (copy.client.session.link.canOpen || !this.#laggards.has(copy.client)),
    );
    const { idleTimeoutMs } = this.#endpoints.settings;
    let delivered = 0;
    try {
      const dropped = await fanOut(recipients, body, { maxWaitMs, idleTimeoutMs });
      for (const { client } of recipients) this.#laggards.delete(client);
      for (const client of dropped) this.#laggards.add(client);
      delivered = recipients.length - dropped.length;
      return { delivered, dropped: copies.length - delivered };
    } finally {
      this.#dropped += copies.length - delivered;
    }
  }

  #reportDrop(copies: readonly Copy[]): void {
    this.#areDropsKnown = true;
    const remedy = copies.every(fitsPeer)
      ? 'In a burst, await ready() before each publish()'
      : 'Shorten the topic and metadata, or raise its maxHeaderBytes';
    const error = new WeidaError(
      'limit-exceeded',
      `a subscriber couldn't take a message. ${remedy}`,
    );
    reportError(this.#endpoints.settings, `${this.#path} is dropping messages`, error);
  }

  /** Returns a copy for each matching subscriber. A streamed message has no `body` yet. */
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
      copies.push({ client, head, body });
    }
    return copies;
  }

  /** Sends a copy. Returns false if the subscriber has no free stream, or no buffer space. */
  #send({ client: { session, buffer }, head, body }: Copy): boolean {
    const { link } = session;
    // `canOpen` guarantees a stream, and the end of that stream releases the bytes.
    const stream =
      link.canOpen && buffer.tryReserve(body.length) ? link.tryOpen?.(body.length) : undefined;
    if (stream === undefined) return false;
    stream.onClose(() => {
      buffer.release(body.length);
      if (stream.failure !== undefined) this.#dropped++;
    });
    writeTransfer(stream, head, body).catch(noop);
    return true;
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

/**
 * Whether the header in `head` is within the peer's size limit. The preamble takes 3 bytes for
 * headers under 64 bytes and 4 otherwise. It would take 6 from 16 KiB, where this errs on the safe
 * side.
 */
function fitsPeer({ client, head }: Recipient): boolean {
  const preambleBytes = head.length < 3 + 64 ? 3 : 4;
  return head.length - preambleBytes <= (client.session.agreed?.sendMaxHeaderBytes ?? 0);
}
