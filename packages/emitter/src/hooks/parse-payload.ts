import { ignoreErrors } from '@aepkit/envelope/internal';

import { AdapterError } from './errors.js';

/** A number with 16 digits or an exponent, which JavaScript may have to round. */
const MAYBE_ROUNDED = /[[:,]\s*-?\d(?:\d{15}|[\d.]*[eE])/;

/**
 * Parses the payload of a hook call. Throws {@link AdapterError} `invalid-payload`.
 *
 * An integer that JavaScript would round becomes a string of its digits, as RFC 8785 advises: ids of other programs have 18 and more.
 *
 * Programs between agent and hook can damage the text, and a repaired call is better than a lost one. So bytes that are not UTF-8 are replaced, and
 * control characters in strings become spaces. UTF-16 is read as well. If the text is cut off, its last member is left out.
 *
 * @example
 * parsePayload('{"id":1497549923779084388}') // { id: '1497549923779084388' }
 */
export function parsePayload(payload: string | Uint8Array): unknown {
  const text = typeof payload === 'string' ? payload : decode(payload);
  // Errors of the parser are not passed on, because they quote the payload.
  let value = ignoreErrors(() => parse(text));
  // JSON allows control characters between values only, where they are white space.
  if (value === undefined) value = ignoreErrors(() => parse(withoutCutMember(text.replace(/\p{Cc}/gu, ' '))));
  if (value === undefined) throw new AdapterError('invalid-payload', '$', 'must be JSON');
  return value;
}

/** UTF-16 starts with its byte-order mark, or has a zero byte after the first character, which is ASCII in JSON (RFC 4627 §3). */
function decode(bytes: Uint8Array): string {
  const isUtf16 = bytes[1] === 0 || (bytes[0] === 0xff && bytes[1] === 0xfe);
  return new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(bytes);
}

function parse(text: string): unknown {
  if (!MAYBE_ROUNDED.test(text)) return JSON.parse(text);
  // Browsers of before 2025 do not pass the source, and round.
  return JSON.parse(text, (_name: string, value: unknown, context?: { readonly source?: string }) => (typeof value === 'number' && isRounded(value, context?.source) ? context?.source : value));
}

/** Returns a JSON text up to its last complete member, and closes the lists and objects that are open there. */
function withoutCutMember(text: string): string {
  const closing: string[] = [];
  let end = 0;
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === '"') at = stringEnd(text, at);
    if (!',{}[]'.includes(character)) continue;
    if (character === '{' || character === '[') closing.push(character === '{' ? '}' : ']');
    if (character === '}' || character === ']') closing.pop();
    end = character === ',' ? at : at + 1;
  }
  return text.slice(0, end) + closing.reverse().join('');
}

/** Returns the index of the quote that closes a string, or the end of a cut text. Strings can have megabytes, and `indexOf` skips them fastest. */
function stringEnd(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}

function isRounded(value: number, source: string | undefined): boolean {
  if (source === undefined || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return false;
  return !Number.isFinite(value) || String(BigInt(value)) !== source;
}
