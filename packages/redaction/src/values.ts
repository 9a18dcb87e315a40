// Heuristics that judge a value by its shape alone.
import { mayBeReference } from './placeholders.js';

/**
 * Minimum lengths for {@link looksSecret}, by what precedes the value. The less a name says, the
 * longer the value has to be. They're tuned against the rules' examples and the test corpus.
 */
export const MIN_LENGTH = {
  /** `pwd`, once paths are ruled out. */
  pwd: 4,
  /** A name that clearly means a password or another credential. */
  password: 6,
  /** A list such as `tokens` or `secrets`. */
  listItem: 8,
  /** An environment variable such as `STRIPE_KEY`. */
  keyVariable: 10,
  /** A name such as `salt` or `sig`. */
  vagueName: 12,
  /** `key` or `auth`, which usually mean something else. */
  commonName: 20,
} as const;

/** Decodes to 300 characters. */
const MAX_BASE64_CHARS = 400;
const MIN_LETTERS_ONLY_LENGTH = 24;
/** The symbols that people add to a password. */
const SYMBOL = /[!@#$%^&*+=?~]/;

/**
 * Decodes base64, if the result is printable text. Only the first 300 characters are returned,
 * since callers just check its shape.
 */
export function decodeBase64(word: string): string | undefined {
  if (word.length % 4 !== 0 || !/^[A-Za-z0-9+/]{8,}={0,2}$/.test(word)) return undefined;
  const text = atob(word.slice(0, MAX_BASE64_CHARS));
  return /^[\t\n\r\x20-\x7e]{5,}$/.test(text) ? text : undefined;
}

export function hasBothCases(value: string): boolean {
  return /[a-z]/.test(value) && /[A-Z]/.test(value);
}

export function hasDigitOrSymbol(value: string): boolean {
  return /\d/.test(value) || SYMBOL.test(value);
}

const SETTING = new RegExp(
  `^(?:${[
    // Switches and choices.
    'true|false|yes|no|on|off|null|none|nil|undefined|all|any',
    'include|omit|same-origin|required|optional|(?:en|dis)abled',
    // Test results.
    'ok|fail(?:ed)?|pass(?:ed)?|skip(?:ped)?',
    // Ways to sign in.
    'basic|bearer|digest|oauth2?|oidc|ldap|saml',
    // Types.
    'string|str|bool(?:ean)?',
    // Numbers, percentages and object identifiers.
    String.raw`\d{1,5}%?|\d{1,5}(?:\.\d{1,5}){3,20}`,
  ].join('|')})$`,
  'i',
);

/** Whether a value is a word or number such as `true`, `optional` or `80%`. */
export function isSettingValue(value: string): boolean {
  return SETTING.test(value);
}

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
  if (hasDigitOrSymbol(value)) return true;
  // A letters-only value must be long and mixed-case, and must not look like an identifier.
  const isLongWord = value.length >= MIN_LETTERS_ONLY_LENGTH && /^[a-zA-Z]+$/.test(value);
  return isLongWord && hasBothCases(value) && !CAMEL_CASE.test(value);
}

const ALGORITHM = /^(?:base|sha|utf|oauth|http|md|pbkdf|argon|aes|[rhe]s|ed|ipv|[bs]crypt)-?\d/i;
const SIZE = /^\d{1,4}-(?:bit|byte|char|character|digit)s?$/i;
const SHORT_COMMIT_HASH = /^[0-9a-f]{7,12}$/;
const FLAG_PATH_OR_CODE = /^--|[/\\().:]/;

/** Whether a word in a sentence looks like a secret, and not like an algorithm or a commit. */
export function isSecretInProse(value: string): boolean {
  if (!looksSecret(value, MIN_LENGTH.password)) return false;
  return !ALGORITHM.test(value) && !SIZE.test(value) && !SHORT_COMMIT_HASH.test(value);
}

/** Whether a value looks like a secret even without a name. */
export function isStrong(value: string): boolean {
  if (!isSecretInProse(value) || FLAG_PATH_OR_CODE.test(value)) return false;
  return /\d/.test(value) && (SYMBOL.test(value) || hasBothCases(value));
}
