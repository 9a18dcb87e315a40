import { createRequire } from 'node:module';
import { styleText } from 'node:util';

// Events are untrusted and terminals act on control characters, so we escape C0, DEL, C1, line and
// paragraph separators, bidi controls, and invisible characters that could disguise a word. Emoji
// joiners are kept.
const UNSAFE =
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff\u{e0000}-\u{e007f}]/gu;

/** Escapes control and invisible characters, so that text is safe to print in a terminal. */
export function escapeText(text: string): string {
  return text.replace(UNSAFE, (char) => {
    const code = char.codePointAt(0) ?? 0;
    if (code > 0xffff) return `\\u{${code.toString(16)}}`;
    return code < 256
      ? `\\x${code.toString(16).padStart(2, '0')}`
      : `\\u${code.toString(16).padStart(4, '0')}`;
  });
}

type Measure = (text: string) => number;
let measure: Measure | undefined;

/** Returns the number of columns that a string takes in a terminal. */
export function stringWidth(text: string): number {
  if (/^[ -~…]*$/.test(text)) return text.length;
  // Loading the library takes longer than starting Node, and most commands do not need it.
  measure ??= (createRequire(import.meta.url)('string-width') as { default: Measure }).default;
  return measure(text);
}

/** Truncates a string to a number of columns with an ellipsis, never splitting a character. */
export function clip(text: string, columns: number): string {
  if (stringWidth(text) <= columns) return text;
  let prefix = '';
  // The ellipsis takes one column.
  let width = 1;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    width += stringWidth(segment);
    if (width > columns) break;
    prefix += segment;
  }
  return `${prefix}…`;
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
};

/** Like `JSON.stringify`, but writes `bigint` values as exact numbers. */
export function formatJson(value: object): string {
  // `JSON.rawJSON` exists since Node 21, but is missing from TypeScript's types.
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'bigint' ? rawJSON(member.toString()) : member,
  );
}

/** Escapes user or agent text and puts it on one line, for a table cell. */
export function oneLine(text: string): string {
  return escapeText(text.replace(/[ \t\r\n]+/g, ' ').trim());
}
