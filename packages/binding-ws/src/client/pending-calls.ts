import { type Resolvers, systemTimers, within, withResolvers } from '@aepkit/utils';

import type { ErrorFrame, Frame } from '../frame.js';
import { SocketError, toRefusal } from './socket-error.js';

interface CallRequest {
  /** Returns the messages to send. The answer must repeat `id`. */
  readonly encode: (id: string) => readonly string[];
  /** The ids of the Events that the answer confirms. */
  readonly eventIds?: ReadonlySet<string>;
}

interface Call extends Resolvers<void> {
  readonly id: string;
  readonly eventIds: ReadonlySet<string>;
}

/** Matches the endpoint's answers to the requests that are waiting for them. */
export class PendingCalls {
  readonly #send: (messages: readonly string[]) => void;
  readonly #timeoutMs: number;
  /** By the `id` of their `subscribe`, or the `t` of their `ping`. */
  readonly #calls = new Map<unknown, Call>();
  #lastNumber = 0;
  #failure: SocketError | undefined;

  constructor(send: (messages: readonly string[]) => void, timeoutMs: number) {
    this.#send = send;
    this.#timeoutMs = timeoutMs;
  }

  get isEmpty(): boolean {
    return this.#calls.size === 0;
  }

  /** Sends a request, and resolves once it has been answered. */
  async call({ encode, eventIds = new Set() }: CallRequest): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    this.#lastNumber += 1;
    const id = `call-${this.#lastNumber}`;
    const messages = encode(id);
    const call = { ...withResolvers(), id, eventIds };
    this.#calls.set(id, call);
    this.#send(messages);

    const answer = call.promise.then(() => true);
    const isAnswered = await within(systemTimers, this.#timeoutMs, answer).finally(() => {
      // Refused Events stay until their `pong`, or their other errors would hit the next call.
      if (eventIds.size === 0) this.#calls.delete(id);
    });
    if (isAnswered !== true) {
      this.#calls.delete(id);
      throw new SocketError('timeout', 'the endpoint did not answer in time');
    }
  }

  /** Settles the calls that a frame answers. Returns false if the frame isn't an answer. */
  settle(frame: Frame): boolean {
    switch (frame.type) {
      case 'subscribed':
        this.#calls.get(frame.id)?.resolve();
        return this.#calls.has(frame.id);
      case 'pong':
        this.#calls.get(frame.t)?.resolve();
        return this.#calls.delete(frame.t);
      case 'error': {
        const refused = this.#callsRefusedBy(frame);
        for (const call of refused) call.reject(toRefusal(frame));
        return refused.length > 0;
      }
      default:
        return false;
    }
  }

  /** Rejects all pending and future calls. */
  fail(error: SocketError): void {
    this.#failure ??= error;
    for (const call of this.#calls.values()) call.reject(error);
    this.#calls.clear();
  }

  #callsRefusedBy({ id, cause }: ErrorFrame): Call[] {
    const calls = [...this.#calls.values()];
    if (id === undefined && cause === undefined) {
      // Answers come in order, so an error that names nothing may be about the oldest Events.
      return calls.filter(({ eventIds }) => eventIds.size > 0).slice(0, 1);
    }
    return calls.filter(
      (call) => call.id === id || (cause !== undefined && call.eventIds.has(cause)),
    );
  }
}
