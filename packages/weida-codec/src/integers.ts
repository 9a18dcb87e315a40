/**
 * An exact unsigned 64-bit integer: `number` up to 2^53−1, `bigint` above. Encoders accept both for
 * all values.
 */
export type Uint = number | bigint;

/** The largest {@link Uint}: 2^64−1. */
export const MAX_UINT = 0xffff_ffff_ffff_ffffn;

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

/** The largest value of a QUIC varint: 2^62−1. */
export const MAX_VARINT = 0x3fff_ffff_ffff_ffffn;

/**
 * Reads a QUIC varint (RFC 9000 §16) byte by byte. Its top two bits give its size of 1, 2, 4 or 8
 * bytes, and non-minimal encodings are allowed (weida §3).
 */
export class VarintReader {
  /** The two 32-bit halves of the value so far. */
  #high = 0;
  #low = 0;
  /** Bytes still to read. */
  #remainingBytes = 0;

  /** Whether a value has started but is not complete. */
  get partial(): boolean {
    return this.#remainingBytes > 0;
  }

  /** Reads a byte. Returns the value after its last byte. */
  push(byte: number): Uint | undefined {
    if (this.#remainingBytes === 0) {
      this.#remainingBytes = (1 << (byte >> 6)) - 1;
      this.#high = 0;
      this.#low = byte & 0x3f;
    } else {
      this.#remainingBytes--;
      this.#high = ((this.#high << 8) | (this.#low >>> 24)) >>> 0;
      this.#low = ((this.#low << 8) | byte) >>> 0;
    }
    return this.#remainingBytes === 0 ? joinUint(this.#high, this.#low) : undefined;
  }
}

/**
 * Returns the bytes of a varint in its shortest form. The value must not exceed {@link MAX_VARINT}.
 */
export function encodeVarint(value: Uint): number[] {
  const size = [1, 2, 4].find((bytes) => value < 2 ** (8 * bytes - 2)) ?? 8;
  // The two highest bits state the size.
  const sizeBits = BigInt(Math.log2(size)) << BigInt(8 * size - 2);
  const bits = BigInt(value) | sizeBits;
  return Array.from({ length: size }, (_, index) => {
    const shift = BigInt(8 * (size - 1 - index));
    return Number((bits >> shift) & 0xffn);
  });
}
