import { after, backgroundTimers, ignoreErrors, systemTimers, within } from '@aepkit/utils';

const HEARTBEAT_MS = 500;

/**
 * A single transport call. If a Worker's request ends while one is in flight, it never settles, and
 * would block a shared emitter forever. Its timers stop too, so a heartbeat distinguishes it from a
 * call that's merely slow.
 */
export class Attempt {
  readonly done: Promise<void>;
  readonly #controller = new AbortController();
  readonly #startedAt = performance.now();
  #heartbeats = 0;
  #cancelExpiry: (() => void) | undefined;
  #stopHeartbeat: (() => void) | undefined;

  /** Defers `send` to a microtask, so that Events emitted synchronously go out together. */
  constructor(send: (attempt: Attempt) => Promise<void>) {
    this.#beat();
    this.done = Promise.resolve(this)
      .then(send)
      .finally(() => this.#stopTimers());
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get ageMs(): number {
    return performance.now() - this.#startedAt;
  }

  /** Calls `onExpiry` if it's still in flight at that age. Replaces any earlier call. */
  expireAt(ageMs: number, onExpiry: () => void): void {
    this.#cancelExpiry?.();
    const leftMs = Math.max(0, Math.ceil(ageMs - this.ageMs));
    this.#cancelExpiry = after(backgroundTimers, leftMs, onExpiry);
  }

  abort(): void {
    this.#stopTimers();
    // A Worker may throw on touching another request's signal.
    ignoreErrors(() => this.#controller.abort());
  }

  /** Whether the heartbeat has stopped. Resolves to false early on `progress` or an abort. */
  async isOrphaned(progress: Promise<void>, signal: AbortSignal): Promise<boolean> {
    const heartbeatsBefore = this.#heartbeats;
    const progressed = progress.then(() => true);
    const hasProgressed = await within(systemTimers, 2 * HEARTBEAT_MS, progressed, signal);
    return hasProgressed === undefined && !signal.aborted && this.#heartbeats === heartbeatsBefore;
  }

  #stopTimers(): void {
    this.#stopHeartbeat?.();
    this.#cancelExpiry?.();
  }

  #beat(): void {
    this.#heartbeats += 1;
    this.#stopHeartbeat = after(backgroundTimers, HEARTBEAT_MS, () => this.#beat());
  }
}
