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
  #beats = 0;
  #stopBeating: (() => void) | undefined;

  /** Defers `send` to a microtask, so that Events emitted synchronously go out together. */
  constructor(send: (attempt: Attempt) => Promise<void>) {
    this.#beat();
    this.done = Promise.resolve(this)
      .then(send)
      .finally(() => this.#stopBeating?.());
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(): void {
    this.#stopBeating?.();
    // A Worker may throw on touching another request's signal.
    ignoreErrors(() => this.#controller.abort());
  }

  /** Whether the heartbeat has stopped. Resolves to false early on `progress` or an abort. */
  async isOrphaned(progress: Promise<void>, signal: AbortSignal): Promise<boolean> {
    const beats = this.#beats;
    const moved = progress.then(() => true);
    const hasMoved = await within(systemTimers, 2 * HEARTBEAT_MS, moved, signal);
    return hasMoved === undefined && !signal.aborted && this.#beats === beats;
  }

  #beat(): void {
    this.#beats += 1;
    this.#stopBeating = after(backgroundTimers, HEARTBEAT_MS, () => this.#beat());
  }
}
