import type { Client, Sendable, SendOptions } from '../client.js';
import { ClientError, closedError } from '../errors.js';
import type { EventOf, TypeFilter } from '../event-of.js';
import type { BatchUploader, Receipt } from './batch-uploader.js';
import type { StreamOptions } from './stream-parts.js';
import type { Subscription } from './subscription.js';

/** A client for a request-based transport, with one request per batch and one per stream. */
export abstract class RequestClient<Stream extends Subscription> implements Client {
  protected abstract readonly uploader: BatchUploader;
  /** Aborts when the client is closed, by `close` or by the signal in its options. */
  protected readonly closed: AbortSignal;
  readonly #stop = new AbortController();

  constructor(signal: AbortSignal | undefined) {
    this.closed = combineSignals(this.#stop.signal, signal);
  }

  /**
   * Subscribes to Events on a dedicated stream. A filter on `type` narrows the Events to
   * {@link EventOf} that type.
   *
   * @throws {@link ClientError} `closed` if the client has been closed
   * @throws RangeError or TypeError if an option is invalid
   */
  subscribe<const Type extends string>(
    options: StreamOptions & TypeFilter<Type>,
  ): AsyncIterable<EventOf<Type>> & Stream;
  subscribe(options?: StreamOptions): Stream;
  subscribe(options: StreamOptions = {}): Stream {
    if (this.closed.aborted) throw closedError();
    return this.createSubscription({
      ...options,
      signal: combineSignals(this.closed, options.signal),
    });
  }

  /**
   * Sends Events in call order, and resolves once all are stored. It retries with the same bytes
   * after a 408, 429, 5xx or no response. Large batches are split.
   *
   * @throws {@link ClientError} if sending fails. Its `accepted` says how many Events got through
   * @throws EnvelopeError if an Event is invalid, in which case nothing is sent
   */
  async send(events: Sendable, { signal }: SendOptions = {}): Promise<Receipt> {
    try {
      return await this.uploader.send(events, { signal: combineSignals(this.closed, signal) });
    } catch (error) {
      const isAborted = error instanceof ClientError && error.code === 'aborted';
      throw isAborted && this.closed.aborted ? closedError({ accepted: error.accepted }) : error;
    }
  }

  /** Ends all subscriptions. Pending `send` calls fail with `closed`. */
  close(): Promise<void> {
    this.#stop.abort();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected abstract createSubscription(options: StreamOptions): Stream;
}

function combineSignals(first: AbortSignal, second: AbortSignal | undefined): AbortSignal {
  return second === undefined ? first : AbortSignal.any([first, second]);
}
