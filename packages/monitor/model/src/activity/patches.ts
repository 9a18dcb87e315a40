// Converts the formats that agents use for changes into hunks.
import { diffArrays } from 'diff';

import { TRUNCATION_MARKER } from './truncation.js';

/** Consecutive lines of a unified diff. */
export interface Hunk {
  /** Its first line's number before and after the change, counting from 1, or null if unknown. */
  readonly oldStart: number | null;
  readonly newStart: number | null;
  /**
   * Each begins with `+`, `-` or a space, and has no line ending. As in Git, the last line of a
   * file may be followed by `\ No newline at end of file`.
   */
  readonly lines: readonly string[];
}

/** All values of {@link DiffForm}. */
export const DIFF_FORMS = [
  'exact',
  'dedented',
  'patch',
  'replace',
  'replace-all',
  'excerpt',
  'write',
  'cut',
  'unlisted',
  'secret',
] as const;

/**
 * How much the hunks of a diff can be trusted.
 *
 * | Form          | The hunks are                                                            |
 * | ------------- | ------------------------------------------------------------------------ |
 * | `exact`       | whole lines, with their numbers                                          |
 * | `dedented`    | the same, but the agent may have removed the indentation they all share  |
 * | `patch`       | whole lines, without numbers                                             |
 * | `replace`     | a text and its replacement, which can begin and end inside a line        |
 * | `replace-all` | the same, for every occurrence                                           |
 * | `excerpt`     | some text that changed, somewhere in the file                            |
 * | `write`       | the new content of a file. What it held before, if it existed, is unknown |
 * | `cut`         | incomplete, because of a size limit or redaction                         |
 * | `unlisted`    | empty, because the agent didn't report the lines                         |
 * | `secret`      | empty, because the file is one such as `.env`                            |
 */
export type DiffForm = (typeof DIFF_FORMS)[number];

/** What a call does to one file. A move is two diffs: `deleted`, then `added` with `from`. */
export interface FileDiff {
  /** As the agent wrote it: absolute, or relative to its folder. */
  readonly path: string;
  readonly change: 'added' | 'modified' | 'deleted';
  /** Where the file was moved from. The hunks are relative to that file. */
  readonly from?: string | undefined;
  readonly form: DiffForm;
  readonly hunks: readonly Hunk[];
  /** The file's length before the edit, if known, which reveals changes made between edits. */
  readonly linesBefore?: number | undefined;
}

/** The part of a {@link FileDiff} that describes its lines. */
export type DiffText = Pick<FileDiff, 'form' | 'hunks'>;

/** Both counts are null unless they're exact. */
export interface LineCounts {
  readonly linesAdded: number | null;
  readonly linesRemoved: number | null;
}

export const NO_COUNTS: LineCounts = { linesAdded: null, linesRemoved: null };

/** The lines that some hunks add and remove, however far those can be trusted. */
interface HunkCounts {
  readonly linesAdded: number;
  readonly linesRemoved: number;
}

/** Git's marker for a last line without a line ending. */
export const NO_NEWLINE = '\\ No newline at end of file';
/** How each placeholder for redacted text begins. */
export const REDACTED = '[REDACTED:';

/** Diffing more changes takes too long, so every line then counts as replaced. */
const MAX_CHANGED_LINES = 1000;
const CONTEXT_LINES = 3;
const COUNTABLE_FORMS = new Set<DiffForm>(['exact', 'dedented', 'patch']);

const FILE_HEADING = /^\*\*\* (?<action>Add|Update|Delete) File: (?<path>.+)$/;
const MOVE_HEADING = '*** Move to: ';
const HUNK_HEADING = /^@@ -(\d{1,9})(?:,(\d+))? \+(\d{1,9})(?:,(\d+))? @@/;

export function countLines(hunks: readonly Hunk[]): HunkCounts {
  const lines = hunks.flatMap((hunk) => hunk.lines);
  const count = (sign: string): number => lines.filter((line) => line.startsWith(sign)).length;
  return { linesAdded: count('+'), linesRemoved: count('-') };
}

/** Returns a diff's counts if it has every changed line, whole, and no others. */
export function keepIfExact(form: DiffForm, counts: HunkCounts): LineCounts {
  const { linesAdded, linesRemoved } = counts;
  const mayBeCoarse =
    linesAdded > 0 && linesRemoved > 0 && linesAdded + linesRemoved > MAX_CHANGED_LINES;
  return COUNTABLE_FORMS.has(form) && !mayBeCoarse ? counts : NO_COUNTS;
}

