// Messages between processes use plain NATS, which stores nothing: a command can hold a password.
import { randomUUID } from 'node:crypto';

import { BoundedMap, defaultBufferBytes } from '@aepkit/utils';
import { type Msg, RequestError, type Subscription } from '@nats-io/transport-node';

import { type Connection, REQUEST_TIMEOUT_MS } from './connection.js';

const MAX_UNFINISHED = 100;

/** Sends and receives JSON of any size, in frames that are acknowledged one by one. */
export class Mailbox<Message> {
  readonly address: string = randomUUID();
  readonly #connection: Connection;
  readonly #prefix: string;
  readonly #handle: (message: Message) => unknown;
  readonly #subscriptions: readonly Subscription[];
  readonly #unfinished = new BoundedMap<Buffer[]>(MAX_UNFINISHED, {
    maxSize: defaultBufferBytes(),
  });

  constructor(connection: Connection, prefix: string, handle: (message: Message) => unknown) {
    this.#connection = connection;
    this.#prefix = prefix;
    this.#handle = handle;
    // A failure sends no acknowledgment, so its sender times out.
    const callback = (error: Error | null, frame: Msg): void => {
      if (error === null) this.#receive(frame).catch(() => undefined);
      else connection.report(error);
    };
    this.#subscriptions = ['all', this.address].map((address) =>
      connection.nats.subscribe(`${prefix}.${address}.>`, { callback }),
    );
  }

  /** Sends a short message to every process, including this one. It can get lost. */
  broadcast(message: Message): void {
    const { nats } = this.#connection;
    if (!nats.isClosed()) nats.publish(`${this.#prefix}.all.0.0.1`, JSON.stringify(message));
  }

  /** Resolves once the message has been handled, or to false if nobody has that address. */
  async send(address: string, message: Message): Promise<boolean> {
    const { nats, capacity } = this.#connection;
    const bytes = Buffer.from(JSON.stringify(message));
    const id = randomUUID();
    const count = Math.ceil(bytes.length / capacity);
    try {
      for (let index = 0; index < count; index += 1) {
        const subject = [this.#prefix, address, id, index, count].join('.');
        const frame = bytes.subarray(index * capacity, (index + 1) * capacity);
        await nats.request(subject, frame, { timeout: REQUEST_TIMEOUT_MS });
      }
      return true;
    } catch (error) {
      if (error instanceof RequestError && error.isNoResponders()) return false;
      throw error;
    }
  }

  close(): void {
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
  }

  async #receive(frame: Msg): Promise<void> {
    const [id = '', index, count] = frame.subject.split('.').slice(-3);
    const frames = this.#unfinished.get(id) ?? [];
    this.#unfinished.delete(id);
    if (frames.length !== Number(index)) return;
    frames.push(Buffer.from(frame.data));
    if (frames.length < Number(count)) {
      this.#unfinished.set(id, frames, frames.length * frame.data.length);
    } else {
      await this.#handle(JSON.parse(Buffer.concat(frames).toString()) as Message);
    }
    frame.respond();
  }
}
