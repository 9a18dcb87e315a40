// Makes hunks from the forms in which agents describe a change.
import { diffArrays } from 'diff';

/** Lines of a unified diff that follow each other. */
export interface Hunk {
  /** Numbers of its first line before and after the change, from 1. Null if they are unknown. */
  readonly oldStart: number | null;
  readonly newStart: number | null;
  /** Each begins with `+`, `-` or a space. */
  readonly lines: readonly string[];
}

/** What a call does to one file. */
export interface FileDiff {
  /** As the agent wrote it: absolute, or relative to its folder. */
  readonly path: string;
  readonly change: 'added' | 'modified' | 'deleted';
  /** Empty if the agent does not report the lines. */
  readonly hunks: readonly Hunk[];
  /** Whether the lines were left out, because the file is one such as `.env`. */
  readonly isSecret?: boolean;
}

/** With more changed lines, the search takes too long. All lines then count as replaced. */
const MAX_CHANGED_LINES = 500;

const FILE_HEADING = /^\*\*\* (?<action>Add|Update|Delete) File: (?<path>.+)$/;
const MOVE_HEADING = '*** Move to: ';
const HUNK_HEADING = /^@@ -(?<before>\d{1,9})(?:,\d+)? \+(?<after>\d{1,9})(?:,\d+)? @@/;
const CHANGES: Readonly<Record<string, FileDiff['change']>> = { Add: 'added', Delete: 'deleted' };

/** Returns the hunk that replaces one text by another, at an unknown place in the file. */
export function compareTexts(before: string, after: string): Hunk {
  const oldLines = splitLines(before);
  const newLines = splitLines(after);
  const changes = diffArrays(oldLines, newLines, { maxEditLength: MAX_CHANGED_LINES });
  const lines = changes?.flatMap(({ added, removed, value }) => {
    if (added) return withSign('+', value);
    return withSign(removed ? '-' : ' ', value);
  });
  const replaced = (): string[] => [...withSign('-', oldLines), ...withSign('+', newLines)];
  return { oldStart: null, newStart: null, lines: lines ?? replaced() };
}

/** Returns the hunk that writes a whole file. */
export function addText(text: string): Hunk {
  return { oldStart: null, newStart: 1, lines: withSign('+', splitLines(text)) };
}

/**
 * Returns the files of a patch from `*** Begin Patch` to `*** End Patch`, as models of OpenAI write
 * it. A file that moves is deleted in one place, and added in another.
 */
export function parseFilePatch(patch: string): FileDiff[] {
  return patch.split(/\r?\n(?=\*\*\* \w+ File: )/).flatMap((section): FileDiff[] => {
    const [heading = '', ...lines] = section.split(/\r?\n/);
    const { action = '', path } = FILE_HEADING.exec(heading.trim())?.groups ?? {};
    if (path === undefined) return [];

    const end = lines.findIndex((line) => line.startsWith('*** End Patch'));
    const hunks = parseHunks(end < 0 ? lines : lines.slice(0, end));
    const change = CHANGES[action] ?? 'modified';
    if (change === 'added') {
      return [{ path, change, hunks: hunks.map((hunk) => ({ ...hunk, newStart: 1 })) }];
    }
    if (lines[0]?.startsWith(MOVE_HEADING) !== true) return [{ path, change, hunks }];
    return [
      { path, change: 'deleted', hunks: [] },
      { path: lines[0].slice(MOVE_HEADING.length).trim(), change: 'added', hunks },
    ];
  });
}

/** Writes hunks as a unified diff for {@link parseUnifiedDiff}. An unknown line number is 0. */
export function formatHunks(hunks: readonly Hunk[]): string {
  return hunks
    .flatMap(({ oldStart, newStart, lines }) => [
      `@@ -${oldStart ?? 0} +${newStart ?? 0} @@`,
      ...lines,
    ])
    .join('\n');
}

/** Returns the hunks in the unified diff of one file. */
export function parseUnifiedDiff(diff: string): Hunk[] {
  const lines = splitLines(diff);
  const first = lines.findIndex((line) => HUNK_HEADING.test(line));
  return first < 0 ? [] : parseHunks(lines.slice(first));
}

function parseHunks(lines: readonly string[]): Hunk[] {
  let hunk = startHunk('');
  const hunks = [hunk];
  for (const line of lines) {
    if (line.startsWith('@@')) {
      hunk = startHunk(line);
      hunks.push(hunk);
    } else if (/^[+\- ]|^$/.test(line)) {
      // Models leave out the space before an empty line.
      hunk.lines.push(line === '' ? ' ' : line);
    }
  }
  return hunks.filter((each) => each.lines.length > 0);
}

function startHunk(heading: string): Hunk & { readonly lines: string[] } {
  const { before, after } = HUNK_HEADING.exec(heading)?.groups ?? {};
  // 0 means that the file has no lines on that side.
  return { oldStart: Number(before) || null, newStart: Number(after) || null, lines: [] };
}

function splitLines(text: string): string[] {
  return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
}

function withSign(sign: string, lines: readonly string[]): string[] {
  return lines.map((line) => sign + line);
}
