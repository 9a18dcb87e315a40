import { type Connection, RouteError } from '@aepkit/binding';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import { after, backgroundTimers, Fifo, jsonWeight } from '@aepkit/utils';

import type { ResolvedBindingOptions } from './binding-options.js';
import { type DecodedMessage, decodeMessage } from './decode-message.js';
import type { Frame, PingFrame } from './frame.js';
import { isRefusal } from './server-frames.js';
import type { Message, Wire } from './wire.js';

/** Limits on one batch. The length is in UTF-16 code units. */
const MAX_BATCH_EVENTS = 1_000;
const MAX_BATCH_LENGTH = 256 * 1024;
const MESSAGE_OVERHEAD_BYTES = 64;
const OVERLOAD_RETRY_MS = 20;

/** A decoded {@link Message}. */
export type InboundMessage = DecodedMessage | { readonly type: 'binary' | 'leaving' };

/** The connection that owns the queue. Its callbacks run in message order. */
interface InboundHost {
  readonly wire: Wire;
  readonly options: ResolvedBindingOptions;
  readonly connection: Pick<Connection, 'ingest'>;
  /** Handles a message that is neither an Event nor a ping. A promise blocks later messages. */
  handle(message: InboundMessage): Promise<void> | undefined;
  send(frame: Frame): void;
  /** Answers an Event, given by its id, with an `error` frame. */
  refuse(error: RouteError, cause: string): void;
  /** No more Events can be stored, so the connection must end. */
  fail(error: unknown): void;
  /** Called when {@link InboundQueue.pendingBytes} has decreased. */
  onProgress(): void;
}

/** The Events for one `ingest` call, and the pongs to send once they're stored. */
interface Batch {
  readonly events: WireEvent[];
  readonly pongs: PingFrame[];
  /** Estimated from the length of the Events' JSON. */
  bytes: number;
  isSettled?: true;
}

/**
 * Processes a peer's messages strictly in order.
 *
 * Consecutive Events from the same tick are batched, while each command goes alone. Batches are
 * pipelined: the next one starts as soon as the backend accepts the previous one. A `pong` waits
 * for the commit, so it acknowledges all earlier Events (AEP-0003 §3.5). Other messages wait for
 * earlier pongs, which keeps responses in order.
 */
export class InboundQueue {
  /** Size of queued messages and uncommitted Events in bytes. */
  pendingBytes = 0;
  readonly #host: InboundHost;
  readonly #messages = new Fifo<Message>();
  /** The next messages, already decoded. */
  #decoded: InboundMessage[] = [];
  /** Events from a rejected batch, to be retried individually. */
  readonly #isolated = new WeakSet<WireEvent>();
  /** Batches in flight, starting with the oldest uncommitted one. */
  readonly #batches: Batch[] = [];
  /** The last batch, until the backend has accepted it. */
  #offeredBatch: Batch | undefined;
  /** Whether the host is still handling the last message. */
  #isHandling = false;
  #cancelRetry: (() => void) | undefined;
  #isScheduled = false;
  #isStopped = false;

  constructor(host: InboundHost) {
    this.#host = host;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  push(message: Message): void {
    if (this.#isStopped) return;
    this.#messages.push(message);
    this.pendingBytes += countBytes(message);
    this.wake();
  }

  /** Schedules processing for the end of the tick. Call it whenever a message may be unblocked. */
  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => this.#run());
  }

  /**
   * Drops queued messages, and pending pongs too, since they would acknowledge Events that may
   * never be stored.
   */
  stop(): void {
    this.#isStopped = true;
    this.#batches.length = 0;
    // The socket may linger, and parsed Events take far more memory than their text.
    this.#decoded = [];
    this.#offeredBatch = undefined;
    while (this.#messages.length > 0) this.#dequeue();
    this.#cancelRetry?.();
  }

  #run(): void {
    this.#isScheduled = false;
    this.#host.wire.cork();
    try {
      while (!this.#isStopped && !this.#isHandling && this.#offeredBatch === undefined) {
        const next = this.#peek();
        if (next === undefined || this.#mustWait(next)) break;
        this.#decoded.shift();
        this.#dispatch(next);
      }
    } catch (error) {
      this.#host.fail(error);
    }
    this.#host.wire.uncork();
    this.#host.onProgress();
  }

  #dispatch(message: InboundMessage): void {
    if (message.type === 'event') {
      this.#ingest(message.wire);
    } else if (message.type === 'frame' && message.frame.type === 'ping') {
      this.#sendPong({ type: 'pong', t: message.frame.t });
    } else {
      const handling = this.#host.handle(message);
      if (handling !== undefined) void this.#blockUntil(handling);
    }
  }

  async #blockUntil(handling: Promise<void>): Promise<void> {
    this.#isHandling = true;
    await handling.catch((error: unknown) => this.#host.fail(error));
    this.#isHandling = false;
    this.wake();
  }

  /** Messages that need a response wait for room in the send buffer, and for earlier pongs. */
  #mustWait(next: InboundMessage): boolean {
    if (next.type === 'leaving' || (next.type === 'event' && !isCommand(next.wire.event.type))) {
      return false;
    }
    if (this.#host.wire.buffered >= this.#host.options.maxBufferedBytes) return true;
    const isPing = next.type === 'frame' && next.frame.type === 'ping';
    return !isPing && this.#batches.some(({ pongs }) => pongs.length > 0);
  }

