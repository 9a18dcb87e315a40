import { EnvelopeError, parseEvent, type Position } from '@aepkit/envelope';
import { CLOSING_COMMENTS, parseExhausted, WITHHELD_COMMENT } from '@aepkit/envelope/wire';
import { defined, systemTimers, Wakeup, within } from '@aepkit/utils';

import type { Rejected } from '../resume/items.js';
import { Reconnector } from '../resume/reconnector.js';
import type { ResumeRequest } from '../resume/resume-plan.js';
import { Subscription, type SubscriptionStats } from '../resume/subscription.js';
import { sseReader } from './sse-reader.js';
import {
  type ClosedReason,
  type Ending,
  openStream,
  resolveStreamOptions,
  type SseSubscriptionOptions,
  type StreamSettings,
  streamUrl,
} from './stream-request.js';

/** Statuses for a request that is malformed or too long. Only then can another request help. */
const FALLBACK_STATUSES: ReadonlySet<number | undefined> = new Set([400, 413, 414, 431]);

/**
 * Reads an event stream (AEP-0003 §3.3). Reconnects after each break, and continues where it was or
 * reports what is missing. Runs in browsers and Node.
 */
export class SseSubscription extends Subscription<ClosedReason> {
  readonly #settings: StreamSettings;
  readonly #reconnector: Reconnector;
  readonly #idle = new Wakeup();
  /** Ends the current request and its stream. */
  #request = new AbortController();
  #closingComment: string | undefined;

  /** Throws `RangeError` or `TypeError` for invalid options. */
  constructor(options: SseSubscriptionOptions) {
    super(options);
    this.#settings = resolveStreamOptions(options);
    this.#reconnector = new Reconnector(options, () => this.connect());
    this.ended.addEventListener('abort', () => {
      this.#reconnector.cancel();
      this.#request.abort();
      this.#idle.wake();
    });
    this.start();
  }

  /** Returns counters since the start. */
  stats(): SubscriptionStats {
    return { ...this.counts };
  }

  protected override onIdle(): void {
    this.#idle.wake();
  }

  protected connect(): void {
    this.#attempt().then(
      (result) => this.#finish(result),
      (error: unknown) => this.end({ error }),
    );
  }

  /** Returns how many of these positions fit into the URL of one request. */
  protected fit(positions: readonly Position[]): number {
    const emptyUrl = streamUrl(this.#settings, this.filter, { resume: 'positions', positions: [] });
    let { length } = emptyUrl;
    for (const [index, position] of positions.entries()) {
      const separator = index === 0 ? '' : ',';
      length += encodeURIComponent(separator + JSON.stringify(position)).length;
      if (length > this.#settings.maxUrlChars) return index;
    }
    return positions.length;
  }

  /**
   * Tries each way to resume, best first, and reads the first stream that opens. If the endpoint
   * rejects all of them, it returns the first rejection.
   */
  async #attempt(): Promise<Rejected | Ending> {
    this.#request = new AbortController();
    await this.#waitForReader();
    if (this.ended.aborted) return { type: 'closed', reason: 'ended' };

    let rejection: Rejected | undefined;
    for (let request = this.firstRequest(); request !== undefined; request = this.nextRequest()) {
      const url = streamUrl(this.#settings, this.filter, request);
      const result = await openStream(this.#settings, url, this.#request);
      if (result.type === 'closed') return result;
      if (result.type === 'stream') return this.#readStream(request, result.body.getReader());
      rejection ??= result;
      if (!FALLBACK_STATUSES.has(result.status)) break;
    }
    return (
      rejection ?? {
        type: 'rejected',
        code: 'limit-exceeded',
        detail: 'no position fits into the URL. Raise maxUrlChars',
      }
    );
  }

  /** Reports the end of an attempt, and plans the next one. */
  #finish(result: Rejected | Ending): void {
    this.#request.abort();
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
    this.push({ ...closed, retryInMs: this.#reconnector.schedule(retryAfterMs) });
  }

  async #readStream(
    request: ResumeRequest,
    source: ReadableStreamDefaultReader<Uint8Array>,
  ): Promise<Ending> {
    this.counts.opened += 1;
    this.accept(request);
    const reason = await this.#readChunks(source);
    source.cancel().catch(() => undefined);
    const detail = this.#closingComment;
    this.#closingComment = undefined;
    // Other endpoints may send no closing comment, so a normal end without one completes a replay,
    // too.
    const isComplete =
      !this.#settings.live &&
      (detail === 'replay-done' || (detail === undefined && reason === 'ended'));
    return isComplete
      ? { type: 'closed', reason: 'complete' }
      : defined({ type: 'closed', reason, detail });
  }

  async #readChunks(source: ReadableStreamDefaultReader<Uint8Array>): Promise<ClosedReason> {
    const { idleTimeoutMs, maxMessageBytes } = this.#settings;
    const parse = sseReader(maxMessageBytes, {
      onMessage: (data) => this.#handleMessage(data),
      onDamage: (code) =>
        this.push({ type: 'invalid', code, detail: 'cannot read the data of a message' }),
      onComment: (text) => this.#handleComment(text),
      onRetry: (ms) => {
        this.#reconnector.retryMs = ms;
      },
    });
    try {
      for (;;) {
        // Measure time only while waiting for bytes. A slow reader does not mean that the endpoint
        // is dead.
        await this.#waitForReader();
        const read = await within(systemTimers, idleTimeoutMs, source.read(), this.ended);
        if (read === undefined) return 'silent';
        if (read.done) return 'ended';
        parse(read.value);
      }
    } catch (error) {
      // `parse` throws `RangeError` for a message that is too large.
      return error instanceof RangeError ? 'protocol' : 'cut';
    }
  }

  /**
   * Waits until the reader has processed all queued items. So the queue never has more than the
   * items of one chunk.
   */
  async #waitForReader(): Promise<void> {
    if (this.queuedBytes > 0 && !this.ended.aborted) await this.#idle.wait();
  }

  #handleMessage(data: string): void {
    try {
      // `sseReader` has already limited the size.
      const wire = parseEvent(data, { maxBytes: Infinity });
      if (this.receive(wire)) this.#reconnector.reset();
    } catch (error) {
      if (error instanceof EnvelopeError) {
        this.push({ type: 'invalid', code: error.code, detail: error.message });
      } else {
        this.end({ error });
      }
    }
  }

  #handleComment(text: string): void {
    const earliest = parseExhausted(text);
    if (earliest !== undefined) this.receiveGapMarker(earliest);
    if (text === WITHHELD_COMMENT) this.push({ type: 'withheld' });
    if (CLOSING_COMMENTS.some((known) => known === text)) this.#closingComment = text;
    // The stream lasted until a ping, so the connection works. The next delay before a reconnect is
    // short again.
    if (text === 'ping') this.#reconnector.reset();
  }
}
