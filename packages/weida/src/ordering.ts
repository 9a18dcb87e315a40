// Each message has its own stream, so messages can overtake each other. If ordering was negotiated,
// the sender numbers them separately for each "scope": an endpoint and a topic (weida §6.2).
import type { DataFrame, Uint } from '@aepkit/weida-codec';

// `max_sequence_scopes` and `max_reorder_hold` in weida §10.
const MAX_SCOPES = 1024;
const DEFAULT_CAPACITY = 256;

export function sequenceScope({ endpoint, topic }: Pick<DataFrame, 'endpoint' | 'topic'>): string {
  return JSON.stringify([endpoint, topic]);
}

/** Inserts a value into an LRU map, and returns the evicted value, if any. */
function setLru<T>(map: Map<string, T>, key: string, value: T): T | undefined {
  map.delete(key);
  map.set(key, value);
  if (map.size <= MAX_SCOPES) return undefined;

  const [oldest] = map;
  if (oldest === undefined) return undefined;
  const [oldestKey, oldestValue] = oldest;
  map.delete(oldestKey);
  return oldestValue;
}

/**
 * Numbers each scope's messages from 0 (NOTE-15). Beyond `MAX_SCOPES`, the least recently used
 * scope is evicted and restarts at 0.
 */
export class SequenceCounter {
  readonly #next = new Map<string, number>();

  /**
   * Calls `start` with the scope's next number, which is only consumed if `start` doesn't throw.
   */
  use<T>(scope: string, start: (sequence: number) => T): T {
    const sequence = this.#next.get(scope) ?? 0;
    const result = start(sequence);
    setLru(this.#next, scope, sequence + 1);
    return result;
  }
}

/** A message that leaves a {@link ReorderBuffer}. */
export interface ReleasedMessage<T> {
  readonly value: T;
  /** How many messages in its scope were skipped just before this one. They may still arrive. */
  readonly missed: number;
}

interface BufferedMessage<T> {
  readonly value: T;
  readonly scope: Scope<T>;
  readonly sequence: bigint;
}

interface Scope<T> {
  /** The number that is expected next. */
  next: bigint;
  /** Early messages by number. A sender can use a number twice, and both messages are passed on. */
  readonly buffered: Map<bigint, BufferedMessage<T>[]>;
}

/**
 * Restores message order within each scope by holding back early arrivals (weida §9.5). When the
 * buffer is full, the oldest message is released with its gap. Beyond `MAX_SCOPES`, the least
 * recently used scope is flushed and evicted.
 */
export class ReorderBuffer<T> {
  readonly #capacity: number;
  readonly #scopes = new Map<string, Scope<T>>();
  /** In order of arrival. */
  readonly #buffered = new Set<BufferedMessage<T>>();

  /** @param capacity how many messages to hold back across all scopes. 0 only detects gaps. */
  constructor(capacity: number = DEFAULT_CAPACITY) {
    this.#capacity = capacity;
  }

  /** Number of buffered messages. */
  get size(): number {
    return this.#buffered.size;
  }

  /**
   * Adds a message and returns those that are now deliverable, in order. A scope starts at the
   * first number seen (NOTE-15), and late messages are released immediately.
   */
  push(scope: string, sequence: Uint, value: T): ReleasedMessage<T>[] {
    const number = BigInt(sequence);
    const state: Scope<T> = this.#scopes.get(scope) ?? {
      next: number,
      buffered: new Map(),
    };
    const evicted = setLru(
      this.#scopes,

      scope,
      state,
    );
    const released = evicted === undefined ? [] : this.#skipGaps(evicted, Infinity);

    if (number === state.next) state.next++;
    // The message is on time or late. Only a new scope causes an eviction, and its first message
    // always takes this branch, so `released` is never lost.
    if (number < state.next) {
      return [...released, { value, missed: 0 }, ...this.#releaseFrom(state, state.next)];
    }

    const item: BufferedMessage<T> = { value, scope: state, sequence: number };
    this.#buffered.add(item);
    state.buffered.set(number, [...(state.buffered.get(number) ?? []), item]);
    if (this.#buffered.size <= this.#capacity) return [];

    const [oldest = item] = this.#buffered;
    return this.#skipGaps(oldest.scope, oldest.sequence);
  }

  /** Returns all buffered messages, in order within each scope. */
  flush(): ReleasedMessage<T>[] {
    return [...this.#scopes.values()].flatMap((scope) => this.#skipGaps(scope, Infinity));
  }

  /** Releases the messages of a scope up to a number, and those that follow directly. */
  #skipGaps(scope: Scope<T>, last: Uint): ReleasedMessage<T>[] {
    const numbers = [...scope.buffered.keys()].filter((number) => number <= last);
    return numbers
      .sort((a, b) => Number(a - b))
      .flatMap((number) => this.#releaseFrom(scope, number));
  }

  /** Releases the buffered messages from a number up to the next gap. */
  #releaseFrom(scope: Scope<T>, first: bigint): ReleasedMessage<T>[] {
    const released: ReleasedMessage<T>[] = [];
    for (let number = first; scope.buffered.has(number); number++) {
      for (const item of scope.buffered.get(number) ?? []) {
        this.#buffered.delete(item);
        released.push({ value: item.value, missed: Number(number - scope.next) });
        // Only the first message with this number reports the gap.
        scope.next = number;
      }
      scope.buffered.delete(number);
      scope.next = number + 1n;
    }
    return released;
  }
}
