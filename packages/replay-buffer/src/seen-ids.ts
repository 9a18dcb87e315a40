import { nameBytes, SOURCE_OVERHEAD_BYTES } from './memory.js';
import { SortedList } from './sorted-list.js';
import { detachString } from './stored-text.js';

/**
 * Indexes stored Events by `(source, id)` to detect duplicates (AEP-0003 §5). The id strings are
 * shared with `StoredEvent`, which accounts for their memory.
 */
export class SeenIds {
  readonly #bySource = new Map<string, SourceIds>();
  /** Memory for the sources, in bytes. */
  bytes = 0;
  // Caches the last lookup: consecutive Events usually share a source, and comparing beats hashing.
  #cachedSource: string | undefined;
  #cachedIds: SourceIds | undefined;

  has(source: string, id: string): boolean {
    return this.#idsOf(source)?.has(id) === true;
  }

  add(source: string, id: string): void {
    let ids = this.#idsOf(source);
    if (ids === undefined) {
      ids = new SourceIds();
      // Copy the string, which may be a slice that keeps a whole batch alive.
      this.#bySource.set(detachString(source), ids);
      this.bytes += sourceBytes(source);
    }
    ids.add(id);
  }

  delete(source: string, id: string): void {
    const ids = this.#idsOf(source);
    ids?.delete(id);
    if (ids === undefined || ids.size > 0) return;
    this.#bySource.delete(source);
    this.#cachedIds = undefined;
    this.bytes -= sourceBytes(source);
  }

  #idsOf(source: string): SourceIds | undefined {
    if (this.#cachedIds !== undefined && this.#cachedSource === source) return this.#cachedIds;
    this.#cachedSource = source;
    this.#cachedIds = this.#bySource.get(source);
    return this.#cachedIds;
  }
}

export function sourceBytes(source: string): number {
  return SOURCE_OVERHEAD_BYTES + nameBytes(source);
}

/**
 * The ids of one source's stored Events. Emitters usually generate ascending ids (ULIDs, UUIDv7,
 * counters) and Events are evicted in arrival order, so a sorted list works like a queue here. It
 * takes a tenth of the time and a third of the memory of a Set, which is the fallback for
 * out-of-order ids.
 */
export class SourceIds {
  readonly #ascending = new SortedList<string>(compareIds);
  #outOfOrder: Set<string> | undefined;

  get size(): number {
    return this.#ascending.size + (this.#outOfOrder?.size ?? 0);
  }

  has(id: string): boolean {
    const { last } = this.#ascending;
    if (last !== undefined && id <= last && this.#ascending.has(id)) return true;
    return this.#outOfOrder?.has(id) === true;
  }

  /** The id must not already be present. */
  add(id: string): void {
    const { last } = this.#ascending;
    if (last === undefined || id > last) {
      this.#ascending.add(id);
    } else {
      this.#outOfOrder ??= new Set();
      this.#outOfOrder.add(id);
    }
  }

  delete(id: string): void {
    if (this.#outOfOrder?.delete(id) !== true) this.#ascending.remove(id);
  }
}

function compareIds(a: string, b: string): number {
  if (a < b) return -1;
  return a === b ? 0 : 1;
}
