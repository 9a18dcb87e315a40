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
  // JSON starts with a character of ASCII, so a zero byte after it shows UTF-16 (RFC 4627 §3).
  const text = typeof payload === 'string' ? payload : new TextDecoder(payload[1] === 0 || (payload[0] === 0xff && payload[1] === 0xfe) ? 'utf-16le' : 'utf-8').decode(payload);
  // JSON allows control characters between values only, where they are white space.
  for (const repair of [() => text, () => withoutCutMember(text.replace(/\p{Cc}/gu, ' '))]) {
    try {
      return parse(repair());
    } catch {
      // The message would quote the payload.
    }
  }
  throw new AdapterError('invalid-payload', '$', 'must be JSON');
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
    const character = text[at];
    if (character === '"') {
      do at = text.indexOf('"', at + 1);
      while (at > 0 && isEscaped(text, at));
      if (at < 0) break;
    } else if (character === ',') {
      end = at;
    } else if (character === '{' || character === '[') {
      closing.push(character === '{' ? '}' : ']');
      end = at + 1;
    } else if (character === '}' || character === ']') {
      closing.pop();
      end = at + 1;
    }
  }
  return text.slice(0, end) + closing.reverse().join('');
}

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0;
  while (text[at - 1 - backslashes] === '\\') backslashes += 1;
  return backslashes % 2 === 1;
}

function isRounded(value: number, source: string | undefined): boolean {
  if (source === undefined || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return false;
  return !Number.isFinite(value) || String(BigInt(value)) !== source;
}
