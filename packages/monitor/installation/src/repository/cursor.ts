/** Reads Git's binary formats. Throws a RangeError at the end of its bytes. */
export class Cursor {
  offset: number;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer, offset = 0) {
    this.#bytes = bytes;
    this.offset = offset;
  }

  get isDone(): boolean {
    return this.offset >= this.#bytes.length;
  }

  readBytes(count: number): Buffer {
    if (count < 0 || this.offset + count > this.#bytes.length) throw new RangeError('it is cut');
    this.offset += count;
    return this.#bytes.subarray(this.offset - count, this.offset);
  }

  readByte(): number {
    return this.readBytes(1).readUInt8();
  }

  /** Returns the bytes up to the next zero, and skips that. */
  readName(): Buffer {
    const name = this.readBytes(this.#bytes.indexOf(0, this.offset) - this.offset);
    this.offset += 1;
    return name;
  }

  /** Reads a number whose lowest seven bits come first. */
  readSize(): number {
    const byte = this.readByte();
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * this.readSize();
  }

  /** Reads a number whose highest seven bits come first. */
  readOffset(high = 0): number {
    const byte = this.readByte();
    return byte < 0x80 ? high + byte : this.readOffset((high + byte - 0x80 + 1) * 0x80);
  }
}
