// A comment on lines of a diff: where it belongs, and how it reads in a prompt.
import type { Line } from '@aepkit/preview/lines';
import { cutText } from '@aepkit/utils';

/** Lines of one file. `part` is the index of a diff, for a file whose edits are shown in order. */
export interface Place {
  readonly part: number;
  readonly start: number;
  readonly end: number;
}

type QuotedLine = Pick<Line, 'type' | 'text' | 'number' | 'oldNumber'>;

/** What a comment is about, as it was when the comment was written. */
export interface Quote {
  readonly file: string;
  readonly lines: readonly QuotedLine[];
  /** The line above, which tells equal lines apart. */
  readonly above: string | undefined;
  readonly place: Place;
}

export interface Comment extends Quote {
  readonly id: string;
  readonly text: string;
}

/** It comes first, so no message, path or code can make the prompt a command such as `/clear`. */
export const REVIEW_HEADING = 'I reviewed your changes. Lines after ">" quote the diff.';

const MAX_QUOTED_LINES = 21;
const MAX_LINE_CHARS = 300;
/** A shorter quote, such as `}`, could be any line. */
const DISTINCT_CHARS = 12;
/** Indented, a quote is code in Markdown. Otherwise both `+` and `-` would become a bullet. */
const QUOTE = '>     ';
const SIGNS = { added: '+', removed: '-', same: ' ', hunk: '…' };

/** A terminal obeys control characters, and invisible ones could hide an instruction. */
const UNSAFE = /(?!\t)[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;
/** Agents attach the file after an `@`, without asking. */
const MENTION = /(?<![\w'"])@/g;
/** They also attach an image whose path ends a line or precedes a path, backslashes aside. */
const IMAGE =
  /\.(?=\\?(?:p\\?n\\?g|j\\?p\\?(?:e\\?)?g|g\\?i\\?f|w\\?e\\?b\\?p)['"]?(?:\s*$| \/| [a-z]:\\))/gi;

export function quoteLines(file: string, diff: readonly Line[], place: Place): Quote {
  const lines = diff
    .slice(place.start, place.end + 1)
    .map(({ type, text, number, oldNumber }) => ({ type, text, number, oldNumber }));
  return { file, lines, above: diff[place.start - 1]?.text, place };
}

/** Returns where the quoted lines are now. Undefined if they've changed, or aren't shown. */
export function findPlace(
  { lines, above, place }: Quote,
  diffs: readonly (readonly Line[])[],
): Place | undefined {
  const matches = diffs.flatMap((diff, part) =>
    [...diff.keys()]
      .filter((start) => lines.every((line, offset) => isSameLine(line, diff[start + offset])))
      .map((start) => ({ part, start, end: start + lines.length - 1 })),
  );
  const isDistinct = lines.some(({ text }) => text.trim().length >= DISTINCT_CHARS);
  if (matches.length === 1 && isDistinct) return matches[0];
  const distance = ({ part, start }: Place): number =>
    Math.abs(part - place.part) * 1e6 + Math.abs(start - place.start);
  return matches
    .filter(({ part, start }) => diffs[part]?.[start - 1]?.text === above)
    .sort((a, b) => distance(a) - distance(b))[0];
}

/** An added line is an unchanged one after the next review. */
function isSameLine(quoted: QuotedLine, line: Line | undefined): boolean {
  return line?.text === quoted.text && (line.type === 'removed') === (quoted.type === 'removed');
}

/** Returns `line 19`, `lines 18-20` or `removed line 14`. Undefined if the numbers are unknown. */
export function describeLines({ lines }: Pick<Quote, 'lines'>): string | undefined {
  const kept = lines.flatMap(({ number }) => number ?? []);
  const numbers = kept.length > 0 ? kept : lines.flatMap(({ oldNumber }) => oldNumber ?? []);
  if (numbers.length === 0) return undefined;
  const range =
    numbers.length === 1 ? `line ${numbers[0]}` : `lines ${numbers[0]}-${numbers.at(-1)}`;
  return kept.length > 0 ? range : `removed ${range}`;
}

/** Returns the reply for a review, with its comments in the order of the diff. */
export function formatReview(message: string, comments: readonly Comment[]): string {
  const sorted = comments.toSorted(
    (a, b) =>
      Number(a.file > b.file) - Number(a.file < b.file) ||
      a.place.part - b.place.part ||
      a.place.start - b.place.start,
  );
  const parts = sorted.map(
    (comment, index) =>
      `${index + 1}. ${cite(comment)}:\n${formatQuote(comment)}\n\n${comment.text.trim()}`,
  );
  return [REVIEW_HEADING, message.trim(), ...parts].filter(Boolean).join('\n\n');
}

/** The agent wrote these lines, and they arrive as the person's prompt. So each stays one line. */
export function formatQuote({ file, lines }: Quote): string {
  const all = lines.map((line) => {
    // The agent would take a placeholder for the real code.
    const text = line.text.includes('[REDACTED:')
      ? `… ${cite({ file, lines: [line] })} (redacted)`
      : `${SIGNS[line.type]} ${escapeCode(line.text)}`;
    return `${QUOTE}${text}`.trimEnd();
  });
  if (all.length <= MAX_QUOTED_LINES) return all.join('\n');
  const half = (MAX_QUOTED_LINES - 1) / 2;
  const gap = `${QUOTE}… ${all.length - 2 * half} more lines`;
  return [...all.slice(0, half), gap, ...all.slice(-half)].join('\n');
}

function cite(quote: Pick<Quote, 'file' | 'lines'>): string {
  return [escapePath(quote.file), describeLines(quote)].filter(Boolean).join(', ');
}

/** The agent chose the name too. In quotes, words in it can't pass for the person's. */
function escapePath(path: string): string {
  return /^[\w./+~[\]()-]+$/.test(path) ? path : `"${escapeCode(path.replaceAll('"', '\\"'))}"`;
}

function escapeCode(text: string): string {
  const safe = text.replace(UNSAFE, toCode).replace(MENTION, '\\@').replace(IMAGE, toCode);
  return safe.length > MAX_LINE_CHARS ? `${cutText(safe, MAX_LINE_CHARS)}…` : safe;
}

function toCode(char: string): string {
  return `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`;
}
