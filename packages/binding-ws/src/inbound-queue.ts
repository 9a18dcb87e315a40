import { type Connection, RouteError } from '@aepkit/binding';
import { type EventItem, isCommand } from '@aepkit/envelope';
import { attributesOf, textOf, weightOf } from '@aepkit/envelope/internal';
import { after, backgroundTimers, own } from '@aepkit/utils';

import { Backlog, type InboundMessage, MESSAGE_OVERHEAD_BYTES } from './backlog.js';
import type { ResolvedBindingOptions } from './binding-options.js';
import { isRefusal } from './errors.js';
import { encodeFrame, type Frame, type PingFrame } from './frame.js';
import type { Message, Wire } from './wire.js';

/** Limits on one batch. The length is in bytes, or in UTF-16 code units once decoded. */
const MAX_BATCH_EVENTS = 1_000;
const MAX_BATCH_LENGTH = 256 * 1024;
/** Delay before a batch is offered to an overloaded backend again. */
const OVERLOAD_RETRY_MS = 20;
/** How much more than their text the parsed Events may weigh while they wait for a retry. */
const MAX_RETRY_EXPANSION = 256 * 1024;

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
  readonly events: readonly EventItem[];
  readonly pongs: PingFrame[];
  readonly createdAt: number;
  /** Estimated from the length of the JSON of its Events and pongs. */
  bytes: number;
  /** Whether the backend has stored or refused it. */
  isSettled: boolean;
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
  readonly #host: InboundHost;
  readonly #backlog: Backlog;
  /** Events from a rejected batch, to be retried individually. */
  readonly #isolated = new WeakSet<EventItem>();
  /** Batches in flight, starting with the oldest uncommitted one. */
  readonly #batches: Batch[] = [];
  #uncommittedBytes = 0;
  /** The last batch, until the backend has accepted it. */
  #offeredBatch: Batch | undefined;
  /** Whether the host is still handling the last message. */
  #isHandling = false;
  #cancelRetry: (() => void) | undefined;
  #isScheduled = false;
  #isStopped = false;

  constructor(host: InboundHost) {
    this.#host = host;
    this.#backlog = new Backlog(host.options);
  }

  /** Size of queued messages, uncommitted Events and waiting pongs in bytes. */
  get pendingBytes(): number {
    return this.#backlog.bytes + this.#uncommittedBytes;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  push(message: Message): void {
    if (this.#isStopped) return;
    this.#backlog.push(message);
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
    this.#uncommittedBytes = 0;
    this.#offeredBatch = undefined;
    this.#backlog.clear();
    this.#cancelRetry?.();
  }

  get #isBlocked(): boolean {
    return this.#isStopped || this.#isHandling || this.#offeredBatch !== undefined;
  }

  #run(): void {
    this.#isScheduled = false;
    this.#host.wire.cork();
    try {
      while (!this.#isBlocked) {
        const next = this.#backlog.decodeFirst();
        if (next === undefined || this.#mustWait(next)) break;
        this.#backlog.removeFirst();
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
      this.#ingest(message);
    } else if (message.type === 'frame' && message.frame.type === 'ping') {
      this.#pongAfterCommit({ type: 'pong', t: message.frame.t });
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
    const isPlainEvent = next.type === 'event' && !isCommandItem(next);
    if (isPlainEvent || next.type === 'leaving') return false;
    if (this.#host.wire.buffered >= this.#host.options.maxBufferedBytes) return true;
    const isPing = next.type === 'frame' && next.frame.type === 'ping';
    return !isPing && this.#batches.some(({ pongs }) => pongs.length > 0);
  }

  #pongAfterCommit(pong: PingFrame): void {
    const last = this.#batches.at(-1);
    if (last === undefined) {
      this.#host.send(pong);
      return;
    }
    last.pongs.push(pong);
    const bytes = MESSAGE_OVERHEAD_BYTES + encodeFrame(pong).length;
    last.bytes += bytes;
    this.#uncommittedBytes += bytes;
  }

  #ingest(first: EventItem): void {
    const events = [first];
    let bytes = textOf(first).length;
    const isAlone = isCommandItem(first) || this.#isolated.has(first);
    const maxEvents = isAlone ? 1 : MAX_BATCH_EVENTS;
    while (events.length < maxEvents && bytes < MAX_BATCH_LENGTH) {
      const next = this.#backlog.decodeFirst();
      if (next?.type !== 'event' || isCommandItem(next)) break;
      this.#backlog.removeFirst();
      events.push(next);
      bytes += textOf(next).length;
    }
    const batch = { events, pongs: [], createdAt: performance.now(), bytes, isSettled: false };
    this.#batches.push(batch);
    this.#uncommittedBytes += bytes;
    void this.#offer(batch);
  }

  /**
   * Offers a batch to the backend, and blocks the queue until it's accepted. Otherwise, the next
   * batch could overtake one that has to be retried. If `ingest` never calls `accepted`, the queue
   * waits for the commit.
   */
  async #offer(batch: Batch): Promise<void> {
    this.#offeredBatch = batch;
    try {
      await this.#host.connection.ingest(batch.events, () => this.#continueAfter(batch));
      this.#settle(batch);
    } catch (error) {
      if (!this.#isStopped) this.#handleRejection(batch, error);
    }
  }

  #handleRejection(batch: Batch, error: unknown): void {
    const isOverloaded = error instanceof RouteError && error.code === 'overloaded';
    if (isOverloaded && this.#canRetry(batch)) {
      this.#cancelRetry = after(backgroundTimers, OVERLOAD_RETRY_MS, () => void this.#offer(batch));
    } else if (isRefusal(error)) {
      const culprits = findTakenEvents(batch, error);
      const retried = this.#retriableEvents(batch, culprits);
      // Isolating costs a commit for each Event, which can outlast the sender's timeout.
      if (culprits.size === 0) for (const wire of retried) this.#isolated.add(wire);
      if (retried.size > 0) this.#requeue(batch, retried);
      for (const wire of batch.events) {
        if (!retried.has(wire)) this.#host.refuse(error, wire.event.id);
      }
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
  #canRetry({ events, createdAt }: Batch): boolean {
    if (performance.now() - createdAt >= this.#host.options.overloadTimeoutMs) return false;
    const parsed = [...events, ...this.#backlog.decodedEvents];
    const expansion = parsed.reduce((sum, wire) => sum + weightOf(wire) - textOf(wire).length, 0);
    return expansion < MAX_RETRY_EXPANSION;
  }

  /**
   * The backend refuses a batch as a whole, but the peer sent separate messages, and one bad Event
   * shouldn't fail the rest. An Event can be retried unless it's known to be bad, or later ones
   * from its session are already in flight.
   */
  #retriableEvents(batch: Batch, culprits: ReadonlySet<EventItem>): ReadonlySet<EventItem> {
    if (batch.events.length === 1) return new Set();
    const laterEvents = this.#batchesAfter(batch).flatMap(({ events }) => events);
    const sessionsInFlight = new Set(laterEvents.map(({ event }) => event.session));
    return new Set(
      batch.events.filter(
        (wire) => !culprits.has(wire) && !sessionsInFlight.has(wire.event.session),
      ),
    );
  }

  /** Puts Events back at the front of the queue, followed by the pings that would confirm them. */
  #requeue(batch: Batch, events: ReadonlySet<EventItem>): void {
    const pongs = [batch, ...this.#batchesAfter(batch)].flatMap((next) => next.pongs.splice(0));
    this.#backlog.prepend([
      ...events,
      ...pongs.map(({ t }) => ({ type: 'frame', frame: { type: 'ping', t } }) as const),
    ]);
  }

  #batchesAfter(batch: Batch): Batch[] {
    return this.#batches.slice(this.#batches.indexOf(batch) + 1);
  }

  /** Marks a batch as stored or rejected, and sends any pongs that this unblocks. */
  #settle(batch: Batch): void {
    batch.isSettled = true;
    for (let first = this.#batches[0]; first?.isSettled; first = this.#batches[0]) {
      this.#batches.shift();
      this.#uncommittedBytes -= first.bytes;
      for (const pong of first.pongs) this.#host.send(pong);
    }
    this.#continueAfter(batch);
  }

  #continueAfter(batch: Batch): void {
    if (this.#offeredBatch === batch) this.#offeredBatch = undefined;
    this.wake();
  }
}

function isCommandItem(item: EventItem): boolean {
  return isCommand(attributesOf(item).type);
}

/**
 * Returns the Events of the sessions that a hub says belong to other senders. Those without a `seq`
 * are left to the hub, since it lets some of them through.
 */
function findTakenEvents({ events }: Batch, error: RouteError): ReadonlySet<EventItem> {
  const sessions = own(error.cause, 'sessions');
  const taken = new Set<unknown>(Array.isArray(sessions) ? sessions : []);
  return new Set(events.filter(({ event }) => event.seq !== undefined && taken.has(event.session)));
}
