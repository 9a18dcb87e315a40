import { FairBudget } from '@aepkit/binding';
import { fitToHeap } from '@aepkit/utils';

/** What a note takes on top of its text. */
const NOTE_BYTES = 160;

/** Creates the budget for the notes that replays keep on single sessions, in bytes. */
export function sessionBudget(): FairBudget {
  return new FairBudget(fitToHeap(33_554_432));
}

/** One replay's part of the {@link sessionBudget}. */
export class SessionAllowance {
  readonly #budget: FairBudget;
  readonly #account: string;
  #bytes = 0;

  constructor(budget: FairBudget, connection: string) {
    this.#budget = budget;
    // The prefix keeps a peer's id from naming the owner, whom a budget doesn't limit.
    this.#account = `connection ${connection}`;
  }

  /** Returns whether there's room for a note with this text. */
  take(text: string): boolean {
    const bytes = NOTE_BYTES + text.length;
    if (!this.#budget.take(this.#account, bytes)) return false;
    this.#bytes += bytes;
    return true;
  }

  release(): void {
    this.#budget.release(this.#account, this.#bytes);
    this.#bytes = 0;
  }
}
