import { type AepEvent, dedupeKey } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

type Identity = Pick<AepEvent, 'source' | 'id'>;

/** A lone surrogate, which no id contains. */
const LONG_KEY_PREFIX = '\ud800';

/**
 * Keeps a value for each of the most recent `(source, id)` pairs. Sources rarely share an id, so
 * that alone is the key unless another source has it. This takes less than half as long.
 */
export class RecentEvents<Value extends Pick<Identity, 'source'>> {
  readonly #values: BoundedMap<Value>;
  #hasLongKeys = false;

  constructor(maxEvents: number, options?: { readonly onEvict: (value: Value) => void }) {
    this.#values = new BoundedMap(maxEvents, options);
  }

  get(event: Identity): Value | undefined {
    const value = this.#values.get(event.id);
    if (value?.source === event.source) return value;
    return this.#hasLongKeys ? this.#values.get(longKey(event)) : undefined;
  }

  /** Makes the pair of this id and the value's source the most recent. */
  set(id: string, value: Value): void {
    const { source } = value;
    const owner = this.#values.get(id)?.source;
    // A pair keeps its long key after the other source's has been evicted.
    const isLong = owner === undefined ? this.#hasLongKey({ source, id }) : owner !== source;
    this.#hasLongKeys ||= isLong;
    this.#values.set(isLong ? longKey({ source, id }) : id, value);
  }

  #hasLongKey(event: Identity): boolean {
    return this.#hasLongKeys && this.#values.has(longKey(event));
  }
}

function longKey(event: Identity): string {
  return LONG_KEY_PREFIX + dedupeKey(event);
}
