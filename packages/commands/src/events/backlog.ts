import type { WireEvent } from '@aepkit/envelope';
import { systemTimers, within } from '@aepkit/utils';

/** Reading ahead stops at either limit, which then pushes back on the input. */
const MAX_EVENTS = 10_000;
const MAX_CHARS = 16_777_216;

/** The Events that `aep emit` has read, but hasn't yet delivered or skipped. */
export class Backlog<Item extends WireEvent> {
  /** Oldest first. The caller removes those that it's done with. */
  readonly pending: Item[] = [];
  readonly #batches: AsyncIterator<readonly Item[]> | Iterator<readonly Item[]>;
  /** A read that outlasts one wait is carried over to the next. It never rejects. */
  #reading: Promise<readonly Item[]> | undefined;
  #hasEnded = false;
  /** The input's error has to wait for the Events before it. */
  #failure: { readonly error: unknown } | undefined;

  constructor(batches: AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>) {
    this.#batches =
      Symbol.asyncIterator in batches
        ? batches[Symbol.asyncIterator]()
        : batches[Symbol.iterator]();
  }

  get canGrow(): boolean {
    if (this.#hasEnded || this.pending.length >= MAX_EVENTS) return false;
    return this.pending.reduce((sum, { json }) => sum + json.length, 0) < MAX_CHARS;
  }

  /** Waits for a pending Event. Returns false at the end of the input, or throws its error. */
  async refill(): Promise<boolean> {
    while (this.pending.length === 0 && !this.#hasEnded) this.#add(await this.#read());
    if (this.pending.length > 0) return true;
    if (this.#failure !== undefined) throw this.#failure.error;
    return false;
  }

  /** Waits for the timeout, or until it has added another batch. */
  async grow(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const reading = this.canGrow ? this.#read() : new Promise<never>(() => undefined);
    const batch = await within(systemTimers, Math.ceil(timeoutMs), reading, signal);
    if (batch !== undefined) this.#add(batch);
  }

  /** Discards the pending Events and the rest of the input, and returns their number. */
  async countRest(): Promise<number> {
    let count = 0;
    while (await this.refill()) count += this.pending.splice(0).length;
    return count;
  }

  #read(): Promise<readonly Item[]> {
    this.#reading ??= this.#next();
    return this.#reading;
  }

  async #next(): Promise<readonly Item[]> {
    try {
      const next = await this.#batches.next();
      if (next.done !== true) return next.value;
    } catch (error) {
      this.#failure = { error };
    }
    this.#hasEnded = true;
    return [];
  }

  #add(batch: readonly Item[]): void {
    this.#reading = undefined;
    this.pending.push(...batch);
  }
}
