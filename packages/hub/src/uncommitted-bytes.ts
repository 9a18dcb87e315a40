import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';

/** A larger batch counts as this size, so that it fits if nothing else waits: 16 MiB. */
const MAX_BATCH_BYTES = 16_777_216;

/** Divides the room for Events that wait for their commit, so that no caller can take it all. */
export class UncommittedBytes {
  readonly #maxBatchBytes: number;
  readonly #budget: FairBudget;

  constructor(limit: number) {
    this.#maxBatchBytes = Math.min(limit, MAX_BATCH_BYTES);
    this.#budget = new FairBudget(limit, { minShare: this.#maxBatchBytes });
  }

  hasRoom(caller: Principal, bytes: number): boolean {
    return this.#budget.hasRoom(caller, Math.min(bytes, this.#maxBatchBytes));
  }

  /** Counts a batch that {@link hasRoom} has accepted. Returns the function that ends this. */
  take(caller: Principal, bytes: number): () => void {
    const amount = Math.min(bytes, this.#maxBatchBytes);
    const isTaken = this.#budget.take(caller, amount);
    return () => {
      if (isTaken) this.#budget.release(caller, amount);
    };
  }
}
