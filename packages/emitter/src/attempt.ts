import { after, backgroundTimers, ignoreErrors, systemTimers, within } from '@aepkit/utils';

const HEARTBEAT_MS = 500;

/**
 * One call of a transport. If the request of a Worker ends while such a call is in flight, the call
 * never settles, and would block a shared emitter for good. Its timers stop too, so a heartbeat
 * tells it from a call that's merely slow.
 */
export class Attempt {
  readonly done: Promise<void>;
  readonly #controller = new AbortController();
  #beats = 0;
  #stopBeating: (() => void) | undefined;

  /** `send` starts after the running code, so that the Events which that emits go out together. */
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
    // A Worker may refuse to touch the signal of another request.
    ignoreErrors(() => this.#controller.abort());
  }

  /** Listens for a heartbeat. Resolves with false early at `progress` or the signal. */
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
