// Heuristics that judge a value by its shape alone.
import { mayBeReference } from './placeholders.js';

const MAX_BASE64_CHARS = 400;
const MIN_LETTERS_ONLY_LENGTH = 24;

/**
 * Decodes base64, if the result is printable text. Only the first 300 characters are returned,
 * since callers just check its shape.
 */
export function decodeBase64(word: string): string | undefined {
  if (word.length % 4 !== 0 || !/^[A-Za-z0-9+/]{8,}={0,2}$/.test(word)) return undefined;
  const text = atob(word.slice(0, MAX_BASE64_CHARS));
  return /^[\t\n\r\x20-\x7e]{5,}$/.test(text) ? text : undefined;
}

export const hasBothCases = (value: string): boolean => /[a-z]/.test(value) && /[A-Z]/.test(value);

/** A number, a date or a version. */
const NUMBER_OR_VERSION = /^v?\d+(?:[.:,/_-]\d+)*[a-z]{0,3}$/i;

const UUID_OR_ULID = /^(?:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|0[0-9A-HJKMNP-TV-Z]{25})$/i;

const CAMEL_CASE = /[a-z][A-Z][a-z]+[A-Z][a-z]/;

/**
 * Whether a value looks like a secret rather than a word, number, version, id, path or variable.
 */
export function looksSecret(value: string, minLength: number): boolean {
  if (value.length < minLength || /\s/.test(value) || mayBeReference(value)) return false;
  if (NUMBER_OR_VERSION.test(value) || UUID_OR_ULID.test(value)) return false;
  if (!/[a-zA-Z]/.test(value)) return false;
  if (/[\d!@#$%^&*+=?~]/.test(value)) return true;
  // A letters-only value must be long and mixed-case, and must not look like an identifier.
  const isLongWord = value.length >= MIN_LETTERS_ONLY_LENGTH && /^[a-zA-Z]+$/.test(value);
  return isLongWord && hasBothCases(value) && !CAMEL_CASE.test(value);
}

const ALGORITHM =
  /^(?:base|sha|utf|oauth|http|md|pbkdf|argon|aes|rs|hs|es|ed|ipv|bcrypt|scrypt)-?\d|^\d{1,4}-(?:bit|byte|char|character|digit)s?$/i;

/** Whether a word in a sentence looks like a secret, and not like an algorithm or a commit. */
export const isSecretInProse = (value: string): boolean =>
  looksSecret(value, 6) && !ALGORITHM.test(value) && !/^[0-9a-f]{7,12}$/.test(value);

/** Whether a value looks like a secret even without a name. */
export const isStrong = (value: string): boolean =>
  isSecretInProse(value) &&
  !/^--|[/\\().:]/.test(value) &&
  /\d/.test(value) &&
  (/[!@#$%^&*+=?~]/.test(value) || hasBothCases(value));
