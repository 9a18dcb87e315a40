// `JSON.parse` silently accepts duplicate members, lone surrogates and any depth. Finding them
// token by token (inspect-text.ts) is slow. The two fast checks here, `isCompact` and
// `isProvenByCount`, prove for most inputs that there are none.
import { isEscaped, type JsonValue } from '@aepkit/utils';

import { walkDepth } from './json-issue.js';

const QUOTE = 0x22;
const SPACE = 0x20;
const EIGHT = 0x38;
const LOWER_CASE_BIT = 0x20;
const LOWER_D = 0x64;
const LOWER_U = 0x75;
/** A member takes two quotes, a colon, and a comma or the closing brace. */
export const MEMBER_PUNCTUATION = 4;

/**
 * Whether a text is provably the shortest JSON for its value, given the value's `compactLength`. If
 * so, it has no whitespace between tokens and hides nothing that `JSON.parse` drops. `false` is
 * inconclusive.
 *
 * An escape spells one UTF-16 unit in two or six characters. Once those extra characters are
 * discounted, every string takes exactly its length plus two quotes, so no text for the value can
 * be shorter, and a dropped member would make it longer.
 */
export function isCompact(text: string, expectedLength: number | undefined): boolean {
  if (expectedLength === undefined) return false;
  let length = text.length;
  // Backslashes only occur in strings, so each one found here starts an escape. Advancing by two
  // skips over an escaped backslash.
  for (let index = text.indexOf('\\'); index !== -1; index = text.indexOf('\\', index + 2)) {
    const isUnicodeEscape = text.charCodeAt(index + 1) === LOWER_U;
    if (isUnicodeEscape && isSurrogateEscape(text, index)) return false;
    length -= (isUnicodeEscape ? '\\uXXXX'.length : '\\n'.length) - 1;
  }
  return length === expectedLength && text.isWellFormed();
}

/** Whether the escape `\uXXXX` at `index` is a surrogate: it starts with D8 to DF. */
function isSurrogateEscape(text: string, index: number): boolean {
  return (
    (text.charCodeAt(index + 2) | LOWER_CASE_BIT) === LOWER_D && text.charCodeAt(index + 3) >= EIGHT
  );
}

/**
 * Whether a JSON text provably hides nothing that `JSON.parse` drops: too many levels, duplicate
 * members or lone surrogates. `false` proves nothing.
 *
 * In the text, the name of each member ends with an unescaped quote, optional whitespace and a
 * colon. Let C be the number of such places, T the number of members in the text and V the number
 * of members in the value. Then C ≥ T ≥ V, and T = V only if no member was dropped. So C = V proves
 * that none was. C is too high if a string starts with a colon. That is rare, and then nothing is
 * proved.
 */
export function isProvenByCount(text: string, value: JsonValue, maxDepth: number): boolean {
  const members = countMembers(value, walkDepth(maxDepth));
  return members !== undefined && countNameEnds(text) === members && text.isWellFormed();
}

/** Counts places where a name may end: an unescaped quote, optional whitespace, a colon. */
function countNameEnds(text: string): number {
  let count = 0;
  for (let index = text.indexOf(':'); index !== -1; index = text.indexOf(':', index + 1)) {
    let last = index - 1;
    while (last > 0 && text.charCodeAt(last) <= SPACE) last -= 1;
    if (text.charCodeAt(last) === QUOTE && !isEscaped(text, last)) count += 1;
  }
  return count;
}

/**
 * Returns the length of the shortest JSON text for a value, with each escape counted as one
 * character. It has no whitespace, each member once, and each number in its shortest form. Returns
 * `undefined` for more than `levelsLeft` levels, for a number that an exponent might shorten, and
 * for one beyond ±(2^53−1), which may have been rounded.
 */
export function compactLength(value: unknown, levelsLeft: number): number | undefined {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value === 'number') return numberLength(value);
  if (typeof value === 'boolean') return value ? 'true'.length : 'false'.length;
  if (value === null) return 'null'.length;
  if (typeof value !== 'object' || levelsLeft <= 0) return undefined;
  return Array.isArray(value)
    ? arrayLength(value, levelsLeft - 1)
    : objectLength(value, levelsLeft - 1);
}

function numberLength(value: number): number | undefined {
  const magnitude = Math.abs(value);
  if (magnitude > Number.MAX_SAFE_INTEGER) return undefined;
  // JavaScript writes a fraction with as few digits as possible. From 0.01 on, an exponent saves
  // nothing.
  if (!Number.isInteger(value)) return magnitude >= 0.01 ? String(value).length : undefined;
  // 1e3 is shorter than 1000, and 12e3 is shorter than 12000. With fewer zeros at the end, an
  // exponent saves nothing.
  if (magnitude > 0 && magnitude % 1000 === 0) return undefined;
  let length = value < 0 ? 2 : 1;
  for (let bound = 10; magnitude >= bound; bound *= 10) length += 1;
  return length;
}

function arrayLength(items: readonly unknown[], levelsLeft: number): number | undefined {
  // The opening bracket, and a comma or the closing bracket after each item.
  let length = 1 + Math.max(items.length, 1);
  for (const item of items) {
    const itemLength = compactLength(item, levelsLeft);
    if (itemLength === undefined) return undefined;
    length += itemLength;
  }
  return length;
}

function objectLength(object: object, levelsLeft: number): number | undefined {
  let length = '{'.length;
  for (const name in object) {
    // An inherited member could make up for a dropped one.
    if (!Object.prototype.hasOwnProperty.call(object, name)) continue;
    const valueLength = compactLength((object as Record<string, unknown>)[name], levelsLeft);
    if (valueLength === undefined) return undefined;
    length += name.length + MEMBER_PUNCTUATION + valueLength;
  }
  return Math.max(length, '{}'.length);
}

/**
 * Returns the number of members in a value and everything in it, or `undefined` if it has a lone
 * surrogate or more levels than `levelsLeft`.
 */
function countMembers(value: unknown, levelsLeft: number): number | undefined {
  if (typeof value === 'string') return value.isWellFormed() ? 0 : undefined;
  if (typeof value !== 'object' || value === null) return 0;
  if (levelsLeft <= 0) return undefined;
  return Array.isArray(value)
    ? countInArray(value, levelsLeft - 1)
    : countInObject(value, levelsLeft - 1);
}

function countInArray(items: readonly unknown[], levelsLeft: number): number | undefined {
  let count = 0;
  for (const item of items) {
    const nested = countMembers(item, levelsLeft);
    if (nested === undefined) return undefined;
    count += nested;
  }
  return count;
}

function countInObject(object: object, levelsLeft: number): number | undefined {
  let count = 0;
  for (const name in object) {
    if (!Object.prototype.hasOwnProperty.call(object, name)) continue;
    const nested = countMembers((object as Record<string, unknown>)[name], levelsLeft);
    if (nested === undefined || !name.isWellFormed()) return undefined;
    count += 1 + nested;
  }
  return count;
}
