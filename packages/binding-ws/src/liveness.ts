import { after, backgroundTimers } from '@aepkit/utils';

import { type ResolvedBindingOptions, RESUME_READING_RATIO } from './binding-options.js';
import type { Wire } from './wire.js';

type Timeout = 'idle-timeout' | 'message-timeout';

interface LivenessHost {
  readonly wire: Pick<Wire, 'buffered' | 'ping' | 'unfinished'>;
  readonly options: ResolvedBindingOptions;
  /** A peer that only reads claims no session, so nobody waits for it to be found dead. */
  readonly isConsumer: boolean;
  /** Whether we've paused reading from the connection. */
  paused(): boolean;
  /** Sends an AEP `ping` frame. `t` is `performance.now()`, rounded. */
  ping(t: number): void;
  end(reason: Timeout): void;
}

/**
 * Detects dead peers: pings every `pingIntervalMs`, and ends the connection after `idleTimeoutMs`
 * without data (AEP-0003 §3.5). Each AEP `ping` is paired with a WebSocket ping, which clients
 * answer automatically.
 */
export class Liveness {
  readonly #host: LivenessHost;
  /** When data last arrived, or when we last had a reason not to expect any. */
  #silentSince: number;
  /** Probes compare this counter rather than a time, since two clock readings can be equal. */
  #arrivals = 0;
  #nextPingAt: number;
  #stopTimer: (() => void) | undefined;
  #stopProbe: (() => void) | undefined;
  /** Whether the previous check found no sign of life. */
  #failedLastCheck = false;

  constructor(host: LivenessHost) {
    this.#host = host;
    this.#silentSince = performance.now();
    this.#nextPingAt = this.#silentSince + host.options.pingIntervalMs;
    this.#scheduleCheck();
  }

  /** Called when data has arrived. */
  alive(): void {
    this.#arrivals += 1;
    this.#silentSince = performance.now();
  }

  /** Called when the peer has emptied a full buffer, during which it got no pings to answer. */
  drained(): void {
    this.#silentSince = performance.now();
  }

  /** Called when we read again. The silence so far proves nothing, so a probe is called off. */
  resumed(): void {
    this.#silentSince = performance.now();
    this.#stopProbe?.();
    this.#stopProbe = undefined;
  }

  stop(): void {
    this.#stopTimer?.();
    this.#stopProbe?.();
  }

  /**
   * Pings immediately, and ends the connection if the peer stays silent while we're reading. The
   * router uses this when two connections claim the same session (AEP-0004 §4.5).
   */
  probe(): void {
    if (this.#stopProbe !== undefined) return;
    const { probeTimeoutMs, highWaterMarkBytes } = this.#host.options;
    const arrivalsBefore = this.#arrivals;
    const { buffered } = this.#host.wire;
    this.#ping();
    this.#stopProbe = after(backgroundTimers, probeTimeoutMs, () => {
      // If the event loop was blocked, the pong may still be unread, so wait one more tick.
      this.#stopProbe = after(backgroundTimers, 1, () => {
        this.#stopProbe = undefined;
        // No ping is sent while the buffer is full, but a shrinking buffer also proves liveness.
        const isReading = buffered >= highWaterMarkBytes && this.#host.wire.buffered < buffered;
        const isAlive = this.#arrivals > arrivalsBefore || isReading;
        if (!isAlive && !this.#isPausedByUs()) this.#host.end('idle-timeout');
      });
    });
  }

  /**
   * Whether we've stopped reading for reasons of our own, so that silence proves nothing. That
   * excludes a pause that the peer has caused by not reading.
   */
  #isPausedByUs(): boolean {
    const { wire, options } = this.#host;
    return this.#host.paused() && wire.buffered < options.maxBufferedBytes * RESUME_READING_RATIO;
  }

  #check(): void {
    // A consumer may pause. It gets no pings meanwhile, and TCP gives up on it if it has died.
    const isPausedReader = this.#host.isConsumer && this.#isFull();
    if (isPausedReader || this.#isPausedByUs()) this.#silentSince = performance.now();

    const timeout = this.#expiredTimeout();
    if (timeout !== undefined && this.#failedLastCheck) {
      this.#host.end(timeout);
      return;
    }

    // Check twice, because data may be waiting unread after the event loop was blocked.
    this.#failedLastCheck = timeout !== undefined;
    if (timeout === undefined && performance.now() >= this.#nextPingAt) {
      this.#nextPingAt = performance.now() + this.#host.options.pingIntervalMs;
      this.#ping();
    }
    this.#scheduleCheck();
  }

  #expiredTimeout(): Timeout | undefined {
    const now = performance.now();
    if (now >= this.#idleDeadline()) return 'idle-timeout';
    return now >= this.#messageDeadline() ? 'message-timeout' : undefined;
  }

  #idleDeadline(): number {
    return this.#silentSince + this.#host.options.idleTimeoutMs;
  }

  /** When a partly received message must be complete. Its time doesn't run while we're paused. */
  #messageDeadline(): number {
    const unfinished = this.#host.paused() ? undefined : this.#host.wire.unfinished;
    return (unfinished?.since ?? performance.now()) + this.#host.options.messageTimeoutMs;
  }

  #scheduleCheck(): void {
    const dueAt = Math.min(this.#nextPingAt, this.#idleDeadline(), this.#messageDeadline());
    this.#stopTimer = after(backgroundTimers, Math.max(1, dueAt - performance.now()), () =>
      this.#check(),
    );
  }

  #ping(): void {
    // A ping queued behind a full buffer would arrive too late to be useful.
    if (this.#isFull()) return;
    this.#host.ping(Math.round(performance.now()));
    this.#host.wire.ping();
  }

  #isFull(): boolean {
    return this.#host.wire.buffered >= this.#host.options.highWaterMarkBytes;
  }
}
