import { EnvelopeError, parseEvent } from '@aepkit/envelope';
import { after, defined, resolveLimits, systemTimers, Wakeup, within } from '@aepkit/utils';
import { isMisrouted } from '@aepkit/utils/http';

import type { Rejected } from './items.js';
import type { MemoryOptions } from './memory.js';
import { type ReconnectOptions, Reconnector } from './reconnector.js';
import type { ResumeRequest } from './resume-plan.js';
import {
  type ChunkStream,
  type ClosedReason,
  type OpenedStream,
  STREAM_LIMITS,
  type StreamEnd,
  type StreamLimits,
  type StreamOptions,
} from './stream-parts.js';
import { Subscription, type SubscriptionStats } from './subscription.js';

/** These mean that a request was malformed or too long, so a simpler one may succeed. */
const FALLBACK_STATUSES: ReadonlySet<number | undefined> = new Set([400, 413, 414, 422, 431]);
/** Enough to queue the statuses from days of failed first attempts. */
const MAX_UNREAD_STATUS_BYTES = 4_194_304;

/**
 * A subscription that sends one request for each connection, and reads its response as a stream. It
 * reads only as fast as its loop does. A subclass adds the transport, and calls `start` at the end
 * of its constructor.
 */
export abstract class StreamSubscription<Chunk = Uint8Array> extends Subscription<ClosedReason> {
  protected readonly reconnector: Reconnector;
  readonly #limits: typeof STREAM_LIMITS;
  readonly #isLive: boolean;
  readonly #readerIdle = new Wakeup();
  /** Ends the current request and its stream. */
  #requestController = new AbortController();
  #closingReason: string | undefined;

  /** @throws RangeError or TypeError if an option is invalid */
  constructor(options: StreamOptions & StreamLimits & MemoryOptions & ReconnectOptions) {
    super(options);
    this.#limits = resolveLimits(options, STREAM_LIMITS);
    this.#isLive = options.live ?? true;
    this.reconnector = new Reconnector(options, () => this.connect());
    this.ended.addEventListener('abort', () => {
      this.reconnector.cancel();
      this.#requestController.abort();
      this.#readerIdle.wake();
    });
  }

  /** Returns a snapshot of the counters. */
  stats(): SubscriptionStats {
    return { ...this.counts };
  }

  /** Sends one request, and never rejects. `signal` aborts both the request and its stream. */
  protected abstract open(
    request: ResumeRequest,
    signal: AbortSignal,
  ): Promise<OpenedStream<Chunk>>;
  /**
   * Creates a parser for one stream, which passes what it finds to the `receive*` methods. It
   * should throw a RangeError if the stream is unrecoverable.
   */
  protected abstract createParser(maxMessageBytes: number): (chunk: Chunk) => void;

  protected override onIdle(): void {
    this.#readerIdle.wake();
  }

