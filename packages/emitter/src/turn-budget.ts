import type { Uploader } from './uploader.js';

/** How long a turn may wait for its emitter, in total. */
const MAX_WAIT_MS = 1_000;
/** The part of it that's kept for sending `run.failed`. */
const RESERVED_MS = 250;

/** Browsers have none, and their shortest timer would slow down every call. */
const { setImmediate } = globalThis as { setImmediate?: (callback: () => void) => unknown };

/** Applies backpressure to one turn, without ever holding it up for long. */
export class TurnBudget {
  readonly #uploader: Uploader;
  #leftMs = MAX_WAIT_MS;
  /** Concurrent calls share one wait, so that it only counts once. */
  #waitingForRoom: Promise<void> | undefined;

  constructor(uploader: Uploader) {
    this.#uploader = uploader;
  }

  /** Lets a filling queue drain. Returns undefined if there's no need. */
  pace(): Promise<void> | undefined {
    if (!this.#uploader.isOverHalfFull) return undefined;
    if (this.#leftMs > RESERVED_MS && this.#uploader.isWorthWaitingFor) {
      const wait = (ms: number): Promise<void> => this.#uploader.waitForRoom(ms - RESERVED_MS);
      this.#waitingForRoom ??= this.#spend(wait).finally(() => {
        this.#waitingForRoom = undefined;
      });
      return this.#waitingForRoom;
    }
    // A loop of calls that need no I/O would otherwise starve every response and retry.
    return setImmediate && new Promise((resolve) => setImmediate(resolve));
  }

  /** Waits until the Events emitted so far have left the queue. */
  async deliver(): Promise<void> {
    if (this.#leftMs > 0) await this.#spend((ms) => this.#uploader.waitForDelivery(ms));
  }

  async #spend(wait: (timeoutMs: number) => Promise<void>): Promise<void> {
    const start = performance.now();
    await wait(Math.ceil(this.#leftMs));
    this.#leftMs -= performance.now() - start;
  }
}