/** Adds up the line counts of different files. The sum is only known if all of them are. */
export function sumLines(files: readonly LineCounts[]): LineCounts {
  if (files.some(({ linesAdded }) => linesAdded === null)) return NO_COUNTS;
  return {
    linesAdded: files.reduce((sum, { linesAdded }) => sum + (linesAdded ?? 0), 0),
    linesRemoved: files.reduce((sum, { linesRemoved }) => sum + (linesRemoved ?? 0), 0),
  };
}

/**
 * Splits a file into lines. A last line that lacks a line ending is marked with a trailing `\n`, so
 * that it differs from the same text with one.
 */
export function splitFile(text: string): string[] {
  const lines = text.split(/\r?\n/);
  const last = lines.pop() ?? '';
  return last === '' ? lines : [...lines, `${last}\n`];
}

/** The reverse of {@link splitFile}. */
export function joinFile(lines: readonly string[]): string {
  return lines.map((line) => (line.endsWith('\n') ? line.slice(0, -1) : `${line}\n`)).join('');
}

/** Returns a hunk's lines in the format of {@link splitFile}, but with their signs. */
export function readLines({ lines }: Hunk): string[] {
  return lines.flatMap((line, index) => {
    if (line.startsWith('\\')) return [];
    return lines[index + 1]?.startsWith('\\') === true ? `${line}\n` : line;
  });
}

function writeLines(lines: readonly string[]): string[] {
  return lines.flatMap((line) => (line.endsWith('\n') ? [line.slice(0, -1), NO_NEWLINE] : line));
}

/** Diffs two lists with `===`, and returns every line with its sign. */
export function compareLines<Line>(
  before: readonly Line[],
  after: readonly Line[],
  toText: (line: Line) => string,
): string[] {
  const changes = diffArrays([...before], [...after], { maxEditLength: MAX_CHANGED_LINES });
  const sign = (mark: string, lines: readonly Line[]) => lines.map((line) => mark + toText(line));
  if (changes === undefined) return [...sign('-', before), ...sign('+', after)];
  return changes.flatMap(({ added, removed, value }) => {
    if (added) return sign('+', value);
    return sign(removed ? '-' : ' ', value);
  });
}

/** Splits the result of {@link compareLines} into hunks, starting at the given line numbers. */
export function toHunks(lines: readonly string[], oldStart = 1, newStart = 1): Hunk[] {
  const hunks: (Hunk & { readonly lines: string[] })[] = [];
  let oldNumber = oldStart;
  let newNumber = newStart;
  let previous = -Infinity;
  for (const [index, line] of lines.entries()) {
    const context = lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1);
    if (context.some((other) => !other.startsWith(' '))) {
      if (index > previous + 1) hunks.push({ oldStart: oldNumber, newStart: newNumber, lines: [] });
      hunks.at(-1)?.lines.push(line);
      previous = index;
    }
    if (!line.startsWith('+')) oldNumber += 1;
    if (!line.startsWith('-')) newNumber += 1;
  }
  return hunks.map((hunk) => ({
    oldStart: hunk.lines.every((line) => line.startsWith('+')) ? null : hunk.oldStart,
    newStart: hunk.lines.every((line) => line.startsWith('-')) ? null : hunk.newStart,
    lines: writeLines(hunk.lines),
  }));
}

/** Returns the hunks between two versions of a whole file. */
export function compareFiles(before: string, after: string): Hunk[] {
  return toHunks(compareLines(splitFile(before), splitFile(after), String));
}

/**
 * Returns a hunk that replaces one string with another at an unknown position. Joining either
 * side's lines with newlines gives back exactly that string.
 */
export function compareTexts(before: string, after: string): Hunk {
  const split = (text: string): string[] => text.split(/\r?\n/);
  const lines = compareLines(before === '' ? [] : split(before), split(after), String);
  return { oldStart: null, newStart: null, lines };
}

/** Returns the diff of a file that is created, or deleted, with this content. */
export function wholeFile(path: string, change: 'added' | 'deleted', text: string): FileDiff {
  const hunks = change === 'added' ? compareFiles('', text) : compareFiles(text, '');
  return { path, change, form: 'exact', hunks };
}

