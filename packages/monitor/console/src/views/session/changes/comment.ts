// Anchors review comments to diff lines, and formats them as a prompt.
import type { Line } from '@aepkit/model/preview/lines';
import { cutText } from '@aepkit/utils';

import { toUnicodeEscape } from '../../../lib/format.js';

/** A range of diff lines. `part` selects the diff if the file's edits are shown separately. */
export interface LineRange {
  readonly part: number;
  readonly start: number;
  readonly end: number;
}

type QuotedLine = Pick<Line, 'type' | 'text' | 'number' | 'oldNumber'>;

/** A snapshot of the lines that a comment refers to. */
export interface Quote {
  readonly file: string;
  readonly lines: readonly QuotedLine[];
  /** The preceding line, used to tell identical matches apart. */
  readonly above: string | undefined;
  readonly place: LineRange;
}

export interface Comment extends Quote {
  readonly id: string;
  readonly text: string;
}

/** Starts every review, so that its content can't turn the prompt into a command like `/clear`. */
export const REVIEW_HEADING = 'I reviewed your changes. Lines after ">" quote the diff.';

const MAX_QUOTED_LINES = 21;
const MAX_LINE_CHARS = 300;
/** A shorter quote, such as `}`, could be any line. */
const DISTINCT_CHARS = 12;
/**
 * The indent makes it a Markdown code block. Otherwise, `+` and `-` would both render as bullets.
 */
const QUOTE_PREFIX = '>     ';
const SIGNS = { added: '+', removed: '-', same: ' ', hunk: '…' };

/** Terminals interpret control characters, and invisible ones could hide an instruction. */
const UNSAFE = /(?!\t)[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;
/** Agents attach any file that's mentioned with `@`, without asking. */
const MENTION = /(?<![\w'"])@/g;
/**
 * They also attach an image path that ends a line or precedes another path, ignoring backslashes.
 */
const IMAGE =
  /\.(?=\\?(?:p\\?n\\?g|j\\?p\\?(?:e\\?)?g|g\\?i\\?f|w\\?e\\?b\\?p)['"]?(?:\s*$| \/| [a-z]:\\))/gi;

export function quoteLines(file: string, diff: readonly Line[], place: LineRange): Quote {
  const lines = diff
    .slice(place.start, place.end + 1)
    .map(({ type, text, number, oldNumber }) => ({ type, text, number, oldNumber }));
  return { file, lines, above: diff[place.start - 1]?.text, place };
}

/**
 * Locates the quoted lines in the current diffs, or returns undefined if they're no longer there.
 */
export function locateQuote(
  { lines, above, place }: Quote,
  diffs: readonly (readonly Line[])[],
): LineRange | undefined {
  const matches = diffs.flatMap((diff, part) =>
    [...diff.keys()]
      .filter((start) => lines.every((line, offset) => isSameLine(line, diff[start + offset])))
      .map((start) => ({ part, start, end: start + lines.length - 1 })),
  );
  const isDistinct = lines.some(({ text }) => text.trim().length >= DISTINCT_CHARS);
  if (matches.length === 1 && isDistinct) return matches[0];
  const distance = (match: LineRange, axis: keyof LineRange): number =>
    Math.abs(match[axis] - place[axis]);
  return matches
    .filter(({ part, start }) => diffs[part]?.[start - 1]?.text === above)
    .sort(
      (a, b) =>
        distance(a, 'part') - distance(b, 'part') || distance(a, 'start') - distance(b, 'start'),
    )[0];
}

/** Treats added and unchanged lines alike, since additions become context after a review. */
function isSameLine(quoted: QuotedLine, line: Line | undefined): boolean {
  return line?.text === quoted.text && (line.type === 'removed') === (quoted.type === 'removed');
}

/** Returns `line 19`, `lines 18-20` or `removed line 14`, or undefined without line numbers. */
export function formatRange({ lines }: Pick<Quote, 'lines'>): string | undefined {
  const newNumbers = lines.flatMap(({ number }) => number ?? []);
  const numbers =
    newNumbers.length > 0 ? newNumbers : lines.flatMap(({ oldNumber }) => oldNumber ?? []);
  if (numbers.length === 0) return undefined;
  const range =
    numbers.length === 1 ? `line ${numbers[0]}` : `lines ${numbers[0]}-${numbers.at(-1)}`;
  return newNumbers.length > 0 ? range : `removed ${range}`;
}

/** Formats a review as a single reply, with its comments in diff order. */
export function formatReview(message: string, comments: readonly Comment[]): string {
  const sorted = comments.toSorted(
    (a, b) =>
      Number(a.file > b.file) - Number(a.file < b.file) ||
      a.place.part - b.place.part ||
      a.place.start - b.place.start,
  );
  const parts = sorted.map(
    (comment, index) =>
      `${index + 1}. ${formatLocation(comment)}:\n${formatQuote(comment)}\n\n${comment.text.trim()}`,
  );
  return [REVIEW_HEADING, message.trim(), ...parts].filter(Boolean).join('\n\n');
}

/** Escapes agent-written lines so that they can't break out of the quote and pose as the user. */
export function formatQuote({ file, lines }: Quote): string {
  const quotedLines = lines.map((line) => {
    // The agent would mistake a redaction marker for real code.
    const text = line.text.includes('[REDACTED:')
      ? `… ${formatLocation({ file, lines: [line] })} (redacted)`
      : `${SIGNS[line.type]} ${escapeCode(line.text)}`;
    return `${QUOTE_PREFIX}${text}`.trimEnd();
  });
  if (quotedLines.length <= MAX_QUOTED_LINES) return quotedLines.join('\n');
  const half = (MAX_QUOTED_LINES - 1) / 2;
  const gap = `${QUOTE_PREFIX}… ${quotedLines.length - 2 * half} more lines`;
  return [...quotedLines.slice(0, half), gap, ...quotedLines.slice(-half)].join('\n');
}

function formatLocation(quote: Pick<Quote, 'file' | 'lines'>): string {
  return [escapePath(quote.file), formatRange(quote)].filter(Boolean).join(', ');
}

/** The agent also controls file names, so quote any that could pass for the user's own words. */
function escapePath(path: string): string {
  return /^[\w./+~[\]()-]+$/.test(path) ? path : `"${escapeCode(path.replaceAll('"', '\\"'))}"`;
}

function escapeCode(text: string): string {
  const safe = text
    .replace(UNSAFE, toUnicodeEscape)
    .replace(MENTION, '\\@')
    .replace(IMAGE, toUnicodeEscape);
  return safe.length > MAX_LINE_CHARS ? `${cutText(safe, MAX_LINE_CHARS)}…` : safe;
}
