import { after, resolveLimits, systemTimers, type Timers } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

/** Default delays of a {@link Reconnector}. */
const BACKOFF = {
  /**
   * Maximum delay before the second attempt, in milliseconds. It doubles each time. Default: 500
   * ms.
   */
  minBackoffMs: 500,
  /** Maximum delay before an attempt, in milliseconds. Default: 30 s. */
  maxBackoffMs: 30_000,
};

/** After an attempt that lasted this long, the delay starts over, even if nothing arrived. */
const STABLE_MS = 30_000;

/** Options of a {@link Reconnector}. */
export type ReconnectOptions = Partial<Readonly<typeof BACKOFF>>;

/** Reconnects with exponential backoff, which resets once a connection has proved useful. */
export class Reconnector {
  /**
   * The `retry` field of an event stream, in milliseconds. It raises `minBackoffMs` for all later
   * attempts.
   */
  retryMs = 0;
  readonly #options: Required<ReconnectOptions>;
  readonly #connect: () => void;
  readonly #timers: Timers;
  #failures = 0;
  #attemptStartedAt = performance.now();
  #cancel: (() => void) | undefined;

  /** Throws `RangeError` for invalid options. */
  constructor(options: ReconnectOptions, connect: () => void, timers: Timers = systemTimers) {
    this.#timers = timers;
    this.#options = resolveLimits(options, BACKOFF);
    this.#connect = connect;
    if (this.#options.minBackoffMs > this.#options.maxBackoffMs) {
      throw new RangeError('minBackoffMs must not exceed maxBackoffMs');
    }
  }

  /**
   * Call this if a connection was useful, for example if it delivered an Event. This resets the
   * backoff.
   */
  reset(): void {
    this.#failures = 0;
  }

  /**
   * Schedules the next attempt, and returns its delay in milliseconds. `retryAfterMs` is the
   * endpoint's `Retry-After`.
   */
  schedule(retryAfterMs?: number): number {
    const { minBackoffMs, maxBackoffMs: maxMs } = this.#options;
    if (performance.now() - this.#attemptStartedAt >= STABLE_MS) this.reset();
    const minMs = Math.min(maxMs, Math.max(minBackoffMs, this.retryMs));
    const delayMs = backoffMs(this.#failures, { minMs, maxMs }, retryAfterMs);
    this.#failures += 1;
    this.#attemptStartedAt = performance.now() + delayMs;
    this.#cancel = after(this.#timers, delayMs, this.#connect);
    return delayMs;
  }

  /** Cancels the planned attempt. */
  cancel(): void {
    this.#cancel?.();
  }
}
