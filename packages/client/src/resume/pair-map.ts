import { dedupeKey } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

/** A lone surrogate, which no attribute contains. */
const LONG_KEY_PREFIX = '\ud800';

/**
 * A {@link BoundedMap} whose keys are pairs of a source and a name, such as an id or a session.
 * Joining and hashing both is slow, so the name alone is the key unless another source has it.
 */
export class PairMap<Value extends { readonly source: string }> {
  readonly #values: BoundedMap<Value>;
  #hasLongKeys = false;

  constructor(maxEntries: number, options?: { readonly onEvict: (value: Value) => void }) {
    this.#values = new BoundedMap(maxEntries, options);
  }

  get size(): number {
    return this.#values.size;
  }

  get(source: string, name: string): Value | undefined {
    const value = this.#values.get(name);
    if (value?.source === source) return value;
    return this.#hasLongKeys ? this.#values.get(longKey(source, name)) : undefined;
  }

  /** Stores a value under its source and this name, as the newest entry. */
  set(name: string, value: Value): void {
    const { source } = value;
    const owner = this.#values.get(name)?.source;
    // A pair keeps its long key after the other source's entry has been evicted.
    const isLong = owner === undefined ? this.#hasLongKey(source, name) : owner !== source;
    this.#hasLongKeys ||= isLong;
    this.#values.set(isLong ? longKey(source, name) : name, value);
  }

  /** Values, oldest first. */
  values(): Iterable<Value> {
    return this.#values.values();
  }

  #hasLongKey(source: string, name: string): boolean {
    return this.#hasLongKeys && this.#values.has(longKey(source, name));
  }
}

function longKey(source: string, name: string): string {
  return LONG_KEY_PREFIX + dedupeKey({ source, id: name });
}
