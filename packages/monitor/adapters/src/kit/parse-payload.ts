import {
  countJsonValues,
  endOfString,
  ignoreErrors,
  type JsonLimits,
  type JsonValue,
  parseJsonQuotingLongIds,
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
 * ```ts
 * parsePayload('{"id":1497549923779084388}') // { id: '1497549923779084388' }
 * ```
 */
export function parsePayload(payload: string | Uint8Array): unknown {
  const text = typeof payload === 'string' ? payload : decode(payload);
  const isOversized = !isWithinLimits(text);
  const json = isOversized ? withoutLargeParts(text) : text;
  if (isOversized && !isWithinLimits(json)) {
    throw new AdapterError('invalid-payload', '$', 'has too many fields');
  }

  // Discard parser errors, because they quote the payload.
  const intactValue = ignoreErrors(() => parseJsonQuotingLongIds(json));
  // Valid JSON has tabs and line breaks only between values, so replacing them with spaces is safe.
  const repair = (): unknown =>
    parseJsonQuotingLongIds(closeTruncatedJson(json.replace(/\p{Cc}/gu, ' ')));
  const value = intactValue === undefined ? ignoreErrors(repair) : intactValue;
  if (value === undefined) throw new AdapterError('invalid-payload', '$', 'must be JSON');
  if (value instanceof Object && (isOversized || intactValue === undefined)) {
    damages.set(value, isOversized ? 'oversized' : 'repaired');
  }
  return value;
}

/** Parses JSON embedded in a string, or returns undefined if it's invalid or too large. */
export function parseEmbedded(text: string): JsonValue | undefined {
  return isWithinLimits(text) ? ignoreErrors(() => parseJsonQuotingLongIds(text)) : undefined;
}

/** Returns how {@link parsePayload} had to alter a payload, if at all. */
export function findDamage(payload: unknown): Damage | undefined {
  return damages.get(payload as object);
}

function isWithinLimits(text: string): boolean {
  return ignoreErrors(() => countJsonValues(text, PAYLOAD_LIMITS)) !== undefined;
}

interface Container {
  readonly start: number;
  /** How many ranges had been omitted when it opened. */
  readonly omittedBefore: number;
  values: number;
}

/** Replaces the innermost lists and objects that are too large or too deep, but never the root. */
function withoutLargeParts(text: string): string {
  const omittedRanges: (readonly [start: number, end: number])[] = [];
  const stack: Container[] = [];
  let depth = 0;

  function close(end: number): void {
    const { start = 0, omittedBefore = 0, values = 0 } = stack.pop() ?? {};
    const parent = stack.at(-1);
    if (parent === undefined) return;
    if (values > MAX_KEPT_VALUES) omittedRanges.splice(omittedBefore, Infinity, [start, end]);
    else parent.values += values;
  }

  for (let offset = 0; offset < text.length; offset += 1) {
    const character = text[offset];
    const current = stack.at(-1);
    if (character === '"') {
      offset = endOfString(text, offset);
    } else if (character === '{' || character === '[') {
      depth += 1;
      const container = { start: offset, omittedBefore: omittedRanges.length, values: 1 };
      if (depth <= MAX_KEPT_DEPTH) stack.push(container);
    } else if (character === '}' || character === ']') {
      if (depth <= MAX_KEPT_DEPTH) close(offset + 1);
      depth = Math.max(0, depth - 1);
    }
    if (current === undefined) continue;
    if (depth > MAX_KEPT_DEPTH) current.values = Infinity;
    else if (character === ',') current.values += 1;
  }
  // The text may be cut off inside the part that made it too large.
  while (stack.length > 1) close(text.length);

  const segments = omittedRanges.map(([start], index) =>
    text.slice(omittedRanges[index - 1]?.[1] ?? 0, start),
  );
  return [...segments, text.slice(omittedRanges.at(-1)?.[1] ?? 0)].join(OMITTED);
}

/**
 * UTF-16 starts with its byte-order mark, or has a zero byte after the first character, which is
 * ASCII in JSON (RFC 4627 §3).
 */
function decode(bytes: Uint8Array): string {
  const isUtf16 = bytes[1] === 0 || (bytes[0] === 0xff && bytes[1] === 0xfe);
  return new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(bytes);
}

/** Trims JSON to its last complete value, and closes any open arrays and objects. */
function closeTruncatedJson(text: string): string {
  const closers: string[] = [];
  let end = 0;
  for (let offset = 0; offset < text.length; offset += 1) {
    const character = text.charAt(offset);
    if (character === '"') offset = endOfString(text, offset);
    if (!',{}[]'.includes(character)) continue;
    if (character === '{') closers.push('}');
    if (character === '[') closers.push(']');
    if (character === '}' || character === ']') closers.pop();
    end = character === ',' ? offset : offset + 1;
  }
  return text.slice(0, end) + closers.reverse().join('');
}
