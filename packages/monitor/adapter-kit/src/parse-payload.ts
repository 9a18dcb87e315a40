import { endOfString, ignoreErrors } from '@aepkit/utils';

import { AdapterError } from './errors.js';

/**
 * Matches a number with at least 16 digits, or with an exponent. Text without one skips the slow
 * check of each number.
 */
const MAYBE_LARGE_NUMBER = /[[:,]\s*-?\d(?:\d{15}|[\d.]*[eE])/;

/**
 * Parses the payload of a hook call. Throws {@link AdapterError} `invalid-payload`.
 *
 * Ids of other programs can be integers with 18 digits, which JavaScript would round. Such an
 * integer becomes a string, as RFC 8785 advises. So does a number that would become infinite.
 *
 * Programs between agent and hook can damage the text, and a repaired call is better than a lost
 * one. So bytes that are not UTF-8 are replaced, and control characters in strings become spaces.
 * UTF-16 is read as well. If the text is cut off, its last member is left out.
 *
 * @example
 * parsePayload('{"id":1497549923779084388}') // { id: '1497549923779084388' }
 */
export function parsePayload(payload: string | Uint8Array): unknown {
  const text = typeof payload === 'string' ? payload : decode(payload);
  // Errors of the parser are not passed on, because they quote the payload.
  let value = ignoreErrors(() => parse(text));
  // Valid JSON has tabs and line breaks only between values, so replacing them with spaces is safe.
  if (value === undefined) {
    value = ignoreErrors(() => parse(withoutCutMember(text.replace(/\p{Cc}/gu, ' '))));
  }
  if (value === undefined) throw new AdapterError('invalid-payload', '$', 'must be JSON');
  return value;
}

/**
 * UTF-16 starts with its byte-order mark, or has a zero byte after the first character, which is
 * ASCII in JSON (RFC 4627 §3).
 */
function decode(bytes: Uint8Array): string {
  const isUtf16 = bytes[1] === 0 || (bytes[0] === 0xff && bytes[1] === 0xfe);
  return new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(bytes);
}

function parse(text: string): unknown {
  if (!MAYBE_LARGE_NUMBER.test(text)) return JSON.parse(text);
  // `context.source` is the number as it was written. Older JavaScript engines do not pass it, so
  // there the number is rounded.
  return JSON.parse(
    text,
    (_name: string, value: unknown, context?: { readonly source?: string }) =>
      typeof value === 'number' && losesDigits(value, context?.source) ? context?.source : value,
  );
}

/**
 * Returns a JSON text up to its last complete member, and closes the lists and objects that are
 * open there.
 */
function withoutCutMember(text: string): string {
  const closing: string[] = [];
  let end = 0;
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === '"') at = endOfString(text, at);
    if (!',{}[]'.includes(character)) continue;
    if (character === '{') closing.push('}');
    if (character === '[') closing.push(']');
    if (character === '}' || character === ']') closing.pop();
    end = character === ',' ? at : at + 1;
  }
  return text.slice(0, end) + closing.reverse().join('');
}

/**
 * Returns whether a number would become infinite, or is an integer that would be rounded. One with
 * a fraction or an exponent is not an id, and may be rounded.
 */
function losesDigits(value: number, source: string | undefined): boolean {
  if (source === undefined || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return false;
  return !Number.isFinite(value) || (/^-?\d+$/.test(source) && String(value) !== source);
}
