/** First byte of the replacement character U+FFFD in UTF-8. */
const REPLACEMENT_LEAD = 0xef;

/**
 * Throws `TypeError` if a value is not a `Uint8Array`. Otherwise, an `ArrayBuffer` would look empty, and a string like invalid data of the peer.
 * It accepts arrays of other realms, such as an iframe or `node:vm`.
 */
export function checkBytes(value: unknown): asserts value is Uint8Array {
  if (!isBytes(value)) throw new TypeError('the data must be a Uint8Array');
}

/** Returns whether a value is a `Uint8Array` of any realm. `instanceof` only knows our own. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || (ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]');
}

/** Returns the index of the first invalid character in bytes that are not valid UTF-8. */
export function invalidUtf8At(bytes: Uint8Array): number {
  // Decoding replaces that character, so the bytes first differ inside its replacement.
  const repaired = new TextEncoder().encode(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes));
  const difference = repaired.findIndex((byte, at) => byte !== bytes[at]);
  return repaired.lastIndexOf(REPLACEMENT_LEAD, difference);
}

/** Returns the length of a well-formed string in UTF-8, in bytes. */
export function utf8Length(text: string): number {
  // Printable ASCII takes one byte per character.
  return /^[ -~]*$/.test(text) ? text.length : new TextEncoder().encode(text).length;
}

/** Up to this length, building the string directly is faster than the decoder. */
const MAX_SHORT_BYTES = 24;

/** Created on first use, so that the package also loads where `TextDecoder` is missing. */
let decoder: { decode(bytes: Uint8Array): string } | undefined;

/** Returns the text in `bytes[from..to)`, or `undefined` if it is not valid UTF-8. */
export function readText(bytes: Uint8Array, from: number, to: number): string | undefined {
  const text = to - from <= MAX_SHORT_BYTES ? shortAscii(bytes, from, to) : undefined;
  if (text !== undefined) return text;
  // Despite its name, `ignoreBOM` keeps a byte-order mark. Topics are compared exactly.
  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes.subarray(from, to));
  } catch {
    return undefined;
  }
}

/** Returns the string in `bytes[from..to)`, or `undefined` if it is not ASCII. */
function shortAscii(bytes: Uint8Array, from: number, to: number): string | undefined {
  // An array that has its final length is filled fastest.
  const codes = new Array<number>(to - from);
  for (let at = from; at < to; at += 1) {
    const code = bytes[at] ?? 0;
    if (code > 0x7f) return undefined;
    codes[at - from] = code;
  }
  return String.fromCharCode(...codes);
}
