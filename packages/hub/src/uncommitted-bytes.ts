import type { Principal } from '@aepkit/access';
import { senderOf } from '@aepkit/access/internal/principal';
import { FairBudget } from '@aepkit/binding';

/** Larger batches are only charged this much, so that they always fit into an empty budget. */
const MAX_BATCH_BYTES = 16_777_216;

/** Shares the budget for uncommitted Events, so that no caller can exhaust it. */
export class UncommittedBytes {
  readonly #maxBatchBytes: number;
  readonly #budget: FairBudget;

  constructor(limit: number) {
    this.#maxBatchBytes = Math.min(limit, MAX_BATCH_BYTES);
    this.#budget = new FairBudget(limit, { minShare: this.#maxBatchBytes });
  }

  hasRoom(caller: Principal, bytes: number): boolean {
    return this.#budget.hasRoom(senderOf(caller), Math.min(bytes, this.#maxBatchBytes));
  }

  /** Reserves room for a batch that passed {@link hasRoom}, and returns a release function. */
  take(caller: Principal, bytes: number): () => void {
    const amount = Math.min(bytes, this.#maxBatchBytes);
    const isTaken = this.#budget.take(senderOf(caller), amount);
    return () => {
      if (isTaken) this.#budget.release(senderOf(caller), amount);
    };
  }
}
