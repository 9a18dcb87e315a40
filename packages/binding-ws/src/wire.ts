import type { DeliveryBatch } from '@aepkit/binding';

import type { CloseCode } from './close-codes.js';

/**
 * UTF-8 text, or a marker: `binary` stands for any binary message, and `leaving` means that the
 * peer has started closing or violated the WebSocket protocol.
 */
export type Message = Uint8Array | 'binary' | 'leaving';

/** The socket beneath a connection. Unrelated to `WireEvent`, which is an Event with its JSON. */
export interface Wire {
  /** Sends one message. Ignored after the connection has ended. */
  send(text: string): void;
  /** Sends each Event as a message. Ignored after the connection has ended. */
  deliver(batch: DeliveryBatch): void;
  /** Buffers writes until {@link Wire.uncork}. */
  cork(): void;
  uncork(): void;
  /** Number of unsent bytes. */
  readonly buffered: number;
  /** The size and start time of the partially received message, if any. */
  readonly unfinished: { readonly bytes: number; readonly since: number } | undefined;
  /** Sends a WebSocket-level ping. */
  ping(): void;
  /** Stops reading until {@link Wire.resume}. */
  pause(): void;
  resume(): void;
  /** Starts the close handshake once pending writes have flushed. */
  close(code: CloseCode, reason: string): void;
  /** Drops the connection at once. */
  destroy(): void;
}

/** Receives what happens on a {@link Wire}. */
export interface WireListener {
  receive(message: Message): void;
  /** Data has arrived, even if it is only part of a message. */
  alive(): void;
  /** Some buffered bytes were sent. May be skipped while the buffer stays nearly empty. */
  sent(): void;
  /** The connection has ended. After {@link Wire.destroy}, this may be called twice. */
  closed(): void;
}
