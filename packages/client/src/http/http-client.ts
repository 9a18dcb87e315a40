import type { Client, ClientOptions, Sendable, SendOptions } from '../client.js';
import { ClientError, closedError } from '../errors.js';
import type { SubscribeOptions } from '../resume/subscription.js';
import { HttpSender, type Receipt, type SenderOptions } from './http-sender.js';
import { SseSubscription } from './sse-subscription.js';
import type { StreamLimits } from './stream-request.js';

/** Options of {@link connect}. `Infinity` turns a limit off. */
export type HttpClientOptions = ClientOptions & SenderOptions & StreamLimits;

/** Options of {@link HttpClient.subscribe}. */
export interface HttpSubscribeOptions extends SubscribeOptions {
  /**
   * `false` ends the subscription after the replay. Requires `from` or saved positions. Default
   * `true`.
   */
  readonly live?: boolean;
}

/** A client that sends by POST (AEP-0003 §3.2), and reads Server-Sent Events (§3.3). */
export class HttpClient implements Client {
  readonly #url: string | URL;
  readonly #options: HttpClientOptions;
  readonly #sender: HttpSender;
  readonly #stop = new AbortController();
  /** Aborts when the client is closed, by `close` or by the signal in its options. */
  readonly #closed: AbortSignal;

  constructor(url: string | URL, options: HttpClientOptions) {
    this.#url = url;
    this.#options = options;
    this.#sender = new HttpSender({ ...options, url });
    this.#closed = either(this.#stop.signal, options.signal);
  }

  /**
   * Subscribes to Events, over a stream of its own. Throws {@link ClientError} `closed`, or
   * `RangeError` or `TypeError` for invalid options.
   */
  subscribe(options: HttpSubscribeOptions = {}): SseSubscription {
    if (this.#closed.aborted) throw closedError();
    const signal = either(this.#closed, options.signal);
    return new SseSubscription({ ...this.#options, ...options, url: this.#url, signal });
  }

  /**
   * Sends Events in the order of the calls, and resolves when all are stored. After no response,
   * 408, 429 or 5xx, it sends the same bytes again. Large batches are split.
   *
   * Rejects with {@link ClientError}. Its `accepted` is the number of Events that were accepted
   * before the error. Rejects with `EnvelopeError` for an invalid Event, and sends nothing.
   */
  async send(events: Sendable, { signal }: SendOptions = {}): Promise<Receipt> {
    try {
      return await this.#sender.send(events, { signal: either(this.#closed, signal) });
    } catch (error) {
      const isAborted = error instanceof ClientError && error.code === 'aborted';
      throw isAborted && this.#closed.aborted ? closedError({ accepted: error.accepted }) : error;
    }
  }

  /** Ends all subscriptions. Calls of `send` that have not finished fail with `closed`. */
  close(): Promise<void> {
    this.#stop.abort();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function either(first: AbortSignal, second: AbortSignal | undefined): AbortSignal {
  return second === undefined ? first : AbortSignal.any([first, second]);
}

/**
 * Creates a client for the endpoint at a base URL. It needs only `fetch`. Commands need the client
 * over WebSocket. Throws `RangeError` or `TypeError` for an invalid URL or option.
 *
 * @example
 * const client = connect('http://127.0.0.1:8787');
 * for await (const event of client.subscribe({ from: 'all', live: false })) {
 *   console.log(event.type);
 * }
 */
export function connect(url: string | URL, options: HttpClientOptions = {}): HttpClient {
  return new HttpClient(url, options);
}
