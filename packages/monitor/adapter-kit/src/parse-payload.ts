import {
  countJsonValues,
  endOfString,
  ignoreErrors,
  type JsonLimits,
  type JsonValue,
  tryParseJson,
} from '@aepkit/utils';

import { AdapterError } from './errors.js';

/** Redaction and digests need about a kilobyte for each value, so this is below the default. */
const PAYLOAD_LIMITS: JsonLimits = { maxValues: 100_000 };
/** In a payload that exceeds the limits, lists and objects beyond these are left out. */
const MAX_KEPT_VALUES = 1000;
const MAX_KEPT_DEPTH = 32;
const OMITTED = '"[OMITTED:too-large]"';

/** How a parsed payload differs from what the agent sent. */
type Damage = 'oversized' | 'repaired';
const damages = new WeakMap<object, Damage>();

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
 * A payload with more than 100,000 values or 256 levels loses its large lists and objects, and its
 * call is stored without content. A hook can't answer a call that was repaired or shortened.
 *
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

  // Errors of the parser are not passed on, because they quote the payload.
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

/**
 * Parses JSON that an agent has put into a string of a payload. Returns undefined if it is invalid,
 * or exceeds the limits of a payload.
 */
export function parseEmbedded(text: string): JsonValue | undefined {
  return tryParseJson(text, PAYLOAD_LIMITS);
}

/** Returns how a result of {@link parsePayload} differs from its text. Undefined if it doesn't. */
export function findDamage(payload: unknown): Damage | undefined {
  return damages.get(payload as object);
}

function isWithinLimits(text: string): boolean {
  return ignoreErrors(() => countJsonValues(text, PAYLOAD_LIMITS)) !== undefined;
}

/** A list or an object that is being read. */
interface Container {
  readonly start: number;
  /** Number of parts that were left out before it began. */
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
