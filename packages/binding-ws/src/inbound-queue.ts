import { isCommand, type WireEvent } from '@aepkit/envelope';
import {
  type DecodedMessage,
  decodeMessage,
  type Frame,
  type PingFrame,
} from '@aepkit/envelope/wire';
import { HubError, type Ingress } from '@aepkit/hub';
import { after, backgroundTimers, Fifo, jsonWeight } from '@aepkit/utils';

import type { ResolvedBindingOptions } from './binding-options.js';
import { toErrorFrame } from './server-frames.js';
import type { Message, Wire } from './wire.js';

/** Maximum number of Events, and their maximum length in UTF-16 units, in a batch for the hub. */
const MAX_BATCH_EVENTS = 1_000;
const MAX_BATCH_LENGTH = 256 * 1024;
/** Additional memory for a queued message in bytes. */
const MESSAGE_OVERHEAD_BYTES = 64;
/** Delay before the next attempt if the hub is overloaded. */
const OVERLOAD_RETRY_MS = 20;

/**
 * A {@link Message} after decoding. `leaving`: the peer has started to close, or has violated the
 * WebSocket protocol.
 */
export type InboundMessage = DecodedMessage | { readonly type: 'binary' | 'leaving' };

/** Functions of the connection. They are called in the order of the messages. */
interface InboundHost {
  readonly wire: Wire;
  readonly options: ResolvedBindingOptions;
  readonly ingress: Ingress;
  /** Handles a message that is neither an Event nor a ping. */
  handle(message: InboundMessage): void;
  send(frame: Frame): void;
  /** No more Events can be stored, so the connection must end and stop this queue. */
  fail(reason: 'unavailable' | 'internal-error', error: unknown): void;
  /** Called when {@link InboundQueue.pendingBytes} has decreased. */
  onProgress(): void;
}

/** Events for one call of the hub, and the pongs for the pings that follow them. */
interface Batch {
  readonly events: WireEvent[];
  readonly pongs: PingFrame[];
  /** Length of the JSON of `events` in UTF-16 units, as an estimate of the bytes. */
  bytes: number;
  isSettled?: true;
}

/**
 * Handles the messages of a peer strictly in order.
 *
 * Consecutive Events of a tick become one batch for the hub; a command is a batch of its own. The
 * next batch waits only until the hub has accepted the previous one. A `pong` waits until that is
 * stored, so it confirms all earlier Events (AEP-0003 §3.5). All other messages wait for earlier
 * pings, so that responses keep their order.
 */
export class InboundQueue {
  /** Size of queued messages and uncommitted Events in bytes. */
  pendingBytes = 0;
  readonly #host: InboundHost;
  readonly #messages = new Fifo<Message>();
  /** The next messages, already decoded. */
  #next: InboundMessage[] = [];
  /** Events of a rejected batch, which are tried again one by one. */
  readonly #suspects = new WeakSet<WireEvent>();
  /** Batches from the oldest one that is not stored yet. */
  readonly #batches: Batch[] = [];
  /** The last batch, until the hub has accepted it. */
  #offered: Batch | undefined;
  #cancelRetry: (() => void) | undefined;
  #isScheduled = false;
  #isStopped = false;

  constructor(host: InboundHost) {
    this.#host = host;
  }

  /**
   * Adds a message. It is handled at the end of the tick, together with others of the same tick.
   */
  push(message: Message): void {
    if (this.#isStopped) return;
    this.#messages.push(message);
    this.pendingBytes += countBytes(message);
    this.wake();
  }

  /**
   * Handles the queued messages at the end of the tick. Call it when a message may no longer have
   * to wait.
   */
  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => this.#run());
  }

  /**
   * Drops the queued messages. Also drops the waiting pongs, because they would confirm Events that
   * may never be stored.
   */
  stop(): void {
    this.#isStopped = true;
    this.#batches.length = 0;
    // The socket may linger, and parsed Events take far more memory than their text.
    this.#next = [];
    this.#offered = undefined;
    while (this.#messages.length > 0) this.#take();
    this.#cancelRetry?.();
  }

  #run(): void {
    this.#isScheduled = false;
    // Combine all responses of this tick into one write.
    this.#host.wire.cork();
    try {
      while (!this.#isStopped && this.#offered === undefined) {
        const next = this.#peek();
        if (next === undefined || this.#mustWait(next)) break;
        this.#next.shift();
        this.#dispatch(next);
      }
    } catch (error) {
      this.#host.fail('internal-error', error);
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
      this.#host.handle(message);
    }
  }

  /**
   * A message that gets a response waits while too many bytes are unsent, and for earlier pongs.
   */
  #mustWait(next: InboundMessage): boolean {
    if (next.type === 'leaving' || (next.type === 'event' && !isCommand(next.wire.event.type))) {
      return false;
    }
    if (this.#host.wire.buffered >= this.#host.options.maxBufferedBytes) return true;
    const isPing = next.type === 'frame' && next.frame.type === 'ping';
    return !isPing && this.#batches.some(({ pongs }) => pongs.length > 0);
  }

  #take(): Message | undefined {
    const message = this.#messages.shift();
    if (message !== undefined) this.pendingBytes -= countBytes(message);
    return message;
  }

