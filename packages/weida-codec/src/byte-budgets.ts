import { checkCount, DEFAULT_BROKER_LIMITS, DEFAULT_CONNECTION_LIMITS, resolveLimit } from './limits.js';

/** Options of {@link FanOutBuffer}. */
export interface FanOutBufferOptions {
  /** Maximum number of payload bytes that wait for the subscriber. `Infinity` turns the limit off. Default: 8 MiB. */
  readonly subscriberBufferBytes?: number | undefined;
}

/** Counts the bytes that wait for a subscriber (weida §9.5). A message that does not fit is dropped for this subscriber only. */
export class FanOutBuffer {
  readonly #max: number;
  #bytes = 0;
  #dropped = 0;

  constructor(options: FanOutBufferOptions = {}) {
    this.#max = resolveLimit('subscriberBufferBytes', options.subscriberBufferBytes, DEFAULT_CONNECTION_LIMITS.subscriberBufferBytes);
  }

  /** Number of waiting bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Number of dropped messages. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * Adds a message. `dropped`: there is no space. `too-large`: the message exceeds the limit itself, so publishing must fail, and no
   * subscriber counts a loss. Throws `RangeError` if the size is not an integer.
   */
  offer(payloadBytes: number): 'queued' | 'dropped' | 'too-large' {
    checkCount('payloadBytes', payloadBytes);
    if (payloadBytes > this.#max) return 'too-large';
    if (this.#bytes + payloadBytes > this.#max) {
      this.#dropped++;
      return 'dropped';
    }
    this.#bytes += payloadBytes;
    return 'queued';
  }

  /** Call this after a message was written or given up. */
  release(payloadBytes: number): void {
    this.#bytes = Math.max(0, this.#bytes - checkCount('payloadBytes', payloadBytes));
  }

  /** Counts a message that was dropped for another reason, for example because no reverse connection was available. */
  drop(): void {
    this.#dropped++;
  }
}

/** Additional bytes that are counted per message (weida §10). */
export const MESSAGE_OVERHEAD_BYTES = 1024;

/** Size of a message. */
export interface QueuedMessage {
  readonly payloadBytes: number;
  /** Size of topic and content type in bytes (OPEN-24). Default: 0. */
  readonly labelBytes?: number | undefined;
}

/** Options of {@link QueueBudget}. */
export interface QueueBudgetOptions {
  /** Maximum size of the queue in bytes, including the overhead per message. `Infinity` turns the limit off. Default: 8 MiB. */
  readonly queueBytes?: number | undefined;
}

/** Counts the bytes of a queue in memory (weida §10). A full queue accepts no messages. Accepted messages count until they are settled. */
export class QueueBudget {
  readonly #max: number;
  #bytes = 0;
  #messages = 0;

  constructor(options: QueueBudgetOptions = {}) {
    this.#max = resolveLimit('queueBytes', options.queueBytes, DEFAULT_BROKER_LIMITS.queueBytes);
  }

  /** Number of counted bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Number of messages. */
  get messages(): number {
    return this.#messages;
  }

  /**
   * Adds a message. Returns false if it does not fit; then reject it with `rejected`. Throws `RangeError` if a size is not an integer, for
   * example because `contentLen` is missing.
   */
  admit(message: QueuedMessage): boolean {
    const cost = costOf(message);
    if (this.#bytes + cost > this.#max) return false;
    this.#bytes += cost;
    this.#messages++;
    return true;
  }

  /** Removes a message after it was settled. Delivering it is not enough. Throws `RangeError` if the queue does not contain that much. */
  settle(message: QueuedMessage): void {
    if (this.#messages === 0) throw new RangeError('the queue is empty');
    const cost = costOf(message);
    if (cost > this.#bytes) throw new RangeError('the queue contains fewer bytes than that');
    this.#bytes -= cost;
    this.#messages--;
  }
}

function costOf(message: QueuedMessage): number {
  return checkCount('payloadBytes', message.payloadBytes) + checkCount('labelBytes', message.labelBytes ?? 0) + MESSAGE_OVERHEAD_BYTES;
}
