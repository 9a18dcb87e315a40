import { matchAt, type Span } from './rule.js';

interface Value extends Span {
  /** The offset after the closing quote, or `end` if there is none. */
  readonly next: number;
}

/** An opening quote, with an optional Python or C# string prefix: `rb"`, `$@"`. */
const OPENING = /(?:[bBrRuUfF@$]{1,2}(?=["'`]))?(["'`“‘«])/y;
const CLOSING: Readonly<Record<string, string>> = { '“': '”', '‘': '’', '«': '»' };
/** The next pair in a list, after its separator. */
const PAIR = String.raw`\s?["']?[\w.$-]{1,40}["']?\s?[=:]`;
/**
 * What an unquoted value can be embedded in. `opens` finds the evidence for that earlier on the
 * line, and `stop` is what then ends the value. O-85 in spec/aep-0003-bindings.md lists them.
 */
const ENCLOSURES: readonly { readonly opens: RegExp; readonly stop: RegExp }[] = [
  // A URL or a form. A `#` starts a fragment only after a path, and a comment anywhere else.
  {
    opens: /(?:[?&]|\/[^\s:/\\]*(?<!-)#)[\w.%[\]-]{1,64}=$/,
    stop: new RegExp(`(?:&amp;|&)${PAIR}`, 'y'),
  },
  // A connection string, and a list of pairs.
  { opens: /=[^;=]*;[\w .-]{1,64}=$/, stop: new RegExp(`;${PAIR}`, 'y') },
  { opens: /[=:][^,=:]*,[\w.-]{1,64}[=:]$/, stop: new RegExp(`,${PAIR}`, 'y') },
  // Markup.
  { opens: /<\/?\w/, stop: /<\/?\w/y },
  // A string. The lookbehind keeps a run of backslashes from being read again for each of them.
  {
    opens: /["'`]|\\[nrt]/,
    stop: new RegExp(
      String.raw`["'\x60](?=[\s,;)}\]:>]|$)|\\[nrt]${PAIR}|(?<!\\)\\+(?:[nrt](?![\w-])|["'\x60])`,
      'iy',
    ),
  },
  // The output of `cat -v`.
  { opens: /\^@/, stop: /\^@/y },
];
const ALL_STOPS = ENCLOSURES.map(({ stop }) => stop);
const MAX_LEAD_CHARS = 200;
/** An environment variable, or a setting that starts its line. Neither is likely to be code. */
const SETTING = /(?<=(?:^[\w.-]{1,128} ?[=:] ?|\b[A-Z][A-Z\d_]{1,128}=))/my;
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
 *
 * @param isRequired an unquoted value runs to the next space, unless its line shows an enclosure.
 *   Settings are always read that way. Other values may be code, and end at any enclosure's `stop`.
 */
export function readValue(text: string, offset: number, isRequired = false): Span[] {
  const block = matchAt(BLOCK, text, offset);
  if (block !== null) {
    const indent = block[1] ?? '';
    const secondLine = text.indexOf('\n', offset) + 1;
    return [{ start: secondLine + indent.length, end: BLOCK.lastIndex }];
  }
  const stops = findStops(text, offset, isRequired);
  let part = readPart(text, offset, stops);
  const parts = [part];
  while (
    parts.length < MAX_PARTS &&
    part.next > part.start &&
    matchAt(CONCATENATION, text, part.next) !== null
  ) {
    part = readPart(text, CONCATENATION.lastIndex, stops);
    parts.push(part);
  }
  return parts;
}

function findStops(text: string, offset: number, isRequired: boolean): readonly RegExp[] {
  if (!isRequired && matchAt(SETTING, text, offset) === null) return ALL_STOPS;
  const before = text.slice(Math.max(0, offset - MAX_LEAD_CHARS), offset);
  const lead = before.slice(before.lastIndexOf('\n') + 1);
  return ENCLOSURES.filter(({ opens }) => opens.test(lead)).map(({ stop }) => stop);
}

function readPart(text: string, offset: number, stops: readonly RegExp[]): Value {
  let quote = matchAt(OPENING, text, offset)?.[1];
  if (quote === undefined) return readWord(text, offset, offset, stops);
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
  return continues ? readWord(text, offset, next, stops) : { start, end, next };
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
function readWord(text: string, start: number, from: number, stops: readonly RegExp[]): Value {
  let offset = from;
  while (offset < text.length && !/[\s\0]/.test(text.charAt(offset))) {
    const character = text.charAt(offset);
    const skipped = matchAt(PLAIN, text, offset) ?? matchAt(CONTINUED, text, offset);
    if (skipped !== null) {
      offset += skipped[0].length;
      continue;
    }
    if ((offset > from || character === '\\') && matchesAny(stops, text, offset)) break;
    // A quoted part inside the value may contain spaces, as in `str("a b")`.
    const isOpening = offset > from && /["'`]/.test(character) && text[offset - 1] !== '\\';
    const closing = isOpening ? findClosingQuote(text, offset + 1, character) : -1;
    offset = closing > 0 && text[closing] === character ? closing + 1 : offset + 1;
  }
  // Trailing punctuation belongs to the surrounding text.
  const tail = text.slice(Math.max(from + 1, offset - MAX_TRAILING_CHARS), offset);
  const end = offset - (TRAILING.exec(tail)?.[0].length ?? 0);
  return { start, end, next: end };
}

function matchesAny(patterns: readonly RegExp[], text: string, offset: number): boolean {
  return patterns.some((pattern) => matchAt(pattern, text, offset) !== null);
}
