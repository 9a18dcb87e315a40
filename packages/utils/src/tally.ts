interface Entry<K> {
  readonly key: K;
  amount: number;
  /** When the key was last added to, as a count of calls. */
  activeAt: number;
  /** Its place in the heap. */
  index: number;
}

/**
 * Tracks how much each key holds, and which holds the most. Updates take logarithmic time.
 *
 * @example
 * ```ts
 * const bytes = new Tally<string>();
 * bytes.add(sender, message.length);
 * if (bytes.total > limit) evictFrom(bytes.largest);
 * ```
 */
export class Tally<K> {
  /** The sum over all keys. */
  total = 0;
  readonly #entries = new Map<K, Entry<K>>();
  /** A binary heap, with the largest entry first. */
  readonly #heap: Entry<K>[] = [];
  #clock = 0;

  /** The key that holds the most. Among equals, it's the one that has been idle longest. */
  get largest(): K | undefined {
    return this.#heap[0]?.key;
  }

  /**
   * Changes a key's amount, and forgets the key once it holds nothing. Any change that isn't
   * negative counts as activity, even 0.
   */
  add(key: K, change: number): void {
    const entry = this.#entries.get(key) ?? this.#create(key);
    this.total += change;
    entry.amount += change;
    if (change >= 0) entry.activeAt = ++this.#clock;
    if (entry.amount > 0) this.#settle(entry);
    else this.#remove(entry);
  }

  /** Counts as activity for a key, without changing its amount. */
  touch(key: K): void {
    this.add(key, 0);
  }

  #create(key: K): Entry<K> {
    const entry = { key, amount: 0, activeAt: 0, index: this.#heap.length };
    this.#entries.set(key, entry);
    this.#heap.push(entry);
    return entry;
  }

  #remove(entry: Entry<K>): void {
    const last = this.#heap.at(-1) ?? entry;
    this.#swap(entry, last);
    this.#heap.pop();
    this.#entries.delete(entry.key);
    if (last !== entry) this.#settle(last);
  }

  /** Moves an entry up or down until the heap is in order again. */
  #settle(entry: Entry<K>): void {
    for (;;) {
      const parent = entry.index === 0 ? undefined : this.#heap[(entry.index - 1) >> 1];
      const left = this.#heap[2 * entry.index + 1];
      const right = this.#heap[2 * entry.index + 2];
      const child = outranks(right, left) ? right : left;
      if (parent !== undefined && outranks(entry, parent)) this.#swap(entry, parent);
      else if (child !== undefined && outranks(child, entry)) this.#swap(entry, child);
      else return;
    }
  }

  #swap(a: Entry<K>, b: Entry<K>): void {
    [a.index, b.index] = [b.index, a.index];
    this.#heap[a.index] = a;
    this.#heap[b.index] = b;
  }
}

function outranks<K>(a: Entry<K> | undefined, b: Entry<K> | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return a.amount === b.amount ? a.activeAt < b.activeAt : a.amount > b.amount;
}
