import { detachString } from './stored-text.js';

/** A few dozen types are typical. Events with types beyond the limit are parsed during replay. */
const MAX_TYPES = 1000;
const MAX_TYPE_CHARS = 256;

/** Interns Event types. Entries are never removed, so their number is capped. */
export class TypeNames {
  readonly #names = new Map<string, string>();

  /**
   * Returns the stored string for a type, or `undefined` if there are too many types or this one is
   * too long.
   */
  intern(type: string): string | undefined {
    const interned = this.#names.get(type);
    if (interned !== undefined) return interned;
    if (this.#names.size >= MAX_TYPES || type.length > MAX_TYPE_CHARS) return undefined;
    const name = detachString(type);
    this.#names.set(name, name);
    return name;
  }
}
