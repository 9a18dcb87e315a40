/** A kind of secret or of personal data: how to find it, and examples that the tests run. */
export type Rule = RuleBase & (Matched | Followed | Nested);

interface RuleBase {
  /**
   * Examples. `⟦…⟧` marks the secret. `{a20}` stands for 20 characters of a token, so that secret
   * scanners ignore this file.
   */
  readonly secret: readonly string[];
  /** Similar examples without a secret. They stay unchanged. */
  readonly harmless: readonly string[];
  /** Name of the secrets, in the plural. */
  readonly finds: string;
  /** The rule is skipped for a string in which this pattern matches nowhere. */
  readonly needs?: RegExp;
  /**
   * A match counts only if this pattern occurs earlier in the same shell command, such as `curl`
   * before its flags.
   */
  readonly command?: RegExp;
  /** AEP-0003 §9.4 demands the rule, so it also removes placeholders such as `<password>`. */
  readonly isRequired?: boolean;
  /** Its matches are remembered even if they look like words or identifiers. */
  readonly isCertain?: boolean;
  /** Decides about a value that was found. Default: every value but a placeholder is a secret. */
  readonly accepts?: (value: string, context: Context) => boolean;
}

interface Matched {
  /** Matches the secret itself. Global. */
  readonly match: RegExp;
  readonly before?: undefined;
  readonly read?: undefined;
}

interface Followed {
  /**
   * Matches the text before the secret. Global or sticky. A sticky one is tried only where `needs`
   * matches.
   */
  readonly before: RegExp;
  /** Matches the secret. Sticky. Default: a value as shells, code and settings files write it. */
  readonly value?: RegExp;
  readonly match?: undefined;
  readonly read?: undefined;
}

interface Nested {
  /** Matches the start of a block. Global or sticky, as for other rules. */
  readonly before: RegExp;
  /** Finds the secrets of the block. `before` has matched the text `match`, which ends at `at`. */
  readonly read: (text: string, at: number, match: string) => Block;
  readonly match?: undefined;
}

/** Text that can have several secrets, such as a table. */
export interface Block {
  readonly secrets: readonly Span[];
  /** The offset up to which the text was read. */
  readonly end: number;
}

/** The text around a value, up to 400 characters on each side. */
export interface Context {
  /** The text that `match` or `before` matched. */
  readonly match: string;
  readonly before: string;
  readonly after: string;
  /** The value's own line up to the value, or the last 120 characters of that. */
  readonly lead: string;
  /** Whether a quotation mark comes directly before the value. */
  readonly isQuoted: boolean;
}

/** The place of a value in a string. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

interface Value extends Span {
  /** The offset after the closing quote, or `end` if there is none. */
  readonly next: number;
}

/** An opening quote, with the prefix of a string in Python or C#: `rb"`, `$@"`. */
const OPENING = /(?:[bBrRuUfF@$]{1,2}(?=["'`]))?(["'`“‘«])/y;
const CLOSING: Readonly<Record<string, string>> = { '“': '”', '‘': '’', '«': '»' };
/**
 * Ends a value without quotes: the next pair of a list (`&name=`), the closing quote of a
 * surrounding string, an escape such as `\n` or `^@`, or a tag.
 */
const STOP =
  /(?:[&;,]\s?|\\[nrt])["']?[\w.$-]{1,40}["']?\s?[=:]|["'`](?=[\s,;)}\]:>]|$)|\^@|\\+[nrt](?![\w-])|\\+["'`]|<\/?\w/iy;
/** Characters that never end a value. U+E000 stands for JSON that find-edits.ts has masked. */
const PLAIN = /[\w.+/=~\uE000-]+/y;
const TRAILING = /[,;)}\]>.?:\\\r\n]+$/;
const CONTINUED = /\\\r?\n/y;
/** A block of YAML: all lines indented like the first one. */
const BLOCK = /[|>][+-]?\d?[ \t]*\r?\n([ \t]+)(?=\S)[^\n]*(?:\r?\n\1[^\n]*|\r?\n[ \t]*(?=\r?\n))*/y;
/**
 * Joins a value to the next part: `"a" + "b"`. In `password: string = "b"`, the first part is the
 * type, and `=` joins the real value.
 */
const JOINT =
  /[ \t]*(?:(?:\+|\.{1,2}|->|\|\||\?\?|\bor\b|\\\r?\n)[ \t]*(?=["'`])|=[ \t]*(?![=>]))/y;
const MAX_PARTS = 16;

/**
 * Matches a sticky expression at a place, or a global one from there on. Its `lastIndex` is then
 * the end of the match.
 */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/**
 * Returns the value at `at` as shells, code and settings files write it, with all parts that are
 * joined to it. Reads each character once.
 */
export function writtenValue(text: string, at: number): Span[] {
  const block = matchAt(BLOCK, text, at);
  if (block !== null) {
    const indent = block[1] ?? '';
    const secondLine = text.indexOf('\n', at) + 1;
    return [{ start: secondLine + indent.length, end: BLOCK.lastIndex }];
  }
  let part = partAt(text, at);
  const parts = [part];
  while (
    parts.length < MAX_PARTS &&
    part.next > part.start &&
    matchAt(JOINT, text, part.next) !== null
  ) {
    part = partAt(text, JOINT.lastIndex);
    parts.push(part);
  }
  return parts;
}

function partAt(text: string, at: number): Value {
  let mark = matchAt(OPENING, text, at)?.[1];
  if (mark === undefined) return wordAt(text, at, at);
  let start = OPENING.lastIndex;
  // Three quotes start a string of several lines, as in Python and TOML.
  if (text.startsWith(mark + mark, start)) {
    start += 2;
    mark = mark.repeat(3);
  }
  const end = closingAt(text, start, mark);
  const next = end + (text.startsWith(CLOSING[mark] ?? mark, end) ? mark.length : 0);
  // A shell reads `"a b"c` as one word.
  const continues = mark.length === 1 && next > end && /[\w$]/.test(text.charAt(next));
  return continues ? wordAt(text, at, next) : { start, end, next };
}

/** Returns the start of the closing mark. Without one, the value ends with its line. */
function closingAt(text: string, from: number, mark: string): number {
  const close = CLOSING[mark] ?? mark;
  for (let at = from; at < text.length; at += 1) {
    if (text[at] === '\\') at += 1;
    else if (text.startsWith(close, at) || (text[at] === '\n' && mark.length === 1)) return at;
  }
  return text.length;
}

/**
 * Reads a value without quotes from `from` on. `start` is earlier if the value began with a quoted
 * part.
 */
function wordAt(text: string, start: number, from: number): Value {
  let at = from;
  while (at < text.length && !/[\s\0]/.test(text.charAt(at))) {
    const character = text.charAt(at);
    const skipped = matchAt(PLAIN, text, at) ?? matchAt(CONTINUED, text, at);
    if (skipped !== null) {
      at += skipped[0].length;
      continue;
    }
    if ((at > from || character === '\\') && matchAt(STOP, text, at) !== null) break;
    // A quoted part inside the value may contain spaces, as in `str("a b")`.
    const closing = at > from && /["'`]/.test(character) ? closingAt(text, at + 1, character) : -1;
    at = closing > 0 && text[closing] === character ? closing + 1 : at + 1;
  }
  // Up to 8 punctuation marks at the end belong to the text around the value.
  const tail = text.slice(Math.max(from + 1, at - 8), at);
  const end = at - (TRAILING.exec(tail)?.[0].length ?? 0);
  return { start, end, next: end };
}
