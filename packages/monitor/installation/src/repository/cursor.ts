/** Reads a reftable sequentially. Reading past the end throws a RangeError. */
export class Cursor {
  offset: number;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer, offset: number) {
    this.#bytes = bytes;
    this.offset = offset;
  }

  readBytes(count: number): Buffer {
    if (count < 0 || this.offset + count > this.#bytes.length) {
      throw new RangeError('the reftable is truncated');
    }
    this.offset += count;
    return this.#bytes.subarray(this.offset - count, this.offset);
  }

  /** Reads one of Git's varints, which put the most significant seven bits first. */
  readVarint(high = 0): number {
    const byte = this.readBytes(1).readUInt8();
    return byte < 0x80 ? high + byte : this.readVarint((high + byte - 0x80 + 1) * 0x80);
  }
}
