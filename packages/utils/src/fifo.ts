/** A first-in, first-out queue. Unlike a long array, it shifts in amortized constant time. */
export class Fifo<T> {
  #newer: T[] = [];
  /** The oldest items, in reverse order. */
  #older: T[] = [];

  get length(): number {
    return this.#newer.length + this.#older.length;
  }

  /** The oldest item. */
  get first(): T | undefined {
    return this.#older.at(-1) ?? this.#newer[0];
  }

  /** The newest item. */
  get last(): T | undefined {
    return this.#newer.at(-1) ?? this.#older[0];
  }

  push(item: T): void {
    this.#newer.push(item);
  }

  /** Puts an item back, as the oldest. */
  unshift(item: T): void {
    this.#older.push(item);
  }

  /** Removes and returns the oldest item. */
  shift(): T | undefined {
    if (this.#older.length === 0) {
      const empty = this.#older;
      this.#older = this.#newer.reverse();
      this.#newer = empty;
    }
    return this.#older.pop();
  }
}
