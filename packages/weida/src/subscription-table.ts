// A client subscribes with a path (`endpoint`) and a topic filter. For a queue, it also grants
// "credit": the number of messages it will accept. A delivery is "unsettled" until the client has
// processed or released it.
import {
  TopicFilter,
  type TopicFilterEntry,
  TopicFilterIndex,
  type Uint,
} from '@aepkit/weida-codec';

/** Maximum number of unsettled deliveries per subscription (weida §10). */
export const MAX_UNSETTLED = 256;

/**
 * A subscription's credit (weida §6.6): a cumulative limit that starts at 0 and only increases, so
 * repeated or reordered grants are harmless. Unsettled deliveries are capped separately.
 */
export class Credit {
  #limit: Uint = 0;
  #delivered = 0;
  #unsettled = 0;

  /** The total number of messages that the client has granted. */
  get limit(): Uint {
    return this.#limit;
  }

  /** Whether {@link deliver} would succeed. */
  get available(): boolean {
    return this.#delivered < this.#limit && this.#unsettled < MAX_UNSETTLED;
  }

  /** Handles a CREDIT frame. Returns whether it raised the limit. */
  grant(limit: Uint): boolean {
    if (limit <= this.#limit) return false;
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

  /**
   * Counts a delivery as settled. Returns false if none was unsettled. The delivery still counts
   * against the total.
   */
  settle(): boolean {
    if (this.#unsettled === 0) return false;
    this.#unsettled--;
    return true;
  }
}

interface StoredSubscription {
  readonly endpoint: string;
  readonly filter: TopicFilter;
  /** Credit for a queue at the path. Publishers ignore it. */
  readonly credit: Credit;
}

const subscriptionKey = (endpoint: string, filter: string): string =>
  JSON.stringify([endpoint, filter]);

/**
 * One connection's subscriptions (weida §6.4, §6.6), regardless of what's registered at their
 * paths. A CREDIT that overtakes its SUBSCRIBE is kept, for up to `maxSubscriptions` filters
 * (NOTE-17).
 */
export class SubscriptionTable {
  readonly #maxSubscriptions: number;
  readonly #index = new TopicFilterIndex<StoredSubscription>();
  readonly #entries = new Map<string, TopicFilterEntry<StoredSubscription>>();
  /**
   * Credit whose SUBSCRIBE has not arrived yet, oldest first. Each frame has its own stream, so one
   * can overtake another.
   */
  readonly #earlyCredit = new Map<string, Uint>();

  constructor(maxSubscriptions: number) {
    this.#maxSubscriptions = maxSubscriptions;
  }

  /** Number of filters on all paths. */
  get size(): number {
    return this.#entries.size;
  }

  /**
   * Handles a SUBSCRIBE. After `limit-exceeded`, close the connection with
   * `APPLICATION_CODE.limitExceeded`.
   */
  subscribe(endpoint: string, filter: string): 'added' | 'unchanged' | 'limit-exceeded' {
    const key = subscriptionKey(endpoint, filter);
    if (this.#entries.has(key)) return 'unchanged';
    if (this.size >= this.#maxSubscriptions) return 'limit-exceeded';
    const subscription = { endpoint, filter: TopicFilter.parse(filter), credit: new Credit() };
    subscription.credit.grant(this.#earlyCredit.get(key) ?? 0);
    this.#earlyCredit.delete(key);
    this.#entries.set(key, this.#index.add(subscription.filter, subscription));
    return 'added';
  }

  /**
   * Handles an UNSUBSCRIBE. Returns false if there was no such subscription, which is not an error.
   */
  unsubscribe(endpoint: string, filter: string): boolean {
    const key = subscriptionKey(endpoint, filter);
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.#index.delete(entry);
    this.#earlyCredit.delete(key);
    return this.#entries.delete(key);
  }

  /**
   * Handles a CREDIT for a path with a queue. Returns whether it raised the limit of a
   * subscription.
   */
  grant(endpoint: string, filter: string, limit: Uint): boolean {
    const key = subscriptionKey(endpoint, filter);
    const entry = this.#entries.get(key);
    if (entry !== undefined) return entry.value.credit.grant(limit);
    if (limit > (this.#earlyCredit.get(key) ?? 0)) this.#earlyCredit.set(key, limit);
    const [oldest] = this.#earlyCredit.keys();
    if (this.#earlyCredit.size > this.#maxSubscriptions && oldest !== undefined) {
      this.#earlyCredit.delete(oldest);
    }
    return false;
  }

  /**
   * Returns the subscriptions at a path that match a topic. Publishers send one copy if there is
   * any (NOTE-16).
   */
  match(endpoint: string, topic: string): StoredSubscription[] {
    return this.#index.match(topic).filter((each) => each.endpoint === endpoint);
  }

  /** Returns all subscriptions at a path. */
  at(endpoint: string): StoredSubscription[] {
    const subscriptions = Array.from(this.#entries.values(), ({ value }) => value);
    return subscriptions.filter((each) => each.endpoint === endpoint);
  }
}
