import { hash } from 'node:crypto';

import { BoundedMap, Tally } from '@aepkit/utils';

const MAX_KEY_LENGTH = 63;

/** Bounds a name's length. Digests are longer than any unhashed name, so the two can't collide. */
export function toKey(name: string): string {
  return name.length > MAX_KEY_LENGTH ? hash('sha256', name) : name;
}

interface Holder<V> {
  readonly sender: string;
  /** Least recently set first. */
  readonly entries: BoundedMap<V>;
}

/** A map that, when full, evicts the least recently set entry of the sender that has the most. */
export class FairMap<V> {
  readonly #maxEntries: number;
  readonly #byKey = new Map<string, Holder<V>>();
  /** Idlest first, which is how `#counts` breaks a tie. */
  readonly #bySender = new BoundedMap<Holder<V>>(Infinity);
  readonly #counts = new Tally<Holder<V>>();

  constructor(maxEntries: number) {
    this.#maxEntries = maxEntries;
  }

  get(key: string): V | undefined {
    return this.#byKey.get(key)?.entries.get(key);
  }

  set(key: string, value: V, sender: string): void {
    const holder = this.#bySender.get(sender) ?? { sender, entries: new BoundedMap<V>(Infinity) };
    const previous = this.#byKey.get(key);
    const isNew = previous !== holder;
    if (isNew && previous !== undefined) this.delete(key);
    holder.entries.set(key, value);
    this.#counts.add(holder, isNew ? 1 : 0);
    this.#bySender.set(sender, holder);
    if (!isNew) return;

    this.#byKey.set(key, holder);
    if (this.#byKey.size <= this.#maxEntries) return;
    const [oldest = ''] = this.#counts.largest?.entries.keys() ?? [];
    this.delete(oldest);
  }

  /** Setting the entries in this order gives a map that will evict the same ones. */
  *entries(): Generator<[key: string, value: V]> {
    for (const { entries } of this.#bySender.values()) {
      for (const key of entries.keys()) yield [key, entries.get(key) as V];
    }
  }

  /** Deletes each sender's least recently set entries, up to the first that isn't stale. */
  prune(isStale: (value: V) => boolean): void {
    for (const { entries } of [...this.#bySender.values()]) {
      for (const key of entries.keys()) {
        if (!isStale(entries.get(key) as V)) break;
        this.delete(key);
      }
    }
  }

  delete(key: string): void {
    const holder = this.#byKey.get(key);
    if (holder === undefined) return;
    this.#byKey.delete(key);
    holder.entries.delete(key);
    this.#counts.add(holder, -1);
    if (holder.entries.size === 0) this.#bySender.delete(holder.sender);
  }
}
