// The rules also remove words and code, such as `await` in `token = await read()`. Removing those
// from all later text would make it unreadable, so only distinctive values are remembered.
import { CREDENTIAL } from './names.js';

const MIN_CHARS = 6;
/** Without a digit or a symbol, a shorter value could be a word or a name. */
const MIN_LETTERS = 20;
const MIN_RANDOM_LETTERS = 10;

/** Values that recur for other reasons, or that could cut a JSON string in half. */
const ORDINARY = new RegExp(
  [
    // Placeholders, and values that end in the middle of a string.
    String.raw`REDACTED|[\n\r\uE000\uE001…]|^["\\]|["\\]$|^(.)\1+$`,
    // Paths, URLs, files, flags, variables and templates.
    String.raw`^(?:[~.]{0,2}/[\w.-]+(?:/|$)|[A-Za-z]:\\|[a-z]+://|--|[$@#&*!][A-Za-z_]+\d?$|[$%#]?[{(<[]|%\w+%$)`,
    String.raw`^[\w./-]+\.(?:pem|key|crt|json|txt|ya?ml|toml|env|[cm]?[jt]s)$`,
    // Calls, indexes, generic types and chains of members.
    String.raw`^[!&*]?[A-Za-z_$][A-Za-z_$.?:]*\d{0,3}[A-Za-z_$.?:]*[([<]`,
    String.raw`^[!&*]?(?:[A-Za-z_$]+\d{0,2}[A-Za-z_$]*(?:[?!]?\.|->|::)#?)+[A-Za-z_$]+\d?[A-Za-z_$]*[!?]?$`,
    // Numbers, dates, versions, and types that are optional or end a sentence.
    String.raw`^v?[\d.:,/_+-]+(?:[eE][+-]?\d+|[a-z]{1,2})?$|^[A-Za-z]+[?|]$`,
  ].join('|'),
);
/** Technical terms with digits, which say nothing about a value that contains them. */
const TERM =
  /(?:base|sha|utf|oauth|http|md|pbkdf|argon|aes|[rhe]s|ed|ipv|x|u?int|float|bytes|python|node|postgres|mysql|redis|ubuntu|ec|s|v)-?\d{1,5}(?!\d)/i;
const NAME = new RegExp(CREDENTIAL, 'i');
const NUMBERED_NAME = new RegExp(`^(?:[a-z]+_)?(?:${CREDENTIAL}|key|user|test|value)_?\\d$`, 'i');
/** Words of a message such as "This field is required", which passphrases rarely have. */
const PROSE = /\b(?:is|are|not|the|an?|be|to|of|in|or|and|for|your?|must|please|this)\b/i;

/** Whether a secret is unlikely to appear in text for any other reason. */
export function isDistinctive(value: string): boolean {
  if (value.length < MIN_CHARS || ORDINARY.test(value) || NUMBERED_NAME.test(value)) return false;
  if (value.includes(' ')) return isPassphrase(value);

  // In a random string, a term is a coincidence. So only one is discounted.
  const rest = value.replace(TERM, '');
  if (/[A-Za-z]/.test(value) && /[\d!@#$%^&*+=?~]/.test(rest)) return true;
  if (/[^\0-\x7f]/.test(value)) return /[\d!@#$%^&*+=?~]/.test(value);
  if (isRandomLetters(value)) return true;
  // `correct-horse-battery-staple`, but neither `SOME_LONG_CONSTANT_NAME` nor `aLongVariableName`.
  return value.length >= MIN_LETTERS && /^[a-z\d-]+$/.test(value);
}

function isPassphrase(value: string): boolean {
  if (PROSE.test(value) || NAME.test(value)) return false;
  const words = value.split(' ');
  return words.length >= 4 || words.some(isDistinctive);
}

/** Names in code have whole words between their capitals. */
function isRandomLetters(value: string): boolean {
  const changes = value.match(/[a-z][A-Z]/g)?.length ?? 0;
  return (
    value.length >= MIN_RANDOM_LETTERS &&
    /^[A-Za-z\d]+$/.test(value) &&
    changes * 5.5 > value.length
  );
}
