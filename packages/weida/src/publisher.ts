import { setImmediate } from 'node:timers/promises';

import { checkDuration } from '@aepkit/envelope/internal';
import { type DataFrame, type FanOutBuffer, SequenceCounter, sequenceScope } from '@aepkit/weida-codec';

import { type Endpoints } from './endpoints.js';
import { ignoreError, toWeidaError, WeidaError } from './errors.js';
import { encodeHead, isStreamed, type Metadata, type Payload, piecesOf, toOutgoing, writeTransfer } from './payload.js';
import { type Session } from './session.js';
import { type Stream } from './transport/stream.js';
import { Condition } from './waiting.js';

const DEFAULT_READY_TIMEOUT_MS = 1000;
/** A streamed piece counts as at least this many bytes, so that tiny pieces cannot fill the memory. */
const MIN_PIECE_BYTES = 256;

/** One subscriber's copy of a message. */
interface Copy {
  readonly buffer: FanOutBuffer;
  readonly stream: Stream;
  readonly head: Uint8Array;
}

/** Sends each message to all subscribers whose filter matches. A subscriber that cannot take its copy loses it (weida §9.5). */
export class Publisher {
  readonly #endpoints: Endpoints;
  readonly #path: string;
  readonly #counter = new SequenceCounter();
  readonly #changed = new Condition();
  readonly #remove: () => void;
  #dropped = 0;
  #isClosed = false;

  constructor(endpoints: Endpoints, path: string) {
    this.#endpoints = endpoints;
    this.#path = path;
    this.#remove = endpoints.add(path, { pattern: 'publisher', onChange: () => this.#changed.notify(), onClose: () => this.close() });
  }

  /** Number of subscribed connections. */
  get subscribers(): number {
    return this.#endpoints.subscribersOf(this.#path).size;
  }

  /** Number of copies that subscribers have lost so far. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * Publishes a message without waiting. Returns the number of subscribers that it is sent to.
   *
   * @throws {@link WeidaError} `too-large` above `subscriberBufferBytes`, `invalid-argument`, or `shutdown` after `close`
   */
  publish(topic: string, payload: Payload, metadata?: Omit<Metadata, 'topic'>): number {
    const { header, body } = toOutgoing(this.#path, payload, { ...metadata, topic });
    if (isStreamed(body)) throw new WeidaError('invalid-argument', 'publish() takes a whole payload. Use stream() for an async iterable');
    const max = this.#endpoints.limits.subscriberBufferBytes;
    if (body.length > max) throw new WeidaError('too-large', `the payload has more than ${max} bytes. Use stream(), or raise subscriberBufferBytes`);
    // The caller may reuse its memory when we return.
    const bytes = Buffer.from(body);
    const copies = this.#open(header, bytes.length);
    for (const { buffer, stream, head } of copies) {
      stream.onClose(() => buffer.release(bytes.length));
      writeTransfer(stream, head, bytes).catch(ignoreError);
    }
    return copies.length;
  }

  /** Publishes one message of any size as fast as its source yields. A subscriber that lags by `subscriberBufferBytes` loses it. */
  async stream(topic: string, source: AsyncIterable<string | Uint8Array>, metadata?: Omit<Metadata, 'topic'>): Promise<void> {
    const { header, body } = toOutgoing(this.#path, source, { ...metadata, topic });
    const copies = this.#open(header, 0).map((copy) => ({ ...copy, writes: Promise.resolve() }));
    const append = (copy: (typeof copies)[number], parts: Uint8Array[], size: number): void => {
      if (copy.stream.isClosed || copy.buffer.offer(size) !== 'queued') copy.stream.cancel();
      else {
        copy.writes = copy.writes
          .then(() => copy.stream.write(parts, parts.length === 0))
          .catch(() => copy.stream.cancel())
          .finally(() => copy.buffer.release(size));
      }
    };
    try {
      for (const copy of copies) append(copy, [copy.head], 0);
      for await (const piece of piecesOf(body)) {
        const bytes = Buffer.from(piece);
        for (const copy of copies) append(copy, [bytes], Math.max(bytes.length, MIN_PIECE_BYTES));
        // Let the sockets work, even if the source never waits.
        await setImmediate();
      }
      for (const copy of copies) append(copy, [], 0);
    } catch (error) {
      for (const copy of copies) copy.stream.cancel();
      throw toWeidaError(error);
    }
  }

  /**
   * Resolves to true when every subscriber has a free stream for the next message. Await it before each `publish` of a burst.
   *
   * @param timeoutMs resolves to false after this time. Default: 1000
   */
  ready(timeoutMs: number = DEFAULT_READY_TIMEOUT_MS): Promise<boolean> {
    const isReady = (): boolean => {
      for (const { session } of this.#endpoints.subscribersOf(this.#path)) if (!session.link.canOpen) return false;
      return true;
    };
    return this.#changed.until(isReady, checkDuration('timeoutMs', timeoutMs, 0));
  }

  /** Frees the path. Subscriptions remain for the next publisher. */
  close(): void {
    this.#isClosed = true;
    this.#remove();
  }

  /** Opens a stream to each matching subscriber that has space, and counts the others. */
  #open(header: DataFrame, size: number): Copy[] {
    if (this.#isClosed) throw new WeidaError('shutdown', 'the publisher is closed. Create a new one');
    const plain = encodeHead(header);
    const numbered = this.#counter.use(sequenceScope(header), (sequence) => encodeHead({ ...header, sequence }));
    const copies: Copy[] = [];
    for (const { session, subscriptions, buffer } of this.#endpoints.subscribersOf(this.#path)) {
      if (subscriptions.match(this.#path, header.topic ?? '').length === 0) continue;
      const head = session.isNumbered ? numbered : plain;
      const canTake = session.link.canOpen && fitsPeer(head, session) && buffer.offer(size) === 'queued';
      const stream = canTake ? session.link.tryOpen?.() : undefined;
      if (stream === undefined) this.#dropped++;
      else {
        stream.onClose(() => (this.#dropped += Number(stream.failure !== undefined)));
        copies.push({ buffer, stream, head });
      }
    }
    return copies;
  }
}

/** Returns whether a peer accepts the header of an encoded frame. The preamble has three bytes, or four from a length of 64. */
function fitsPeer(head: Uint8Array, { agreed }: Session): boolean {
  return head.length - (head.length < 67 ? 3 : 4) <= (agreed?.sendMaxHeaderBytes ?? 0);
}
