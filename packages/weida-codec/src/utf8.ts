/** First byte of the replacement character U+FFFD in UTF-8. */
const REPLACEMENT_LEAD = 0xef;
const MAX_ASCII = 0x7f;
const PRINTABLE_ASCII = /^[ -~]*$/;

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
  return PRINTABLE_ASCII.test(text) ? text.length : new TextEncoder().encode(text).length;
}

/** Up to this length, building the string directly is faster than the decoder. */
const MAX_SHORT_BYTES = 24;
const CHUNK_BYTES = 8;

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

/** Decodes `bytes[from..to)`, or returns `undefined` if it isn't ASCII. */
function decodeShortAscii(bytes: Uint8Array, from: number, to: number): string | undefined {
  let text = '';
  for (let at = from; at < to; at += CHUNK_BYTES) {
    const chunk = decodeAsciiChunk(bytes, at, to - at);
    if (chunk === undefined) return undefined;
    text = at === from ? chunk : text + chunk;
  }
  return text;
}

/**
 * Decodes up to eight bytes with one call of `fromCharCode`, or returns `undefined` if they aren't
 * ASCII. A loop makes header decoding 10% slower.
 */
// eslint-disable-next-line complexity -- an unrolled hot loop
function decodeAsciiChunk(bytes: Uint8Array, at: number, length: number): string | undefined {
  const a = bytes[at] ?? 0;
  if (a > MAX_ASCII) return undefined;
  if (length === 1) return String.fromCharCode(a);
  const b = bytes[at + 1] ?? 0;
  if (b > MAX_ASCII) return undefined;
  if (length === 2) return String.fromCharCode(a, b);
  const c = bytes[at + 2] ?? 0;
  if (c > MAX_ASCII) return undefined;
  if (length === 3) return String.fromCharCode(a, b, c);
  const d = bytes[at + 3] ?? 0;
  if (d > MAX_ASCII) return undefined;
  if (length === 4) return String.fromCharCode(a, b, c, d);
  const e = bytes[at + 4] ?? 0;
  if (e > MAX_ASCII) return undefined;
  if (length === 5) return String.fromCharCode(a, b, c, d, e);
  const f = bytes[at + 5] ?? 0;
  if (f > MAX_ASCII) return undefined;
  if (length === 6) return String.fromCharCode(a, b, c, d, e, f);
  const g = bytes[at + 6] ?? 0;
  if (g > MAX_ASCII) return undefined;
  if (length === 7) return String.fromCharCode(a, b, c, d, e, f, g);
  const h = bytes[at + 7] ?? 0;
  if (h > MAX_ASCII) return undefined;
  return String.fromCharCode(a, b, c, d, e, f, g, h);
}
