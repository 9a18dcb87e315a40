// Puts an edit in its context. Its own text can begin and end in the middle of a line.
import type { Block, Excerpt } from '@aepkit/model/preview';

const CONTEXT_LINES = 3;
/** Context stops early at long lines, which would push the change out of a folded card. */
const MAX_CONTEXT_CHARS = 200;
/** If a changed line goes on for longer than this, only `CUT_LINE_CHARS` of it are kept. */
const MAX_LINE_CHARS = 2000;
const CUT_LINE_CHARS = 100;
const MAX_MATCHES = 200;
/** The limit for all replacements together, since each match repeats the new text. */
const MAX_REPLACEMENT_CHARS = 524_288;

/** Where an excerpt starts or ends in the file. */
interface Edge {
  readonly at: number;
  /** An ellipsis if that's in the middle of a line, and otherwise empty. */
  readonly mark: string;
}

/**
 * Returns every place where an edit applies, or undefined if there's none or too many. Agents
 * refuse an ambiguous edit, so several matches mean that it replaces them all.
 */
export function findExcerpts(file: string, edit: Block): Excerpt[] | undefined {
  const { content, before, after } = toReplacement(file, edit);
  if (before === '' || before === after) return undefined;
  const matches = findMatches(content, before);
  const isTooMuch =
    matches.length > MAX_MATCHES || matches.length * after.length > MAX_REPLACEMENT_CHARS;
  if (matches.length === 0 || isTooMuch) return undefined;

  let line = 1;
  let countedUntil = 0;
  return findRanges(content, matches, before.length).map(({ start, end, first }) => {
    const lead = content.slice(start.at, first);
    const rest = content.slice(first, end.at);
    const replaced = lead + rest.split(before).join(after);
    const firstLine = line + countBreaks(content.slice(countedUntil, start.at));
    line = firstLine + countBreaks(replaced);
    countedUntil = end.at;
    const withMarks = (text: string): string => (start.mark + text + end.mark).toWellFormed();
    return { line: firstLine, before: withMarks(lead + rest), after: withMarks(replaced) };
  });
}

/** Agents keep a file's CRLF line endings, whichever kind the edit is written with. */
function toReplacement(file: string, { before = '', text, deletesLineBreak }: Block) {
  const hasCrlf = file.includes('\r\n');
  const normalize = (value: string): string => (hasCrlf ? value.replaceAll('\r\n', '\n') : value);
  const content = normalize(file);
  const target = normalize(before);
  const takesBreak = deletesLineBreak && /[^\n]$/.test(target) && content.includes(`${target}\n`);
  return { content, before: takesBreak ? `${target}\n` : target, after: normalize(text) };
}

/** Stops after one match too many. */
function findMatches(content: string, text: string): number[] {
  const matches: number[] = [];
  let at = content.indexOf(text);
  while (at >= 0 && matches.length <= MAX_MATCHES) {
    matches.push(at);
    at = content.indexOf(text, at + text.length);
  }
  return matches;
}

/** Joins matches whose contexts touch. `first` is a range's first match. */
function findRanges(content: string, matches: readonly number[], length: number) {
  const ranges: { start: Edge; end: Edge; first: number }[] = [];
  for (const match of matches) {
    const start = findStart(content, match);
    const end = findEnd(content, match + length);
    const last = ranges.at(-1);
    if (last !== undefined && start.at <= last.end.at + 1) last.end = end;
    else ranges.push({ start, end, first: match });
  }
  return ranges;
}

function findStart(content: string, match: number): Edge {
  const lead = content.slice(Math.max(0, match - MAX_LINE_CHARS - MAX_CONTEXT_CHARS - 1), match);
  const { chars, mark } = measureContext(lead.split('\n').reverse());
  return { at: match - chars, mark };
}

function findEnd(content: string, matchEnd: number): Edge {
  const rest = content.slice(matchEnd, matchEnd + MAX_LINE_CHARS + MAX_CONTEXT_CHARS + 1);
  const { chars, mark } = measureContext(rest.split('\n'));
  return { at: matchEnd + chars, mark };
}

/** Returns how much to show on one side of a match, given the lines there, nearest first. */
function measureContext([ownLine = '', ...lines]: readonly string[]) {
  if (ownLine.length > MAX_LINE_CHARS) return { chars: CUT_LINE_CHARS, mark: '…' };
  let contextChars = 0;
  for (const { length } of lines.slice(0, CONTEXT_LINES)) {
    if (contextChars + length + 1 > MAX_CONTEXT_CHARS) break;
    contextChars += length + 1;
  }
  return { chars: ownLine.length + contextChars, mark: '' };
}

function countBreaks(text: string): number {
  return text.split('\n').length - 1;
}
