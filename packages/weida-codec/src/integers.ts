/** An exact unsigned 64-bit integer: `number` up to 2^53−1, `bigint` above. Encoders accept both for all values. */
export type Uint = number | bigint;

/** The largest {@link Uint}: 2^64−1. */
export const MAX_UINT = 0xffff_ffff_ffff_ffffn;

/** Returns whether a value is an exact unsigned 64-bit integer. */
export function isUint(value: unknown): value is Uint {
  if (typeof value === 'number') return Number.isSafeInteger(value) && value >= 0;
  return typeof value === 'bigint' && value >= 0n && value <= MAX_UINT;
}

/** Returns the value as a `number` if it fits, like decoders do, so that `===` works. */
export function plainUint(value: Uint): Uint {
  return typeof value === 'bigint' && value <= 0x1f_ffff_ffff_ffffn ? Number(value) : value;
}

/** Compares two integers, for `sort`. */
export const ascending = (a: Uint, b: Uint): number => (a < b ? -1 : Number(a > b));

/** Combines two 32-bit halves. */
export function joinUint(high: number, low: number): Uint {
  return high <= 0x1f_ffff ? high * 0x1_0000_0000 + low : (BigInt(high) << 32n) | BigInt(low);
}

/** The largest value of a QUIC varint: 2^62−1. */
export const MAX_VARINT = 0x3fff_ffff_ffff_ffffn;

/** Reads a QUIC varint (RFC 9000 §16) byte by byte. Each value can have any of the four lengths (weida §3). */
export class VarintReader {
  #high = 0;
  #low = 0;
  #left = 0;

  /** Whether a value has started but is not complete. */
  get partial(): boolean {
    return this.#left > 0;
  }

  /** Reads a byte. Returns the value after its last byte. */
  push(byte: number): Uint | undefined {
    if (this.#left === 0) {
      this.#left = (1 << (byte >> 6)) - 1;
      this.#high = 0;
      this.#low = byte & 0x3f;
    } else {
      this.#left--;
      this.#high = ((this.#high << 8) | (this.#low >>> 24)) >>> 0;
      this.#low = ((this.#low << 8) | byte) >>> 0;
    }
    return this.#left === 0 ? joinUint(this.#high, this.#low) : undefined;
  }
}

/** Returns the bytes of a varint in its shortest form. The value must not exceed {@link MAX_VARINT}. */
export function encodeVarint(value: Uint): number[] {
  const size = value < 0x40 ? 1 : value < 0x4000 ? 2 : value < 0x4000_0000 ? 4 : 8;
  // The two highest bits state the size.
  const bits = BigInt(value) | (BigInt(Math.log2(size)) << BigInt(8 * size - 2));
  return Array.from({ length: size }, (_, i) => Number((bits >> BigInt(8 * (size - 1 - i))) & 0xffn));
}
