import { joinUint, type Uint } from './integers.js';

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
      const size = 1 << (byte >> 6);
      this.#remainingBytes = size - 1;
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
