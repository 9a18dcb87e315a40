import { after, backgroundTimers } from '@aepkit/utils';

import type { ResolvedBindingOptions } from './binding-options.js';
import type { Wire } from './wire.js';

/** Functions of the connection. */
interface LivenessHost {
  readonly wire: Pick<Wire, 'buffered' | 'ping' | 'unfinished'>;
  readonly options: ResolvedBindingOptions;
  /** Whether the connection is not being read now. */
  paused(): boolean;
  /**
   * Sends a `ping` frame of AEP. `t` is the time of `performance.now()`, in milliseconds, as an
   * integer.
   */
  ping(t: number): void;
  /** Ends the connection because the peer is silent or sends an endless message. */
  end(reason: 'idle-timeout' | 'message-timeout'): void;
}

/**
 * Detects dead peers: sends a ping every `pingIntervalMs`, and ends the connection after
 * `idleTimeoutMs` without any data (AEP-0003 §3.5). Each `ping` frame is combined with a ping of
 * the WebSocket protocol, which clients answer automatically.
 */
export class Liveness {
  readonly #host: LivenessHost;
  #aliveAt: number;
  /**
   * Number of signs of life. A probe compares it, because two readings of the clock can be equal.
   */
  #arrivals = 0;
  #pingAt: number;
  #stopTimer = (): void => undefined;
  #stopProbe: (() => void) | undefined;
  /** Whether the previous check found no sign of life. */
  #isSuspected = false;

  constructor(host: LivenessHost) {
    this.#host = host;
    this.#aliveAt = performance.now();
    this.#pingAt = this.#aliveAt + host.options.pingIntervalMs;
    this.#scheduleCheck();
  }

  /** Called when data has arrived. */
  alive(): void {
    this.#arrivals += 1;
    this.#aliveAt = performance.now();
  }

  stop(): void {
    this.#stopTimer();
    this.#stopProbe?.();
  }

  /**
   * Sends a ping immediately, and ends the connection if there is no sign of life. A router uses
   * this if two connections claim a session.
   */
  probe(): void {
    if (this.#stopProbe !== undefined) return;
    const { probeTimeoutMs, highWaterMarkBytes } = this.#host.options;
    const arrivalsBefore = this.#arrivals;
    const { buffered } = this.#host.wire;
    this.#ping();
    this.#stopProbe = after(backgroundTimers, probeTimeoutMs, () => {
      // If this process was blocked, the pong may be unread. So decide one tick later.
      this.#stopProbe = after(backgroundTimers, 1, () => {
        this.#stopProbe = undefined;
        // With a full buffer, no ping can be sent. But if the buffer shrinks, the peer is still
        // reading.
        const isReading = buffered >= highWaterMarkBytes && this.#host.wire.buffered < buffered;
        if (this.#arrivals === arrivalsBefore && !isReading) this.#host.end('idle-timeout');
      });
    });
  }

  #check(): void {
    const { wire, options } = this.#host;
    const { idleTimeoutMs, messageTimeoutMs, pingIntervalMs, maxBufferedBytes } = options;
    // We stopped reading from this peer, so its silence proves nothing. But the silence counts if
    // we stopped because the peer does not read. Such a pause lasts until the unsent bytes fall to
    // half of `maxBufferedBytes`: see `#limitReading` in `server-connection.ts`.
    if (this.#host.paused() && wire.buffered < maxBufferedBytes / 2) this.alive();

    // `unfinished` is an incoming message of which only a part has arrived.
    const { unfinished } = wire;
    const isIdle = performance.now() - this.#aliveAt >= idleTimeoutMs;
    const isLate =
      unfinished !== undefined &&
      !this.#host.paused() &&
      performance.now() - unfinished.since >= messageTimeoutMs;
    if ((isIdle || isLate) && this.#isSuspected) {
      this.#host.end(isIdle ? 'idle-timeout' : 'message-timeout');
      return;
    }

    // If this process was blocked, data may have arrived but not been read. So check twice.
    this.#isSuspected = isIdle || isLate;
    if (!this.#isSuspected && performance.now() >= this.#pingAt) {
      this.#pingAt = performance.now() + pingIntervalMs;
      this.#ping();
    }
    this.#scheduleCheck();
  }

  #scheduleCheck(): void {
    const { idleTimeoutMs, messageTimeoutMs } = this.#host.options;
    // A message cannot be late while we do not read. Its past deadline would cause a check in each
    // millisecond.
    const unfinished = this.#host.paused() ? undefined : this.#host.wire.unfinished;
    const due = Math.min(
      this.#pingAt,
      this.#aliveAt + idleTimeoutMs,
      (unfinished?.since ?? performance.now()) + messageTimeoutMs,
    );
    this.#stopTimer = after(backgroundTimers, Math.max(1, due - performance.now()), () =>
      this.#check(),
    );
  }

  #ping(): void {
    const { wire, options } = this.#host;
    // A ping after many unsent bytes would arrive too late to be useful.
    if (wire.buffered >= options.highWaterMarkBytes) return;
    this.#host.ping(Math.round(performance.now()));
    wire.ping();
  }
}