  #peek(): InboundMessage | undefined {
    if (this.#next.length > 0) return this.#next[0];
    const message = this.#take();
    if (message === undefined) return undefined;
    this.#next.push(
      typeof message === 'string' ? { type: message } : decodeMessage(message, this.#host.options),
    );
    return this.#next[0];
  }

  #sendPong(pong: PingFrame): void {
    const last = this.#batches.at(-1);
    if (last === undefined) this.#host.send(pong);
    else last.pongs.push(pong);
  }

  #ingest(first: WireEvent): void {
    const batch: Batch = { events: [first], bytes: first.json.length, pongs: [] };
    const isAlone = isCommand(first.event.type) || this.#suspects.has(first);
    const maxEvents = isAlone ? 1 : MAX_BATCH_EVENTS;
    while (batch.events.length < maxEvents && batch.bytes < MAX_BATCH_LENGTH) {
      const next = this.#peek();
      if (next?.type !== 'event' || isCommand(next.wire.event.type)) break;
      this.#next.shift();
      batch.events.push(next.wire);
      batch.bytes += next.wire.json.length;
    }
    this.#batches.push(batch);
    this.pendingBytes += batch.bytes;
    void this.#offer(batch, performance.now());
  }

  /**
   * Passes a batch to the hub. The next one must wait until the hub has accepted this one.
   * Otherwise, it could overtake a batch that the hub rejected because it was overloaded. If
   * `ingest` does not call `accepted`, the next batch waits until this one is stored.
   */
  async #offer(batch: Batch, since: number): Promise<void> {
    const { options, ingress } = this.#host;
    this.#offered = batch;
    try {
      await options.hub.ingest(batch.events, {
        ...ingress,
        accepted: () => this.#continueAfter(batch),
      });
      this.#settle(batch);
    } catch (error) {
      if (!this.#isStopped) this.#handleRejection(batch, since, error);
    }
  }

  #handleRejection(batch: Batch, since: number, error: unknown): void {
    if (!(error instanceof HubError)) {
      this.#host.fail('internal-error', error);
    } else if (error.code === 'overloaded' && this.#mayWait(batch, since)) {
      this.#cancelRetry = after(
        backgroundTimers,
        OVERLOAD_RETRY_MS,
        () => void this.#offer(batch, since),
      );
    } else if (error.code === 'overloaded' || error.code === 'unavailable') {
      this.#host.fail('unavailable', error);
    } else if (error.code === 'closing') {
      // The hub also ends the connection. No pong may confirm these Events.
      this.stop();
    } else {
      const rejected = batch.events.length === 1 ? batch.events : this.#split(batch);
      for (const { event } of rejected) {
        this.#host.send({ type: 'error', ...toErrorFrame(error), cause: event.id });
      }
      this.#settle(batch);
    }
  }

  /** Waiting Events are parsed, so many connections with dense ones could fill the heap. */
  #mayWait({ events }: Batch, since: number): boolean {
    if (performance.now() - since >= this.#host.options.overloadTimeoutMs) return false;
    const held = [
      ...events,
      ...this.#next.flatMap((next) => (next.type === 'event' ? next.wire : [])),
    ];
    return (
      held.reduce((sum, { json }) => sum + jsonWeight(json) - json.length, 0) < MAX_BATCH_LENGTH
    );
  }

  /**
   * The hub rejects a batch as a whole, but the peer sent separate messages, and a bad one must not
   * cost the others. So this queues each Event again, with the waiting pings behind them. It
   * returns the Events that can't be retried, because later ones of their session went ahead.
   */
  #split(batch: Batch): WireEvent[] {
    const later = this.#batches.slice(this.#batches.indexOf(batch) + 1);
    const ahead = new Set(later.flatMap(({ events }) => events.map(({ event }) => event.session)));
    const retried = batch.events.filter(({ event }) => !ahead.has(event.session));
    const pings = [batch, ...later].flatMap(({ pongs }) => pongs.splice(0));
    for (const wire of retried) this.#suspects.add(wire);
    this.#next = [
      ...retried.map((wire) => ({ type: 'event', wire }) as const),
      ...pings.map((pong) => ({ type: 'frame', frame: { ...pong, type: 'ping' } }) as const),
      ...this.#next,
    ];
    return batch.events.filter((wire) => !this.#suspects.has(wire));
  }

  /**
   * Records that a batch was stored or rejected. Sends the pongs that no longer wait for any batch.
   */
  #settle(batch: Batch): void {
    batch.isSettled = true;
    this.pendingBytes -= batch.bytes;
    while (this.#batches[0]?.isSettled) {
      for (const pong of this.#batches.shift()?.pongs ?? []) this.#host.send(pong);
    }
    this.#continueAfter(batch);
  }

  #continueAfter(batch: Batch): void {
    if (this.#offered === batch) this.#offered = undefined;
    this.wake();
  }
}

function countBytes(message: Message): number {
  return MESSAGE_OVERHEAD_BYTES + (typeof message === 'string' ? 0 : message.length);
}
