// The index of stored Events by id, which finds duplicates.
import { detached, SOURCE_OVERHEAD_BYTES } from './memory.js';
import { SortedList } from './sorted-list.js';

/**
 * `(source, id)` of the stored Events (AEP-0003 §5). Each source is stored once. Ids are shared
 * with `StoredEvent`, which counts their memory.
 */
export class SeenIds {
  readonly #bySource = new Map<string, SourceIds>();
  /** Memory for the sources, in bytes. */
  bytes = 0;
  // Events arrive in runs of one source, and comparing two strings is cheaper than hashing one.
  #source = '';
  #ids: SourceIds | undefined;

  has(source: string, id: string): boolean {
    return this.#find(source)?.has(id) === true;
  }

  add(source: string, id: string): void {
    if (this.#find(source) === undefined) {
      // A copy, since the string may be a part of a whole batch and would keep that in memory.
      this.#bySource.set(detached(source), new SourceIds());
      this.bytes += sourceBytes(source);
    }
    this.#find(source)?.add(id);
  }

  delete(source: string, id: string): void {
    const ids = this.#find(source);
    ids?.delete(id);
    if (ids === undefined || ids.size > 0) return;
    this.#bySource.delete(source);
    this.#ids = undefined;
    this.bytes -= sourceBytes(source);
  }

  #find(source: string): SourceIds | undefined {
    if (this.#ids !== undefined && this.#source === source) return this.#ids;
    this.#source = source;
    this.#ids = this.#bySource.get(source);
    return this.#ids;
  }
}

/** Returns the memory for a source. A character may need two bytes. */
function sourceBytes(source: string): number {
  return SOURCE_OVERHEAD_BYTES + 2 * source.length;
}

/**
 * Ids of the stored Events of one source. Emitters usually create ids in ascending order (ULID,
 * UUIDv7, counters), and Events are evicted in the order of arrival. Such ids are in a list that
 * grows at one end and shrinks at the other. That takes a tenth of the time of a hash set and a
 * third of its memory. All other ids are in a set.
 */
export class SourceIds {
  readonly #rising = new SortedList<string>(compareIds);
  #others: Set<string> | undefined;

  get size(): number {
    return this.#rising.size + (this.#others?.size ?? 0);
  }

  has(id: string): boolean {
    const { last } = this.#rising;
    if (last !== undefined && id <= last && this.#rising.has(id)) return true;
    return this.#others?.has(id) === true;
  }

  /** Adds an id that is not in it. */
  add(id: string): void {
    const { last } = this.#rising;
    if (last === undefined || id > last) {
      this.#rising.add(id);
    } else {
      this.#others ??= new Set();
      this.#others.add(id);
    }
  }

  /** Removes an id that is in it. */
  delete(id: string): void {
    if (this.#others?.delete(id) !== true) this.#rising.remove(id);
  }
}

function compareIds(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
