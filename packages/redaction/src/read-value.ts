import { matchAt, type Span } from './rule.js';

interface Value extends Span {
  /** The offset after the closing quote, or `end` if there is none. */
  readonly next: number;
}

/** An opening quote, with an optional Python or C# string prefix: `rb"`, `$@"`. */
const OPENING = /(?:[bBrRuUfF@$]{1,2}(?=["'`]))?(["'`“‘«])/y;
const CLOSING: Readonly<Record<string, string>> = { '“': '”', '‘': '’', '«': '»' };
/**
 * What ends an unquoted value: the next pair (`&name=`), an enclosing string's closing quote, an
 * escape such as `\n` or `^@`, or a tag.
 */
const STOP =
  /(?:[&;,]\s?|\\[nrt])["']?[\w.$-]{1,40}["']?\s?[=:]|["'`](?=[\s,;)}\]:>]|$)|\^@|\\+[nrt](?![\w-])|\\+["'`]|<\/?\w/iy;
/** Characters that never end a value. U+E000 stands for JSON that find-edits.ts has masked. */
const PLAIN = /[\w.+/=~\uE000-]+/y;
const TRAILING = /[,;)}\]>.?:\\\r\n]+$/;
const MAX_TRAILING_CHARS = 8;
const CONTINUED = /\\\r?\n/y;
/** A YAML block scalar. */
const BLOCK = /[|>][+-]?\d?[ \t]*\r?\n([ \t]+)(?=\S)[^\n]*(?:\r?\n\1[^\n]*|\r?\n[ \t]*(?=\r?\n))*/y;
/**
 * Joins a value to the next part: `"a" + "b"`. In `password: string = "b"`, the first part is the
 * type, and `=` joins the real value.
 */
const CONCATENATION =
  /[ \t]*(?:(?:\+|\.{1,2}|->|\|\||\?\?|\bor\b|\\\r?\n)[ \t]*(?=["'`])|=[ \t]*(?![=>]))/y;
const MAX_PARTS = 16;

/**
 * Reads the value at `offset` in one pass, following the quoting rules of shells, source code and
 * config files. Returns one span for each concatenated part.
 */
export function readValue(text: string, offset: number): Span[] {
  const block = matchAt(BLOCK, text, offset);
  if (block !== null) {
    const indent = block[1] ?? '';
    const secondLine = text.indexOf('\n', offset) + 1;
    return [{ start: secondLine + indent.length, end: BLOCK.lastIndex }];
  }
  let part = readPart(text, offset);
  const parts = [part];
  while (
    parts.length < MAX_PARTS &&
    part.next > part.start &&
    matchAt(CONCATENATION, text, part.next) !== null
  ) {
    part = readPart(text, CONCATENATION.lastIndex);
    parts.push(part);
  }
  return parts;
}

function readPart(text: string, offset: number): Value {
  let quote = matchAt(OPENING, text, offset)?.[1];
  if (quote === undefined) return readWord(text, offset, offset);
  let start = OPENING.lastIndex;
  // Triple quotes start a multi-line string in Python and TOML.
  if (text.startsWith(quote + quote, start)) {
    start += 2;
    quote = quote.repeat(3);
  }
  const end = findClosingQuote(text, start, quote);
  const next = end + (text.startsWith(CLOSING[quote] ?? quote, end) ? quote.length : 0);
  // A shell reads `"a b"c` as one word.
  const continues = quote.length === 1 && next > end && /[\w$]/.test(text.charAt(next));
  return continues ? readWord(text, offset, next) : { start, end, next };
}

/** Finds the closing quote, or the end of the line if there isn't one. */
function findClosingQuote(text: string, from: number, quote: string): number {
  const close = CLOSING[quote] ?? quote;
  for (let offset = from; offset < text.length; offset += 1) {
    if (text[offset] === '\\') offset += 1;
    else if (text.startsWith(close, offset) || (text[offset] === '\n' && quote.length === 1)) {
      return offset;
    }
  }
  return text.length;
}

/** Reads unquoted text at `from`. `start` is earlier if the value began with a quoted part. */
function readWord(text: string, start: number, from: number): Value {
  let offset = from;
  while (offset < text.length && !/[\s\0]/.test(text.charAt(offset))) {
    const character = text.charAt(offset);
    const skipped = matchAt(PLAIN, text, offset) ?? matchAt(CONTINUED, text, offset);
    if (skipped !== null) {
      offset += skipped[0].length;
      continue;
    }
    if ((offset > from || character === '\\') && matchAt(STOP, text, offset) !== null) break;
    // A quoted part inside the value may contain spaces, as in `str("a b")`.
    const closing =
      offset > from && /["'`]/.test(character) ? findClosingQuote(text, offset + 1, character) : -1;
    offset = closing > 0 && text[closing] === character ? closing + 1 : offset + 1;
  }
  // Trailing punctuation belongs to the surrounding text.
  const tail = text.slice(Math.max(from + 1, offset - MAX_TRAILING_CHARS), offset);
  const end = offset - (TRAILING.exec(tail)?.[0].length ?? 0);
  return { start, end, next: end };
}
