import { createRequire } from 'node:module';
import { styleText } from 'node:util';

// A terminal obeys control characters, and other programs write the Events. So these are escaped:
// C0, DEL, C1, line and paragraph separators, marks that change the direction of text, and
// invisible characters, which make different words look the same. Joiners of emoji stay.
const UNSAFE =
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff\u{e0000}-\u{e007f}]/gu;

/**
 * Returns text that is safe to print in a terminal: control characters and invisible ones become
 * escapes.
 */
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
  let kept = '';
  // The ellipsis takes one column.
  let width = 1;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    width += stringWidth(segment);
    if (width > columns) break;
    kept += segment;
  }
  return `${kept}…`;
}

/**
 * Truncates or pads a string to exactly this many columns. Chinese characters and emoji take two.
 */
export function column(text: string, columns: number): string {
  const cut = clip(text, columns);
  return cut + ' '.repeat(Math.max(0, columns - stringWidth(cut)));
}

const style = (name: Parameters<typeof styleText>[0]) => (text: string) => styleText(name, text);

/** Functions that colour a string if standard output is a terminal, and `NO_COLOR` is not set. */
export const paint = {
  dim: style('dim'),
  bold: style('bold'),
  yellow: style('yellow'),
  red: style('red'),
  green: style('green'),
  cyan: style('cyan'),
};

/** Returns JSON text with all digits of integers beyond 2^53, which are `bigint` values here. */
export function exactJson(value: object): string {
  // Node has `JSON.rawJSON` since version 21, but the types of TypeScript lack it.
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'bigint' ? rawJSON(member.toString()) : member,
  );
}

/** Escapes user or agent text and puts it on one line, for a table cell. */
export function oneLine(text: string): string {
  return escapeText(text.replace(/[ \t\r\n]+/g, ' ').trim());
}

/** Returns a local time as `2026-01-31 08:00:00`, which is the Swedish format. */
export function formatTime(ms: number): string {
  return new Date(ms).toLocaleString('sv-SE');
}

/**
 * Returns the beginning of a session id, enough to find the session. Some ids need 13 characters:
 * UUIDv7, ULIDs and timestamps begin with the time, `ses_…` with a prefix.
 */
export function shortId(id: string): string {
  const hasLongPrefix = /^(?:[\da-f]{8}-[\da-f]{4}-7|[a-z]+_|\d{13}|0[\dA-Z]{25}$)/.test(id);
  return escapeText(id.slice(0, hasLongPrefix ? 13 : 8));
}
