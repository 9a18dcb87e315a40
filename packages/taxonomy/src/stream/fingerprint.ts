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

const SEED = { high: 0x243f6a88, low: 0x13198a2e } as const;

function mixHigh(high: number, word: number): number {
  const product = Math.imul(high ^ word, 0x9e3779b1);
  return (product << 13) | (product >>> 19);
}

/** @param high the other lane, which has already taken the word */
function mixLow(low: number, word: number, high: number): number {
  const product = Math.imul(low + word, 0x85ebca77);
  return (((product << 17) | (product >>> 15)) + high) | 0;
}

/** Two lanes of 32 bits, each of which multiplies and rotates with its own constants. */
class Hash {
  high: number = SEED.high;
  low: number = SEED.low;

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
    const { high, low } = this;
    let highSum = 0;
    let lowSum = 0;
    for (const name in object) {
      const value = object[name];
      if (value === undefined || only?.has(name) === false) continue;
      if (!Object.prototype.hasOwnProperty.call(object, name)) continue;
      this.high = SEED.high;
      this.low = SEED.low;
      this.#addText(name);
      this.addValue(value);
      // Without more rounds, changes to the ends of two members could cancel out in the sum.
      this.#add(this.high ^ this.low);
      this.#add(this.high ^ this.low);
      highSum = (highSum + this.high) | 0;
      lowSum = (lowSum + this.low) | 0;
    }
    this.high = high;
    this.low = low;
    this.#add(TAG.object);
    this.#add(highSum);
    this.#add(lowSum);
  }

  #addText(text: string): void {
    const { length } = text;
    this.#add(length);
    // Local variables stay in registers.
    let { high, low } = this;
    for (let index = 1; index < length; index += 2) {
      const word = text.charCodeAt(index - 1) | (text.charCodeAt(index) << 16);
      high = mixHigh(high, word);
      low = mixLow(low, word, high);
    }
    this.high = high;
    this.low = low;
    if (length % 2 === 1) this.#add(text.charCodeAt(length - 1));
  }

  #add(word: number): void {
    this.high = mixHigh(this.high, word);
    this.low = mixLow(this.low, word, this.high);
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
