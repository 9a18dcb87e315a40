import { createRequire } from 'node:module';
import { styleText } from 'node:util';

// Events are untrusted and terminals act on control characters, so we escape C0, DEL, C1, line and
// paragraph separators, bidi controls, and invisible characters that could disguise a word. Emoji
// joiners are kept.
const UNSAFE_UNITS =
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff]/;
/** Skips whole surrogate pairs, except for tags. That makes it several times slower. */
const UNSAFE = new RegExp(`${UNSAFE_UNITS.source}|[\\u{e0000}-\\u{e007f}]`, 'gu');

/** Escapes control and invisible characters, so that text is safe to print in a terminal. */
export function escapeText(text: string): string {
  if (!UNSAFE_UNITS.test(text)) return text;
  return text.replace(UNSAFE, (char) => {
    const code = char.codePointAt(0) ?? 0;
    if (code > 0xffff) return `\\u{${code.toString(16)}}`;
    return code < 256
      ? `\\x${code.toString(16).padStart(2, '0')}`
      : `\\u${code.toString(16).padStart(4, '0')}`;
  });
}

/** Whether a text is safe to print, and takes one column for each code unit. */
export function isPlain(text: string): boolean {
  return /^[ -~…]*$/.test(text);
}

type Measure = (text: string) => number;
let measure: Measure | undefined;
let segmenter: Intl.Segmenter | undefined;
/** The widths of single code units, so it has at most 65,536 entries. */
const unitWidths = new Map<string, number>();

/** Returns the number of columns that a string takes in a terminal. */
export function stringWidth(text: string): number {
  if (isPlain(text)) return text.length;
  // Loading the library takes longer than starting Node, and most commands do not need it.
  measure ??= (createRequire(import.meta.url)('string-width') as { default: Measure }).default;
  return measure(text);
}

function graphemeWidth(grapheme: string): number {
  const known = unitWidths.get(grapheme);
  if (known !== undefined) return known;
  const width = stringWidth(grapheme);
  if (grapheme.length === 1) unitWidths.set(grapheme, width);
  return width;
}

/** Truncates a string to a number of columns with an ellipsis, never splitting a character. */
export function clip(text: string, columns: number): string {
  if (isPlain(text.slice(0, columns + 1))) {
    return text.length <= columns ? text : `${text.slice(0, Math.max(0, columns - 1))}…`;
  }
  // Color codes take no room, which only shows when the text is measured as a whole.
  if (text.includes('\u001b') && stringWidth(text) <= columns) return text;

  segmenter ??= new Intl.Segmenter();
  let width = 0;
  let end = 0;
  for (const { segment } of segmenter.segment(text)) {
    width += graphemeWidth(segment);
    if (width > columns) return `${text.slice(0, end)}…`;
    // The ellipsis takes the last column.
    if (width < columns) end += segment.length;
  }
  return text;
}

/**
 * Truncates or pads a string to exactly this many columns. Chinese characters and emoji take two.
 */
export function clipOrPad(text: string, columns: number): string {
  const clipped = clip(text, columns);
  return clipped + ' '.repeat(Math.max(0, columns - stringWidth(clipped)));
}

const style = (name: Parameters<typeof styleText>[0]) => (text: string) => styleText(name, text);

/** Text styles, applied only if stdout is a terminal and `NO_COLOR` isn't set. */
export const paint = {
  dim: style('dim'),
  bold: style('bold'),
  yellow: style('yellow'),
  red: style('red'),
  green: style('green'),
  cyan: style('cyan'),
  magenta: style('magenta'),
};

/** Escapes user or agent text and puts it on one line, for a table cell. */
export function oneLine(text: string): string {
  return escapeText(text.replace(/[ \t\r\n]+/g, ' ').trim());
}
