import { isUint, type Uint } from './integers.js';
import { DEFAULT_BROKER_LIMITS, DEFAULT_CONNECTION_LIMITS, resolveLimit } from './limits.js';
import { TopicFilter, type TopicFilterEntry, TopicFilterIndex } from './topic-filter.js';

/** Options of {@link Credit}. */
export interface CreditOptions {
  /** Maximum number of unsettled deliveries. `Infinity` turns the limit off. Default: 256. */
  readonly maxUnsettled?: number | undefined;
}

/**
 * The credit of a subscription (weida §6.6): a total that can only increase, and a limit on unsettled deliveries. A repeated, late or lower
 * grant has no effect. It starts at 0, so nothing is delivered.
 */
export class Credit {
  readonly #maxUnsettled: number;
  #limit: Uint = 0;
  #delivered = 0;
  #unsettled = 0;

  constructor(options: CreditOptions = {}) {
    this.#maxUnsettled = resolveLimit('maxUnsettled', options.maxUnsettled, DEFAULT_BROKER_LIMITS.maxUnsettled);
  }

  /** The current limit. */
  get limit(): Uint {
    return this.#limit;
  }

  /** Number of messages delivered since the subscription started. */
  get delivered(): number {
    return this.#delivered;
  }

  /** Number of deliveries without a result. */
  get unsettled(): number {
    return this.#unsettled;
  }

  /** Whether {@link deliver} would succeed. */
  get available(): boolean {
    return this.#delivered < this.#limit && this.#unsettled < this.#maxUnsettled;
  }

  /** Handles a CREDIT frame. Returns whether it raised the limit. Throws `RangeError` if the limit is not a {@link Uint}. */
  grant(limit: Uint): boolean {
    if (!isUint(limit)) throw new RangeError('the limit must be an unsigned 64-bit integer');
    if (!(limit > this.#limit)) return false;
    this.#limit = limit;
    return true;
  }

  /** Counts a delivery. Returns false if there is no credit left. */
  deliver(): boolean {
    if (!this.available) return false;
    this.#delivered++;
    this.#unsettled++;
    return true;
  }

  /** Settles a delivery, after a record of level Processed on its cursor. Returns false if there is none. */
  settle(): boolean {
    if (this.#unsettled === 0) return false;
    this.#unsettled--;
    return true;
  }
}

/** A filter of a connection at a path. */
export interface StoredSubscription {
  readonly endpoint: string;
  readonly filter: TopicFilter;
  /** Credit for a queue at the path. Publishers ignore it. */
  readonly credit: Credit;
}

/** Options of {@link SubscriptionTable}. */
export interface SubscriptionTableOptions extends CreditOptions {
  /** Maximum number of filters on all paths. `Infinity` turns the limit off. Default: 256. */
  readonly maxSubscriptions?: number | undefined;
}

interface Path {
  readonly index: TopicFilterIndex<StoredSubscription>;
  readonly entries: Map<string, TopicFilterEntry<StoredSubscription>>;
}

/**
 * The subscriptions of a connection (weida §6.4, §6.6). They do not depend on what is registered at a path, and end with the connection. A
 * CREDIT that arrives before its SUBSCRIBE is kept, and counts towards the limit (OPEN-17).
 */
export class SubscriptionTable {
  readonly #max: number;
  readonly #options: CreditOptions;
  readonly #paths = new Map<string, Path>();
  readonly #early = new Map<string, Uint>();
  #size = 0;

  constructor(options: SubscriptionTableOptions = {}) {
    this.#max = resolveLimit('maxSubscriptions', options.maxSubscriptions, DEFAULT_CONNECTION_LIMITS.maxSubscriptions);
    this.#options = options;
  }

  /** Number of filters on all paths. */
  get size(): number {
    return this.#size;
  }

  /** Handles a SUBSCRIBE. After `limit-exceeded`, close the connection with `APPLICATION_CODE.limitExceeded`. */
  subscribe(endpoint: string, filter: string): 'added' | 'unchanged' | 'limit-exceeded' {
    const path = this.#paths.get(endpoint);
    if (path?.entries.has(filter) === true) return 'unchanged';
    if (this.#size >= this.#max) return 'limit-exceeded';
    const parsed = TopicFilter.parse(filter);
    const item: StoredSubscription = { endpoint, filter: parsed, credit: new Credit(this.#options) };
    const key = JSON.stringify([endpoint, filter]);
    const early = this.#early.get(key);
    if (early !== undefined) item.credit.grant(early);
    this.#early.delete(key);
    const at = path ?? { index: new TopicFilterIndex(), entries: new Map() };
    if (path === undefined) this.#paths.set(endpoint, at);
    at.entries.set(filter, at.index.add(parsed, item));
    this.#size++;
    return 'added';
  }

  /** Handles an UNSUBSCRIBE. Returns false if there was no such subscription, which is not an error. */
  unsubscribe(endpoint: string, filter: string): boolean {
    this.#early.delete(JSON.stringify([endpoint, filter]));
    const path = this.#paths.get(endpoint);
    const entry = path?.entries.get(filter);
    if (path === undefined || entry === undefined) return false;
    path.index.delete(entry);
    path.entries.delete(filter);
    if (path.entries.size === 0) this.#paths.delete(endpoint);
    this.#size--;
    return true;
  }

  /** Handles a CREDIT for a path with a queue. Returns whether it raised the limit of a subscription. */
  grant(endpoint: string, filter: string, limit: Uint): boolean {
    const entry = this.#paths.get(endpoint)?.entries.get(filter);
    if (entry !== undefined) return entry.value.credit.grant(limit);
    const key = JSON.stringify([endpoint, filter]);
    const early = this.#early.get(key) ?? 0;
    if (limit > early) this.#early.set(key, limit);
    const [oldest] = this.#early.keys();
    if (this.#early.size > this.#max && oldest !== undefined) this.#early.delete(oldest);
    return false;
  }

  /** Returns the subscriptions at a path that match a topic. Publishers send one copy if there is any (OPEN-16). */
  match(endpoint: string, topic: string): StoredSubscription[] {
    return this.#paths.get(endpoint)?.index.match(topic) ?? [];
  }

  /** Returns all subscriptions at a path. */
  at(endpoint: string): StoredSubscription[] {
    return Array.from(this.#paths.get(endpoint)?.entries.values() ?? [], ({ value }) => value);
  }

  /** Removes everything after the connection has closed. */
  clear(): void {
    this.#paths.clear();
    this.#early.clear();
    this.#size = 0;
  }
}
