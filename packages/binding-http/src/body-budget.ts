import { type Caller, FairBudget, type Limits } from '@aepkit/binding';

/** Whom a body is charged to. */
export type BodyOwner = Pick<Caller, 'sender' | 'reserve' | 'release'>;

/** Creates the budget for all bodies in flight. */
export function createBudget({ maxPendingBytes, maxBodyBytes }: Limits): FairBudget {
  // A compressed body is charged twice: before and after decompression.
  return new FairBudget(maxPendingBytes, { minShare: 2 * maxBodyBytes });
}

export function bodyOwner(budget: FairBudget, sender: string): BodyOwner {
  return {
    sender,
    reserve: (bytes) => budget.take(sender, bytes),
    release: (bytes) => budget.release(sender, bytes),
  };
}
