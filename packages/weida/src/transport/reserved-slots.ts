import { noop } from '../errors.js';
import { Semaphore } from '../waiting.js';

/**
 * Takes slots from a link for its reverse connections, and never gives the first `size` back.
 * Otherwise, unread pushes could take every slot while their puller waits for one to report on. A
 * link that parks nothing keeps all its slots for transfers.
 */
export class ReservedSlots {
  readonly #shared: Semaphore;
  readonly #size: number;
  /** The slots that were taken and aren't in use. */
  readonly #spare = new Semaphore(0);
  #takenCount = 0;

  constructor(shared: Semaphore, size: number) {
    this.#shared = shared;
    this.#size = size;
  }

  get isFree(): boolean {
    return this.#spare.isFree || this.#shared.isFree;
  }

  /** Like {@link Semaphore.acquire}, with whichever kind of slot is free first. */
  acquire(callback: () => void): () => void {
    if (this.#spare.isFree) return this.#spare.acquire(callback);
    let stopTaking: () => void = noop;
    const stopWaiting = this.#spare.acquire(() => {
      stopTaking();
      callback();
    });
    stopTaking = this.#shared.acquire(() => {
      stopWaiting();
      this.#takenCount++;
      callback();
    });
    return () => {
      stopWaiting();
      stopTaking();
    };
  }

  release(): void {
    if (this.#takenCount <= this.#size) this.#spare.release();
    else {
      this.#takenCount--;
      this.#shared.release();
    }
  }
}
