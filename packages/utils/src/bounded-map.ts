interface BoundedMapOptions<V> {
  /**
   * Maximum sum of the sizes passed to `set`.
   *
   * @defaultValue Infinity
   */
  readonly maxSize?: number;
  /** Called with each value that the map drops to make room. */
  readonly onEvict?: (value: V, key: string) => void;
  /**
   * Return false to protect a value. While the oldest is protected, a full map rejects new keys.
   */
  readonly canEvict?: (value: V) => boolean;
}

interface Entry<V> {
  readonly key: string;
  value: V;
  size: number;
  older: Entry<V> | undefined;
  newer: Entry<V> | undefined;
}

/**
 * A map that evicts its oldest entries when it's full. `set` makes an entry the newest; call
 * `touch` on each read for an LRU cache.
 *
 * The entries form a linked list, because a plain `Map` finds its first key slowly after many
 * deletions.
 */
export class BoundedMap<V> {
  readonly #maxEntries: number;
  readonly #options: BoundedMapOptions<V>;
  readonly #entries = new Map<string, Entry<V>>();
  #oldest: Entry<V> | undefined;
  #newest: Entry<V> | undefined;
  #totalSize = 0;
  #evicted = 0;

  constructor(maxEntries: number, options: BoundedMapOptions<V> = {}) {
    this.#maxEntries = maxEntries;
    this.#options = options;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Sum of the sizes given to `set`. */
  get totalSize(): number {
    return this.#totalSize;
  }

  /** Number of entries dropped to make room. */
  get evicted(): number {
    return this.#evicted;
  }

  get(key: string): V | undefined {
    return this.#entries.get(key)?.value;
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** Returns a value and makes its entry the newest. */
  touch(key: string): V | undefined {
    // Reading the same key again needs no lookup.
    const entry = this.#newest?.key === key ? this.#newest : this.#entries.get(key);
    if (entry !== undefined) this.#makeNewest(entry);
    return entry?.value;
  }

  /** Makes an entry the oldest, and so the next to be evicted. */
  demote(key: string): void {
    const entry = this.#entries.get(key);
    const oldest = this.#oldest;
    if (entry === undefined || oldest === undefined || entry === oldest) return;
    this.#unlink(entry);
    entry.older = undefined;
    entry.newer = oldest;
    oldest.older = entry;
    this.#oldest = entry;
  }

  /**
   * Stores a value as the newest entry. Returns false if there's no way to make room for a new key.
   * An existing key is always updated, even beyond `maxSize`.
   */
  set(key: string, value: V, size = 0): boolean {
    const existing = this.#entries.get(key);
    if (existing !== undefined) {
      this.#totalSize += size - existing.size;
      existing.value = value;
      existing.size = size;
      this.#makeNewest(existing);
      // The value may have grown.
      this.#makeRoom(0, 0);
      return true;
    }
    if (!this.#makeRoom(1, size)) return false;
    const entry: Entry<V> = { key, value, size, older: undefined, newer: undefined };
    this.#entries.set(key, entry);
    this.#totalSize += size;
    this.#append(entry);
    return true;
  }

  delete(key: string): boolean {
    const entry = this.#entries.get(key);
    if (entry === undefined) return false;
    this.#entries.delete(key);
    this.#totalSize -= entry.size;
    this.#unlink(entry);
    return true;
  }

  clear(): void {
    this.#entries.clear();
    this.#oldest = undefined;
    this.#newest = undefined;
    this.#totalSize = 0;
  }

  /** Keys, oldest first. */
  *keys(): Generator<string> {
    for (let entry = this.#oldest; entry !== undefined; entry = entry.newer) yield entry.key;
  }

  /** Values, oldest first. */
  *values(): Generator<V> {
    for (let entry = this.#oldest; entry !== undefined; entry = entry.newer) yield entry.value;
  }

  /**
   * Evicts until there's room for more entries of this total size, and returns whether it
   * succeeded.
   */
  #makeRoom(entries: number, size: number): boolean {
    const { maxSize = Infinity, canEvict, onEvict } = this.#options;
    if (size > maxSize || entries > this.#maxEntries) return false;
    while (this.#entries.size + entries > this.#maxEntries || this.#totalSize + size > maxSize) {
      const oldest = this.#oldest;
      // If `entries` is 0, `set` has just replaced the value of the newest entry, which must stay.
      const isJustSet = entries === 0 && oldest === this.#newest;
      if (oldest === undefined || isJustSet || canEvict?.(oldest.value) === false) {
        return false;
      }
      this.delete(oldest.key);
      this.#evicted += 1;
      onEvict?.(oldest.value, oldest.key);
    }
    return true;
  }

  #makeNewest(entry: Entry<V>): void {
    if (entry === this.#newest) return;
    this.#unlink(entry);
    this.#append(entry);
  }

  #append(entry: Entry<V>): void {
    entry.older = this.#newest;
    entry.newer = undefined;
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.newer = entry;
    this.#newest = entry;
  }

  #unlink({ older, newer }: Entry<V>): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
  }
}
