// A local socket or named pipe has no streams, so a client opens one connection for each stream
// (weida §2.1). All connections of a client form a group. The server sends a secret group token on
// the first one, and the client repeats it on the others.
import { checkBytes } from './bytes.js';
import { WeidaDecodeError } from './errors.js';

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

const FIRST_BYTE = { control: 1, transfer: 2, reverse: 3 } as const;
const ROLES = Object.keys(FIRST_BYTE) as LocalPreamble['role'][];

/**
 * Encodes a local preamble: `0x01`, or `0x02` or `0x03` followed by the token.
 *
 * @throws RangeError if the token isn't 16 bytes long
 * @throws TypeError if the role is unknown, or the token isn't a `Uint8Array`
 */
export function encodeLocalPreamble(preamble: LocalPreamble): Uint8Array<ArrayBuffer> {
  if (!ROLES.includes(preamble.role)) {
    throw new TypeError('the role must be control, transfer or reverse');
  }
  if (preamble.role === 'control') return Uint8Array.of(FIRST_BYTE.control);
  checkBytes(preamble.token);
  if (preamble.token.length !== GROUP_TOKEN_BYTES) {
    throw new RangeError(`a group token must have ${GROUP_TOKEN_BYTES} bytes`);
  }
  return Uint8Array.of(FIRST_BYTE[preamble.role], ...preamble.token);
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
  const role = ROLES.find((each) => FIRST_BYTE[each] === bytes[0]);
  if (role === undefined) {
    throw new WeidaDecodeError('local-preamble', {
      offset: 0,
      clause: 'W-028',
      detail: `a local connection starts with the unknown byte ${bytes[0]}`,
    });
  }
  if (role === 'control') return { preamble: { role }, rest: bytes.subarray(1) };
  const end = 1 + GROUP_TOKEN_BYTES;
  return bytes.length < end
    ? undefined
    : { preamble: { role, token: bytes.subarray(1, end) }, rest: bytes.subarray(end) };
}
