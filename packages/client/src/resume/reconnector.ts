import {
  after,
  type Optional,
  type Resolved,
  resolveLimits,
  systemTimers,
  type Timers,
} from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import { isPageVisible } from '../page.js';

const BACKOFF = {
  /**
   * The initial backoff in milliseconds. It doubles with each attempt, and jitter can shorten it.
   * @defaultValue 500
   */
  minBackoffMs: 500,
  /**
   * The maximum backoff in milliseconds. Unless you set this or `minBackoffMs`, a visible page's
   * subscriptions wait at most five seconds during an outage.
   * @defaultValue 30_000
   */
  maxBackoffMs: 30_000,
};

/** A connection that lasts this long resets the backoff, even if nothing arrived. */
const STABLE_MS = 30_000;
const MAX_URGENT_BACKOFF_MS = 5000;

export type ReconnectOptions = Optional<typeof BACKOFF>;

/** Counts a connection's failures, and forgets them once an attempt has lasted long enough. */
export class Backoff {
  #failures = 0;
  #attemptStartedAt = performance.now();

  reset(): void {
    this.#failures = 0;
  }

  /** Call this when an attempt ends. Returns the delay before the next one, in milliseconds. */
  next(limits: { readonly minMs: number; readonly maxMs: number }, retryAfterMs?: number): number {
    if (performance.now() - this.#attemptStartedAt >= STABLE_MS) this.reset();
    const delayMs = backoffMs(this.#failures, limits, retryAfterMs);
    this.#failures += 1;
    this.#attemptStartedAt = performance.now() + delayMs;
    return delayMs;
  }
}

/** Reconnects with exponential backoff, which resets once a connection has proved useful. */
export class Reconnector {
  /** The SSE `retry` field, which raises `minBackoffMs` for all later attempts. */
  retryMs = 0;
  readonly #options: Resolved<ReconnectOptions>;
  readonly #hasDefaults: boolean;
  readonly #connect: () => void;
  readonly #timers: Timers;
  readonly #backoff = new Backoff();
  /** Set while an attempt is scheduled. */
  #next: { readonly cancel: () => void; readonly canSkip: boolean } | undefined;

  /** @throws RangeError if an option is invalid */
  constructor(options: ReconnectOptions, connect: () => void, timers: Timers = systemTimers) {
    this.#timers = timers;
    this.#options = resolveLimits(options, BACKOFF);
    this.#hasDefaults = (options.minBackoffMs ?? options.maxBackoffMs) === undefined;
    this.#connect = connect;
    if (this.#options.minBackoffMs > this.#options.maxBackoffMs) {
      throw new RangeError('minBackoffMs must not exceed maxBackoffMs');
    }
  }

  /**
   * Resets the backoff. Call it once a connection proves useful, such as by delivering an Event.
   */
  reset(): void {
    this.#backoff.reset();
  }

  /**
   * Schedules the next attempt, and returns its delay in milliseconds. `retryAfterMs` is the
   * endpoint's `Retry-After`. Set `isUrgent` if a subscription has merely lost its endpoint, which
   * hasn't turned it away: a visible page then retries sooner.
   */
  schedule(
    retryAfterMs?: number,
    { isUrgent = false }: { readonly isUrgent?: boolean } = {},
  ): number {
    const { minBackoffMs, maxBackoffMs } = this.#options;
    const minMs = Math.min(maxBackoffMs, Math.max(minBackoffMs, this.retryMs));
    const hurries = isUrgent && retryAfterMs === undefined && this.#hasDefaults && isPageVisible();
    const maxMs = hurries ? Math.max(minMs, MAX_URGENT_BACKOFF_MS) : maxBackoffMs;
    const delayMs = this.#backoff.next({ minMs, maxMs }, retryAfterMs);
    const cancel = after(this.#timers, delayMs, () => this.#start());
    this.#next = { cancel, canSkip: retryAfterMs === undefined };
    return delayMs;
  }

  /** Cancels the scheduled attempt. */
  cancel(): void {
    this.#next?.cancel();
    this.#next = undefined;
  }

  /**
   * Starts afresh after waking up: resets the backoff, and makes a scheduled attempt now, unless
   * the endpoint asked for the delay. Returns false if none was scheduled.
   */
  wake(): boolean {
    const next = this.#next;
    this.reset();
    if (next?.canSkip === true) this.#start();
    return next !== undefined;
  }

  #start(): void {
    this.cancel();
    this.#connect();
  }
}
