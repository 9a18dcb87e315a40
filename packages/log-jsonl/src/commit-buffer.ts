import { type FramePart, writePart } from '@aepkit/binding/internal/node';
import { attributesOf, textOf } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';

import { LF, type Line, type NewBatch, SPACE, toMarker } from './batches.js';

const MIN_BYTES = 65_536;
/** A larger buffer is rare, and isn't kept for the next commit. */
const MAX_KEPT_BYTES = 4_194_304;
const MAX_BYTES_PER_CHAR = 3;

/** Lays out the lines of one commit after another, in the same memory. */
export class CommitBuffer {
  #space = Buffer.allocUnsafeSlow(MIN_BYTES);
  #size = 0;
  #position = 0;
  #time = '';

  /** The lines so far, which the next commit overwrites. */
  get bytes(): Buffer {
    return this.#space.subarray(0, this.#size);
  }

  /** Starts a commit that goes to a position in a file. `time` is in Unix milliseconds. */
  start(position: number, time: number): void {
    if (this.#space.length > MAX_KEPT_BYTES) this.#space = Buffer.allocUnsafeSlow(MIN_BYTES);
    this.#size = 0;
    this.#position = position;
    this.#time = new Date(time).toISOString();
  }

  /** Adds a batch with its marker, and returns where its Events will be. */
  add(batch: NewBatch, after: LogOffset): { lines: Line[]; end: LogOffset; size: number } {
    const sizeBefore = this.#size;
    let offset = after;
    const lines = batch.events.map((wire) => {
      const event = attributesOf(wire);
      const hasSession = event.session !== undefined;
      if (hasSession) offset += 1;
      const size = this.#addLine(textOf(wire), !hasSession);
      return { event, offset, position: this.#position + this.#size - size - 1, size };
    });
    this.#addLine(toMarker(batch, after, offset - after, this.#time), false);
    return { lines, end: offset, size: this.#size - sizeBefore };
  }

  /** Returns the size of the text in bytes. */
  #addLine(text: FramePart, isIndented: boolean): number {
    this.#reserve((typeof text === 'string' ? MAX_BYTES_PER_CHAR : 1) * text.length + 2);
    const start = isIndented ? this.#space.writeUInt8(SPACE, this.#size) : this.#size;
    const end = writePart(text, this.#space, start);
    this.#space[end] = LF;
    this.#size = end + 1;
    return end - start;
  }

  #reserve(bytes: number): void {
    if (this.#size + bytes <= this.#space.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(this.#size + bytes, 2 * this.#space.length));
    this.#space.copy(grown, 0, 0, this.#size);
    this.#space = grown;
  }
}
