import { prefixRoot } from '@aepkit/envelope/internal';

/** Longer names share the key of their first segments, so that slashes can't multiply the work. */
const MAX_SEGMENTS = 3;

/** Returns the keys that a session may be under: `a`, `a/b` and `a/b/c` for `a/b/c/d`. */
export function sessionKeys(session: string): string[] {
  const segments = session.split('/', MAX_SEGMENTS);
  return segments.map((_, index) => segments.slice(0, index + 1).join('/'));
}

/** Returns the `sessionKeys` other than the session's own name. */
export function enclosingKeys(session: string): string[] {
  if (!session.includes('/')) return [];
  return sessionKeys(session).filter((key) => key !== session);
}

/** Returns a prefix's key, which is among the `sessionKeys` of every session under it. */
export function prefixKey(prefix: string): string {
  return prefixRoot(prefix).split('/', MAX_SEGMENTS).join('/');
}

/**
 * Finds the readers of a session, or the sessions of a reader, without visiting anyone else's. It
 * only yields candidates, so check them with `hasSessionPrefix`.
 */
export class PrefixIndex<T> {
  readonly #byKey = new Map<string, Set<T>>();

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  add(keys: readonly string[], value: T): void {
    for (const key of keys) this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<T>()).add(value));
  }

  delete(keys: readonly string[], value: T): void {
    for (const key of keys) {
      const values = this.#byKey.get(key);
      values?.delete(value);
      if (values?.size === 0) this.#byKey.delete(key);
    }
  }

  /** Returns the values under any of the keys, once each. */
  find(keys: readonly string[]): T[] {
    return [...new Set(keys.flatMap((key) => [...(this.#byKey.get(key) ?? [])]))];
  }
}
