import { hash, randomBytes } from 'node:crypto';

import { BoundedMap, groupBy } from '@aepkit/utils';

/**
 * Returns random bytes in base64url, prefixed with `aepk_`. Redaction and secret scanners recognise
 * that prefix wherever it appears.
 */
export function createSecret(bytes = 32): string {
  return `aepk_${randomBytes(bytes).toString('base64url')}`;
}

/**
 * Short-lived random strings that each stand for a value. They're only kept in memory, so they
 * don't survive a restart.
 */
export class Secrets<T> {
  /**
   * The key is the SHA-256 of a secret, so that the duration of a look-up reveals nothing about the
   * secret.
   */
  readonly #entries: BoundedMap<{ readonly value: T; readonly expiresAt: number }>;
  readonly #count: number;
  readonly #lifetimeMs: number;
  readonly #holderOf: ((value: T) => unknown) | undefined;

  /**
   * Holds up to `count` secrets, evicting the least recently used.
   * @param holderOf says whose a secret is. Whoever holds the most then gives one up, so that one
   *   caller can't push out the secrets of another
   */
  constructor(count: number, lifetimeMs: number, holderOf?: (value: T) => unknown) {
    this.#count = count;
    this.#holderOf = holderOf;
    this.#entries = new BoundedMap(count);
    this.#lifetimeMs = lifetimeMs;
  }

  /** Returns a new secret for a value, from {@link createSecret}. */
  create(value: T, bytes = 32): string {
    const secret = createSecret(bytes);
    this.#makeRoom();
    this.#entries.set(hash('sha256', secret), { value, expiresAt: Date.now() + this.#lifetimeMs });
    return secret;
  }

  /** Returns the value of a secret. Undefined if the secret is wrong or has expired. */
  find(secret: string): T | undefined {
    const entry = this.#entries.touch(hash('sha256', secret));
    return entry !== undefined && Date.now() < entry.expiresAt ? entry.value : undefined;
  }

  /** Like {@link find}, but consumes the secret. */
  take(secret: string): T | undefined {
    const value = this.find(secret);
    this.#entries.delete(hash('sha256', secret));
    return value;
  }

  #makeRoom(): void {
    const holderOf = this.#holderOf;
    if (holderOf === undefined || this.#entries.size < this.#count) return;
    const holders = [...this.#entries.values()].map(({ value }) => holderOf(value));
    const keysByHolder = groupBy(this.#entries.keys(), (_, index) => holders[index]);
    const [oldest] = [...keysByHolder.values()].reduce((a, b) => (b.length > a.length ? b : a));
    if (oldest !== undefined) this.#entries.delete(oldest);
  }
}