  protected connect(): void {
    this.#attempt().then(
      (result) => this.#finish(result),
      (error: unknown) => this.end({ error }),
    );
  }

  /**
   * Tries each way to resume, best first, and reads the first stream that opens. If the endpoint
   * rejects all of them, it returns the first rejection.
   */
  async #attempt(): Promise<Rejected | StreamEnd> {
    this.#requestController = new AbortController();
    // A program may await `opened` before it reads anything.
    await this.#waitForReader(this.counts.opened === 0 ? MAX_UNREAD_STATUS_BYTES : 0);
    if (this.ended.aborted) return { type: 'closed', reason: 'ended' };

    let rejection: Rejected | undefined;
    for (let request = this.firstRequest(); request !== undefined; request = this.nextRequest()) {
      const result = await this.#openWithTimeout(request);
      if (result.type === 'closed') return result;
      if (result.type === 'stream') return this.#readStream(request, result);
      const { status, detail } = result;
      if (this.counts.opened > 0 && isMisrouted(status)) {
        return defined({ type: 'closed', reason: 'unavailable', status, detail });
      }
      rejection ??= result;
      if (!FALLBACK_STATUSES.has(result.status)) break;
    }
    return (
      rejection ?? {
        type: 'rejected',
        code: 'limit-exceeded',
        detail: 'no position fits into a request. Over HTTP, raise maxUrlChars',
      }
    );
  }

  async #openWithTimeout(request: ResumeRequest): Promise<OpenedStream<Chunk>> {
    const controller = this.#requestController;
    const cancelTimer = after(systemTimers, this.#limits.connectTimeoutMs, () =>
      controller.abort(),
    );
    const result = await this.open(request, controller.signal).finally(cancelTimer);
    const hasTimedOut =
      controller.signal.aborted && result.type === 'closed' && result.reason === 'no-response';
    if (!hasTimedOut) return result;
    // The endpoint may have accepted the stream and had nothing to send, as heartbeats are
    // optional.
    this.markStarted();
    return { ...result, detail: 'no answer in time' };
  }

  /** Reports how an attempt ended, and schedules the next one. */
  #finish(result: Rejected | StreamEnd): void {
    this.#requestController.abort();
    if (this.ended.aborted) return;
    if (
      result.type === 'rejected' ||
      result.reason === 'complete' ||
      result.reason === 'no-content'
    ) {
      this.push(result);
      this.end();
      return;
    }
    const { retryAfterMs, ...closed } = result;
    this.push({ ...closed, retryInMs: this.reconnector.schedule(retryAfterMs) });
  }

  async #readStream(request: ResumeRequest, source: ChunkStream<Chunk>): Promise<StreamEnd> {
    this.counts.opened += 1;
    this.accept(request);
    const reason = await this.#readChunks(source);
    source.cancel?.().catch(() => undefined);
    const detail = this.#closingReason;
    this.#closingReason = undefined;
    // Other implementations may not give a reason, so a clean end also completes a replay.
    const isComplete =
      !this.#isLive &&
      (detail === 'replay-complete' || (detail === undefined && reason === 'ended'));
    return isComplete
      ? { type: 'closed', reason: 'complete' }
      : defined({ type: 'closed', reason, detail });
  }

  async #readChunks(source: ChunkStream<Chunk>): Promise<ClosedReason> {
    const { idleTimeoutMs, maxMessageBytes } = this.#limits;
    const parse = this.createParser(maxMessageBytes);
    try {
      for (;;) {
        // Only time the read, since a slow consumer doesn't mean that the endpoint is dead.
        await this.#waitForReader();
        const chunk = await within(systemTimers, idleTimeoutMs, source.read(), this.ended);
        if (chunk === undefined) return 'silent';
        if (chunk.done === true) return 'ended';
        parse(chunk.value);
      }
    } catch (error) {
      // `parse` throws `RangeError` for a message that is too large.
      return error instanceof RangeError ? 'protocol' : 'cut';
    }
  }

  /** Waits for the reader to drain the queue, which therefore holds at most one chunk's items. */
  async #waitForReader(allowedBytes = 0): Promise<void> {
    if (this.queuedBytes > allowedBytes && !this.ended.aborted) await this.#readerIdle.wait();
  }

  /** Queues the Event in a message. */
  protected receiveText(data: string | Uint8Array): void {
    try {
      // The parser has already limited the size.
      const wire = parseEvent(data, { maxBytes: Infinity });
      if (this.receive(wire)) this.reconnector.reset();
    } catch (error) {
      if (error instanceof EnvelopeError) {
        this.push({ type: 'invalid', code: error.code, detail: error.message });
      } else {
        this.end({ error });
      }
    }
  }

  /** The stream stayed up long enough to get a ping, so the backoff resets. */
  protected receivePing(): void {
    this.giveUpCursor();
    this.reconnector.reset();
  }

  /** Records why the endpoint ends the stream. `replay-complete` marks the end of a replay. */
  protected receiveClosing(reason: string): void {
    this.#closingReason = reason;
  }
}
