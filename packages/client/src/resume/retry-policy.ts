import { backoffMs, MAX_RETRY_AFTER_MS } from '@aepkit/utils/http';

/** What a transport knows about a failed attempt to send a batch. */
export interface SendFailure {
  /** Whether the same Events may be accepted later. */
  readonly retryable: boolean;
  /** Index of the Event that will never be accepted, if the endpoint has named it. */
  readonly index?: number | undefined;
  /** The endpoint's `Retry-After`, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
}

/**
 * What to do after a failure.
 *
 * - `wait`: resend the same Events after `delayMs`.
 * - `give-up`: there are no attempts or time left.
 * - `split`: send at most `length` Events at a time, to isolate the rejected one.
 * - `drop`: the Event at `index` will never be accepted.
 */
export type RetryStep =
  | { readonly type: 'wait'; readonly delayMs: number }
  | { readonly type: 'give-up' }
  | { readonly type: 'split'; readonly length: number }
  | { readonly type: 'drop'; readonly index: number };

export interface RetryLimits {
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
  /**
   * Maximum attempts per batch.
   * @defaultValue Infinity
   */
  readonly maxAttempts?: number;
  /**
   * How long to keep retrying after the first failure, in milliseconds.
   * @defaultValue Infinity
   */
  readonly maxRetryMs?: number;
}

/** When a client's `send` gives up by default, on every transport. */
export const SEND_LIMITS = {
  /**
   * How many attempts in a row may fail before `send` rejects.
   * @defaultValue 8
   */
  maxAttempts: 8,
  /**
   * How long `send` keeps retrying after the first of those failures, in milliseconds.
   * @defaultValue 60_000
   */
  maxRetryMs: 60_000,
  /**
   * How long the endpoint has to respond, in milliseconds. After that, the connection is replaced.
   * @defaultValue 30_000
   */
  requestTimeoutMs: 30_000,
};

/**
 * The retry policy that all uploaders share: exponential backoff with jitter, never sooner than
 * `Retry-After` (up to five minutes), and bisection to find a rejected Event.
 */
export class RetryPolicy {
  /** Retryable failures since the last `reset` or `give-up`. */
  failures = 0;
  readonly #limits: RetryLimits;
  #firstFailedAt = 0;
  #heldUntil = 0;

  constructor(limits: RetryLimits) {
    this.#limits = limits;
  }

  /**
   * Time remaining of the last `Retry-After`, in milliseconds. Unlike the backoff, it must not be
   * skipped.
   */
  get holdMs(): number {
    return Math.max(0, this.#heldUntil - performance.now());
  }

  /** Call this after a successful attempt. */
  reset(): void {
    this.failures = 0;
  }

  /** Returns the next step for a failed batch of `length` Events. */
  next({ retryable, index, retryAfterMs }: SendFailure, length: number): RetryStep {
    if (!retryable) return this.isolate(index, length);
    const { maxAttempts = Infinity, maxRetryMs = Infinity } = this.#limits;
    const delayMs = this.backOff(retryAfterMs);
    const hasTime = performance.now() + delayMs - this.#firstFailedAt <= maxRetryMs;
    if (hasTime && this.failures < maxAttempts) return { type: 'wait', delayMs };
    this.reset();
    return { type: 'give-up' };
  }

  /** Counts a retryable failure, and returns the delay before the next attempt, in milliseconds. */
  backOff(retryAfterMs: number | undefined): number {
    const { minBackoffMs: minMs, maxBackoffMs: maxMs } = this.#limits;
    const now = performance.now();
    if (this.failures === 0) this.#firstFailedAt = now;
    this.failures += 1;
    this.#heldUntil = now + Math.min(retryAfterMs ?? 0, MAX_RETRY_AFTER_MS);
    return backoffMs(this.failures - 1, { minMs, maxMs }, retryAfterMs);
  }

  /** Returns the next step in isolating the rejected Event from a batch of `length`. */
  isolate(
    index: number | undefined,
    length: number,
  ): Extract<RetryStep, { type: 'split' | 'drop' }> {
    return index === undefined && length > 1
      ? { type: 'split', length: Math.ceil(length / 2) }
      : { type: 'drop', index: index ?? 0 };
  }
}
