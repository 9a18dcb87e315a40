/** The sender name of the user who runs the endpoint. */
export const OWNER = 'owner';

/** The fraction of the remaining capacity that one caller can take. */
const MAX_SHARE = 0.75;

/** Options of a {@link FairBudget}. */
export interface FairBudgetOptions {
  /**
   * The amount a caller can always take, as long as there's capacity.
   * @defaultValue 1
   */
  readonly minShare?: number;
}

/**
 * Shares out a scarce resource, such as connections or bytes, so that no caller can take all of it.
 * Each caller can use three quarters of what the others leave, rounded up. The owner has a separate
 * budget of the full limit, so a flood can't lock them out.
 * @example
 * ```ts
 * const streams = new FairBudget(100);
 * if (!streams.take(caller.sender)) throw new Error('too many streams');
 * response.once('close', () => streams.release(caller.sender));
 * ```
 */
export class FairBudget {
  readonly #limit: number;
  readonly #minShare: number;
  /** Usage by sender. Entries are removed when they reach zero. */
  readonly #usageBySender = new Map<string, number>();
  /** Total usage, excluding the owner's. */
  #sharedUsage = 0;

  constructor(limit: number, { minShare = 1 }: FairBudgetOptions = {}) {
    this.#limit = limit;
    this.#minShare = minShare;
  }

  /**
   * Reserves an amount for a sender. Returns false, reserving nothing, if that would exceed its
   * share.
   */
  take(sender: string, amount = 1): boolean {
    if (!this.hasRoom(sender, amount)) return false;
    this.#add(sender, amount);
    return true;
  }

  /** Returns whether {@link take} would succeed now. */
  hasRoom(sender: string, amount = 1): boolean {
    const usage = this.#usageBySender.get(sender) ?? 0;
    return usage + amount <= this.#shareOf(sender, usage);
  }

  /** Releases an amount reserved with {@link take}. */
  release(sender: string, amount = 1): void {
    this.#add(sender, -amount);
  }

  #shareOf(sender: string, usage: number): number {
    if (sender === OWNER) return this.#limit;
    const capacity = this.#limit - (this.#sharedUsage - usage);
    return Math.min(capacity, Math.max(this.#minShare, Math.ceil(capacity * MAX_SHARE)));
  }

  #add(sender: string, amount: number): void {
    const usage = (this.#usageBySender.get(sender) ?? 0) + amount;
    if (usage === 0) this.#usageBySender.delete(sender);
    else this.#usageBySender.set(sender, usage);
    if (sender !== OWNER) this.#sharedUsage += amount;
  }
}