  #dequeue(): Message | undefined {
    const message = this.#messages.shift();
    if (message !== undefined) this.pendingBytes -= countBytes(message);
    return message;
  }

  #peek(): InboundMessage | undefined {
    if (this.#decoded.length > 0) return this.#decoded[0];
    const message = this.#dequeue();
    if (message === undefined) return undefined;
    this.#decoded.push(
      typeof message === 'string' ? { type: message } : decodeMessage(message, this.#host.options),
    );
    return this.#decoded[0];
  }

  #sendPong(pong: PingFrame): void {
    const last = this.#batches.at(-1);
    if (last === undefined) this.#host.send(pong);
    else last.pongs.push(pong);
  }

  #ingest(first: WireEvent): void {
    const batch: Batch = { events: [first], bytes: first.json.length, pongs: [] };
    const isAlone = isCommand(first.event.type) || this.#isolated.has(first);
    const maxEvents = isAlone ? 1 : MAX_BATCH_EVENTS;
    while (batch.events.length < maxEvents && batch.bytes < MAX_BATCH_LENGTH) {
      const next = this.#peek();
      if (next?.type !== 'event' || isCommand(next.wire.event.type)) break;
      this.#decoded.shift();
      batch.events.push(next.wire);
      batch.bytes += next.wire.json.length;
    }
    this.#batches.push(batch);
    this.pendingBytes += batch.bytes;
    void this.#offer(batch, performance.now());
  }

  /**
   * Offers a batch to the backend, and blocks the queue until it's accepted. Otherwise, the next
   * batch could overtake one that has to be retried. If `ingest` never calls `accepted`, the queue
   * waits for the commit.
   */
  async #offer(batch: Batch, firstOfferedAt: number): Promise<void> {
    this.#offeredBatch = batch;
    try {
      await this.#host.connection.ingest(batch.events, () => this.#continueAfter(batch));
      this.#settle(batch);
    } catch (error) {
      if (!this.#isStopped) this.#handleRejection(batch, firstOfferedAt, error);
    }
  }

  #handleRejection(batch: Batch, firstOfferedAt: number, error: unknown): void {
    const isOverloaded = error instanceof RouteError && error.code === 'overloaded';
    if (isOverloaded && this.#canRetry(batch, firstOfferedAt)) {
      this.#cancelRetry = after(
        backgroundTimers,
        OVERLOAD_RETRY_MS,
        () => void this.#offer(batch, firstOfferedAt),
      );
    } else if (isRefusal(error)) {
      const rejected = batch.events.length === 1 ? batch.events : this.#requeueIndividually(batch);
      for (const { event } of rejected) this.#host.refuse(error, event.id);
      this.#settle(batch);
    } else {
      // No pong may acknowledge these Events.
      this.stop();
      this.#host.fail(error);
    }
  }

  /**
   * Events that expand a lot when parsed aren't retried, since many connections holding them could
   * exhaust the heap.
   */
  #canRetry({ events }: Batch, firstOfferedAt: number): boolean {
    if (performance.now() - firstOfferedAt >= this.#host.options.overloadTimeoutMs) return false;
    const parsedEvents = [
      ...events,
      ...this.#decoded.flatMap((next) => (next.type === 'event' ? next.wire : [])),
    ];
    return (
      parsedEvents.reduce((sum, { json }) => sum + jsonWeight(json) - json.length, 0) <
      MAX_BATCH_LENGTH
    );
  }

  /**
   * The backend rejects a batch as a whole, but the peer sent separate messages, and one bad Event
   * shouldn't fail the rest. Requeues each Event, followed by the pending pings. Returns those that
   * can't be retried, because later Events from their session are already in flight.
   */
  #requeueIndividually(batch: Batch): WireEvent[] {
    const laterBatches = this.#batches.slice(this.#batches.indexOf(batch) + 1);
    const sessionsInFlight = new Set(
      laterBatches.flatMap(({ events }) => events.map(({ event }) => event.session)),
    );
    const retried = batch.events.filter(({ event }) => !sessionsInFlight.has(event.session));
    const pings = [batch, ...laterBatches].flatMap(({ pongs }) => pongs.splice(0));
    for (const wire of retried) this.#isolated.add(wire);
    this.#decoded = [
      ...retried.map((wire) => ({ type: 'event', wire }) as const),
      ...pings.map((pong) => ({ type: 'frame', frame: { ...pong, type: 'ping' } }) as const),
      ...this.#decoded,
    ];
    return batch.events.filter((wire) => !this.#isolated.has(wire));
  }

  /** Marks a batch as stored or rejected, and sends any pongs that this unblocks. */
  #settle(batch: Batch): void {
    batch.isSettled = true;
    this.pendingBytes -= batch.bytes;
    while (this.#batches[0]?.isSettled) {
      for (const pong of this.#batches.shift()?.pongs ?? []) this.#host.send(pong);
    }
    this.#continueAfter(batch);
  }

  #continueAfter(batch: Batch): void {
    if (this.#offeredBatch === batch) this.#offeredBatch = undefined;
    this.wake();
  }
}

function countBytes(message: Message): number {
  return MESSAGE_OVERHEAD_BYTES + (typeof message === 'string' ? 0 : message.length);
}
