import {
  countJsonValues,
  endOfString,
  ignoreErrors,
  type JsonLimits,
  type JsonValue,
  tryParseJson,
} from '@aepkit/utils';

import { AdapterError } from './errors.js';

/** Lower than the default, because redaction and digests use about a kilobyte per value. */
const PAYLOAD_LIMITS: JsonLimits = { maxValues: 100_000 };
/** In an oversized payload, arrays and objects beyond these limits are omitted. */
const MAX_KEPT_VALUES = 1000;
const MAX_KEPT_DEPTH = 32;
const OMITTED = '"[OMITTED:too-large]"';

/** How a parsed payload differs from what the agent sent. */
type Damage = 'oversized' | 'repaired';
const damages = new WeakMap<object, Damage>();

/** Matches a number with an exponent or 16 or more digits. Other text can skip the slow reviver. */
const MAYBE_LARGE_NUMBER = /[[:,]\s*-?\d(?:\d{15}|[\d.]*[eE])/;

/**
 * Parses a hook payload leniently.
 *
 * Integers that JavaScript would round, such as 18-digit ids, become strings, as RFC 8785 advises.
 * So do numbers that would overflow.
 *
 * The text can be damaged on its way to the hook, and a repaired call is better than a lost one.
 * Invalid UTF-8 is replaced, control characters in strings become spaces, UTF-16 is accepted, and
 * truncated text loses its last field.
 *
 * A payload with more than 100,000 values or 256 levels loses its large arrays and objects, and is
 * stored without content. A hook can't answer a call that was repaired or shortened.
 *
 * @throws {@link AdapterError} `invalid-payload` if the text is beyond repair
 * @example
 * parsePayload('{"id":1497549923779084388}') // { id: '1497549923779084388' }
 */
export function parsePayload(payload: string | Uint8Array): unknown {
  const text = typeof payload === 'string' ? payload : decode(payload);
  const isOversized = !isWithinLimits(text);
  const kept = isOversized ? withoutLargeParts(text) : text;
  if (isOversized && !isWithinLimits(kept)) {
    throw new AdapterError('invalid-payload', '$', 'has too many members');
  }

  // Discard parser errors, because they quote the payload.
  const whole = ignoreErrors(() => parse(kept));
  // Valid JSON has tabs and line breaks only between values, so replacing them with spaces is safe.
  const repair = (): unknown => parse(withoutCutMember(kept.replace(/\p{Cc}/gu, ' ')));
  const value = whole === undefined ? ignoreErrors(repair) : whole;
  if (value === undefined) throw new AdapterError('invalid-payload', '$', 'must be JSON');
  if (value instanceof Object && (isOversized || whole === undefined)) {
    damages.set(value, isOversized ? 'oversized' : 'repaired');
  }
  return value;
}

/** Parses JSON embedded in a string, or returns undefined if it's invalid or too large. */
export function parseEmbedded(text: string): JsonValue | undefined {
  return tryParseJson(text, PAYLOAD_LIMITS);
}

/** Returns how {@link parsePayload} had to alter a payload, if at all. */
export function findDamage(payload: unknown): Damage | undefined {
  return damages.get(payload as object);
}

function isWithinLimits(text: string): boolean {
  return ignoreErrors(() => countJsonValues(text, PAYLOAD_LIMITS)) !== undefined;
}

/** An array or object that's being scanned. */
interface Container {
  readonly start: number;
  /** How many ranges had been omitted when it opened. */
  readonly omittedBefore: number;
  values: number;
}

/** Replaces the innermost lists and objects that are too large or too deep, but never the root. */
function withoutLargeParts(text: string): string {
  const omitted: (readonly [start: number, end: number])[] = [];
  const open: Container[] = [];
  let depth = 0;

  function close(end: number): void {
    const { start = 0, omittedBefore = 0, values = 0 } = open.pop() ?? {};
    const parent = open.at(-1);
    if (parent === undefined) return;
    if (values > MAX_KEPT_VALUES) omitted.splice(omittedBefore, Infinity, [start, end]);
    else parent.values += values;
  }

  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    const current = open.at(-1);
    if (character === '"') {
      at = endOfString(text, at);
    } else if (character === '{' || character === '[') {
      depth += 1;
      const container = { start: at, omittedBefore: omitted.length, values: 1 };
      if (depth <= MAX_KEPT_DEPTH) open.push(container);
    } else if (character === '}' || character === ']') {
      if (depth <= MAX_KEPT_DEPTH) close(at + 1);
      depth = Math.max(0, depth - 1);
    }
    if (current === undefined) continue;
    if (depth > MAX_KEPT_DEPTH) current.values = Infinity;
    else if (character === ',') current.values += 1;
  }
  // The text may be cut off inside the part that made it too large.
  while (open.length > 1) close(text.length);

  const kept = omitted.map(([start], index) => text.slice(omitted[index - 1]?.[1] ?? 0, start));
  return [...kept, text.slice(omitted.at(-1)?.[1] ?? 0)].join(OMITTED);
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
  // `context.source` is the number's source text. Older engines don't provide it, and so round.
  return JSON.parse(
    text,
    (_name: string, value: unknown, context?: { readonly source?: string }) =>
      typeof value === 'number' && losesDigits(value, context?.source) ? context?.source : value,
  );
}

/** Trims JSON to its last complete value, and closes any open arrays and objects. */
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
 * Returns whether a number would overflow, or is an integer that would be rounded. Numbers with a
 * fraction or exponent aren't ids, so rounding them is fine.
 */
function losesDigits(value: number, source: string | undefined): boolean {
  if (source === undefined || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return false;
  return !Number.isFinite(value) || (/^-?\d+$/.test(source) && String(value) !== source);
}
