import { type DataFrame } from './frames.js';
import { ascending, MAX_UINT, plainUint, type Uint } from './integers.js';
import { DEFAULT_CONNECTION_LIMITS, resolveLimit } from './limits.js';

/** Returns the scope in which a producer numbers a message: its endpoint, and its topic if it has one (weida §6.2). */
export function sequenceScope({ endpoint, topic }: Pick<DataFrame, 'endpoint' | 'topic'>): string {
  return JSON.stringify([endpoint, topic]);
}

/** Stores the state of a scope as the most recent. At the limit, removes and returns the state that was idle for longest (weida §10). */
function remember<T>(scopes: Map<string, T>, max: number, scope: string, state: T): T | undefined {
  scopes.delete(scope);
  scopes.set(scope, state);
  const idle = scopes.size > max ? scopes.entries().next().value : undefined;
  if (idle !== undefined) scopes.delete(idle[0]);
  return idle?.[1];
}

/** Numbers the messages of each scope from 0 (OPEN-15). All copies of a message have the same number (weida §6.2). */
export class SequenceCounter {
  readonly #next = new Map<string, number>();

  /** Calls `start` with the next number of a scope, and returns its result. If it throws, the number is not used up. */
  use<T>(scope: string, start: (sequence: number) => T): T {
    const sequence = this.#next.get(scope) ?? 0;
    const result = start(sequence);
    remember(this.#next, DEFAULT_CONNECTION_LIMITS.maxSequenceScopes, scope, sequence + 1);
    return result;
  }
}

/** A message in its order, or after missing ones. */
export interface Released<T> {
  readonly value: T;
  readonly scope: string;
  readonly sequence: Uint;
  /** Number of messages of its scope that were skipped directly before it. They may still arrive. */
  readonly missed: Uint;
}

/** Options of {@link ReorderBuffer}. */
export interface ReorderBufferOptions {
  /** Maximum number of waiting messages in all scopes. With 0, it only detects gaps (`ordering` 1). `Infinity` turns the limit off. Default: 256. */
  readonly maxHold?: number | undefined;
  /** Maximum number of scopes. The one that was idle for longest releases its messages. `Infinity` turns the limit off. Default: 1024. */
  readonly maxScopes?: number | undefined;
}

interface Waiting<T> {
  readonly value: T;
  readonly scope: Scope<T>;
  readonly sequence: bigint;
}

interface Scope<T> {
  readonly name: string;
  next: bigint;
  readonly waiting: Map<bigint, Waiting<T>[]>;
}

/**
 * Restores the order of messages in each scope (weida §9.5, `ordering` 2). Early messages wait for missing ones. If there is no space, the
 * longest waiting message continues, and its gap is reported.
 */
export class ReorderBuffer<T> {
  readonly #maxHold: number;
  readonly #maxScopes: number;
  readonly #scopes = new Map<string, Scope<T>>();
  /** In order of arrival. */
  readonly #waiting = new Set<Waiting<T>>();

  constructor(options: ReorderBufferOptions = {}) {
    this.#maxHold = options.maxHold === 0 ? 0 : resolveLimit('maxHold', options.maxHold, DEFAULT_CONNECTION_LIMITS.maxReorderHold);
    this.#maxScopes = resolveLimit('maxScopes', options.maxScopes, DEFAULT_CONNECTION_LIMITS.maxSequenceScopes);
  }

  /** Number of waiting messages. */
  get size(): number {
    return this.#waiting.size;
  }

  /**
   * Adds a message and returns those that continue now, in order. The first number of a scope is its start (OPEN-15). Late messages
   * continue immediately.
   */
  push(scope: string, sequence: Uint, value: T): Released<T>[] {
    const number = BigInt(sequence);
    const at: Scope<T> = this.#scopes.get(scope) ?? { name: scope, next: number, waiting: new Map() };
    const forgotten = remember(this.#scopes, this.#maxScopes, scope, at);
    const released = forgotten === undefined ? [] : this.#skipGaps(forgotten, MAX_UINT);
    if (number === at.next) at.next++;
    if (number < at.next) return [...released, { value, scope, sequence: plainUint(sequence), missed: 0 }, ...this.#releaseFrom(at, at.next)];
    const item: Waiting<T> = { value, scope: at, sequence: number };
    this.#waiting.add(item);
    at.waiting.set(number, [...(at.waiting.get(number) ?? []), item]);
    const [oldest = item] = this.#waiting;
    return this.#waiting.size > this.#maxHold ? this.#skipGaps(oldest.scope, oldest.sequence) : [];
  }

  /** Returns all waiting messages, in order within each scope. */
  flush(): Released<T>[] {
    return [...this.#scopes.values()].flatMap((scope) => this.#skipGaps(scope, MAX_UINT));
  }

  /** Releases the messages of a scope up to a number, and those that follow directly. */
  #skipGaps(scope: Scope<T>, last: bigint): Released<T>[] {
    const numbers = [...scope.waiting.keys()].filter((number) => number <= last);
    return numbers.sort(ascending).flatMap((number) => this.#releaseFrom(scope, number));
  }

  /** Releases the waiting messages from a number up to the next gap. */
  #releaseFrom(scope: Scope<T>, first: bigint): Released<T>[] {
    const released: Released<T>[] = [];
    for (let number = first; scope.waiting.has(number); number++) {
      for (const item of scope.waiting.get(number) ?? []) {
        this.#waiting.delete(item);
        released.push({ value: item.value, scope: scope.name, sequence: plainUint(number), missed: plainUint(number - scope.next) });
        scope.next = number;
      }
      scope.waiting.delete(number);
      scope.next = number + 1n;
    }
    return released;
  }
}

/** Options of {@link DedupWindow}. */
export interface DedupWindowOptions {
  /** How long an identity is remembered, in milliseconds: the negotiated `dedupWindowMs`. */
  readonly windowMs: number;
  /** Maximum number of identities. The oldest is dropped first. `Infinity` turns the limit off. Default: 4096. */
  readonly maxEntries?: number | undefined;
}

/** Remembers the identities of recent messages, for `deduplication` 1 (weida §10). */
export class DedupWindow {
  readonly #windowMs: number;
  readonly #maxEntries: number;
  /** Time at which each identity was first seen, oldest first. */
  readonly #seen = new Map<string, number>();

  constructor(options: DedupWindowOptions) {
    if (!(options.windowMs >= 0)) throw new RangeError('windowMs must not be negative');
    this.#windowMs = options.windowMs;
    this.#maxEntries = resolveLimit('maxEntries', options.maxEntries, DEFAULT_CONNECTION_LIMITS.maxDedupEntries);
  }

  /** Number of remembered identities. */
  get size(): number {
    return this.#seen.size;
  }

  /** Returns whether the identity is new, and remembers it. */
  admit(identity: string): boolean {
    const now = performance.now();
    for (const [old, since] of this.#seen) {
      if (now - since < this.#windowMs) break;
      this.#seen.delete(old);
    }
    if (this.#seen.has(identity)) return false;
    remember(this.#seen, this.#maxEntries, identity, now);
    return true;
  }
}
