/** First byte of the replacement character U+FFFD in UTF-8. */
const REPLACEMENT_LEAD = 0xef;

/**
 * Without this check, an `ArrayBuffer` would look empty, and a string would be reported as invalid
 * data from the peer.
 */
export function checkBytes(value: unknown): asserts value is Uint8Array {
  if (!isBytes(value)) throw new TypeError('the data must be a Uint8Array');
}

/** Unlike `instanceof`, also accepts arrays from other realms, such as an iframe or `node:vm`. */
export function isBytes(value: unknown): value is Uint8Array {
  return (
    value instanceof Uint8Array ||
    (ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]')
  );
}

/** Returns the index of the first invalid character in bytes that are not valid UTF-8. */
export function invalidUtf8At(bytes: Uint8Array): number {
  // Decoding replaces the invalid character with U+FFFD, so the first difference falls within that
  // replacement's three bytes.
  const repaired = new TextEncoder().encode(
    new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes),
  );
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
  const text = to - from <= MAX_SHORT_BYTES ? decodeShortAscii(bytes, from, to) : undefined;
  if (text !== undefined) return text;
  // Despite its name, `ignoreBOM` keeps a byte-order mark. The mark must stay, because strings such
  // as topics are compared exactly.
  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes.subarray(from, to));
  } catch {
    return undefined;
  }
}

/** Decodes `bytes[from..to)` eight bytes at a time, or returns `undefined` if it isn't ASCII. */
function decodeShortAscii(bytes: Uint8Array, from: number, to: number): string | undefined {
  let text = '';
  for (let at = from; at < to; at += 8) {
    const part = decodeAsciiChunk(bytes, at, to - at);
    if (part === undefined) return undefined;
    text = at === from ? part : text + part;
  }
  return text;
}

/**
 * Decodes `min(remaining, 8)` bytes from `at`, or returns `undefined` if they aren't ASCII.
 * Unrolled because a loop makes header decoding 10% slower.
 */
// eslint-disable-next-line complexity -- an unrolled hot loop
function decodeAsciiChunk(bytes: Uint8Array, at: number, remaining: number): string | undefined {
  const a = bytes[at] ?? 0;
  if (remaining === 1) return a > 0x7f ? undefined : String.fromCharCode(a);
  const b = bytes[at + 1] ?? 0;
  if (remaining === 2) return (a | b) > 0x7f ? undefined : String.fromCharCode(a, b);
  const c = bytes[at + 2] ?? 0;
  if (remaining === 3) return (a | b | c) > 0x7f ? undefined : String.fromCharCode(a, b, c);
  const d = bytes[at + 3] ?? 0;
  if (remaining === 4) return (a | b | c | d) > 0x7f ? undefined : String.fromCharCode(a, b, c, d);
  const e = bytes[at + 4] ?? 0;
  const firstFive = a | b | c | d | e;
  if (remaining === 5) return firstFive > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e);
  const f = bytes[at + 5] ?? 0;
  if (remaining === 6) {
    return (firstFive | f) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f);
  }
  const g = bytes[at + 6] ?? 0;
  if (remaining === 7) {
    return (firstFive | f | g) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g);
  }
  const h = bytes[at + 7] ?? 0;
  return (firstFive | f | g | h) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h);
}
