import type { InvalidItem, StreamItem, WithheldItem } from '@aepkit/envelope';
import { Fifo, Wakeup } from '@aepkit/utils';

import { encodeFrame, type Frame } from '../frame.js';

/** The limit on unread messages, in UTF-16 code units. */
const MAX_UNREAD_LENGTH = 16_777_216;
const PAUSE_ABOVE_LENGTH = MAX_UNREAD_LENGTH / 2;
const RESUME_AT_LENGTH = MAX_UNREAD_LENGTH / 4;
/** What a message costs beyond its text. */
export const MESSAGE_OVERHEAD = 512;

/**
 * An Event or command, a gap marker, a notice that text is removed because you have no token, an
 * unreadable message, or a frame that answers none of your calls.
 */
export type SocketMessage =
  StreamItem | WithheldItem | InvalidItem | { readonly type: 'frame'; readonly frame: Frame };

interface FlowControl {
  /** Stops the flow of messages. Returns false if that's not possible now. */
  pause(): boolean;
  resume(): void;
  /** Called if the inbox is full and couldn't be paused. */
  overrun(): void;
}

/** The messages that the user hasn't read yet. */
export class Inbox {
  readonly #flow: FlowControl;
  readonly #messages = new Fifo<SocketMessage>();
  readonly #arrival = new Wakeup();
  #length = 0;
  #end: { readonly error: Error | undefined } | undefined;

  constructor(flow: FlowControl) {
    this.#flow = flow;
  }

  push(message: SocketMessage): void {
    this.#messages.push(message);
    this.#length += lengthOf(message);
    this.#arrival.wake();
    if (this.#length <= PAUSE_ABOVE_LENGTH) return;
    const isPaused = this.#flow.pause();
    if (!isPaused && this.#length > MAX_UNREAD_LENGTH) this.#flow.overrun();
  }

  /** Ends {@link read} after the remaining messages. Only the first call counts. */
  end(error?: Error): void {
    this.#end ??= { error };
    this.#arrival.wake();
  }

  async *read(): AsyncGenerator<SocketMessage, void, void> {
    while (this.#messages.length > 0 || this.#end === undefined) {
      const message = this.#messages.shift();
      if (message === undefined) {
        await this.#arrival.wait();
        continue;
      }
      this.#length -= lengthOf(message);
      if (this.#length <= RESUME_AT_LENGTH) this.#flow.resume();
      yield message;
    }
    if (this.#end.error !== undefined) throw this.#end.error;
  }
}

function lengthOf(message: SocketMessage): number {
  if (message.type === 'event') return MESSAGE_OVERHEAD + message.json.length;
  if (message.type === 'frame') return MESSAGE_OVERHEAD + encodeFrame(message.frame).length;
  return MESSAGE_OVERHEAD + JSON.stringify(message).length;
}
