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
  readVarint(): number {
    let value = 0;
    for (;;) {
      const byte = this.readBytes(1).readUInt8();
      value += byte & 0x7f;
      if (!Number.isSafeInteger(value)) throw new RangeError('a reftable varint is too large');
      if (byte < 0x80) return value;
      value = (value + 1) * 0x80;
    }
  }
}
