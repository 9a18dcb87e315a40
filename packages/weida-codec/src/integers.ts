/**
 * An exact unsigned 64-bit integer: `number` up to 2^53−1, `bigint` above. Encoders accept both for
 * all values.
 */
export type Uint = number | bigint;

/** The largest {@link Uint}: 2^64−1. */
export const MAX_UINT = 0xffff_ffff_ffff_ffffn;

/** Whether a value is a {@link Uint}. A `number` above 2^53−1 isn't, since it may be rounded. */
export function isUint(value: unknown): value is Uint {
  if (typeof value === 'number') return Number.isSafeInteger(value) && value >= 0;
  return typeof value === 'bigint' && value >= 0n && value <= MAX_UINT;
}

/** Returns the value as a `number` if it fits, like decoders do, so that `===` works. */
export function normalizeUint(value: Uint): Uint {
  return typeof value === 'bigint' && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

/** Compares two integers, for `sort`. */
export function ascending(a: Uint, b: Uint): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Combines two 32-bit halves. A `number` has 53 exact bits, which leaves 21 for the high half. */
export function joinUint(high: number, low: number): Uint {
  return high < 2 ** 21 ? high * 2 ** 32 + low : (BigInt(high) << 32n) | BigInt(low);
}
