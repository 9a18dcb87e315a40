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
  if (!ROLES.includes(preamble.role)) {
    throw new TypeError('the role must be control, transfer or reverse');
  }
  return Uint8Array.of(ROLES.indexOf(preamble.role) + 1, ...preamble.token);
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
