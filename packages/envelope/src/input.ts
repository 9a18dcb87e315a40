import { utf8Length } from '@aepkit/utils';

import { rejectText } from './errors.js';

/** Returns the input as a string. Throws `too-large` or `invalid-utf8`. */
export function decodeInput(input: string | Uint8Array | ArrayBuffer, maxBytes: number): string {
  if (typeof input !== 'string' && !isBinary(input)) {
    throw new TypeError(
      'pass JSON as a string or a Uint8Array. For an Event that is already an object, use wireEvent',
    );
  }
  if (isLargerThan(input, maxBytes)) rejectText('too-large', `more than ${maxBytes} bytes`);
  return typeof input === 'string' ? input : decodeUtf8(input);
}

/** Unlike `instanceof`, this also accepts bytes from another realm. */
function isBinary(input: { readonly byteLength?: number } | null | undefined): boolean {
  return typeof input?.byteLength === 'number';
}

/** Whether the input exceeds `maxBytes` as UTF-8, without encoding it. */
export function isLargerThan(input: string | Uint8Array | ArrayBuffer, maxBytes: number): boolean {
  if (typeof input !== 'string') return input.byteLength > maxBytes;
  // A UTF-16 unit needs one to three bytes, so the length alone decides for most strings.
  return input.length > maxBytes || (input.length * 3 > maxBytes && utf8Length(input) > maxBytes);
}

/** Created on first use, so that importing the package has no side effects. */
let decoder: { decode(bytes: Uint8Array | ArrayBuffer): string } | undefined;

/**
 * Decodes UTF-8 strictly, keeping a byte-order mark as U+FEFF.
 *
 * @throws {@link EnvelopeError} `invalid-utf8` if the bytes are malformed
 */
export function decodeUtf8(bytes: Uint8Array | ArrayBuffer): string {
  // Despite its name, `ignoreBOM` keeps the mark, so that parsing can reject it.
  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes);
  } catch {
    rejectText('invalid-utf8', 'the bytes are not UTF-8');
  }
}
