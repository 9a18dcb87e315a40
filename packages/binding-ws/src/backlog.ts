import { proveMessage } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import { seal } from '@aepkit/envelope/internal';
import { Fifo } from '@aepkit/utils';

import { type DecodedMessage, decodeMessage } from './decode-message.js';
import type { Message } from './wire.js';

/** What a queued message costs beyond its text, so that empty ones count too. */
export const MESSAGE_OVERHEAD_BYTES = 64;

/** A decoded {@link Message}. */
export type InboundMessage = DecodedMessage | { readonly type: 'binary' | 'leaving' };

/**
 * A peer's unprocessed messages. Each is decoded only when it reaches the front, because parsed
 * Events take far more memory than their text.
 */
export class Backlog {
  readonly #limits: { readonly maxEventBytes: number };
  readonly #encoded = new Fifo<Message>();
  /** The messages at the front. */
  #decoded: InboundMessage[] = [];
  #bytes = 0;

  constructor(limits: { readonly maxEventBytes: number }) {
    this.#limits = limits;
  }

  /** Size of the messages that haven't been decoded yet. */
  get bytes(): number {
    return this.#bytes;
  }

  get decodedEvents(): WireEvent[] {
    return this.#decoded.flatMap((message) => (message.type === 'event' ? message : []));
  }

  push(message: Message): void {
    this.#encoded.push(message);
    this.#bytes += countBytes(message);
  }

  /** Decodes the first message if necessary, and returns it without removing it. */
  decodeFirst(): InboundMessage | undefined {
    if (this.#decoded.length > 0) return this.#decoded[0];
    const message = this.#encoded.shift();
    if (message === undefined) return undefined;
    this.#bytes -= countBytes(message);
    const decoded = typeof message === 'string' ? { type: message } : this.#decode(message);
    this.#decoded.push(decoded);
    return decoded;
  }

  /** Removes the message that {@link decodeFirst} has returned. */
  removeFirst(): void {
    this.#decoded.shift();
  }

  /** Puts messages back at the front. */
  prepend(messages: readonly InboundMessage[]): void {
    this.#decoded = [...messages, ...this.#decoded];
  }

  clear(): void {
    while (this.#encoded.length > 0) this.#encoded.shift();
    this.#decoded = [];
    this.#bytes = 0;
  }

  #decode(message: Uint8Array): DecodedMessage {
    const isWithinLimit = message.length <= this.#limits.maxEventBytes;
    const proven = isWithinLimit ? proveMessage(message) : undefined;
    if (proven !== undefined) return proven;
    const decoded = decodeMessage(message, this.#limits);
    return decoded.type === 'event'
      ? Object.assign(seal(decoded), { type: decoded.type })
      : decoded;
  }
}

/** What a message costs while it's queued. */
export function countBytes(message: Message): number {
  return MESSAGE_OVERHEAD_BYTES + (typeof message === 'string' ? 0 : message.length);
}
