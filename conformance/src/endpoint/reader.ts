// The checks use these minimal clients because our real ones retry, deduplicate and tolerate
// mistakes, which would hide failures.
import { once } from 'node:events';

import { ignoreErrors, isInstance, isObject, systemTimers, Wakeup, within } from '@aepkit/utils';
import { proxyOptions } from '@aepkit/utils/proxy';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { type ClientOptions, WebSocket } from 'ws';

import type { Message } from './expect.js';

/** Read limit per connection. */
const MAX_BYTES = 67_108_864;
/** Frames that can answer a request. Any others may arrive at any time (AEP-0003 §2). */
const RESPONSE_TYPES = new Set<unknown>([
  'hello',
  'subscribed',
  'unsubscribed',
  'roster',
  'error',
  'pong',
]);

/** An Event or frame as it arrived. `data` is its JSON text, and only SSE sets the other fields. */
export interface Received extends EventSourceMessage {
  readonly message: Message;
}

/** Waits for a result. Throws after the timeout, naming what it waited for. */
export async function withTimeout<T>(
  subject: string,
  timeoutMs: number,
  result: Promise<T>,
): Promise<T> {
  // `within` returns undefined for a timeout, and the result itself can be undefined too.
  const settled = result.then(() => true);
  if ((await within(systemTimers, timeoutMs, settled)) === undefined) {
    throw new Error(`waited ${timeoutMs / 1000} s for ${subject}`);
  }
  return result;
}

/** Records everything received on an SSE stream or a WebSocket. */
export abstract class Reader {
  /** Name of the binding, for errors. */
  abstract readonly name: 'SSE' | 'WebSocket';
  readonly received: Received[] = [];
  protected readonly timeoutMs: number;
  readonly #change = new Wakeup();
  #bytes = 0;
  #end: 'closed' | Error | undefined;

  constructor(timeoutMs: number) {
    this.timeoutMs = timeoutMs;
  }

  /** The Events so far, including duplicates. */
  get events(): Message[] {
    const messages = this.received.map(({ message }) => message);
    return messages.filter(({ type }) => String(type).includes('.'));
  }

  /** Returns how often an Event has arrived. */
  count({ id, source }: Message): number {
    return this.events.filter((event) => event.id === id && event.source === source).length;
  }

  /**
   * Waits for a matching message at or after index `start`. Returns undefined if the connection
   * ends first.
   */
  find(
    subject: string,
    test: (message: Message) => boolean,
    start = 0,
  ): Promise<Received | undefined> {
    return withTimeout(`${subject} (${this.name})`, this.timeoutMs, this.#search(test, start));
  }

  /** Waits for an Event that was sent. */
  async receive(event: Message): Promise<Received> {
    const subject = `the Event ${String(event.type)}`;
    const match = await this.find(subject, ({ id }) => id === event.id);
    if (match === undefined) {
      throw new Error(`the connection ended before ${subject} (${this.name})`);
    }
    return match;
  }

  /** Waits until the endpoint ends the connection. */
  async ended(subject: string): Promise<void> {
    await this.find(subject, () => false);
  }

  /** Returns the parsed message, unless it is invalid. */
  protected add(fields: EventSourceMessage): Message | undefined {
    if (this.#end !== undefined) return undefined;
    const message = ignoreErrors((): unknown => JSON.parse(fields.data));
    if (!isObject(message)) {
      this.finish(new Error(`not a JSON object (${this.name}): ${fields.data.slice(0, 200)}`));
      return undefined;
    }
    this.received.push({ ...fields, message });
    this.#change.wake();
    return message;
  }

  /** Counts incoming bytes. Returns false if there are too many. */
  protected hasRoomFor(bytes: number): boolean {
    this.#bytes += bytes;
    if (this.#bytes <= MAX_BYTES) return true;
    this.finish(new Error(`the endpoint sent far more than was asked for (${this.name})`));
    return false;
  }

  protected finish(error?: Error): void {
    this.#end ??= error ?? 'closed';
    this.#change.wake();
  }

  async #search(test: (message: Message) => boolean, start: number): Promise<Received | undefined> {
    for (let index = start; ; index += 1) {
      while (index >= this.received.length && this.#end === undefined) await this.#change.wait();
      const item = this.received[index];
      if (item === undefined && isInstance(this.#end, Error)) throw this.#end;
      if (item === undefined || test(item.message)) return item;
    }
  }
}

/** An SSE stream. A `replay-exhausted` comment is recorded like the frame of that name. */
export class Stream extends Reader {
  readonly name = 'SSE';

  constructor(response: Response, timeoutMs: number) {
    super(timeoutMs);
    const finish = (): void => this.finish();
    this.#read(response).then(finish, finish);
  }

  async #read({ body }: Response): Promise<void> {
    const parser = createParser({
      onEvent: (fields) => void this.add(fields),
      onComment: (comment) => {
        const [, session, epoch, seq] =
          /^replay-exhausted (.+) (\d+):(\d+)\s*$/.exec(comment) ?? [];
        if (session === undefined) return;
        const earliest = { epoch: Number(epoch), seq: Number(seq) };
        this.add({ data: JSON.stringify({ type: 'replay-exhausted', session, earliest }) });
      },
    });
    for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      if (!this.hasRoomFor(text.length)) return;
      parser.feed(text);
    }
  }
}

/** A WebSocket that answers pings automatically. */
export class Socket extends Reader {
  readonly name = 'WebSocket';
  readonly #socket: WebSocket;
  #pings = 0;

  constructor(url: URL, options: ClientOptions, timeoutMs: number) {
    super(timeoutMs);
    this.#socket = new WebSocket(url, { ...options, ...proxyOptions(url), maxPayload: MAX_BYTES });
    this.#socket.on('error', (error) => this.finish(error)).on('close', () => this.finish());
    this.#socket.on('message', (data: Buffer, isBinary) => {
      if (isBinary) this.finish(new Error('the endpoint sent a binary message'));
      if (!this.hasRoomFor(data.length)) this.close();
      const message = this.add({ data: data.toString() });
      if (message?.type === 'ping') this.send({ type: 'pong', t: message.t });
    });
  }

  /** Rejects if the endpoint refuses the upgrade. */
  async opened(): Promise<void> {
    await withTimeout('the WebSocket to open', this.timeoutMs, once(this.#socket, 'open'));
  }

  close(): void {
    this.#socket.terminate();
  }

  /** Sends objects as JSON, strings verbatim, and buffers as binary messages. */
  send(message: Message | string | Buffer): void {
    const isEncoded = typeof message === 'string' || Buffer.isBuffer(message);
    this.#socket.send(isEncoded ? message : JSON.stringify(message));
  }

  /** Sends a message and returns the next answer, or undefined if the connection ends first. */
  async ask(message: Message): Promise<Message | undefined> {
    const start = this.received.length;
    this.send(message);
    const subject = `the answer to ${String(message.type)}`;
    return (await this.find(subject, ({ type }) => RESPONSE_TYPES.has(type), start))?.message;
  }

  /** Waits for a ping to return. Resolves to false if the connection ends first. */
  async roundTrip(): Promise<boolean> {
    this.#pings += 1;
    const t = this.#pings;
    this.send({ type: 'ping', t });
    return (
      (await this.find('a pong', (pong) => pong.type === 'pong' && pong.t === t)) !== undefined
    );
  }
}
