// Tells whether two copies of an Event are the same JSON value (AEP-0001 §7.4), without keeping the
// first. It's there to find mistakes, so it isn't cryptographic: SHA-256 over canonical JSON took
// half of a validation's time.
import type { AepEvent } from '@aepkit/envelope';
import { CORE_ATTRIBUTES } from '@aepkit/envelope/internal';

/** Attributes that are the same on every path that an Event takes. */
const STABLE_ATTRIBUTES: ReadonlySet<string> = new Set(
  CORE_ATTRIBUTES.filter((name) => name !== 'capture' && name !== 'data'),
);

/** Negative, so that none can be taken for a string's length. */
const TAG = { scalar: -1, list: -2, object: -3 } as const;

/** Two lanes of 32 bits, each of which multiplies and rotates with its own constants. */
class Hash {
  high = 0x243f6a88;
  low = 0x13198a2e;

  addValue(value: unknown, only?: ReadonlySet<string>): void {
    if (typeof value === 'string') {
      this.#addText(value);
    } else if (typeof value !== 'object' || value === null) {
      this.#add(TAG.scalar);
      this.#addText(String(value));
    } else if (Array.isArray(value)) {
      this.#add(TAG.list);
      this.#add(value.length);
      for (const element of value) this.addValue(element);
    } else {
      this.#addMembers(value as Record<string, unknown>, only);
    }
  }

  /** Sums the members' own hashes, so that their order doesn't matter. */
  #addMembers(object: Record<string, unknown>, only: ReadonlySet<string> | undefined): void {
    let high = 0;
    let low = 0;
    for (const name of Object.keys(object)) {
      const value = object[name];
      if (value === undefined || only?.has(name) === false) continue;
      const member = new Hash();
      member.#addText(name);
      member.addValue(value);
      // Without more rounds, changes to the ends of two members could cancel out in the sum.
      member.#add(member.high ^ member.low);
      member.#add(member.high ^ member.low);
      high = (high + member.high) | 0;
      low = (low + member.low) | 0;
    }
    this.#add(TAG.object);
    this.#add(high);
    this.#add(low);
  }

  #addText(text: string): void {
    const { length } = text;
    this.#add(length);
    for (let index = 1; index < length; index += 2) {
      this.#add(text.charCodeAt(index - 1) | (text.charCodeAt(index) << 16));
    }
    if (length % 2 === 1) this.#add(text.charCodeAt(length - 1));
  }

  #add(word: number): void {
    const high = Math.imul(this.high ^ word, 0x9e3779b1);
    const low = Math.imul(this.low + word, 0x85ebca77);
    this.high = (high << 13) | (high >>> 19);
    this.low = (((low << 17) | (low >>> 15)) + high) | 0;
  }
}

/**
 * Returns 64 bits that depend on an Event's content, and not on the order of its members.
 *
 * @param isMerged whether to ignore what may differ between paths
 */
export function computeFingerprint(event: AepEvent, isMerged: boolean): bigint {
  const hash = new Hash();
  hash.addValue(event, isMerged ? STABLE_ATTRIBUTES : undefined);
  return (BigInt(hash.high) << 32n) + BigInt(hash.low >>> 0);
}
