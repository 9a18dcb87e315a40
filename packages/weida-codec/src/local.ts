// A local socket or named pipe has no streams, so a client opens one connection for each stream
// (weida §2.1). All connections of a client form a group. The server sends a secret group token on
// the first one, and the client repeats it on the others.
import { checkBytes } from './bytes.js';
import { WeidaDecodeError } from './errors.js';
import { joinUint, MAX_UINT, type Uint } from './integers.js';

/** Size of a group token in bytes. */
export const GROUP_TOKEN_BYTES = 16;

/**
 * The first bytes of a local connection, which state its role.
 *
 * - `control` starts a group. The server answers with the token, and then both sides send HELLO.
 * - `transfer` carries one stream from the client.
 * - `reverse` stays open until the server uses it for one stream to the client.
 */
export type LocalPreamble =
  | { readonly role: 'control' }
  | { readonly role: 'transfer' | 'reverse'; readonly token: Uint8Array };

/** Roles by their first byte, from 1. */
const ROLES = ['control', 'transfer', 'reverse'] as const;

/**
 * Encodes a local preamble: `0x01`, or `0x02` or `0x03` followed by the token.
 *
 * @throws RangeError if the token isn't 16 bytes long
 * @throws TypeError if the role is unknown
 */
export function encodeLocalPreamble(preamble: LocalPreamble): Uint8Array {
  if (preamble.role === 'control') return Uint8Array.of(1);
  if (preamble.token.length !== GROUP_TOKEN_BYTES) {
    throw new RangeError(`a group token must have ${GROUP_TOKEN_BYTES} bytes`);
  }
  const byte = ROLES.indexOf(preamble.role) + 1;
  if (byte === 0) throw new TypeError('the role must be control, transfer or reverse');
  return Uint8Array.of(byte, ...preamble.token);
}

/**
 * Decodes the start of a local connection, returning views of the token and the remaining bytes. If
 * the preamble is incomplete, returns `undefined`: call again with everything received so far.
 *
 * @throws {@link WeidaDecodeError} `local-preamble` if the first byte is unknown. Close the
 * connection and ignore its data.
 */
export function decodeLocalPreamble(
  bytes: Uint8Array,
): { readonly preamble: LocalPreamble; readonly rest: Uint8Array } | undefined {
  checkBytes(bytes);
  if (bytes[0] === undefined) return undefined;
  const role = ROLES[bytes[0] - 1];
  if (role === undefined) {
    throw new WeidaDecodeError(
      'local-preamble',
      0,
      'W-028',
      `a local connection starts with the unknown byte ${bytes[0]}`,
    );
  }
  if (role === 'control') return { preamble: { role }, rest: bytes.subarray(1) };
  const end = 1 + GROUP_TOKEN_BYTES;
  return bytes.length < end
    ? undefined
    : { preamble: { role, token: bytes.subarray(1, end) }, rest: bytes.subarray(end) };
}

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

/**
 * Encodes a complete chunk. FIN and RESET may only be sent between payload chunks.
 *
 * @throws RangeError if the payload is 2^32 bytes or longer, or the code exceeds 2^64−1
 * @throws TypeError if the chunk type is unknown
 */
export function encodePipeChunk(chunk: PipeEvent): Uint8Array {
  if (chunk.type === 'fin') return Uint8Array.of(CHUNK.fin);
  if (chunk.type === 'reset') {
    const bytes = new Uint8Array(RESET_CHUNK_BYTES);
    const code = BigInt(chunk.code);
    if (code < 0n || code > MAX_UINT) {
      throw new RangeError('the code must be an unsigned 64-bit integer');
    }
    bytes[0] = CHUNK.reset;
    new DataView(bytes.buffer).setBigUint64(1, code, true);
    return bytes;
  }
  checkBytes(chunk.bytes);
  const { length } = chunk.bytes;
  if (length > 0xffff_ffff) throw new RangeError('a chunk must be shorter than 2^32 bytes');
  // The first byte stays 0, which is `CHUNK.payload`.
  const bytes = new Uint8Array(PAYLOAD_HEAD_BYTES + length);
  new DataView(bytes.buffer).setUint32(1, length, true);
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
  #end: 'fin' | 'reset' | undefined;
  #failure: WeidaDecodeError | undefined;

  /**
   * Decodes the next bytes, ignoring everything after a FIN or RESET.
   *
   * @throws {@link WeidaDecodeError} `pipe-chunk` if a chunk's kind is unknown. Framing is then
   * lost, so every later call throws too.
   */
  push(input: Uint8Array): readonly PipeEvent[] {
    if (this.#failure !== undefined) throw this.#failure;
    checkBytes(input);
    const events: PipeEvent[] = [];
    for (let i = 0; i < input.length && this.#end === undefined;) {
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
      this.#end = end?.type;
    }
    this.#position += input.length;
    return events;
  }

  /** Consumes one byte of a chunk's head, and returns the chunk if it ends the stream. */
  #readHead(byte: number, at: number): Exclude<PipeEvent, { type: 'payload' }> | undefined {
    const length = this.#head.push(byte);
    const kind = this.#head[0] ?? 0;
    if (kind > CHUNK.reset) {
      this.#failure = new WeidaDecodeError('pipe-chunk', at, 'W-054', `unknown chunk kind ${kind}`);
      throw this.#failure;
    }
    if (kind === CHUNK.fin) return { type: 'fin' };
    if (kind === CHUNK.reset && length === RESET_CHUNK_BYTES) {
      return { type: 'reset', code: joinUint(this.#uint32At(5), this.#uint32At(1)) };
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
