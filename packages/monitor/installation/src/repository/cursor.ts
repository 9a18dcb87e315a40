/** Reads a reftable sequentially. Reading past the end throws a RangeError. */
export class Cursor {
  offset: number;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer, offset = 0) {
    this.#bytes = bytes;
    this.offset = offset;
  }

  readBytes(count: number): Buffer {
    if (count < 0 || this.offset + count > this.#bytes.length)
      throw new RangeError('the reftable is truncated');
    this.offset += count;
    return this.#bytes.subarray(this.offset - count, this.offset);
  }

  readByte(): number {
    return this.readBytes(1).readUInt8();
  }

  /** Reads one of Git's varints, which put the most significant seven bits first. */
  readOffset(high = 0): number {
    const byte = this.readByte();
    return byte < 0x80 ? high + byte : this.readOffset((high + byte - 0x80 + 1) * 0x80);
  }
}