/** Returns the two diffs of a file that is moved, and changed by `text`. */
export function moveFile(from: string, path: string, text: DiffText): FileDiff[] {
  return [
    { path: from, change: 'deleted', form: 'unlisted', hunks: [] },
    { path, change: 'added', from, form: text.form, hunks: text.hunks },
  ];
}

/** Parses the `*** Begin Patch` format that OpenAI's models write. */
export function parseFilePatch(patch: string): FileDiff[] {
  return patch.split(/\r?\n(?=\*\*\* \w+ File: )/).flatMap((section): FileDiff[] => {
    const [heading = '', ...lines] = section.split(/\r?\n/);
    const { action = '', path } = FILE_HEADING.exec(heading.trim())?.groups ?? {};
    if (path === undefined) return [];
    if (action === 'Delete') return [{ path, change: 'deleted', form: 'unlisted', hunks: [] }];

    const end = lines.findIndex((line) => line.startsWith('*** End Patch'));
    // The tool ignores line numbers, so those that a model writes can be wrong.
    const hunks = parseHunks(end < 0 ? lines : lines.slice(0, end)).map((hunk) => ({
      oldStart: null,
      newStart: action === 'Add' ? 1 : null,
      lines: hunk.lines,
    }));
    if (action === 'Add') return [{ path, change: 'added', form: 'exact', hunks }];
    if (lines[0]?.startsWith(MOVE_HEADING) !== true) {
      return [{ path, change: 'modified', form: 'patch', hunks }];
    }
    const form = hunks.length === 0 ? 'exact' : 'patch';
    return moveFile(path, lines[0].slice(MOVE_HEADING.length).trim(), { form, hunks });
  });
}

/**
 * Writes hunks as the lines of a unified diff. A side without lines starts at 0, as in Git, and so
 * does a side whose numbers are unknown.
 */
export function formatHunks(hunks: readonly Hunk[]): string[] {
  return hunks.flatMap((hunk) => {
    const [oldLines, newLines] = hunkSize(hunk);
    const heading = `@@ -${hunk.oldStart ?? 0},${oldLines} +${hunk.newStart ?? 0},${newLines} @@`;
    return [heading, ...hunk.lines];
  });
}

/** Parses one file's unified diff. It's `cut` if a hunk's length doesn't match its header. */
export function parseUnifiedDiff(diff: string): DiffText {
  const lines = diff.replace(/\r?\n$/, '').split(/\r?\n/);
  const first = lines.findIndex((line) => HUNK_HEADING.test(line));
  const hunks = first < 0 ? [] : parseHunks(lines.slice(first));
  const sizes = lines.flatMap((line) => {
    const [heading, , oldLines = 1, , newLines = 1] = HUNK_HEADING.exec(line) ?? [];
    return heading === undefined ? [] : [oldLines, newLines];
  });
  return { form: sizes.join() === hunks.flatMap(hunkSize).join() ? 'exact' : 'cut', hunks };
}

/** Returns how many lines a hunk covers in the old file, and in the new one. */
function hunkSize({ lines }: Hunk): [oldLines: number, newLines: number] {
  const count = (sign: RegExp): number => lines.filter((line) => sign.test(line)).length;
  return [count(/^[- ]/), count(/^[+ ]/)];
}

function parseHunks(lines: readonly string[]): Hunk[] {
  let hunk = startHunk('');
  const hunks = [hunk];
  for (const line of lines) {
    // What follows a gap would get the wrong line numbers.
    if (line === TRUNCATION_MARKER) break;
    if (line.startsWith('@@')) {
      hunk = startHunk(line);
      hunks.push(hunk);
    } else if (/^[+\- ]|^$/.test(line)) {
      // Models leave out the space before an empty line.
      hunk.lines.push(line === '' ? ' ' : line);
    } else if (line === NO_NEWLINE) {
      hunk.lines.push(line);
    }
  }
  return hunks.filter((each) => each.lines.length > 0);
}

function startHunk(heading: string): Hunk & { readonly lines: string[] } {
  const [, before, , after] = HUNK_HEADING.exec(heading) ?? [];
  return { oldStart: Number(before) || null, newStart: Number(after) || null, lines: [] };
}
