import { checkBytes } from './bytes.js';
import { WeidaDecodeError } from './errors.js';
import { isUint, joinUint, type Uint } from './integers.js';

/**
 * A chunk on a socket or named pipe. Streams are chunked so that a clean end can be told apart from
 * a broken connection.
 */
export type PipeEvent =
  /** Bytes of the stream, as a view of the pushed data. Chunk boundaries have no meaning. */
  | { readonly type: 'payload'; readonly bytes: Uint8Array }
  /** The stream is complete. */
  | { readonly type: 'fin' }
  /** The stream was aborted. `code` is an {@link ApplicationCode} or a code of a later version. */
  | { readonly type: 'reset'; readonly code: Uint };

/**
 * The first byte of each chunk. A payload continues with a length of four bytes, and a reset with a
 * code of eight, both little-endian.
 */
const CHUNK = { payload: 0, fin: 1, reset: 2 };
const PAYLOAD_HEAD_BYTES = 5;
const RESET_CHUNK_BYTES = 9;
const IS_LITTLE_ENDIAN = true;

/**
 * Encodes a complete chunk. FIN and RESET may only be sent between payload chunks.
 *
 * @throws RangeError if the payload is 2^32 bytes or longer, or the code isn't a {@link Uint}
 * @throws TypeError if the payload isn't a `Uint8Array`
 */
export function encodePipeChunk(chunk: PipeEvent): Uint8Array<ArrayBuffer> {
  if (chunk.type === 'fin') return Uint8Array.of(CHUNK.fin);
  if (chunk.type === 'reset') {
    if (!isUint(chunk.code)) throw new RangeError('the code must be an unsigned 64-bit integer');
    const bytes = new Uint8Array(RESET_CHUNK_BYTES);
    bytes[0] = CHUNK.reset;
    new DataView(bytes.buffer).setBigUint64(1, BigInt(chunk.code), IS_LITTLE_ENDIAN);
    return bytes;
  }
  checkBytes(chunk.bytes);
  const { length } = chunk.bytes;
  if (length > 0xffff_ffff) throw new RangeError('a chunk must be shorter than 2^32 bytes');
  const bytes = new Uint8Array(PAYLOAD_HEAD_BYTES + length);
  bytes[0] = CHUNK.payload;
  new DataView(bytes.buffer).setUint32(1, length, IS_LITTLE_ENDIAN);
  bytes.set(chunk.bytes, PAYLOAD_HEAD_BYTES);
  return bytes;
}

/**
 * Reads one direction of a socket or named pipe from chunks of any size. Allocates no memory for
 * announced lengths.
 */
export class PipeReader {
  /** The start of the current chunk: its kind, then its length or code. */
  #head: number[] = [];
  /** Remaining bytes of the current payload chunk. */
  #remainingBytes = 0;
  #position = 0;
  #hasEnded = false;
  #failure: WeidaDecodeError | undefined;

  /**
   * Decodes the next bytes, ignoring everything after a FIN or RESET.
   *
   * @throws {@link WeidaDecodeError} `pipe-chunk` if a chunk's kind is unknown. Framing is then
   * lost, so every later call throws too. Earlier events of the same call are lost.
   */
  push(input: Uint8Array): readonly PipeEvent[] {
    if (this.#failure !== undefined) throw this.#failure;
    checkBytes(input);
    const events: PipeEvent[] = [];
    let i = 0;
    while (i < input.length && !this.#hasEnded) {
      if (this.#remainingBytes > 0) {
        const bytes = input.subarray(i, i + this.#remainingBytes);
        events.push({ type: 'payload', bytes });
        i += bytes.length;
        this.#remainingBytes -= bytes.length;
        continue;
      }
      const end = this.#readHead(input[i] ?? 0, this.#position + i);
      i += 1;
      if (end !== undefined) events.push(end);
      this.#hasEnded = end !== undefined;
    }
    this.#position += input.length;
    return events;
  }

  /** Consumes one byte of a chunk's head, and returns the chunk if it ends the stream. */
  #readHead(byte: number, at: number): Exclude<PipeEvent, { type: 'payload' }> | undefined {
    const length = this.#head.push(byte);
    const kind = this.#head[0] ?? 0;
    if (kind > CHUNK.reset) {
      this.#failure = new WeidaDecodeError('pipe-chunk', {
        offset: at,
        clause: 'W-054',
        detail: `unknown chunk kind ${kind}`,
      });
      throw this.#failure;
    }
    if (kind === CHUNK.fin) return { type: 'fin' };
    if (kind === CHUNK.reset && length === RESET_CHUNK_BYTES) {
      const low = this.#uint32At(1);
      const high = this.#uint32At(5);
      return { type: 'reset', code: joinUint(high, low) };
    }
    if (kind === CHUNK.payload && length === PAYLOAD_HEAD_BYTES) {
      this.#remainingBytes = this.#uint32At(1);
      this.#head = [];
    }
    return undefined;
  }

  #uint32At(start: number): number {
    let value = 0;
    for (let i = start + 3; i >= start; i--) value = value * 256 + (this.#head[i] ?? 0);
    return value;
  }
}
